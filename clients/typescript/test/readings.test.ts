// What a client's readings of the registry cost, and which changes they notice.
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { AbiCoder, id, toBeHex, ZeroAddress, ZeroHash } from 'ethers';
import { NovaKms, Registry } from 'nova-kms';
import { ChainProvider } from '../dist/chain-provider.js';
import { Deadline } from '../dist/deadline.js';
import { NodeClient } from '../dist/exchange.js';
import type { Request } from '../dist/request.js';
import { serve, vectors } from './programs.js';

const TEE_KEY = `0x${JSON.parse(vectors('protocol.json')).envelope[0].receiver_tee_pubkey}`;
const INSTANCE = '(uint,uint,uint,address,string,bytes,address,bool,uint8,uint)';
const VERSION = '(uint,string,bytes32,string,string,string,string,uint8)';
const REVOKED = 2;
const selector = (signature: string) => id(signature).slice(0, 10);

/** Returns a registry of members numbered from 1, whose chain and clock the test controls. */
function start(t: TestContext, count: number) {
  const chain = {
    now: 0,
    members: new Map(Array.from({ length: count }, (_, i) => [i + 1, { version: 1, host: 'node' }])),
    unverified: new Set<number>(),
    /** The result that replaces the proper one, by the number of the call. */
    fault: (() => undefined) as (call: number) => string | undefined,
    revoked: new Set([9]),
    calls: 0,
    lists: 0,
  };
  const resultOf = (data: string): [string, unknown] => {
    const last = Number(`0x${data.slice(-8)}`);
    if (data.startsWith(selector('getActiveInstances(uint256)'))) {
      chain.lists++;
      return ['address[]', [...chain.members.keys()].map((number) => toBeHex(number, 20))];
    }
    if (data.startsWith(selector('getVersion(uint256,uint256)'))) {
      return [VERSION, [last, '', ZeroHash, '', '', '', '', chain.revoked.has(last) ? REVOKED : 0]];
    }
    const { version, host } = chain.members.get(last) ?? assert.fail(data);
    const url = `https://${host}/${last}`;
    const [wallet, isVerified] = [toBeHex(last, 20), !chain.unverified.has(last)];
    return [INSTANCE, [last, 1, version, ZeroAddress, url, TEE_KEY, wallet, isVerified, 0, 0]];
  };
  t.mock.method(performance, 'now', () => chain.now);
  t.mock.method(ChainProvider.prototype, 'call', async (_: string, [{ data }]: [{ data: string }]) => {
    const fault = chain.fault(++chain.calls);
    const [type, value] = resultOf(data);
    await new Promise(setImmediate);
    return { status: 200, json: { result: fault ?? AbiCoder.defaultAbiCoder().encode([type], [value]) } };
  });
  const registry = new Registry({ address: ZeroAddress, kmsAppId: 1, rpcUrl: 'http://127.0.0.1:9' });
  const numbersAfter = async (ms: number, maxAgeMs = Infinity) => {
    chain.now += ms;
    const nodes = await registry.nodes(new Deadline(60_000), maxAgeMs);
    return nodes.map(({ wallet }) => Number(wallet)).sort((a, b) => a - b);
  };
  return { chain, registry, numbersAfter };
}

for (const count of [3, 15]) {
  test(`a routine reading of ${count} members makes one call for each record`, async (t) => {
    const { chain, numbersAfter } = start(t, count);
    await numbersAfter(0);
    chain.calls = 0;

    await numbersAfter(269_000);
    assert.equal(chain.calls, 0);
    assert.equal((await numbersAfter(1000)).length, count);
    assert.equal(chain.calls, count + 2);
  });
}

test('each kind of revocation is noticed within five minutes', async (t) => {
  const { chain, numbersAfter } = start(t, 5);
  chain.members.set(2, { version: 2, host: 'node' });
  await numbersAfter(0);

  chain.members.delete(5);
  assert.deepEqual(await numbersAfter(300_000), [1, 2, 3, 4]);
  chain.revoked.add(2);
  assert.deepEqual(await numbersAfter(300_000), [1, 3, 4]);
  chain.members.set(4, { version: 9, host: 'node' });
  assert.deepEqual(await numbersAfter(300_000), [1, 3]);
  chain.unverified.add(3);
  assert.deepEqual(await numbersAfter(300_000), [1]);
});

for (const [change, calls] of [['stopped', 1], ['unverified', 4]] as const) {
  test(`a node stays dropped if an interrupted reading saw it ${change}`, async (t) => {
    const { chain, numbersAfter } = start(t, 3);
    await numbersAfter(0);
    if (change === 'stopped') chain.members.delete(3);
    else chain.unverified.add(3);
    Object.assign(chain, { calls: 0, fault: (call: number) => (call > calls ? 'down' : undefined) });

    assert.deepEqual(await numbersAfter(300_000), [1, 2]);
    assert.deepEqual(await numbersAfter(3_000_000), [1, 2]);
  });
}

test('an interrupted reading continues before a node is used', async (t) => {
  const { chain, numbersAfter } = start(t, 3);
  chain.members.set(3, { version: 2, host: 'node' });
  await numbersAfter(0);
  chain.revoked.add(2);
  Object.assign(chain, { calls: 0, lists: 0 });
  chain.fault = (call) => (call === 4 || call === 7 ? 'down' : undefined);

  assert.deepEqual(await numbersAfter(300_000), [1, 2]);
  assert.equal(chain.lists, 1);
});

test('no call of a burst gets an unconfirmed node', async (t) => {
  const { chain, numbersAfter } = start(t, 3);
  await numbersAfter(0);
  chain.unverified.add(3);

  const lists = await Promise.all([numbersAfter(4 * 3_600_000), numbersAfter(0)]);

  assert.deepEqual(lists, [[1, 2], [1, 2]]);
});

