// Everything that needs a real node or a chain, so that each starts once.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test, type TestContext } from 'node:test';
import { NovaKms, Policy, Registry, verifyKeyProof } from 'nova-kms';
import { FakeKms } from 'nova-kms/testing';
import { ChannelCipher } from '../dist/channel.js';
import { binding } from './binding.js';
import { budgets } from './budgets.js';
import { contract } from './contract.js';
import { fallback } from './fallback.js';
import { front, keysOf, type Asked } from './front.js';
import { generations } from './generations.js';
import { libraries } from './libraries.js';
import { installedPackage } from './package.js';
import { providers } from './providers.js';
import { rows } from './rows.js';
import { sending } from './sending.js';
import { startAnvil, startDev, type Dev } from './programs.js';

const LARGEST_VALUE_BYTES = 784_632;

/** Returns a client behind a proxy, which loses the responses that `loses` picks, and what it sealed. */
async function behindProxy(t: TestContext, dev: Dev, loses: (request: Asked) => boolean) {
  const seen = { inFlight: 0, peak: 0, bodies: [] as Record<string, Record<string, unknown>>[] };
  const url = await front(t, dev.url, async (asked, pass) => {
    seen.peak = Math.max(seen.peak, ++seen.inFlight);
    const told = await pass(asked);
    seen.inFlight--;
    return loses(asked) ? undefined : told;
  });
  const { seal } = ChannelCipher.prototype;
  const kms = NovaKms.nodes([{ ...dev.nodes[0], url }], { keys: keysOf(dev), timeoutMs: 120_000 });
  t.mock.method(ChannelCipher.prototype, 'seal', function (this: ChannelCipher, context: string, text: string) {
    seen.bodies.push(JSON.parse(text));
    return seal.call(this, context, text);
  });
  return { seen, kms };
}

