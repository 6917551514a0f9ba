// Which node gets a call, when a second one is tried, and how long a large transfer may take.
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { NovaKms, Unavailable } from 'nova-kms';
import type { Outcome } from '../dist/call.js';
import { Choice } from '../dist/choice.js';
import { Deadline } from '../dist/deadline.js';
import { NodeClient } from '../dist/exchange.js';
import { laneOf } from '../dist/lanes.js';
import { op } from '../dist/operations.js';
import { OwnWrites } from '../dist/own-writes.js';
import { Race, type Attempt } from '../dist/race.js';
import { asConsistent, isPlainRead, type Request } from '../dist/request.js';
import { vectors } from './programs.js';

const NODES = ['a', 'b', 'c'];
const LARGEST = new Uint8Array(784_632);
const CASES: { name: string; steps: string[] }[] = JSON.parse(vectors('node-choice.json')).cases;

/** Stops the clock and the timers, and returns a function that lets time pass. */
function stopTime(t: TestContext): (ms: number) => Promise<void> {
  let now = 0;
  t.mock.method(performance, 'now', () => now);
  t.mock.timers.enable({ apis: ['setTimeout'] });
  return async (ms) => {
    await new Promise(setImmediate);
    now += ms;
    t.mock.timers.tick(ms);
    await new Promise(setImmediate);
  };
}

for (const { name, steps } of CASES) {
  test(name, async (t) => {
    const pass = stopTime(t);
    const choice = new Choice<string>(true);
    choice.order(NODES);
    const burst = () => Array.from({ length: 99 }, () => choice.takeEarlyAttempt(0));
    const verbs: Record<string, (nodes: string, number: number) => unknown> = {
      wait: (_, ms) => pass(ms),
      measured: (node, ms) => choice.measured(node, ms),
      failed: (node) => choice.failed(node),
      overtaken: (node) => choice.failed(node, true),
      reads: (nodes) => assert.equal(choice.order(NODES, true).join(''), nodes),
      answered: (node) => choice.answered(node),
      passed: (node) => choice.probed(node, true),
      missed: (node) => choice.probed(node, false),
      order: (nodes) => assert.equal(choice.order(NODES).join(''), nodes),
      probes: (nodes) => assert.equal(choice.takeProbes().join('') || '-', nodes),
      read: (node, ms) => choice.took(node, 'read', ms),
      early: (node, ms) => assert.equal(choice.earlyAttemptAt(node, 'key') - performance.now(), ms),
      overdue: (node, ms) => assert.equal(choice.earlyAttemptAt(node, 'read') - performance.now(), ms),
      burst: (_, count) => assert.equal(burst().filter((wait) => wait === 0).length, count),
    };
    for (const [verb = '', nodes = '', number] of steps.map((step) => step.split(' '))) {
      await (verbs[verb] ?? assert.fail(verb))(nodes, Number(number));
    }
  });
}

test('plain reads stay with the successor of a removed node', () => {
  const choice = new Choice<string>(true);
  choice.order(NODES);
  choice.order(['b', 'c']);
  choice.failed('b', true);
  assert.deepEqual(choice.order(['b', 'c'], true), ['b', 'c']);
});

/** Returns a client whose nodes answer after their `delays`, and the calls that they got. */
function cluster(t: TestContext, timeoutMs?: number) {
  const delays: Record<string, number> = {};
  const asked: string[] = [];
  const refusals = new Set<string>();
  const probes = t.mock.method(Choice.prototype, 'takeProbes', () => []);
  t.mock.method(NodeClient.prototype, 'ask', async function (this: NodeClient, request: Request) {
    const name = new URL(this.node.url).pathname.slice(1);
    const kind = request.op ?? (request.method === 'GET' && !request.fields.key ? 'list' : 'probe');
    const call = `${name} ${kind}${request.fields.consistent ? ' consistent' : ''}`;
    asked.push(call);
    if (delays[call]) await new Promise((resolve) => setTimeout(resolve, delays[call]));
    if (refusals.has(call)) return { status: 503, isProven: true, fields: { code: 'undecided' } };
    const fields = { value: 'dg==', version: '1', updated_at_ms: 1, replicas: 2, keys: [], key: 'dg==' };
    return { status: 200, isProven: true, fields };
  });
  const teePubkey = JSON.parse(vectors('protocol.json')).envelope[0].receiver_tee_pubkey;
  const wallet = `0x${'11'.repeat(20)}`;
  const nodes = NODES.map((name) => ({ url: `http://127.0.0.1/${name}`, wallet, teePubkey }));
  const kms = NovaKms.nodes(nodes, { timeoutMs });
  return { kms, delays, refusals, asked, pass: stopTime(t), allowProbes: () => probes.mock.restore() };
}

