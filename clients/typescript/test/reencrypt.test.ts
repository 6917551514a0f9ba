// Ciphertexts move to the latest generation, and a setting names the generation of other keys.
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { ciphertextGeneration, KeyErased, NovaKms, op, Undecided } from 'nova-kms';
import { FakeKms } from 'nova-kms/testing';
import { FakeNode } from '../dist/testing/node.js';
import { ChannelNode, newKeys } from './channel-node.js';
import { vectors } from './programs.js';

const VARIABLE = 'NOVA_KMS_CLIENT_GENERATION';

function setGeneration(t: TestContext, value: string): void {
  process.env[VARIABLE] = value;
  t.after(() => Reflect.deleteProperty(process.env, VARIABLE));
}

test('the associated data, the policy and the erasable key stay', async () => {
  const kms = new FakeKms();
  await kms.createErasableKey('ada');
  const policy = { policy: 1, callers: { min_version: 1 } };
  const same = { associatedData: 'cards/1', policy, erasableKey: 'ada' };
  const old = await kms.encrypt('card', same);
  kms.rotate();

  const moved = await kms.reencrypt(old, same);

  assert.equal((await kms.decrypt(moved, { ...same, minGeneration: 1 })).text(), 'card');
  await kms.eraseKey('ada');
  await assert.rejects(kms.decrypt(moved, same), KeyErased);
});

test('a current ciphertext is copied at once, and its key is not fetched', async () => {
  const kms = new FakeKms();
  kms.rotate();
  const current = await kms.encrypt('data');
  const reused = Uint8Array.from(current);
  kms.disableKey('nova-kms/encrypt/v2');

  const moving = kms.reencrypt(reused);
  reused.fill(0);

  assert.deepEqual(await moving, current);
  assert.deepEqual(await kms.reencryptMany([current], { generation: 0 }), [current]);
});

test('an old ciphertext takes one request for each of its keys', async (t) => {
  const kms = new FakeKms();
  const old = await kms.encrypt('data', { generation: 0 });
  const ask = t.mock.method(FakeNode.prototype, 'ask');

  for (const latest of [1, 2]) {
    kms.rotate();
    ask.mock.resetCalls();
    const moved = await kms.reencrypt(old);

    assert.deepEqual([ciphertextGeneration(moved), ask.mock.callCount()], [latest, 2]);
  }
});

test('a current ciphertext needs no read of its erasable key', async (t) => {
  const kms = new FakeKms();
  await kms.createErasableKey('ada');
  const current = await kms.encrypt('data', { erasableKey: 'ada', generation: 0 });
  const ask = t.mock.method(FakeNode.prototype, 'ask');

  assert.deepEqual(await kms.reencrypt(current, { erasableKey: 'ada' }), current);
  assert.deepEqual(
    ask.mock.calls.map((call) => call.arguments[0].path),
    ['/kms/derive'],
  );
});

test('a new client copies a current ciphertext, also under a lock', async () => {
  for (const isLocked of [false, true]) {
    const kms = new FakeKms();
    kms.rotate();
    const current = await kms.encrypt('data', { generation: 1 });
    if (isLocked) kms.disableKey('nova-kms/encrypt/v2');

    assert.deepEqual(await kms.reencrypt(current), current);
  }
});

test('format 1 of the latest generation is not current', async () => {
  const known = JSON.parse(vectors('encryption.json'));
  const kms = new FakeKms(Buffer.from(known.master_secret, 'hex'), { appId: BigInt(known.app_id) });
  const latest = await kms.latestGeneration();
  const { ciphertext, plaintext, associated_data } = known.valid.find(
    (one: { generation: number; policy?: object }) => one.generation === latest && !one.policy,
  );
  const same = { associatedData: Buffer.from(associated_data, 'hex') };

  const moved = await kms.reencrypt(Buffer.from(ciphertext, 'hex'), same);

  assert.deepEqual([moved[3], (await kms.decrypt(moved, same)).toString('hex')], [2, plaintext]);
});

test('each bad row gets its error, and the others move', async () => {
  const kms = new FakeKms();
  const forged = await kms.encrypt('forged');
  kms.rotate();
  const data = await kms.encrypt('old', { associatedData: '1' });
  kms.rotate();
  const current = await kms.encrypt('current');
  const damaged = Uint8Array.from(current).fill(9, 4, 5);
  const rows = [forged, { data }, current, Buffer.from('text'), { data, associatedData: '1' }, damaged];

  const results = await kms.reencryptMany(rows, { minGeneration: 1, returnErrors: true });

  const invalid = 'InvalidCiphertext';
  assert.deepEqual(
    results.map((one) => (one instanceof Error ? one.name : ciphertextGeneration(one))),
    [invalid, invalid, 2, invalid, 2, 'Refused'],
  );
  assert.equal((await kms.decrypt(results[4] as Uint8Array, { associatedData: '1' })).text(), 'old');
  await assert.rejects(kms.reencryptMany(rows, { minGeneration: 1 }), { index: 0 });
  kms.failNext();
  await assert.rejects(kms.reencryptMany([current], { returnErrors: true }), Undecided);
});

for (const [setting, sent] of [
  ['', { default_generation: true }],
  ['0', {}],
  [' "2" ', { generation: 2 }],
] as const) {
  test(`the setting '${setting}' applies to calls that name no generation`, async (t) => {
    setGeneration(t, setting);
    const keys = newKeys();
    const node = new ChannelNode(keys);
    const kms = NovaKms.nodes([await node.start(t)], { keys, timeoutMs: 120_000 });
    const key = { status: 200, path: 'p', key: 'AA==' };
    const named = { ...key, ...sent };
    node.replies.call.push({ fields: named }, { fields: { results: [named, key] } });

    await kms.derive('p');
    await kms.batch([op.derive('p'), op.derive('p', { generation: 0 })]);

    const plain = { path: 'p', context: '', length: 32 };
    const entry = { op: 'derive', ...plain };
    assert.deepEqual(
      node.seen.filter(({ kind }) => kind === 'channel').map(({ fields }) => fields),
      [{ ...plain, ...sent }, { operations: [{ ...entry, ...sent }, entry] }],
    );
  });
}

test('an invalid setting is named, and Capsule mode accepts only 0', (t) => {
  const capsule = (value: string) =>
    NovaKms.configured({ NOVA_KMS_CLIENT_VIA: 'capsule', [VARIABLE]: value });
  capsule('0');
  for (const value of ['latest', '-1', '64', '1.0']) {
    assert.throws(() => capsule(value), /NOVA_KMS_CLIENT_GENERATION is not usable/);
  }
  assert.throws(() => capsule('1'), /must be 0 in Capsule mode/);
  setGeneration(t, '1');
  assert.throws(() => NovaKms.capsule(), /must be 0 in Capsule mode/);
});
