// An app that starts while the chain can't be read.
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { NovaKms, Registry } from 'nova-kms';
import { clusterKeyOf, front, keysOf, plain, type Conduct } from './front.js';
import type { Dev } from './programs.js';

const REFUSES: Conduct = () => plain(503, 'down');
const IS_SILENT: Conduct = () => new Promise(() => {});

export async function fallback(t: TestContext, direct: NovaKms, dev: Dev): Promise<void> {
  const clusterKey = await clusterKeyOf(dev);
  const key = await direct.derive('disk');
  const keys = keysOf(dev);
  const client = (rpcUrl: string, fallbackNodes: string[]) =>
    NovaKms.nodes(new Registry({ address: dev.app_registry, kmsAppId: dev.kms_app_id, rpcUrl }), {
      keys,
      clusterKey,
      fallbackNodes,
      timeoutMs: 3_600_000,
    });
  const watched = async (t: TestContext, conduct: Conduct = (asked, pass) => pass(asked)) => {
    const routes: string[] = [];
    const url = await front(t, dev.url, (asked, pass) => {
      routes.push(asked.url);
      return conduct(asked, pass);
    });
    return { url, routes };
  };

  for (const [name, conduct] of Object.entries({ refuses: REFUSES, 'is silent': IS_SILENT })) {
    await t.test(`they serve while the provider ${name}`, { timeout: 120_000 }, async (t) => {
      const closed = await front(t, dev.url, REFUSES);
      const kms = NovaKms.configured({
        ...dev.env,
        NOVA_KMS_CLIENT_DEADLINE: 'PT1H',
        NOVA_KMS_CLIENT_RPC_URL: await front(t, dev.rpc_url, conduct),
        NOVA_KMS_CLIENT_CLUSTER_KEY: clusterKey,
        NOVA_KMS_CLIENT_FALLBACK_NODES: ` "${closed}/ , ${dev.url},"\r`,
      });
      assert.deepEqual(await Promise.all([kms.derive('disk'), kms.derive('disk')]), [key, key]);
    });
  }

  await t.test("the registry's list wins once it is known, also in a later outage", async (t) => {
    let isAway = true;
    let later = 0;
    const now = performance.now.bind(performance);
    t.mock.method(performance, 'now', () => now() + later);
    const rpcUrl = await front(t, dev.rpc_url, (asked, pass) =>
      isAway ? plain(503, 'down') : pass(asked),
    );
    const { url, routes } = await watched(t);
    const kms = client(rpcUrl, [url]);
    await kms.derive('disk');
    assert.ok(routes.splice(0).some((route) => route.startsWith('/kms/derive')));

    for (isAway of [false, true]) {
      later += 600_000;
      assert.deepEqual(await kms.derive('disk'), key);
    }
    assert.deepEqual(routes, []);
  });

  await t.test('they do not replace a registry that lists no node', async (t) => {
    const { url, routes } = await watched(t);
    const body = JSON.stringify({ result: `0x${'20'.padStart(64, '0')}${'0'.repeat(64)}` });
    const rpcUrl = await front(t, dev.rpc_url, () => ({ status: 200, body }));
    await assert.rejects(
      client(rpcUrl, [url]).derive('disk', { timeoutMs: 1000 }),
      /lists no node/,
    );
    assert.deepEqual(routes, []);
  });

  await t.test('a key without a certificate gets no request', async (t) => {
    const node = {
      tee_wallet: dev.nodes[0].wallet,
      tee_pubkey: Buffer.from(keys.publicKey).toString('hex'),
    };
    const { url, routes } = await watched(t, (asked, pass) =>
      asked.url === '/status' ? { status: 200, body: JSON.stringify({ node }) } : pass(asked),
    );
    const rpcUrl = await front(t, dev.rpc_url, REFUSES);
    assert.deepEqual(await client(rpcUrl, [url, dev.url]).derive('disk'), key);
    await assert.rejects(client(rpcUrl, [url]).derive('disk', { timeoutMs: 1000 }), {
      name: 'Unavailable',
    });
    assert.deepEqual(new Set(routes), new Set(['/status', '/.well-known/cluster-key']));
  });
}