test('malformed records change nothing, and the registry is tried each minute', async (t) => {
  const { chain, numbersAfter } = start(t, 3);
  await numbersAfter(0);
  Object.assign(chain, { calls: 0, fault: (call: number) => (call > 1 ? ZeroHash : undefined) });
  assert.deepEqual(await numbersAfter(300_000), [1, 2, 3]);
  await numbersAfter(0);
  Object.assign(chain, { calls: 0, fault: () => undefined });
  chain.unverified.add(3);

  assert.deepEqual(await numbersAfter(59_000), [1, 2, 3]);
  assert.deepEqual(await numbersAfter(1000), [1, 2]);
});

for (const [status, maxAgeMs] of [[503, 5000], [403, 0]]) {
  test(`five minutes of ${status} cause few readings, and a replaced node is found`, async (t) => {
    const { chain, numbersAfter } = start(t, 15);
    await numbersAfter(0);
    Object.assign(chain, { calls: 0, lists: 0 });

    for (let second = 0; second < 300; second++) await numbersAfter(1000, maxAgeMs);

    // A full reading has 16 calls more than a check.
    const full = (chain.calls - chain.lists) / 16;
    t.diagnostic(`${chain.lists} readings, ${full} of them full`);
    assert.ok(chain.lists <= 14 && full === 3);
    chain.members.delete(1);
    chain.members.set(16, { version: 1, host: 'node' });
    assert.equal((await numbersAfter(30_000, maxAgeMs)).at(-1), 16);
  });
}

test('concurrent calls find nodes that have moved, each time after a success', async (t) => {
  const { chain, registry } = start(t, 1);
  let serving = 'node';
  t.mock.method(NodeClient.prototype, 'ask', async function (this: NodeClient) {
    return this.node.url.includes(`//${serving}/`)
      ? { status: 200, isProven: true, fields: { key: 'dg==' } }
      : { status: 403, fields: { code: serving } };
  });
  const kms = NovaKms.nodes(registry, { clusterKey: 'none' });
  await kms.derive('p');

  for (const host of ['second', 'third']) {
    serving = 'none';
    await assert.rejects(kms.derive('p'), { name: 'Refused' });
    serving = chain.members.get(1)?.host ?? '';
    await kms.derive('p');
    chain.members.set(1, { version: 1, host: (serving = host) });
    const keys = await Promise.all([kms.derive('p'), kms.derive('p')]);
    assert.deepEqual(keys.map((key) => key.text()), ['v', 'v']);
  }
});

for (const before of [503, 403]) {
  test(`nodes that return changed after ${before} and 503 are found at once`, async (t) => {
    const { chain, registry, numbersAfter } = start(t, 1);
    t.mock.method(NodeClient.prototype, 'ask', async function (this: NodeClient) {
      return this.node.url.includes('//restarted/')
        ? { status: 200, isProven: true, fields: { key: 'dg==' } }
        : { status: 403, fields: { code: 'forbidden' } };
    });
    await numbersAfter(0);
    await numbersAfter(30_000, before === 403 ? 0 : 5000);
    await numbersAfter(30_000, 5000);
    chain.members.set(1, { version: 1, host: 'restarted' });
    const kms = NovaKms.nodes(registry, { clusterKey: 'none' });

    const keys = await Promise.all([kms.derive('p'), kms.derive('p')]);

    assert.deepEqual(keys.map((key) => key.text()), ['v', 'v']);
  });
}

test('refusals among other failures keep the back-off', async (t) => {
  const { chain, numbersAfter } = start(t, 3);
  await numbersAfter(0);
  chain.now += 5000;
  const readings = [];

  for (const maxAgeMs of [5000, 0, 0, 5000, 0]) {
    chain.calls = 0;
    await numbersAfter(0, maxAgeMs);
    readings.push(chain.calls);
  }

  assert.deepEqual(readings, [5, 5, 0, 0, 0]);
});

test('the back-off ends after two minutes without a failure', async (t) => {
  const { chain, numbersAfter } = start(t, 3);
  for (const ms of [0, 30_000, 30_000, 30_000, 30_000, 121_000]) await numbersAfter(ms, 5000);
  chain.calls = 0;

  await numbersAfter(5000, 5000);

  assert.equal(chain.calls, 1);
});

test('a success ends the back-off of a client with fallback nodes', async (t) => {
  const { chain, registry } = start(t, 1);
  t.mock.method(NodeClient.prototype, 'ask', async ({ fields }: Request) =>
    fields.path === 'refused'
      ? { status: 403, fields: { code: 'forbidden' } }
      : { status: 200, isProven: true, fields: { key: 'dg==' } },
  );
  const fallbackNodes = [await serve(t, (_, response) => response.end())];
  const kms = NovaKms.nodes(registry, { clusterKey: toBeHex(1, 20), fallbackNodes });

  for (let round = 0; round < 2; round++) {
    await kms.derive('p');
    chain.lists = 0;
    await assert.rejects(kms.derive('refused'), { name: 'Refused' });
    assert.equal(chain.lists, 1);
  }
});

test('pauses double up to eight seconds while the registry lists no node', async (t) => {
  const { chain, numbersAfter } = start(t, 0);
  const pauses: number[] = [];
  t.mock.method(Math, 'random', () => 0);
  t.mock.method(Deadline.prototype, 'sleep', async (ms: number) => {
    if (pauses.push(ms) === 6) chain.members.set(1, { version: 1, host: 'node' });
  });

  assert.deepEqual(await numbersAfter(0), [1]);

  // The random part takes off up to half of each pause.
  assert.deepEqual(pauses, [500, 1000, 2000, 4000, 4000, 4000]);
});
