// What a read asks of a node for each value of `consistent`.
import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import { test, type TestContext } from 'node:test';
import { NovaKms } from 'nova-kms';
import { Deadline } from '../dist/deadline.js';
import { NodeClient } from '../dist/exchange.js';
import type { Json } from '../dist/json.js';
import { isLocal, nextAttempt, type Request } from '../dist/request.js';
import { serve, vectors } from './programs.js';

const VALUE = { value: 'dg==', version: '1', updated_at_ms: 1, keys: [] };
const UNDECIDED = { status: 503, isProven: true, fields: { code: 'undecided' } };

/** Returns a client of a node that adds `fields` to its responses, and the node's requests. */
function start(t: TestContext, fields: Json, isRefused = (_: Request) => _.path === '') {
  const asked: Request[] = [];
  t.mock.method(NodeClient.prototype, 'ask', async (request: Request) => {
    asked.push(request);
    const results = request.entries?.map(() => ({ status: 404, code: 'not_found' }));
    if (isRefused(request)) return UNDECIDED;
    return { status: 200, isProven: true, fields: { ...VALUE, ...fields, results } };
  });
  const teePubkey = JSON.parse(vectors('protocol.json')).envelope[0].receiver_tee_pubkey;
  const node = { url: 'http://127.0.0.1/a', wallet: `0x${'11'.repeat(20)}`, teePubkey };
  return { kms: NovaKms.nodes([node]), asked };
}

for (const [consistent, entry] of [
  [undefined, {}],
  [true, { consistent: true }],
  [false, { local: true }],
] as const) {
  test(`every read passes on consistent: ${consistent}`, async (t) => {
    const { kms, asked } = start(t, { fresh: true });

    await kms.get('k', { consistent });
    await kms.secret('s', { consistent });
    await kms.keys('', { consistent });
    for await (const key of kms.iterKeys('', { consistent })) assert.fail(key);
    await kms.getMany(['a', 'b'], { consistent });

    const batch = JSON.parse(JSON.stringify(nextAttempt(asked.pop() ?? assert.fail())));
    assert.deepEqual(batch.operations[0], { op: 'get', key: 'a', ...entry });
    assert.deepEqual(asked.map(({ fields }) => fields.consistent), Array(4).fill(consistent));
  });
}

test('an unconfirmed read never falls back to an own copy', async (t) => {
  const { kms } = start(t, {}, ({ fields }) => fields.consistent !== false);
  t.mock.method(Deadline.prototype, 'sleep', async () => {
    t.mock.method(Deadline.prototype, 'remaining', () => 1);
  });

  await assert.rejects(kms.get('k'), { name: 'Undecided' });
});

test('a consistent list is refused if the node ignores the demand', async (t) => {
  const { kms } = start(t, {});

  await assert.rejects(kms.keys('', { consistent: true }), { name: 'Refused', message: /2\.0\.0/ });
});

test('a choice that is not a boolean is refused', async (t) => {
  await assert.rejects(start(t, {}).kms.get('k', { consistent: 'false' as never }), TypeError);
});

test('only a read of the own copy measures a node', () => {
  const get: Request = { op: 'get', method: 'GET', path: '/kms/data', fields: { key: 'k' } };

  assert.deepEqual([isLocal(get, {}), isLocal(get, { fresh: true })], [true, false]);
});

test('in Capsule mode, a request for an own copy is an ordinary read', async (t) => {
  const bodies: string[] = [];
  const url = await serve(t, async (request, response) => {
    bodies.push(await text(request));
    response.end('{"found": true, "value": "dg=="}');
  });

  assert.equal((await NovaKms.capsule({ url }).get('k', { consistent: false }))?.text(), 'v');
  assert.deepEqual(bodies, ['{"key":"k"}']);
});