test('a read overtakes a silent node, and still sees an own write', async (t) => {
  const { kms, delays, asked, pass } = cluster(t);
  await kms.put('k', 'v');
  delays['a get'] = 9000;
  await Promise.all([kms.get('k'), pass(900)]);
  await kms.get('k');
  await kms.get('other');
  assert.deepEqual(asked, ['a put', 'a get', 'b get consistent', 'b get consistent', 'b get']);
});

test('a slow node still wins against a silent second one', async (t) => {
  const { kms, delays, asked, pass } = cluster(t);
  Object.assign(delays, { 'a get': 1000, 'b get consistent': 9000 });
  await Promise.all([kms.get('k'), pass(900).then(() => pass(100))]);
  await kms.put('k', 'v');
  assert.deepEqual(asked, ['a get', 'b get consistent', 'a put']);
});

test('reads that take their usual time cause no early attempt, and a hung node is left', async (t) => {
  const { kms, delays, asked, pass } = cluster(t);
  for (const ms of [800, 1200]) {
    delays['a get'] = ms;
    await Promise.all([kms.get('k'), pass(ms - 1).then(() => pass(1))]);
  }
  delays['a get'] = 9000;
  await Promise.all([kms.get('k'), pass(2000)]);
  assert.deepEqual(asked, ['a get', 'a get', 'a get', 'b get consistent']);
});

test('waiting reads hold up no other kind of call', async (t) => {
  const { kms, delays, asked, pass } = cluster(t);
  delays['a get consistent'] = 200;
  const reads = Array.from({ length: 9 }, () => kms.get('k', { consistent: true }));
  const others = [kms.derive('p'), kms.put('l', 'v'), kms.get('k', { consistent: false })];
  await pass(0);
  assert.deepEqual(asked.slice(7), ['a get consistent', 'a derive', 'a put', 'a get']);
  await Promise.all([...reads, ...others, pass(200).then(() => pass(200))]);
});

test('a batch has the lane of the operation that waits most', () => {
  const others = [op.derive('p'), op.get('k', { consistent: false }), op.get('k'), op.put('k', 'v')];
  const lanes = others.map((other) => {
    const entries = [op.derive('p').request(), other.request()];
    return laneOf({ method: 'POST', path: '', fields: {}, entries });
  });
  assert.deepEqual(lanes, ['key', 'ownCopy', 'read', 'change']);
});

test('a get never overtakes at a node that is cut off', async (t) => {
  const { kms, delays, refusals, asked, pass } = cluster(t);
  delays['a get'] = 9000;
  refusals.add('b get consistent');
  await Promise.all([kms.get('k'), pass(900).then(() => pass(900))]);
  await kms.get('k');
  assert.deepEqual(asked, ['a get', 'b get consistent', 'c get consistent', 'c get']);
});

test('a list never overtakes at a node that is cut off', async (t) => {
  const { kms, delays, refusals, asked, pass } = cluster(t);
  delays['a list'] = 9000;
  refusals.add('b get consistent');
  await Promise.all([kms.keys(), pass(900).then(() => pass(900))]);
  assert.deepEqual(asked, ['a list', 'b get consistent', 'c get consistent', 'c list']);
});

test('a slow derivation does not move reads', async (t) => {
  const { kms, delays, asked, pass } = cluster(t);
  delays['a derive'] = 9000;
  await Promise.all([kms.derive('p'), pass(600)]);
  await kms.get('k');
  assert.deepEqual(asked, ['a derive', 'b derive', 'a get']);
});

