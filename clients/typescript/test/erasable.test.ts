// Ciphertext format 2, erasable keys and rows in the fake. The conformance kit adds real nodes.
import assert from 'node:assert/strict';
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { test } from 'node:test';
import { runInNewContext } from 'node:vm';
import { InvalidCiphertext, KeyErased, KeyMissing, Refused, Undecided } from 'nova-kms';
import { FakeKms } from 'nova-kms/testing';
import { vectors } from './programs.js';

const bytes = (hex: string) => Buffer.from(hex, 'hex');

test('the known ciphertexts of format 2 are read and written', async (t) => {
  const known = JSON.parse(vectors('ciphertexts.json'));
  const kms = new FakeKms(bytes(known.master_secret), { appId: known.app_id });
  const hmac = t.mock.method(crypto, 'createHmac');
  syncBuiltinESMExports();
  t.after(() => {
    hmac.mock.restore();
    syncBuiltinESMExports();
  });
  for (const { erasable_key: erasableKey, ...v } of known.cases) {
    if (erasableKey) await kms.put(`nova-kms/erasable/${erasableKey}`, bytes(v.stored_value));
    const options = { associatedData: bytes(v.associated_data), erasableKey };
    const salt = { update: () => salt, digest: () => bytes(v.ciphertext).subarray(6, 38) };
    hmac.mock.mockImplementationOnce(() => salt as never);
    const ciphertext = await kms.encrypt(bytes(v.plaintext), options);
    assert.equal(Buffer.from(ciphertext).toString('hex'), v.ciphertext);
    assert.equal((await kms.decrypt(ciphertext, options)).prefixedHex(), `0x${v.plaintext}`);
  }
});

test('every flipped bit and truncation of format 2 is rejected', async () => {
  const kms = new FakeKms(Uint8Array.from({ length: 64 * 32 }, (_, i) => i % 251));
  await kms.createErasableKey('k');
  for (const options of [{}, { erasableKey: 'k' }]) {
    const sealed = await kms.encrypt('data', options);
    for (let bit = 0; bit < 8 * sealed.length; bit++) {
      const changed = sealed.map((byte, i) => (i === bit >> 3 ? byte ^ (1 << (bit % 8)) : byte));
      await assert.rejects(kms.decrypt(changed, options), InvalidCiphertext);
      await assert.rejects(kms.decrypt(sealed.subarray(0, bit >> 3), options), InvalidCiphertext);
    }
  }
});

test('a key with the longest name follows a rotation, and works until it is erased', async () => {
  const kms = new FakeKms();
  const erasableKey = 'ü'.repeat(1015);
  await assert.rejects(kms.eraseKey(erasableKey), KeyMissing);
  await Promise.all([kms.createErasableKey(erasableKey), kms.createErasableKey(erasableKey)]);
  const minGeneration = kms.rotate();
  const sealed = await kms.encrypt('data', { erasableKey });
  assert.equal((await kms.decrypt(sealed, { erasableKey, minGeneration })).text(), 'data');
  await assert.rejects(kms.decrypt(sealed), /InvalidCiphertext.*pass its name/);
  kms.failNext();
  await assert.rejects(kms.decrypt(sealed, { erasableKey }), Undecided);
  await Promise.all([kms.eraseKey(erasableKey), kms.eraseKey(erasableKey)]);
  await assert.rejects(kms.createErasableKey(erasableKey), KeyErased);
  await assert.rejects(kms.decrypt(sealed, { erasableKey }), KeyErased);
});

test('only format 2 is written', async () => {
  const kms = new FakeKms();
  assert.deepEqual([(await kms.encrypt(''))[3], (await kms.encrypt('', { format: 2 }))[3]], [2, 2]);
  await assert.rejects(kms.encrypt('', { format: 1 }), /TypeError.*leave out 'format'/);
});

test('a wrong format or name is a TypeError', async () => {
  const names = ['', null, 17, '\ud800'].map((erasableKey) => ({ erasableKey }));
  for (const options of [{ format: '2' }, ...names]) {
    await assert.rejects(new FakeKms().encrypt('', options as object), TypeError);
  }
});

test('a failure of the cluster is never the result of a row', async () => {
  const kms = new FakeKms();
  await kms.createErasableKey('k');
  for (const erasableKey of [undefined, 'k']) {
    const rows = [{ data: await kms.encrypt('', { erasableKey }), erasableKey }];
    for (const error of [new Undecided('?'), new Refused('?', 'forbidden')]) {
      for (const method of ['encryptMany', 'decryptMany'] as const) {
        kms.failNext({ error });
        await assert.rejects(kms[method](rows, { returnErrors: true }), error);
      }
    }
  }
});

test('generations and the policy apply to every row', async () => {
  const [kms, policy] = [new FakeKms(), { policy: 1, callers: { min_version: 1 } }];
  const rows = [await kms.encrypt('0', { policy })];
  const minGeneration = kms.rotate();
  rows.push(...(await kms.encryptMany(['1'], { policy })), await kms.encrypt('1', { policy }));
  rows.push(...(await kms.encryptMany(['0'], { policy, generation: 0 })));
  const opened = await kms.decryptMany(rows, { policy });
  assert.equal(opened.map((row) => row.text()).join(), '0,1,1,0');
  await assert.rejects(kms.decryptMany(rows.slice(1), { policy, minGeneration }), { index: 2 });
  await assert.rejects(kms.decryptMany(rows), InvalidCiphertext);
  await assert.rejects(kms.encryptMany([''], { generation: 2, returnErrors: true }), Refused);
});

test('a wrong row or a misplaced erasable key is a TypeError', async () => {
  const kms = new FakeKms();
  for (const row of [null, { data: '', erasable_key: 'k' }, { data: null }]) {
    await assert.rejects(kms.encryptMany(['', row as never]), /TypeError: row 1: /);
  }
  await assert.rejects(kms.encryptMany([''], { erasableKey: 'k' } as never), TypeError);
  await assert.rejects(kms.encryptMany('text'), TypeError);
});

test('the advice repairs a ciphertext that became text', async () => {
  const kms = new FakeKms();
  const sealed = Buffer.from(await kms.encrypt('data!'));
  const encoded = (['hex', 'base64', 'base64url'] as const).map((name) => sealed.toString(name));
  for (const text of [sealed.join(), JSON.stringify(sealed), ...encoded]) {
    for (const stored of [Buffer.from(text), text as never]) {
      const error = String(await kms.decrypt(stored).catch(String));
      const [, repair = ''] = /that text with (.*?\))[.,] /.exec(error) ?? [];
      assert.deepEqual(runInNewContext(repair, { Buffer, text }), sealed);
    }
  }
});
