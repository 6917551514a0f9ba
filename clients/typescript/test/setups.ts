// The packed package works in the runtimes, bundlers and test runners that apps use.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';

/** What the set-ups need beside the package. They are too large for `devDependencies`. */
export const TOOLS = ['bun@1.5.0', 'esbuild@0.28.2', 'jest@30.5.2', 'jsonwebtoken@9.0.3'];

const IMPORTS = `
import assert from 'node:assert/strict';
import { NovaKms, Conflict } from 'nova-kms';
import { KmsSigner } from 'nova-kms/ethers';
import { FakeKms } from 'nova-kms/testing';`;

const REQUIRES = IMPORTS.replace(/import (.*) from (.*);/g, 'const $1 = require($2);');

// It reads the registry, and calls the Capsule API and a node.
const APP = `
async function app() {
  const kms = NovaKms.configured();
  const name = String(Math.random());
  await kms.put(name, Buffer.from('v'), { ifAbsent: true });
  await assert.rejects(kms.put(name, new Uint8Array(1), { ifAbsent: true }), Conflict);
  assert.equal((await kms.decrypt(await kms.encrypt(await kms.get(name)))).text(), 'v');
  assert.ok(await kms.delete(name));
  await new KmsSigner(await kms.account('k')).signMessage('hello');
  assert.equal((await new FakeKms().derive('k')).toString('hex').length, 64);
  return 'ok';
}`;

const PRINT = 'app().then(console.log);';

const SIGNER_TYPE = `
import type { Signer } from 'ethers';
import { KmsSigner } from 'nova-kms/ethers';
import { FakeKms } from 'nova-kms/testing';
import type { NovaKms } from 'nova-kms';
const kms: NovaKms = new FakeKms();
export const signer: Promise<Signer> = kms.account('k').then((account) => new KmsSigner(account));`;

const JWT = `
import assert from 'node:assert/strict';
import jwt from 'jsonwebtoken';
import { NovaKms } from 'nova-kms';
const kms = NovaKms.configured();
for (const given of [(key) => key, (key) => key.toString('hex'), (key) => \`\${key}\`]) {
  const key = async (path) => given(await kms.derive(path));
  const token = (secret) => jwt.sign({ user: 'admin' }, secret);
  assert.equal(jwt.verify(token(await key('jwt')), await key('jwt')).user, 'admin');
  for (const forger of [await key('other'), '<Secret of 32 bytes>']) {
    await assert.rejects(async () => jwt.verify(token(forger), await key('jwt')), /invalid signature/);
  }
}
console.log('ok');`;

/**
 * @param folder a project in which the package, `TOOLS` and ethers are installed
 * @param run runs a command there, requires success, and returns its standard output
 */
export async function setups(
  t: TestContext,
  folder: string,
  tsc: string[],
  run: (command: string[]) => Promise<string>,
): Promise<void> {
  const files = {
    'app.mjs': IMPORTS + APP + PRINT,
    'app.cjs': REQUIRES + APP + PRINT,
    'app.test.js': `${REQUIRES + APP} test('app', app, 120_000);`,
    'jwt.mjs': JWT,
    'signer.cts': SIGNER_TYPE,
    'signer.mts': SIGNER_TYPE,
  };
  Object.entries(files).forEach(([name, text]) => writeFileSync(join(folder, name), text));
  const node = process.execPath;
  const oldestNode = process.env.NOVA_KMS_OLDEST_NODE ?? node;
  const tool = (name: string) => join(folder, 'node_modules', '.bin', name);
  const prints = async (...command: string[]) => assert.equal(await run(command), 'ok\n');

  await t.test('import on the oldest Node', () => prints(oldestNode, 'app.mjs'));
  await t.test('require on the oldest Node', () => prints(oldestNode, 'app.cjs'));
  await t.test('require', () => prints(node, 'app.cjs'));
  await t.test('Bun', () => prints(tool('bun'), 'app.mjs'));
  await t.test('Jest without a configuration', async () => void (await run([tool('jest')])));
  await t.test('esbuild, to an ES module and to CommonJS', async () => {
    for (const [format, bundle] of Object.entries({ esm: 'bundle.mjs', cjs: 'bundle.cjs' })) {
      const options = ['--bundle', '--platform=node', `--format=${format}`, `--outfile=${bundle}`];
      await run([tool('esbuild'), 'app.mjs', '--external:ethers', ...options]);
      await prints(node, bundle);
    }
  });
  await t.test("ethers' Signer type in both module systems", async () => {
    const check = [...tsc, '--noEmit', 'signer.cts'];
    await run([...check, '--module', 'node16', 'signer.mts']);
    await run([...check, '--module', 'commonjs', '--moduleResolution', 'node10']);
  });
  await t.test('a JWT of another key, or of the text of release 1.1.0, is refused', () =>
    prints(node, 'jwt.mjs'),
  );
}
