// Generations with real nodes: `dev`, and `rotated`, which is the same node after two rotations.
import assert from 'node:assert/strict';
import { hkdfSync } from 'node:crypto';
import type { TestContext } from 'node:test';
import { inspect } from 'node:util';
import { verifyMessage } from 'ethers';
import {
  AppKeys,
  ciphertextGeneration,
  NovaKms,
  op,
  PolicyDenied,
  Refused,
  Registry,
  verifyKeyProof,
  type Keys,
} from 'nova-kms';
import { KmsSigner } from 'nova-kms/ethers';
import { FakeKms } from 'nova-kms/testing';
import { SEED, type Dev } from './programs.js';

const UNKNOWN = { name: 'Refused', code: 'unknown_generation' };
const UNSUPPORTED = { name: 'Refused', code: 'unsupported' };
const timeoutMs = 120_000;

export async function generations(t: TestContext, dev: Dev, rotated: Dev): Promise<void> {
  const [app] = rotated.apps;
  const keys = new AppKeys(app.wallet_private_key, app.tee_private_key);
  const real = NovaKms.nodes(rotated.nodes, { keys, timeoutMs });
  // How `nova-kms dev --generations 3` makes its master secret.
  const secret = new Uint8Array(hkdfSync('sha256', SEED, 'nova-kms dev', 'master-secret', 96));
  const fake = new FakeKms(secret, { appId: app.app_id });

  await t.test('the fake keeps the contract', (t) => contract(t, fake));
  await t.test('the node keeps the contract', (t) => contract(t, real));

  await t.test('the fake decrypts what the node encrypted', async () => {
    assert.equal((await fake.decrypt(await real.encrypt('data'))).text(), 'data');
  });

  await t.test('the setting applies to keys, but not to encryption', async () => {
    const kms = NovaKms.configured({ ...rotated.env, NOVA_KMS_CLIENT_GENERATION: '1' });
    assert.deepEqual(await kms.derive('p'), await real.derive('p', { generation: 1 }));
    assert.equal((await kms.account('k')).address, await real.address('k', { generation: 1 }));
    assert.equal(ciphertextGeneration(await kms.encrypt('data')), 2);
  });

  await t.test('a node that has not seen the rotation is passed over', async () => {
    const kms = NovaKms.nodes([...dev.nodes, ...rotated.nodes], { keys, timeoutMs });
    const operations = [op.derive('a', { generation: 2 }), op.derive('b')];
    assert.deepEqual(await kms.batch(operations), await fake.batch(operations));
    await assert.rejects(kms.derive('a', { generation: 3 }), UNKNOWN);
  });

  await t.test('encryption never returns to an earlier generation', async () => {
    let { nodes } = rotated;
    const kms = NovaKms.nodes({ nodes: async () => nodes }, { keys, timeoutMs });
    assert.equal(ciphertextGeneration(await kms.encrypt('data')), 2);
    nodes = dev.nodes;
    await assert.rejects(kms.encrypt('data'), UNKNOWN);
  });

  await t.test('what every node ignores is refused after one round', async () => {
    const older = withoutNewFields(keys);
    const kms = NovaKms.nodes(dev.nodes, { keys: older, postQuantum: 'off', timeoutMs });
    const policy = { policy: 1, callers: { min_version: 1 } };
    for (const options of [{ generation: 1 }, { policy }, { proof: true }]) {
      const before = older.responses;
      await assert.rejects(kms.publicKey('k', options), UNSUPPORTED);
      assert.equal(older.responses, before + 1);
    }
    const [zero, one] = await kms.batch([op.derive('p'), op.derive('p', { generation: 1 })]);
    assert.deepEqual([zero, one.constructor], [await fake.derive('p'), Refused]);
    assert.equal(ciphertextGeneration(await kms.encrypt('data')), 0);
  });

  await t.test('Capsule mode has only generation 0, and never guesses', async () => {
    const kms = NovaKms.configured({ ...rotated.env, NOVA_KMS_CLIENT_VIA: 'capsule' });
    const zero = { generation: 0 };
    assert.equal((await real.decrypt(await kms.encrypt('data', zero))).text(), 'data');
    assert.equal((await kms.decrypt(await real.encrypt('data', zero))).text(), 'data');
    await assert.rejects(kms.derive('p', { generation: 1 }), UNSUPPORTED);
    await assert.rejects(kms.encrypt('data'), UNSUPPORTED);
    await assert.rejects(kms.decrypt(await real.encrypt('data')), UNSUPPORTED);
    await assert.rejects(kms.latestGeneration(), UNSUPPORTED);
  });

  await t.test('a proof needs the latest generation by default', async () => {
    const { app_registry: address, kms_app_id: kmsAppId, rpc_url: rpcUrl } = rotated;
    const verify = async (generation: number, minGeneration?: number) => {
      const { proof } = await real.publicKey('k', { generation, proof: true });
      const registry = new Registry({ address, kmsAppId, rpcUrl });
      const published = { ...proof, latest_generation: generation };
      const options = { appId: app.app_id, minGeneration };
      return (await verifyKeyProof(published, registry, options)).generation;
    };
    assert.deepEqual([await verify(2), await verify(1, 1)], [2, 1]);
    await assert.rejects(verify(1), { name: 'InvalidProof', message: /at least 2/ });
  });
}

