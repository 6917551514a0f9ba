// A secret that was set with a policy opens only with that policy, and only for its callers.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PolicyDenied, SecretNotSet } from 'nova-kms';
import { FakeKms } from 'nova-kms/testing';

const key = 'nova-kms/secrets/api.key';
const policy = { policy: 1, callers: { min_version: 1 } };
const later = { policy: 1, callers: { min_version: 2 } };

test('a secret keeps its version and survives rotations', async () => {
  const kms = new FakeKms();
  kms.rotate();
  kms.setSecret('api.key', 'sk-1', { policy });
  kms.rotate();

  const secret = await kms.secret('api.key', { policy });
  const stored = (await kms.get(key))!;

  assert.equal(secret.text(), 'sk-1');
  assert.deepEqual([secret.version, secret.updatedAtMs], [stored.version, stored.updatedAtMs]);
  const options = { associatedData: key, policy, minGeneration: 1 };
  assert.equal((await kms.decrypt(stored, options)).text(), 'sk-1');
});

test('a secret is neither read nor replaced without its policy', async () => {
  const kms = new FakeKms();
  kms.setSecret('api.key', 'sk-1', { policy });

  await assert.rejects(kms.secret('api.key', { waitMs: 3_600_000 }), {
    name: 'Refused',
    message: /pass it as 'policy'/,
  });
  assert.throws(() => kms.setSecret('api.key', 'sk-2'), { name: 'Conflict' });
  assert.equal((await kms.secret('api.key', { policy })).text(), 'sk-1');
  await kms.delete(key);
  kms.setSecret('api.key', 'sk-2');
  assert.equal((await kms.secret('api.key')).text(), 'sk-2');
});

test('other callers are denied', async () => {
  const kms = new FakeKms();
  await assert.rejects(kms.secret('api.key', { policy: later }), SecretNotSet);
  kms.setSecret('api.key', 'sk-1', { policy: later });

  await assert.rejects(kms.secret('api.key', { policy: later, waitMs: 3_600_000 }), PolicyDenied);
  kms.setCaller({ version: 2 });
  assert.equal((await kms.secret('api.key', { policy: later })).text(), 'sk-1');
});

test('a plain value, another policy and another name are rejected', async () => {
  const kms = new FakeKms();
  kms.setSecret('plain', 'sk-1');
  kms.setSecret('other.policy', 'sk-1', { policy: later });
  kms.setSecret('api.key', 'sk-1', { policy });
  kms.setSecret('copied', (await kms.get(key))!);

  for (const name of ['plain', 'other.policy', 'copied']) {
    await assert.rejects(kms.secret(name, { policy }), {
      name: 'InvalidCiphertext',
      message: new RegExp(`'${name}' was not set with this policy`),
    });
  }
});
