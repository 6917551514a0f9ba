// The list of nodes while the chain's provider is away.
import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import { describe, it, test, type TestContext } from 'node:test';
import { AbiCoder, id, ZeroAddress, ZeroHash } from 'ethers';
import { AppKeys, Registry, Unavailable } from 'nova-kms';
import { Deadline } from '../dist/deadline.js';
import { serve, vectors } from './programs.js';

const keys = new AppKeys(
  '01'.repeat(32),
  JSON.parse(vectors('protocol.json')).envelope[0].sender_private_pkcs8,
);
const RESULTS: Record<string, [string, unknown]> = {
  [id('getActiveInstances(uint256)').slice(0, 10)]: ['address[]', [keys.address]],
  [id('getInstanceByWallet(address)').slice(0, 10)]: [
    '(uint,uint,uint,address,string,bytes,address,bool,uint8,uint)',
    [1, 1, 1, ZeroAddress, 'https://node', keys.publicKey, keys.address, true, 0, 0],
  ],
  [id('getVersion(uint256,uint256)').slice(0, 10)]: [
    '(uint,string,bytes32,string,string,string,string,uint8)',
    [1, '', ZeroHash, '', '', '', '', 0],
  ],
};

interface Reply {
  name: string;
  means: string;
  status: number;
  form: string;
  error?: object;
  text?: string;
}

const REPLIES: Reply[] = JSON.parse(vectors('provider-replies.json')).replies;

/** Returns a registry whose provider answers with `script`, in which a gap is a proper answer. */
async function scripted(t: TestContext, script: (Reply | undefined)[]) {
  const asked: string[] = [];
  const rpcUrl = await serve(t, async (request, response) => {
    const selector: string = JSON.parse(await text(request)).params[0].data.slice(0, 10);
    asked.push(selector);
    const reply = script.shift();
    if (reply) {
      const body = reply.form === 'bare' ? reply.error : { id: 1, error: reply.error };
      response.writeHead(reply.status).end(reply.text ?? JSON.stringify(body));
      return;
    }
    const [type, value] = RESULTS[selector] ?? assert.fail(selector);
    response.end(JSON.stringify({ result: AbiCoder.defaultAbiCoder().encode([type], [value]) }));
  });
  const registry = new Registry({ address: ZeroAddress, kmsAppId: 1, rpcUrl });
  t.after(() => registry.close());
  return { registry, asked };
}

const raw = (body: object): Reply => ({
  name: '',
  means: '',
  status: 200,
  form: '',
  text: JSON.stringify(body),
});

test('a registry without getActiveInstances must not have too many versions', async (t) => {
  const app = AbiCoder.defaultAbiCoder().encode(
    ['(string,uint[9])'],
    [['', Array(9).fill(100_001)]],
  );
  const { registry } = await scripted(t, [
    raw({ error: { code: 3, message: 'execution reverted' } }),
    raw({ result: app }),
  ]);

  assert.match(String(await registry.tryNodes(new Deadline(60_000))), /not the registry's/);
});

test('a truncated list of members is not taken for a shorter one', async (t) => {
  const list = AbiCoder.defaultAbiCoder().encode(['address[]'], [[keys.address, keys.address]]);
  const { registry } = await scripted(t, [raw({ result: list.slice(0, -64) })]);

  assert.match(String(await registry.tryNodes(new Deadline(60_000))), /not the registry's/);
});

describe('replies of real providers', { concurrency: true }, () => {
  for (const reply of REPLIES.filter(({ means }) => means === 'rate_limit')) {
    it(`${reply.name}: only the limited call is repeated`, async (t) => {
      const { registry, asked } = await scripted(t, [undefined, reply]);

      assert.equal((await registry.nodes(new Deadline(60_000), 0)).length, 1);
      assert.equal(asked.length, 4);
      assert.equal(asked[2], asked[1]);
    });
  }

  for (const reply of REPLIES.filter(({ means }) => means === 'quota')) {
    it(`${reply.name}: the quota is named without a retry`, async (t) => {
      const { registry } = await scripted(t, [reply]);

      await assert.rejects(registry.nodes(new Deadline(60_000), 0), /quota of calls is used up/);
    });
  }

  for (const reply of REPLIES.filter(({ means }) => means === 'backend')) {
    it(`${reply.name}: the failure is not a missing registry`, async (t) => {
      const { registry } = await scripted(t, [reply]);

      const failure = await registry.tryNodes(new Deadline(60_000));
      assert.ok(failure instanceof Unavailable);
      assert.match(failure.message, /JSON-RPC error -32/);
    });
  }

  it('a light client that is out of sync is named', async (t) => {
    const { registry } = await scripted(t, [REPLIES.find(({ means }) => means === 'out_of_sync')]);

    const failure = await registry.tryNodes(new Deadline(60_000));
    assert.ok(failure instanceof Unavailable);
    assert.match(failure.message, /the light client is out of sync: 61 seconds behind/);
  });

  it('a limit that outlasts the deadline is named', async (t) => {
    const { registry } = await scripted(t, Array<Reply | undefined>(10).fill(REPLIES[0]));

    await assert.rejects(registry.nodes(new Deadline(3000), 0), /rate limit/);
  });
});

for (const outage of ['refuses', 'is silent']) {
  test(`known nodes are used in time while the provider ${outage}`, async (t) => {
    let isAway = false;
    const rpcUrl = await serve(t, async (request, response) => {
      const data: string = JSON.parse(await text(request)).params[0].data;
      const [type, value] = RESULTS[data.slice(0, 10)] ?? assert.fail(data);
      if (!isAway) {
        const result = AbiCoder.defaultAbiCoder().encode([type], [value]);
        response.end(JSON.stringify({ result }));
      } else if (outage === 'refuses') {
        response.writeHead(503).end();
      }
    });
    const registry = new Registry({ address: ZeroAddress, kmsAppId: 1, rpcUrl });
    t.after(() => registry.close());
    const before = await registry.nodes(new Deadline(60_000), 0);
    isAway = true;
    const call = new Deadline(6000);

    assert.deepEqual(await registry.nodes(call, 0), before);
    assert.equal(before.length, 1);
    assert.ok(call.remaining() > 0);
  });
}
