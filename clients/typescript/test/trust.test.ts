// A pinned client uses only certified nodes, and an enclave proves its image when a node asks.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { AppKeys, NovaKms, op, PolicyDenied, type Node } from 'nova-kms';
import { novaKms, serve, startDev, type Dev } from './programs.js';

const ROUTE = '/.well-known/cluster-key';
const OTHER = `0x${'11'.repeat(20)}`;
const NOT_CERTIFIED = { name: 'Refused', code: 'not_certified' };
const timeoutMs = 120_000;

const attested = (measurement: string) => ({
  policy: 1,
  callers: { attested: { measurements: [measurement] } },
});

async function pins(t: TestContext, dev: Dev): Promise<void> {
  const [node] = dev.nodes;
  const keys = new AppKeys(dev.apps[0].wallet_private_key, dev.apps[0].tee_private_key);
  const unpinned = NovaKms.nodes([node], { keys, timeoutMs });
  const { proof } = await unpinned.publicKey('k', { proof: true });
  const clusterKey = (proof as { proof: { signer: string } }).proof.signer;
  const pinned = (...nodes: Node[]) => NovaKms.nodes(nodes, { keys, clusterKey, timeoutMs });
  const genuine = await (await fetch(dev.url + ROUTE)).text();
  const routes: unknown[] = [];
  const showing = (status: number, body: string) =>
    serve(t, (request, response) => {
      routes.push(request.url);
      response.writeHead(status).end(body);
    });

  await t.test('a node that copies certificates gets no request', async () => {
    const url = await showing(200, genuine);
    const teePubkey = Buffer.from(keys.publicKey).toString('hex');
    const copies = [
      { ...node, url, wallet: OTHER },
      { ...node, url, teePubkey },
    ];
    await assert.rejects(pinned(...copies).put('k', 'v'), NOT_CERTIFIED);
    assert.equal(
      (await pinned(...copies, node).derive('p')).prefixedHex(),
      (await unpinned.derive('p')).prefixedHex(),
    );
    assert.deepEqual(new Set(routes), new Set([ROUTE]));
  });

  await t.test('an older node is refused, and a closed one is awaited', async () => {
    for (const [status, body] of [
      [200, '{}'],
      [200, '{"certificates": [1, "zz"]}'],
      [404, ''],
    ] as const) {
      await assert.rejects(
        pinned({ ...node, url: await showing(status, body) }).derive('p'),
        NOT_CERTIFIED,
      );
    }
    const closed = pinned({ ...node, url: await showing(503, '') });
    await assert.rejects(closed.derive('p', { timeoutMs: 300 }), { name: 'Unavailable' });
  });

  await t.test("the process's pin applies however the client is built", async (t) => {
    t.after(() => delete process.env.NOVA_KMS_CLIENT_CLUSTER_KEY);
    process.env.NOVA_KMS_CLIENT_CLUSTER_KEY = OTHER;
    await assert.rejects(NovaKms.nodes([node], { keys, timeoutMs }).derive('p'), NOT_CERTIFIED);
    await assert.rejects(NovaKms.configured(dev.env).derive('p'), NOT_CERTIFIED);
  });

  await t.test('the setting pins the cluster, and Capsule mode refuses it', async () => {
    const configured = (pin: string, via = 'nodes') =>
      NovaKms.configured({
        ...dev.env,
        NOVA_KMS_CLIENT_CLUSTER_KEY: pin,
        NOVA_KMS_CLIENT_VIA: via,
      });
    await assert.doesNotReject(configured(clusterKey).derive('p'));
    await assert.rejects(configured(OTHER).derive('p'), NOT_CERTIFIED);
    assert.throws(() => configured(clusterKey, 'capsule'), /needs NOVA_KMS_CLIENT_VIA=nodes/);
    assert.throws(() => configured('0x12'), /CLUSTER_KEY is not usable/);
  });
}

async function attestations(t: TestContext, dev: Dev): Promise<void> {
  const apps = dev.apps as unknown as { attested_measurement: string; env: object }[];
  const [first, second] = apps.map((app) => ({
    kms: NovaKms.configured({ ...dev.env, ...app.env, NOVA_KMS_CLIENT_DEADLINE: 'PT2M' }),
    policy: attested(app.attested_measurement),
  }));
  assert.ok(first && second);

  await t.test('only keys in the listed image get an attested key', async () => {
    const { kms, policy } = first;
    const keys = new AppKeys(dev.apps[0].wallet_private_key, dev.apps[0].tee_private_key);
    await assert.rejects(NovaKms.nodes(dev.nodes, { keys, timeoutMs }).derive('p', { policy }), {
      code: 'attestation_required',
      message: /in an enclave/,
    });
    assert.notEqual((await kms.derive('p', { policy })).prefixedHex(), (await kms.derive('p')).prefixedHex());
    await assert.rejects(
      kms.derive('p', { policy: attested(`0x${'11'.repeat(32)}`) }),
      PolicyDenied,
    );
  });

  await t.test('the listed image reads a secret that the command stored for it', async () => {
    const { kms, policy } = first;
    const directory = mkdtempSync(join(tmpdir(), 'nova-kms-'));
    t.after(() => rmSync(directory, { recursive: true }));
    writeFileSync(join(directory, 'policy.json'), JSON.stringify(policy));
    const [program = '', ...words] = novaKms();
    words.push('secret', 'set', 'api.key', '--policy', join(directory, 'policy.json'));
    words.push('--app', String(dev.apps[0].app_id));
    const setting = promisify(execFile)(program, words, { env: { ...process.env, ...dev.env } });
    setting.child.stdin?.end('sk-1');

    const [secret] = await Promise.all([
      kms.secret('api.key', { policy, waitMs: timeoutMs }),
      setting,
    ]);

    assert.equal(secret.text(), 'sk-1');
    const stored = await kms.get('nova-kms/secrets/api.key');
    assert.doesNotMatch(stored!.toString('latin1'), /sk-1/);
  });

  await t.test('a batch is attested too', async () => {
    const { kms, policy } = second;
    const [written, key] = await kms.batch([
      op.put('k', 'v', { ifAbsent: true }),
      op.derive('p', { policy }),
    ]);
    assert.ok(!(written instanceof Error) && !(key instanceof Error));
    assert.equal(key.prefixedHex(), (await kms.derive('p', { policy })).prefixedHex());
  });
}

test('with a real node', async (t) => {
  const dev = await startDev(t, '--apps', '2');
  await pins(t, dev);
  await attestations(t, dev);
});