async function contract(t: TestContext, kms: NovaKms): Promise<void> {
  await t.test('each generation has its own keys, and the default is 0', async () => {
    const keys = await Promise.all([0, 1, 2].map((generation) => kms.derive('p', { generation })));
    const key = await kms.publicKey('k', { generation: 1 });
    const signed = await kms.sign('k', { message: 'hello' }, { generation: 1 });
    assert.equal(new Set(keys.map((derived) => derived.prefixedHex())).size, 3);
    assert.deepEqual([await kms.derive('p'), await kms.latestGeneration()], [keys[0], 2]);
    for (const { generation, latestGeneration } of [key, signed]) {
      assert.deepEqual([generation, latestGeneration], [1, 2]);
    }
    const [unknown, ...results] = await kms.batch([
      op.derive('p', { generation: 3 }),
      op.derive('p', { generation: 2 }),
      op.publicKey('k', { generation: 1 }),
      op.sign('k', { message: 'hello' }, { generation: 1 }),
    ]);
    assert.deepEqual([(unknown as Refused).code, ...results], [UNKNOWN.code, keys[2], key, signed]);
  });

  await t.test('adapters sign with their generation', async () => {
    const signer = new KmsSigner(await kms.account('k', { generation: 2 }));
    assert.equal(verifyMessage('hello', await signer.signMessage('hello')), signer.address);
    assert.equal(signer.address, await kms.address('k', { generation: 2 }));
    assert.notEqual(signer.address, await kms.address('k'));
    assert.notEqual(await kms.solanaAddress('k', { generation: 2 }), await kms.solanaAddress('k'));
  });

  await t.test('encryption uses the latest generation and a new key', async () => {
    const encrypt = () => kms.encrypt('data', { associatedData: 'users/é' });
    const ciphertext = await encrypt();
    const options = { associatedData: Buffer.from('users/é'), minGeneration: 2 };
    const plaintext = await kms.decrypt(ciphertext, options);
    assert.equal(plaintext.text(), 'data');
    assert.match(inspect(plaintext), /<Secret of 4 bytes>/);
    assert.deepEqual([ciphertextGeneration(ciphertext), ciphertext.length], [2, 4 + 54]);
    assert.notDeepEqual((await encrypt()).subarray(38), ciphertext.subarray(38));
    await assert.rejects(
      kms.decrypt(await kms.encrypt('data', { generation: 1 }), { minGeneration: 2 }),
      { name: 'InvalidCiphertext', message: /at least 2/ },
    );
    const policy = { policy: 1, callers: { min_version: 99 } };
    await assert.rejects(kms.encrypt('data', { policy }), PolicyDenied);
  });
}

/** Makes a node look like one of release 1.0.0, which neither reads nor writes these fields. */
function withoutNewFields(keys: AppKeys): Keys & { responses: number } {
  const unknown = ['generation', 'latest_generation', 'policy', 'proof'];
  const strip = (text: string) =>
    JSON.stringify(JSON.parse(text), (name, value) => (unknown.includes(name) ? undefined : value));
  return {
    responses: 0,
    sign: (text) => keys.sign(text),
    seal: (receiver, plaintext) => keys.seal(receiver, strip(plaintext)),
    open(envelope) {
      this.responses++;
      return strip(keys.open(envelope));
    },
  };
}
