// Known answers for generations and encryption, and rotation in the fake.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import crypto from 'node:crypto';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { ciphertextGeneration, InvalidCiphertext } from 'nova-kms';
import { FakeKms } from 'nova-kms/testing';
import { vectors } from './programs.js';

const extensions = JSON.parse(vectors('extensions.json'));
const encryption = JSON.parse(vectors('encryption.json'));
const bytes = (hex: string) => Buffer.from(hex, 'hex');
const fakeOf = (v: { master_secret: string; app_id: string }) =>
  new FakeKms(bytes(v.master_secret), { appId: BigInt(v.app_id) });

test('the fake derives the known keys of each generation', async () => {
  for (const { generation, ...v } of extensions.generations) {
    assert.equal((await fakeOf(v).derive(v.path, { generation })).prefixedHex(), `0x${v.derived_key}`);
    assert.equal((await fakeOf(v).address(v.key, { generation })).toLowerCase(), v.address);
  }
  const v = extensions.key_proofs[2];
  const { proof } = await fakeOf(v).publicKey(v.key, { generation: v.generation, proof: true });
  assert.equal((proof?.proof as { signer: string }).signer, v.signer);
});

test('the known ciphertexts of format 1 are read', async () => {
  const kms = fakeOf(encryption);
  for (const { name, generation, policy, ...v } of encryption.valid) {
    const options = { associatedData: bytes(v.associated_data), policy };
    assert.equal((await kms.decrypt(bytes(v.ciphertext), options)).prefixedHex(), `0x${v.plaintext}`, name);
    assert.equal(ciphertextGeneration(bytes(v.ciphertext)), generation, name);
  }
});

test('the known invalid ciphertexts are rejected', async () => {
  for (const { name, ciphertext, associated_data } of encryption.invalid) {
    const options = { associatedData: bytes(associated_data) };
    await assert.rejects(
      fakeOf(encryption).decrypt(bytes(ciphertext), options),
      InvalidCiphertext,
      name,
    );
  }
});

test('a ciphertext with any flipped bit is rejected', async () => {
  const kms = new FakeKms(Uint8Array.from({ length: 64 * 32 }, (_, i) => i % 251));
  const ciphertext = await kms.encrypt('data');
  for (let bit = 0; bit < 8 * ciphertext.length; bit++) {
    const changed = ciphertext.map((byte, i) => (i === bit >> 3 ? byte ^ (1 << (bit % 8)) : byte));
    await assert.rejects(kms.decrypt(changed), InvalidCiphertext);
  }
});

test('encryption follows a rotation, and old data stays readable', async () => {
  const kms = new FakeKms();
  const [before, address] = [await kms.encrypt('old'), await kms.address('k')];
  assert.equal(kms.rotate(), 1);
  const after = await kms.encrypt('new');
  assert.deepEqual([before, after].map(ciphertextGeneration), [0, 1]);
  assert.deepEqual(
    [(await kms.decrypt(before)).text(), (await kms.decrypt(after)).text()],
    ['old', 'new'],
  );
  assert.deepEqual([await kms.address('k'), await kms.latestGeneration()], [address, 1]);
});

test('the caller may reuse its buffer, and the ciphertext shares no memory', async () => {
  const kms = new FakeKms();
  const buffer = Buffer.from('data');
  const pending = kms.encrypt(buffer);
  buffer.fill(0);
  const ciphertext = await pending;
  assert.equal(ciphertext.buffer.byteLength, ciphertext.length);
  const opening = kms.decrypt(ciphertext);
  ciphertext.fill(0);
  assert.equal((await opening).text(), 'data');
});

test('data of any length round-trips, and is refused beyond the limit', async () => {
  const kms = new FakeKms();
  for (const length of [0, 65_535, 65_536, 65_537, 200_000]) {
    const data = crypto.randomBytes(length);
    assert.ok(data.equals(await kms.decrypt(await kms.encrypt(data))));
  }
  await assert.rejects(kms.encrypt(new Uint8Array(2 ** 31)), /at most 2147483647 bytes.*in parts/);
});

test('200 MiB take at most 2.2 times as much memory, with input and output', () => {
  const size = 200 << 20;
  for (const [input, call] of [
    [`Buffer.alloc(${size}, 1)`, 'kms.encrypt(input)'],
    // A changed ciphertext is decrypted completely before it is refused.
    [`Buffer.alloc(${size}, small.subarray(0, 38))`, 'kms.decrypt(input).catch(() => {})'],
  ]) {
    const script = `
      const kms = new (await import('nova-kms/testing')).FakeKms();
      const small = await kms.encrypt('');
      const before = process.memoryUsage.rss();
      const input = ${input};
      await ${call};
      console.log((1024 * process.resourceUsage().maxRSS - before) / ${size});`;
    const cwd = fileURLToPath(new URL('..', import.meta.url));
    // On a busy machine, a background collector would free the chunks at an unpredictable time.
    const options = ['--single-threaded-gc', '--input-type=module', '-e', script];
    const ratio = Number(execFileSync(process.execPath, options, { cwd, timeout: 120_000 }));
    assert.ok(ratio > 1.9 && ratio <= 2.2, `${call}: ${ratio}`);
  }
});

test('an invalid generation or a misplaced argument is a TypeError', async () => {
  const kms = new FakeKms();
  for (const generation of [-1, 64, 1.5, NaN, '1', null, true]) {
    await assert.rejects(kms.derive('p', { generation } as object), /TypeError: 'generation' must/);
  }
  await assert.rejects(kms.encrypt('data', 'users/1' as never), /TypeError: the options/);
  await assert.rejects(kms.decrypt('NKE' as never), /TypeError: 'ciphertext' must/);
});

test('a ciphertext is a Buffer that becomes text only with an encoding', async () => {
  const kms = new FakeKms();
  for (const sealed of [await kms.encrypt('data'), ...(await kms.encryptMany(['data']))]) {
    sealed.slice().fill(0);
    assert.ok(Buffer.isBuffer(sealed));
    assert.throws(() => `${sealed}`, /TypeError.*toString\('base64'\)/);
    assert.equal((await kms.decrypt(bytes(sealed.toString('hex')))).text(), 'data');
  }
});