test('a read stops waiting for a majority once its node has failed', async (t) => {
  const { kms, delays, asked, pass } = cluster(t);
  Object.assign(delays, { 'a get': 99_000, 'b get consistent': 99_000, 'c get consistent': 99_000 });
  await Promise.all([kms.get('k'), pass(900).then(() => pass(900)).then(() => pass(8200))]);
  assert.deepEqual(asked, ['a get', 'b get consistent', 'c get consistent', 'b get']);
});

test('the client leaves a stand-in that answers only plain reads', async (t) => {
  const { kms, refusals, asked, pass, allowProbes } = cluster(t);
  refusals.add('a get').add('b get consistent');
  await kms.get('k');
  await kms.get('k');
  allowProbes();
  await pass(1);
  await kms.get('k');
  await pass(1);
  await kms.get('k');
  assert.equal(asked.at(-1), 'c get');
});

test('nine nodes are probed one at a time and ever less often, and the nearest is used', async (t) => {
  const latencies = new Map([...'abcdefghi'].map((name) => [name, name === 'g' ? 50 : 200]));
  const pass = stopTime(t);
  const seen = { requests: 0, probes: 0, mostProbes: 0, inUse: '' };
  const measured = t.mock.method(Choice.prototype, 'order');
  t.mock.method(NodeClient.prototype, 'ask', async function (this: NodeClient, request: Request) {
    const name = new URL(this.node.url).pathname.slice(1);
    const isProbe = request.op !== 'derive';
    seen.requests++;
    seen.mostProbes = Math.max(seen.mostProbes, (seen.probes += Number(isProbe)));
    if (!isProbe) seen.inUse = name;
    await Promise.resolve();
    seen.probes -= Number(isProbe);
    const choice = measured.mock.calls[0]?.this as Choice<NodeClient>;
    if (request.method === 'POST') choice.measured(this, latencies.get(name) ?? 0);
    return { status: 200, isProven: true, fields: { key: 'dg==' } };
  });
  const teePubkey = JSON.parse(vectors('protocol.json')).envelope[0].receiver_tee_pubkey;
  const wallet = `0x${'11'.repeat(20)}`;
  const urls = [...latencies.keys()].map((name) => `http://127.0.0.1/${name}`);
  const kms = NovaKms.nodes(urls.map((url) => ({ url, wallet, teePubkey })));
  const call = async (times: number) => {
    for (let i = 0; i < times; i++) await kms.derive('p').then(() => pass(35_000));
  };

  await call(4);
  assert.equal(seen.inUse, 'g');
  await call(48);
  seen.requests = 0;
  await call(100);
  t.diagnostic(`${seen.requests / 100} requests for each call`);
  assert.ok(seen.requests <= 400);
  latencies.set('g', 900).set('i', 10);
  await call(6);
  assert.deepEqual([seen.inUse, seen.mostProbes], ['i', 1]);
});

test('no second sweep starts until the first has ended', async (t) => {
  const pass = stopTime(t);
  const choice = new Choice<string>(true);
  choice.order(NODES);
  choice.measured('a', 200);
  await pass(1000);
  assert.deepEqual(choice.takeSweeps(), [['b', 'c']]);

  await pass(20_000);
  assert.deepEqual(choice.takeSweeps(), []);
  choice.swept();
  assert.equal(choice.takeSweeps().length, 1);
});

test('probes are at most ten minutes apart, and frequent after a change of the nodes', (t) => {
  let now = 0;
  t.mock.method(performance, 'now', () => now);
  const choice = new Choice<string>(true);
  const untilProbeOfB = () => {
    const start = now;
    for (let due: string[] = []; !due.includes('b'); now += 5000) {
      due = choice.takeProbes();
      due.forEach((node) => choice.probed(node, true));
    }
    return now - start;
  };
  choice.order(['a', 'b']);
  choice.measured('a', 200);

  const longest = Math.max(...Array.from({ length: 9 }, untilProbeOfB));
  assert.ok(longest >= 600_000 && longest <= 605_000, `${longest} ms`);
  choice.order(NODES);
  assert.ok(untilProbeOfB() <= 25_000);
});

