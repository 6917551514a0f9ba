// When a client opens, keeps and drops a channel, and when it may use envelopes.
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { NovaKms, Registry, type PostQuantum } from 'nova-kms';
import { ChannelCipher, KeyExchange } from '../dist/channel.js';
import { ChannelNode, newKeys, type Reply } from './channel-node.js';
import { vectors } from './programs.js';

const NO_RESULT = /the first round had no result/;
const EXPIRED = { status: 403, fields: { code: 'channel_expired' } };
const FORGOTTEN = { status: 403, plain: { code: 'unauthorized' } };
const app = newKeys();
const bytes = (hex: string) => Buffer.from(hex, 'hex');

/** Returns a node, and a client that asks it only once in a call. */
async function start(t: TestContext, postQuantum?: PostQuantum): Promise<[ChannelNode, NovaKms]> {
  const node = new ChannelNode(app);
  const listed = [await node.start(t)];
  const nodes = async (_: unknown, maxAgeMs?: number) =>
    maxAgeMs === Infinity || maxAgeMs === 0 ? listed : assert.fail(NO_RESULT.source);
  return [node, NovaKms.nodes({ nodes }, { keys: app, postQuantum, timeoutMs: 120_000 })];
}

/** Returns a function that moves the client's clock forward. */
function clock(t: TestContext): (ms: number) => void {
  const now = performance.now.bind(performance);
  let later = 0;
  t.mock.method(performance, 'now', () => now() + later);
  return (ms) => void (later += ms);
}

test("a channel's key and messages are the known ones", () => {
  const { opening, exchanges } = JSON.parse(vectors('channels.json'));
  const exchange = new KeyExchange(bytes(opening.kem_seed), bytes(opening.secret));
  const cipher = exchange.finish(
    { wallet: opening.caller_wallet, publicKey: bytes(opening.caller_point) },
    { wallet: opening.node_wallet, publicKey: bytes(opening.node_point) },
    opening.digest,
    bytes(opening.kem_ciphertext),
  );

  assert.equal(exchange.fields().kem_public_key, bytes(opening.kem_public_key).toString('base64'));
  for (const { request, response } of exchanges) {
    assert.equal(cipher.seal(request.context, request.plaintext, bytes(request.random)), request.in_channel);
    assert.equal(cipher.open(response.context, response.in_channel), response.plaintext);
    assert.equal(cipher.open(request.context, response.in_channel), undefined);
    const sealed = Buffer.from(response.in_channel, 'base64');
    for (const i of sealed.keys()) {
      const changed = Buffer.from(sealed).fill(sealed.readUInt8(i) ^ 1, i, i + 1);
      for (const damaged of [changed, sealed.subarray(0, i)])
        assert.equal(cipher.open(response.context, damaged.toString('base64')), undefined);
    }
  }
});

test('repeated random numbers never give two plaintexts one key', () => {
  const cipher = new ChannelCipher(new Uint8Array(32));
  const salt = (plaintext: string) => cipher.seal('c', plaintext, Buffer.alloc(16)).slice(0, 20);

  assert.notEqual(salt('first'), salt('other'));
});

test('a first write costs one opening and no probe, and later calls one request', async (t) => {
  const [node, kms] = await start(t);
  await kms.put('k', 'v');
  assert.equal(node.kinds(), 'nonce opening channel');
  await kms.get('k');
  assert.equal(node.kinds(), 'channel');
});

test('a proof names its method and route, an opening its signer, and a body its nonce', async (t) => {
  const { mock } = t.mock.method(app, 'sign');
  const [node, kms] = await start(t);
  await kms.put('k', 'v');

  const [, opening, write] = node.seen;
  const proofs = mock.calls.slice(-2).map((call) => String(call.arguments[0]).split(':').slice(-2));
  assert.deepEqual(proofs, [['POST', opening?.route], ['PUT', write?.route]]);
  assert.equal(opening?.fields.bound?.signer, app.address.toLowerCase());
  // The node opens a body only with the nonce and the time of its proof.
  assert.equal(write?.fields.key, 'k');
});

test('concurrent first calls share one opening', async (t) => {
  const [node, kms] = await start(t);
  // Under load, the calls would stop waiting for each other.
  const delay = setTimeout;
  t.mock.method(globalThis, 'setTimeout', (run: () => void, ms: number) => delay(run, 100 * ms));
  await Promise.all(Array.from({ length: 8 }, () => kms.get('k')));

  assert.equal(node.kinds().match(/opening/g)?.length, 1);
});

