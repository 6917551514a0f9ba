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

// It reads the registry, and calls the Capsule API, and calls a node in a channel.
const APP = `
async function app() {
  const kms = NovaKms.configured({ ...process.env, NOVA_KMS_CLIENT_POST_QUANTUM: 'require' });
  const name = String(Math.random());
  await kms.put(name, Buffer.from('v'), { ifAbsent: true });
  await assert.rejects(kms.put(name, new Uint8Array(1), { ifAbsent: true }), Conflict);
  assert.equal((await kms.decrypt(await kms.encrypt(await kms.get(name)))).text(), 'v');
  assert.equal((await kms.decrypt(await kms.encrypt(new Uint8Array(99_999)))).length, 99_999);
  assert.ok(await kms.delete(name));
  await new KmsSigner(await kms.account('k')).signMessage('hello');
  await kms.signFile('k', [Buffer.from('a file')], { algorithm: 'ml-dsa-65' });
  for (const algorithm of ['p256', 'ml-dsa-65']) await (await kms.jwtSigner('k', { algorithm })).sign({});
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
export const signer: Promise<Signer> = kms.account('k').then((account) => new KmsSigner(account));
export const response = kms.encrypt('data').then((ciphertext) => new Response(ciphertext));`;

// Next.js gives each route its own minified copy of a package.
const LIBRARY = `export * from 'nova-kms'; export * from 'nova-kms/testing';`;

const TWO_BUNDLES = `
import assert from 'node:assert/strict';
import { inspect } from 'node:util';
import * as one from './one.mjs';
import * as two from './two.mjs';
const kms = new one.FakeKms();
await kms.put('k', 'v');
const error = await kms.put('k', 'v', { ifAbsent: true }).catch((thrown) => thrown);
assert.notEqual(one.Conflict, two.Conflict);
assert.doesNotMatch(String(one.Conflict), /^class Conflict/);
assert.deepEqual(
  [two.NovaKmsError, two.Conflict, two.Expired, two.Refused].map((kind) => error instanceof kind),
  [true, true, false, false],
);
assert.match(error.stack, /^Conflict: /);
for (const [name, kind] of Object.entries(one).filter(([, kind]) => kind.prototype instanceof Error)) {
  assert.deepEqual([new kind('').name, new kind('') instanceof two[name]], [name, true]);
}
const value = await kms.get('k');
assert.ok(value instanceof two.Value && value instanceof two.Secret);
assert.match(inspect(value), /<Value of 1 bytes>/);
const [ours, theirs] = [one, two].map(({ Policy }) => new Policy({ policy: 1, callers: { min_version: 1 } }));
assert.equal(await kms.address('k', { policy: theirs }), await kms.address('k', { policy: ours }));
console.log('ok');`;

const JWT = `
import assert from 'node:assert/strict';
import jwt from 'jsonwebtoken';
import { NovaKms } from 'nova-kms';
const kms = NovaKms.configured();
for (const given of [(key) => key, (key) => key.toString('hex')]) {
  const key = async (path) => given(await kms.derive(path));
  const token = (secret) => jwt.sign({ user: 'admin' }, secret);
  assert.equal(jwt.verify(token(await key('jwt')), await key('jwt')).user, 'admin');
  for (const forger of [await key('other'), '<Secret of 32 bytes>']) {
    await assert.rejects(async () => jwt.verify(token(forger), await key('jwt')), /invalid signature/);
  }
}
console.log('ok');`;

// jose and Node's OpenSSL share no code with the client.
const OUTSIDE_VERIFIERS = `
import assert from 'node:assert/strict';
import { verify } from 'node:crypto';
import { readFileSync } from 'node:fs';
import * as jose from 'jose';
import { NovaKms } from 'nova-kms';
import { FakeKms } from 'nova-kms/testing';
for (const kms of [NovaKms.configured(), new FakeKms()]) {
  for (const [algorithm, alg, hash] of [['p384', 'ES384', 'sha384'], ['ml-dsa-65', 'ML-DSA-65'], ['ml-dsa-87', 'ML-DSA-87']]) {
    const { jwk, sign } = await kms.jwtSigner('k', { algorithm });
    const token = await jose.jwtVerify(await sign({ sub: 'ada' }), jose.createLocalJWKSet({ keys: [jwk] }));
    assert.deepEqual(token.protectedHeader, { typ: 'JWT', alg, kid: await jose.calculateJwkThumbprint(jwk) });
    const { signature } = await kms.signFile('k', 'package.json', { algorithm });
    const { pem } = await kms.publicKey('k', { algorithm });
    assert.ok(verify(hash ?? null, readFileSync('package.json'), pem, Buffer.from(signature.slice(2), 'hex')));
  }
}
console.log('ok');`;

/**
 * @param folder a project in which the package, `TOOLS`, ethers and jose are installed
 * @param compiler returns the command of TypeScript 7 or 6
 * @param run runs a command there, requires success, and returns its standard output
 */
export async function setups(
  t: TestContext,
  folder: string,
  compiler: (name: 'tsc' | 'tsc6') => string[],
  run: (command: string[]) => Promise<string>,
): Promise<void> {
  const files = {
    'app.mjs': IMPORTS + APP + PRINT,
    'app.cjs': REQUIRES + APP + PRINT,
    'app.test.js': `${REQUIRES + APP} test('app', app, 120_000);`,
    'jwt.mjs': JWT,
    'verifiers.mjs': OUTSIDE_VERIFIERS,
    'library.mjs': LIBRARY,
    'bundles.mjs': TWO_BUNDLES,
    'signer.cts': SIGNER_TYPE,
    'signer.mts': SIGNER_TYPE,
  };
  Object.entries(files).forEach(([name, text]) => writeFileSync(join(folder, name), text));
  const node = process.execPath;
  const tool = (name: string) => join(folder, 'node_modules', '.bin', name);
  const prints = async (...command: string[]) => assert.equal(await run(command), 'ok\n');

  await t.test('import', () => prints(node, 'app.mjs'));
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
  await t.test('classes are recognized across minified bundles', async () => {
    const options = ['--bundle', '--minify', '--platform=node', '--format=esm'];
    for (const bundle of ['one.mjs', 'two.mjs'])
      await run([tool('esbuild'), 'library.mjs', ...options, `--outfile=${bundle}`]);
    await prints(node, 'bundles.mjs');
  });
  await t.test("ethers' Signer type in both module systems", async () => {
    const check = ['--noEmit', 'signer.cts', '--module'];
    await run([...compiler('tsc'), ...check, 'node16', 'signer.mts']);
    await run([...compiler('tsc'), ...check, 'nodenext']);
    // TypeScript 7 has dropped this resolution, which ignores `exports`.
    const node10 = ['--moduleResolution', 'node10', '--ignoreDeprecations', '6.0'];
    await run([...compiler('tsc6'), ...check, 'commonjs', ...node10]);
  });
  await t.test('jose and OpenSSL verify P-384 and ML-DSA', () => prints(node, 'verifiers.mjs'));
  await t.test('a JWT of another key, or of the text of release 1.1.0, is refused', () =>
    prints(node, 'jwt.mjs'),
  );
}