test('a batch with a plain get is a plain read', () => {
  const get: Request = { method: 'GET', path: '', op: 'get', fields: { key: 'k' } };
  const put: Request = { ...get, method: 'PUT', op: 'put' };
  const batch = (...entries: Request[]): Request => ({ method: 'POST', path: '', fields: {}, entries });
  assert.deepEqual([batch(put, get), batch(put, asConsistent(get))].map(isPlainRead), [true, false]);
});

test('a write gets no early attempt', async (t) => {
  const { kms, delays, asked, pass } = cluster(t);
  delays['a put'] = 9000;
  await Promise.all([kms.put('k', 'v'), pass(8000).then(() => pass(1000))]);
  assert.deepEqual(asked, ['a put']);
});

test('the largest write skips a silent node, and may then take 35 s', async (t) => {
  const { kms, delays, asked, pass } = cluster(t);
  Object.assign(delays, { 'a probe': 99_000, 'b put': 35_000 });
  const written = kms.put('k', LARGEST);
  for (const ms of [21_000, 34_000, 1000]) await pass(ms);
  await written;
  assert.deepEqual(asked, ['a probe', 'b probe', 'b put']);
});

test("the app's own time limit does not grow", async (t) => {
  const { kms, delays, pass } = cluster(t, 30_000);
  delays['a put'] = 35_000;
  await Promise.all([assert.rejects(kms.put('k', LARGEST), Unavailable), pass(30_000)]);
});

test('a large response stops other attempts, and earns limited time', async (t) => {
  const pass = stopTime(t);
  const attempts: Attempt[] = [];
  const hold = (_: string, attempt: Attempt) => new Promise<Outcome>(() => attempts.push(attempt));
  void new Race(NODES, 'key', new Deadline(30_000), new Choice(true), hold).outcome('a');
  await pass(600);
  attempts[0]?.received(64_000);
  attempts[1]?.received(64_000);
  await pass(9400);
  assert.deepEqual(
    attempts.map(({ isOvertaken }) => isOvertaken),
    [false, true],
  );
  assert.equal(attempts[0]?.remaining(), 1000);
  attempts[0]?.received(1e9);
  assert.equal(attempts[0]?.remaining(), 10_000);
});

test('lists, batches and weak writes stay with the writer', async (t) => {
  const pass = stopTime(t);
  const writes = new OwnWrites<string>();
  const list: Request = { method: 'GET', path: '', fields: {} };
  const of = (op: string, key: string): Request => ({ ...list, op, fields: { key } });
  const batch = (...entries: Request[]): Request => ({ ...list, method: 'POST', entries });
  const results = [{ status: 200, replicas: 2 }, { status: 507 }];
  writes.record(batch(of('put', 'k'), of('put', 'full')), { results }, 'a', 3);
  writes.record(of('put', 'weak'), { replicas: 1 }, 'b', 3);
  const reads = [of('get', 'k'), of('get', 'full'), of('get', 'weak'), list, batch(of('get', 'k'))];
  const holders = () => reads.map((read) => writes.holder(read) ?? '-').join('');

  assert.equal(holders(), '--bba');
  assert.equal(writes.delayMs(list), 1000);
  writes.forget(['b']);
  assert.equal(holders(), '---aa');
  await pass(121_000);
  assert.equal(holders(), '-----');
});

test('only the latest 10,000 written keys are remembered', () => {
  const writes = new OwnWrites<string>();
  const list: Request = { method: 'GET', path: '', fields: {} };
  const of = (op: string, key: string): Request => ({ ...list, op, fields: { key } });
  for (let i = 0; i <= 10_000; i++) writes.record(of('put', `k${i}`), { replicas: 1 }, 'a', 3);

  assert.equal(writes.holder(of('get', 'k0')), undefined);
  assert.equal(writes.holder(of('get', 'k1')), 'a');
});
