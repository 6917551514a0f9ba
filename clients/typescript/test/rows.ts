// What `encryptMany` and `decryptMany` do in the fake and with a real node.
import assert from 'node:assert/strict';
import { createCipheriv, hkdfSync, randomBytes } from 'node:crypto';
import type { TestContext } from 'node:test';
import { KeyErased, NovaKmsError, type NovaKms, type Row } from 'nova-kms';

const ROOT_KEY_PATH = 'nova-kms/encrypt/v1';

/** Returns a ciphertext as releases before 2.0.0 wrote it. */
function format1(rootKey: Uint8Array, text: string): Uint8Array {
  const salt = randomBytes(32);
  const header = Buffer.concat([Buffer.from('NKE\x01\x00'), salt]);
  const key = Buffer.from(hkdfSync('sha256', rootKey, salt, ROOT_KEY_PATH, 44));
  const cipher = createCipheriv('aes-256-gcm', key.subarray(0, 32), key.subarray(32));
  const body = cipher.setAAD(header).update(text);
  return new Uint8Array(Buffer.concat([header, body, cipher.final(), cipher.getAuthTag()]));
}

export async function rows(t: TestContext, kms: NovaKms): Promise<void> {
  await t.test('rows and single calls read each other', async () => {
    const options = { associatedData: 'row', erasableKey: 'kept' };
    await kms.createErasableKey('kept');
    const [a, b] = await kms.encryptMany(new Set(['', { data: Buffer.from('b'), ...options }]));
    const old = format1(await kms.derive(ROOT_KEY_PATH), 'old');
    assert.ok(a?.[3] === 2 && b);
    assert.equal((await kms.decrypt(b, options)).text(), 'b');
    const opened = await kms.decryptMany([{ data: b, ...options }, old, a, Buffer.from(old)]);
    assert.equal(opened.map((row) => row.text()).join(), 'b,old,,old');
    assert.deepEqual([await kms.encryptMany([]), await kms.decryptMany([])], [[], []]);
  });

  await t.test('a bad row gets its own error', async () => {
    const erasableKey = 'gone';
    await kms.createErasableKey(erasableKey);
    const [good, data] = await kms.encryptMany(['good', { data: 'gone', erasableKey }]);
    assert.ok(good && data);
    await kms.eraseKey(erasableKey);
    const bad: [Row, RegExp][] = [
      [{ data: good, associatedData: 'another row' }, /InvalidCiphertext/],
      [{ data: good.subarray(0, 40) }, /InvalidCiphertext/],
      [{ data: good, erasableKey }, /InvalidCiphertext/],
      [{ data }, /InvalidCiphertext/],
      [{ data, erasableKey }, /KeyErased: row 4: the/],
      [{ data, erasableKey }, /KeyErased: row 5: the/],
      [{ data, erasableKey: 'none' }, /KeyMissing/],
      [{ data: good.slice().fill(9, 4, 5) }, /Refused: row 7: the ciphertext names generation 9/],
    ];
    const all = [...bad.map(([row]) => row), good];
    const results = await kms.decryptMany(all, { returnErrors: true });
    assert.deepEqual(results.pop(), await kms.decrypt(good));
    for (const [index, [row, expected]] of bad.entries()) {
      const error = results[index];
      assert.ok(error instanceof NovaKmsError && error.index === index);
      assert.match(error.stack ?? '', expected);
      await assert.rejects(kms.decryptMany([good, row, data]), { name: error.name, index: 1 });
    }
    const [refused] = await kms.encryptMany([{ data, erasableKey }], { returnErrors: true });
    assert.ok(refused instanceof KeyErased);
  });
}