test("a call does not hang with another call's opening", async (t) => {
  const [node, kms] = await start(t);
  const { promise: held, resolve: release } = Promise.withResolvers<Reply>();
  node.replies.opening.push(held);
  const calls = [kms.get('k'), kms.get('k')];

  assert.equal((await Promise.race(calls))?.text(), 'v');
  release({});
  await Promise.all(calls);
});

test('a channel is replaced before it ends, and after a restart, with new secrets', async (t) => {
  const [[node, kms], advance] = [await start(t), clock(t)];
  const openings = async (ms: number) => {
    advance(ms);
    await kms.get('k');
    return node.seen.filter(({ kind }) => kind === 'opening').map(({ fields }) => fields);
  };
  await openings(0);
  assert.equal((await openings(3_400_000)).length, 1);
  assert.equal((await openings(141_000)).length, 2);
  node.id = 'second';
  const all = await openings(31_000);

  assert.equal(new Set(all.flatMap((fields) => [fields.secret, fields.kem_public_key])).size, 6);
});

test('a channel is replaced within an hour, whatever lifetime the node names', async (t) => {
  const [[node, kms], advance] = [await start(t), clock(t)];
  node.replies.opening.push({ fields: { expires_in_seconds: 86_400 } });
  await kms.get('k');
  advance(3_600_000);
  await kms.get('k');

  assert.equal(node.kinds(), 'nonce opening channel nonce opening channel');
});

test('a write that meets an expired channel is repeated as a first attempt', async (t) => {
  const [node, kms] = await start(t);
  node.replies.call.push(EXPIRED, { status: 400, fields: { code: 'bad_request' } });

  await assert.rejects(kms.put('k', 'v'), { name: 'Refused', code: 'bad_request' });

  assert.equal(node.seen.at(-1)?.fields.once?.retry, undefined);
  assert.equal(node.kinds(), 'nonce opening channel nonce opening channel');
});

test('a second expiry is a failure of the node', async (t) => {
  const [node, kms] = await start(t);
  node.replies.call.push(EXPIRED, EXPIRED);

  await assert.rejects(kms.get('k'), NO_RESULT);
});

test('a write that meets a forgotten channel is repeated as a retry, and stays in doubt', async (t) => {
  for (const refusal of [FORGOTTEN, { status: 405, plain: {} }]) {
    const [node, kms] = await start(t);
    node.replies.call.push(refusal, { status: 400, fields: { code: 'bad_request' } });

    await assert.rejects(kms.put('k', 'v'), { name: 'Undecided' });

    assert.equal(node.seen.at(-1)?.fields.once?.retry, true);
    assert.equal(node.kinds(), 'nonce opening channel nonce opening channel');
  }
});

test('an expiry without a seal does not clear the doubt of a write', async (t) => {
  const [node, kms] = await start(t);
  node.replies.call.push({ status: 403, plain: { code: 'channel_expired' } });

  await assert.rejects(kms.put('k', 'v'), { name: 'Undecided' });
});

test('a sealed refusal of the caller is not taken for a forgotten channel', async (t) => {
  const [node, kms] = await start(t);
  node.replies.call.push({ status: 403, fields: { code: 'unauthorized' } });

  await assert.rejects(kms.get('k'), { name: 'Refused' });
  await kms.get('k');

  assert.equal(node.kinds(), 'nonce opening channel channel');
});

test('the nonce of a response without a seal is not used', async (t) => {
  const [node, kms] = await start(t);
  node.replies.call.push({ status: 502, plain: {} });
  await assert.rejects(kms.get('k'), NO_RESULT);

  await kms.get('k');

  assert.equal(node.kinds(), 'nonce opening channel nonce channel');
});

const FAILED_OPENINGS: Record<string, Reply> = {
  'an unsealed 400': { status: 400, plain: {} },
  'a 503': { status: 503, plain: {} },
  'a plain 200': { plain: {} },
  'a sealed 400': { status: 400, fields: { code: 'bad_request' } },
  'a sealed 404': { status: 404 },
  'a sealed 409': { status: 409 },
  'an unbound response': { fields: { bound: undefined } },
  'a ticket with a separator': { fields: { ticket: 'a&b' } },
  'no id': { fields: { channels: undefined } },
  'no lifetime': { fields: { expires_in_seconds: undefined } },
  'a short ciphertext': { fields: { kem_ciphertext: 'AAAA' } },
};