test('with a real node and anvil', async (t) => {
  const [dev, rotated, anvil] = await Promise.all([
    startDev(t),
    startDev(t, '--generations', '3'),
    startAnvil(t),
  ]);
  const [app] = dev.apps;
  const real = NovaKms.configured({
    ...dev.env,
    NOVA_KMS_CLIENT_WALLET_KEY_FILE: app.wallet_key_file,
    NOVA_KMS_CLIENT_TEE_KEY_FILE: app.tee_key_file,
    NOVA_KMS_CLIENT_DEADLINE: 'PT2M',
  });

  for (const [name, kms] of Object.entries({ fake: new FakeKms(), node: real })) {
    await t.test(`the ${name} keeps the contract`, (t) => contract(t, kms));
    await t.test(`the ${name} encrypts rows`, (t) => rows(t, kms));
    await t.test(`the ${name} works with viem and ethers`, (t) => libraries(t, kms, anvil, name));
  }

  await t.test('budgets', (t) => budgets(t, real, dev, anvil));

  await t.test('sending', (t) => sending(t, real, anvil));

  await t.test('providers and rollups', (t) => providers(t, anvil));

  await t.test('a hostile front before a channel', (t) => binding(t, real, dev, 'require'));

  await t.test('a hostile front before envelopes', (t) => binding(t, real, dev, 'off'));

  await t.test('fallback nodes', (t) => fallback(t, real, dev));

  await t.test('generations', (t) => generations(t, dev, rotated));

  await t.test('the runtime serves values, batches and secrets', async () => {
    const kms = NovaKms.configured({
      ...dev.env,
      NOVA_KMS_CLIENT_VIA: 'capsule',
      NOVA_KMS_CLIENT_TRUSTS_ABSENCE: 'true',
    });
    assert.deepEqual(await kms.derive('p'), await real.derive('p'));
    const sealed = await kms.encrypt('data', { generation: 0 });
    assert.equal((await real.decrypt(sealed)).text(), 'data');
    await assert.rejects(kms.createErasableKey('k'), /no erasable keys/);
    await kms.putMany({ 'a+b%ü?': '1', 'nova-kms/secrets/capsule': '2' });
    assert.deepEqual(
      [...(await kms.getMany(['a+b%ü?', 'none'])).values()].map((v) => v?.text()),
      ['1', undefined],
    );
    assert.equal((await kms.secret('capsule')).text(), '2');
    assert.deepEqual([await kms.delete('a+b%ü?'), await kms.delete('a+b%ü?')], [true, false]);
  });

  await t.test('a write whose response is lost is repeated with the same identity', async (t) => {
    let losses = 1;
    const { kms, seen } = await behindProxy(
      t,
      dev,
      (request) => request.method === 'PUT' && losses-- > 0,
    );
    await kms.put('once', 'v', { ifAbsent: true });
    await kms.put('once', 'w');
    const [first, retry, plain] = seen.bodies.filter((body) => body.once);
    assert.deepEqual([first?.id, first?.once?.retry], [first?.once?.id, undefined]);
    assert.deepEqual(retry?.once, { ...first?.once, retry: true });
    assert.equal(plain?.id, undefined);
    assert.notEqual(plain?.once?.id, first?.once?.id);
  });

  await t.test('pages of rows use batches and read a seed once', async (t) => {
    await real.createErasableKey('pages');
    const { kms, seen } = await behindProxy(t, dev, () => false);
    const toRow = <T>(data: T) => ({ data, erasableKey: 'pages' });
    const texts = Array.from({ length: 1002 }, (_, i) => String(i));
    const sealed = await kms.encryptMany(texts.map(toRow));
    // The seed, the latest generation, and eleven batches.
    assert.equal(seen.bodies.length, 13);
    assert.equal(JSON.stringify(seen.bodies).match(/"nova-kms\/version"/g)?.length, 1);
    assert.equal(JSON.stringify(seen.bodies).match(/"consistent":true/g)?.length, 1);
    assert.equal(new Set(sealed.map((row) => row.subarray(6, 38).join())).size, 1002);
    const opened = await real.decryptMany(sealed.map(toRow));
    assert.equal(opened.map((row) => row.text()).join(), texts.join());
  });

  await t.test('a burst has at most eight requests in flight and loses no call', async (t) => {
    const { kms, seen } = await behindProxy(t, dev, () => false);
    const keys = await Promise.all(Array.from({ length: 100 }, (_, i) => kms.derive(`p/${i}`)));
    assert.equal(new Set(keys.map((key) => key.prefixedHex())).size, 100);
    assert.ok(seen.peak <= 8);
  });

  await t.test('the largest value passes in a channel as in an envelope', async () => {
    for (const postQuantum of ['require', 'off'] as const) {
      const kms = NovaKms.nodes(dev.nodes, { keys: keysOf(dev), postQuantum, timeoutMs: 120_000 });
      const value = randomBytes(LARGEST_VALUE_BYTES);
      await kms.put('largest', value);
      assert.ok(value.equals((await kms.get('largest')) ?? new Uint8Array()));
      await kms.delete('largest');
    }
  });

  await t.test("the node's key proof is accepted", async () => {
    const policy = new Policy({ policy: 1, callers: { min_version: 1 } });
    const { address, proof } = await real.publicKey('k', { policy, proof: true });
    const registry = new Registry({
      address: dev.app_registry,
      kmsAppId: dev.kms_app_id,
      rpcUrl: dev.rpc_url,
    });
    const key = await verifyKeyProof(JSON.stringify(proof), registry, { appId: app.app_id });
    assert.deepEqual([key.appId, key.address, key.policy], [BigInt(app.app_id), address, policy]);
    const forged = await new FakeKms().publicKey('k', { proof: true });
    await assert.rejects(
      verifyKeyProof(forged.proof, registry, { appId: 1 }),
      /InvalidProof.*not a KMSRegistry/,
    );
  });

  await t.test("the README's examples run with the installed package", (t) =>
    installedPackage(t, dev, anvil),
  );
});
