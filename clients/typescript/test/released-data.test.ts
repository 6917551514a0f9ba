// What earlier releases stored still opens. src/test/resources/released/README.md describes it.
import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { KeyErased, NovaKms, type Secret } from 'nova-kms';
import { startDev } from './programs.js';

const RELEASED = fileURLToPath(new URL('../../../src/test/resources/released/app', import.meta.url));

interface Entry {
  base64: string;
  has_policy?: boolean;
  erasable_key?: string;
}

test('ciphertexts, erasable keys and secrets of earlier releases open', async (t) => {
  const expected = JSON.parse(readFileSync(join(RELEASED, 'expected.json'), 'utf8'));
  const data = mkdtempSync(join(tmpdir(), 'nova-kms-released-'));
  cpSync(join(RELEASED, 'dev'), data, { recursive: true });
  const dev = await startDev(t, '--data', data);
  t.after(() => rmSync(data, { recursive: true, force: true, maxRetries: 5 }));
  const kms = NovaKms.configured({
    ...dev.env,
    NOVA_KMS_CLIENT_WALLET_KEY_FILE: dev.apps[0].wallet_key_file,
    NOVA_KMS_CLIENT_TEE_KEY_FILE: dev.apps[0].tee_key_file,
    NOVA_KMS_CLIENT_DEADLINE: 'PT2M',
  });
  const decrypt = (entry: Entry): Promise<Secret> =>
    kms.decrypt(Buffer.from(entry.base64, 'base64'), {
      associatedData: expected.associated_data,
      policy: entry.has_policy ? expected.policy : undefined,
      erasableKey: entry.erasable_key,
    });

  assert.ok(expected.ciphertexts.length > 0 && expected.secrets.length > 0);
  for (const entry of expected.ciphertexts) {
    assert.equal((await decrypt(entry)).text(), expected.plaintext, entry.by);
  }
  await assert.rejects(decrypt(expected.erased), KeyErased);
  for (const { name, has_policy, value } of expected.secrets) {
    const secret = await kms.secret(name, has_policy ? { policy: expected.policy } : {});
    assert.equal(secret.text(), value);
  }
});