for (const [name, reply] of Object.entries(FAILED_OPENINGS)) {
  test(`an opening that gets ${name} allows no envelope and decides no call`, async (t) => {
    const [node, kms] = await start(t);
    node.replies.opening.push(reply);

    await assert.rejects(kms.get('k'), NO_RESULT);

    assert.equal(node.kinds(), 'nonce opening');
  });
}

test('a success in a channel counts only with its seal', async (t) => {
  const [node, kms] = await start(t);
  node.replies.call.push({ plain: { key: 'k', value: 'dg==' } });

  await assert.rejects(kms.get('k'), NO_RESULT);
});

test('a blocked opening refuses a write without doubt, and names the remedy', async (t) => {
  const [node, kms] = await start(t);
  node.replies.opening.push({ status: 403, plain: {} });

  await assert.rejects(kms.put('k', 'v'), { name: 'Refused', message: /proxy.*POST_QUANTUM=off/ });
});

test('a nonce that could change the signed route is never signed', async (t) => {
  const [node, kms] = await start(t);
  node.nonce = () => 'AAAA:0x00:1:GET:/kms/data/secret?x=';

  await assert.rejects(kms.get('k'), NO_RESULT);

  assert.equal(node.kinds(), 'nonce');
});

test('after a downgrade a client that only prefers channels uses envelopes, for five minutes', async (t) => {
  const [[node, kms], advance] = [await start(t, 'prefer'), clock(t)];
  await kms.get('k');
  node.kinds();
  node.id = undefined;
  node.replies.call.push(FORGOTTEN);
  await kms.get('k');
  assert.equal(node.kinds(), 'channel nonce envelope');

  node.id = 'second';
  for (let seconds = 0; seconds <= 300; seconds += 10) {
    advance(10_000);
    await kms.get('k');
  }
  assert.match(node.kinds(), /^(envelope )+nonce opening( channel)+$/);
});

test('an opening that has no route allows envelopes, unless channels are required', async (t) => {
  for (const status of [404, 405]) {
    const [[node, kms], [other, strict]] = [await start(t, 'prefer'), await start(t)];
    [node, other].forEach(({ replies }) => replies.opening.push({ status, plain: {} }));

    await kms.get('k');
    await assert.rejects(strict.get('k'), { name: 'Refused', code: 'unsupported' });

    assert.equal(node.kinds(), 'nonce opening nonce envelope');
    assert.equal(other.kinds(), 'nonce opening');
  }
});

test('a client without options skips a node without channels, and says why', async (t) => {
  const [older, newer] = [new ChannelNode(app), new ChannelNode(app)];
  older.id = undefined;
  const nodes = [await older.start(t), await newer.start(t)];
  const options = { keys: app, timeoutMs: 120_000 };

  await NovaKms.nodes(nodes, options).put('k', 'v');
  await assert.rejects(NovaKms.nodes(nodes.slice(0, 1), options).put('k', 'v'), {
    name: 'Refused',
    code: 'unsupported',
    message: /offers no post-quantum channel.*native.*=prefer/,
  });

  assert.match(older.kinds(), /^nonce( nonce)+$/);
});

test('a client that finds its nodes in the registry requires channels too', async (t) => {
  const node = new ChannelNode(app);
  node.id = undefined;
  const listed = await node.start(t);
  t.mock.method(Registry.prototype, 'nodes', async (_: unknown, maxAgeMs: number) =>
    maxAgeMs === Infinity ? [listed] : assert.fail(NO_RESULT.source),
  );
  const registry = new Registry({ address: listed.wallet, kmsAppId: 1, rpcUrl: listed.url });
  const clients = [
    NovaKms.nodes(registry, { keys: app, clusterKey: 'none' }),
    NovaKms.configured({
      NOVA_KMS_CLIENT_VIA: 'nodes',
      NOVA_KMS_CLIENT_CLUSTER_KEY: 'none',
      NOVA_KMS_CLIENT_RPC_URL: listed.url,
      NOVA_KMS_CLIENT_CAPSULE_URL: listed.url,
      NOVA_KMS_CLIENT_REGISTRY: listed.wallet,
      NOVA_KMS_CLIENT_KMS_APP_ID: '1',
    }),
  ];

  for (const kms of clients) {
    await assert.rejects(kms.get('k', { timeoutMs: 120_000 }), /offers no post-quantum channel/);
  }
});

test('a client with channels turned off opens none', async (t) => {
  const [node, kms] = await start(t, 'off');
  await kms.put('k', 'v');

  assert.equal(node.kinds(), 'nonce envelope envelope');
});
