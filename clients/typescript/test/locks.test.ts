// Disabled keys and minimum generations, in the fake and in a real node.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { ciphertextGeneration, GenerationRetired, KeyDisabled, NovaKms, op } from 'nova-kms';
import { FakeKms } from 'nova-kms/testing';
import { Locks } from '../dist/testing/locks.js';
import { ChannelNode, newKeys } from './channel-node.js';
import { novaKms, startDev } from './programs.js';

type Controls = Record<'disableKey' | 'enableKey', (name: string) => unknown> & {
  setMinGeneration(generation: number): unknown;
};

/** Checks a client whose cluster has the generations 0 to 2. */
async function contract(t: TestContext, kms: NovaKms, controls: Controls): Promise<void> {
  const old = await kms.encrypt('old', { generation: 0 });
  await controls.disableKey('a');
  await controls.setMinGeneration(1);
  const generation = 1;

  await t.test('a disabled name covers itself and its contexts', async () => {
    await assert.rejects(kms.derive('a'), KeyDisabled);
    await assert.rejects(kms.derive('a', { context: 'b', generation }), KeyDisabled);
    await assert.rejects(kms.sign('a:b', { message: 'hello' }, { generation }), KeyDisabled);
    assert.equal((await kms.derive('ab', { generation })).length, 32);
    assert.match(await kms.address('a', { generation }), /^0x/);
  });

  await t.test('a retired address is returned only if its generation is named', async () => {
    await assert.rejects(kms.address('k'), GenerationRetired);
    await assert.rejects(kms.account('k'), GenerationRetired);
    assert.match(await kms.address('k', { generation: 0 }), /^0x/);
  });

  await t.test('only operations below the minimum are refused', async () => {
    const results = await kms.batch([op.derive('p'), op.derive('a'), op.derive('p', { generation })]);
    assert.deepEqual(
      results.map((result) => (result instanceof Error ? result.name : result.length)),
      ['GenerationRetired', 'KeyDisabled', 32],
    );
    const retired = { generation: 0, returnErrors: true };
    await assert.rejects(kms.encryptMany(['a', 'b'], retired), GenerationRetired);
  });

  await t.test('a retired row fails alone', async () => {
    const rows = [await kms.encrypt('new', { generation }), old, old];
    const [moved, ...stuck] = await kms.reencryptMany(rows, { returnErrors: true });
    assert.equal((await kms.decrypt(moved as Uint8Array, { minGeneration: 2 })).text(), 'new');
    assert.deepEqual(stuck.map((error) => error instanceof GenerationRetired && error.index), [1, 2]);
  });

  await t.test('an enabled name works again', async () => {
    await controls.enableKey('a');
    assert.equal((await kms.derive('a', { generation })).length, 32);
  });
}

test('the fake enforces the locks', (t) => {
  const fake = new FakeKms(new Uint8Array(96).map((_, i) => i));
  return contract(t, fake, fake);
});

test('a real node enforces the locks', async (t) => {
  const dev = await startDev(t, '--generations', '3');
  const key = (...words: string[]) => {
    const [program = '', ...rest] = [...novaKms(), 'key', ...words, '--app', `${dev.apps[0].app_id}`];
    return promisify(execFile)(program, rest, { env: { ...process.env, ...dev.env }, timeout: 120_000 });
  };
  await contract(t, NovaKms.configured({ ...dev.env, NOVA_KMS_CLIENT_DEADLINE: 'PT2M' }), {
    disableKey: (name) => key('disable', name, '--unused'),
    enableKey: (name) => key('enable', name),
    setMinGeneration: (generation) => key('min-generation', `${generation}`, '--yes'),
  });
});

test('encryption follows a rotation whose former generation is already retired', async () => {
  const kms = new FakeKms();
  await kms.encrypt('data');
  kms.setMinGeneration(kms.rotate());

  assert.equal(ciphertextGeneration(await kms.encrypt('data')), 1);
  assert.throws(() => kms.setMinGeneration(2), /the latest is 1/);
});

test('one lock of the fake covers both formats of encryption', async () => {
  const kms = new FakeKms();
  kms.disableKey('nova-kms/encrypt/v2');

  await assert.rejects(kms.encrypt('data'), KeyDisabled);
  await assert.rejects(kms.derive('nova-kms/encrypt/v1'), KeyDisabled);
});

test('a refusal of the latest generation ends the encryption', async (t) => {
  t.mock.method(Locks.prototype, 'check', (name: string) => {
    if (name.includes('encrypt')) throw new GenerationRetired('retired');
  });

  await assert.rejects(new FakeKms().encrypt('data'), GenerationRetired);
});

test('a new or idle client fetches no key of an old generation', async (t) => {
  const kms = new FakeKms();
  const { mock } = t.mock.method(Locks.prototype, 'check');
  let now = 0;
  t.mock.method(performance, 'now', () => now);

  for (now of [0, 301_000]) {
    kms.rotate();
    await kms.encrypt('data');
  }
  await kms.encrypt('data');

  assert.deepEqual(
    mock.calls.map(({ arguments: [name, used] }) => (name === 'nova-kms/version' ? 'probe' : used)),
    ['probe', 1, 'probe', 2, 2],
  );
});

for (const [status, code, name] of [
  [403, 'key_disabled', 'KeyDisabled'],
  [403, 'generation_retired', 'GenerationRetired'],
  [400, 'generation_required', 'Refused'],
] as const) {
  test(`${code} is not repeated`, async (t) => {
    const keys = newKeys();
    const node = new ChannelNode(keys);
    const kms = NovaKms.nodes([await node.start(t)], { keys, timeoutMs: 120_000 });
    const results = [0, 1].map(() => ({ status, code }));
    node.replies.call.push({ status, fields: { code } }, { fields: { results } });

    await assert.rejects(kms.derive('p'), { name, code });
    const refusals = await kms.batch([op.derive('a'), op.derive('b')]);

    assert.deepEqual(refusals.map((error) => (error as Error).name), [name, name]);
    assert.equal(node.kinds(), 'nonce opening channel channel');
  });
}
