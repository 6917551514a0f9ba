// Known answers for the protocol, policies, proofs and the fake.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test, type TestContext } from 'node:test';
import { Wallet } from 'ethers';
import {
  AppKeys,
  Expired,
  InvalidProof,
  Policy,
  PolicyDenied,
  Unavailable,
  Undecided,
  verifyKeyProof,
  type ClusterState,
  type Hex,
} from 'nova-kms';
import { FakeKms } from 'nova-kms/testing';
import { serve, vectors } from './programs.js';

const protocol = JSON.parse(vectors('protocol.json'));
const extensions = JSON.parse(vectors('extensions.json'));
const cases = JSON.parse(vectors('policies.json'));
const bytes = (hex: string) => Buffer.from(hex, 'hex');
const fakeOf = (v: { master_secret: string; app_id: string }) =>
  new FakeKms(bytes(v.master_secret), { appId: BigInt(v.app_id) });

test("the fake's P-384 and ML-DSA keys and signatures are the known ones", async () => {
  const { master_secret, keys } = JSON.parse(vectors('signing-algorithms.json'));
  for (const v of keys.filter((v: { policy_hash?: string }) => !v.policy_hash)) {
    const [kms, options] = [fakeOf({ ...v, master_secret }), { algorithm: v.algorithm }];
    const { publicKey, pem } = await kms.publicKey(v.key, options);
    const file = await kms.signFile(v.key, Buffer.from(v.message), options);

    assert.deepEqual([publicKey, pem], [`0x${v.public_key}`, v.pem]);
    assert.deepEqual((await kms.jwtSigner(v.key, options)).jwk, v.jwk);
    assert.deepEqual([file.digest, file.signature], [`0x${v.digest}`, v.signature]);
    assert.equal((await kms.sign(v.key, { message: v.message }, options)).signature, v.signature);
  }
});

test('proofs of possession and envelopes are the known ones', () => {
  for (const v of protocol.proof_of_possession) {
    const keys = new AppKeys(v.private_key, protocol.envelope[0].sender_private_pkcs8);
    assert.deepEqual([keys.address, keys.sign(v.message)], [v.wallet, v.signature]);
  }
  for (const { envelope, receiver_private_pkcs8, plaintext } of protocol.envelope) {
    const keys = new AppKeys('01'.repeat(32), receiver_private_pkcs8);
    const sealed = {
      sender: bytes(envelope.sender_tee_pubkey),
      nonce: bytes(envelope.nonce),
      ciphertext: bytes(envelope.encrypted_data),
    };
    assert.equal(keys.open(sealed), plaintext);
    for (const position of sealed.ciphertext.keys()) {
      const ciphertext = sealed.ciphertext.map((byte, i) => (i === position ? byte ^ 1 : byte));
      assert.throws(() => keys.open({ ...sealed, ciphertext }));
    }
  }
});

test('the fake derives and signs the known answers', async () => {
  for (const v of protocol.key_derivation) {
    if (v.path !== 'data_key')
      assert.equal(
        (await fakeOf(v).derive(v.path, { context: v.context, length: v.length })).prefixedHex(),
        `0x${v.key}`,
      );
  }
  for (const v of protocol.signing_key) {
    assert.equal(
      (await fakeOf(v).publicKey(v.key, { algorithm: v.algorithm })).publicKey,
      `0x${v.public_key}`,
    );
    if (v.message_signature)
      assert.equal(
        (await fakeOf(v).sign(v.key, { message: v.message }, { algorithm: v.algorithm })).signature,
        v.message_signature,
      );
  }
  for (const v of extensions.policies) {
    const kms = fakeOf(v);
    assert.equal((await kms.address(v.key, { policy: v.policy })).toLowerCase(), v.address);
    if (v.derived_key) {
      kms.setCaller({ version: 3, measurement: v.policy.callers.measurements[0] });
      assert.equal((await kms.derive(v.path, { policy: v.policy })).prefixedHex(), `0x${v.derived_key}`);
    }
  }
});

test('policies have the known normal form, or are refused', () => {
  for (const { name, policy, normal_form, policy_hash } of [
    ...extensions.policies,
    ...cases.valid,
  ]) {
    for (const given of [policy, JSON.stringify(policy), `\ufeff${normal_form}`]) {
      assert.deepEqual(
        { ...new Policy(given) },
        { normalForm: normal_form, hash: policy_hash },
        name,
      );
    }
  }
  for (const { name, policy_json } of cases.refused) {
    assert.throws(() => new Policy(policy_json), { name: 'TypeError', message: /policy/ }, name);
  }
  assert.throws(
    () => new Policy({ policy: 1, callers: { min_version: 1, measurements: undefined } }),
    /must have a value/,
  );
});

test('the fake decides as a node does', async () => {
  for (const { name, policy, request, caller, block_time, allowed } of cases.evaluations) {
    const kms = new FakeKms('seed', { nowMs: 1000 * block_time });
    kms.setCaller({
      version: caller.version_id,
      enrolledAt: caller.enrolled_at,
      measurement: caller.measurement,
    });
    const { typed_data: typedData, message_base64, ...content } = request;
    const message =
      message_base64 === undefined ? content.message : Buffer.from(message_base64, 'base64');
    const signed = kms.sign('k', { ...content, typedData, message }, { policy });
    await (allowed
      ? assert.doesNotReject(signed, name)
      : assert.rejects(signed, PolicyDenied, name));
  }
});

test('a test injects failures and moves the clock', async () => {
  const kms = new FakeKms();
  const lock = () => kms.put('lock', 'me', { ifAbsent: true, ttlMs: 1000, id: 'mine' });
  kms.failNext();
  kms.failNext({ afterEffect: true });
  await assert.rejects(kms.put('lost', 'v'), Undecided);
  await assert.rejects(lock(), Undecided);
  kms.setSecret('a', 'v');
  assert.deepEqual(await kms.keys('', { includeReserved: true }), ['lock', 'nova-kms/secrets/a']);
  kms.advance(1001);
  await assert.rejects(lock(), Expired);
});

test('a misspelled or misplaced option is refused', async () => {
  const kms = new FakeKms();
  const policy: object = new Policy({ policy: 1, callers: { min_version: 1 } });
  await assert.rejects(
    kms.put('k', 'v', { if_absent: true } as object),
    /'if_absent' is not an option/,
  );
  await assert.rejects(kms.account('k', policy), /not an option/);
  await assert.rejects(kms.address('k', policy), /not an option/);
  await assert.rejects(kms.batch([], { policy } as object), /'policy' is not an option/);
  await assert.rejects(kms.keys('', { limit: 1 } as object), /'limit' is not an option/);
  assert.throws(() => kms.iterKeys('', { page_size: 1 } as object), /'page_size' is not an option/);
  assert.equal(await kms.get('k'), undefined);
});

const ENDORSED: string = extensions.cluster_keys[0].text;
const PROOFS = extensions.key_proofs.map((v: object) => ({ ...v, proof: v }));

/** Returns a registry with one member for each text. A text that is undefined is signed by a non-member. */
async function cluster(
  t: TestContext,
  texts: (string | undefined)[],
  changes: Partial<ClusterState> = {},
) {
  const member = async (text: string | undefined) => {
    const wallet = new Wallet(`0x${randomBytes(32).toString('hex')}`);
    const [, , chain_id, kms_registry, master_secret_hash, signer, latest_generation] = (
      text ?? ENDORSED
    ).split(':');
    const signature = wallet.signMessageSync(text ?? 'something else');
    const body = JSON.stringify({
      chain_id,
      kms_registry,
      master_secret_hash,
      signer,
      latest_generation,
      signature,
    });
    return {
      url: await serve(t, (_, response) => response.end(body)),
      wallet: wallet.address.toLowerCase(),
      teePubkey: '',
    };
  };
  const state = {
    chainId: 8453n,
    masterSecretHash: texts[0]?.split(':')[4] as Hex,
    members: await Promise.all(texts.map(member)),
  };
  return { clusterState: async () => ({ ...state, ...changes }) };
}

test('the known proofs are accepted, and changed ones are not', async (t) => {
  const registry = await cluster(t, [ENDORSED]);
  const { policy, address } = extensions.policies[0];
  assert.equal((await verifyKeyProof(PROOFS[0], registry, { appId: 49 })).policyHash, undefined);
  const key = await verifyKeyProof({ ...PROOFS[1], policy }, registry, { appId: 49 });
  assert.deepEqual([key.appId, key.name, key.address?.toLowerCase()], [49n, 'treasury', address]);
  for (const change of [
    { app_id: 50 },
    { key: 'other' },
    { algorithm: 'p256' },
    { generation: 1 },
    { policy_hash: undefined },
    { address: `0x${'11'.repeat(20)}` },
    { policy: { policy: 1, callers: { min_version: 1 } } },
    { proof: null },
    { proof: {} },
  ]) {
    const changed = { ...PROOFS[1], ...change };
    await assert.rejects(verifyKeyProof(changed, registry, { appId: 49 }), InvalidProof);
  }
});

test('a proof needs this chain and a majority', async (t) => {
  const another = ENDORSED.replace(PROOFS[0].signer, `0x${'11'.repeat(20)}`);
  const verify = async (texts: (string | undefined)[], changes = {}) =>
    verifyKeyProof(PROOFS[0], await cluster(t, texts, changes), { appId: 49 });
  assert.equal((await verify([ENDORSED, ENDORSED, another])).appId, 49n);
  await assert.rejects(verify([ENDORSED, another]), InvalidProof);
  await assert.rejects(verify([ENDORSED, another, undefined]), Unavailable);
  await assert.rejects(verify([ENDORSED], { chainId: 1n }), InvalidProof);
  for (const byte of ['00', '11']) {
    await assert.rejects(verify([ENDORSED], { masterSecretHash: `0x${byte.repeat(32)}` }), {
      name: 'Unavailable',
      message: /rotation/,
    });
  }
});

test('an older generation is accepted only on request, and only from the new signer', async (t) => {
  const rotated: string = extensions.cluster_keys[1].text;
  const registry = await cluster(t, [rotated.replace(/2$/, '1'), rotated, rotated]);
  const since = (minGeneration: number) => ({ appId: 49, minGeneration });
  assert.equal((await verifyKeyProof(PROOFS[2], registry, since(1))).generation, 1);
  await assert.rejects(verifyKeyProof(PROOFS[2], registry, { appId: 49 }), /at least 2/);
  await assert.rejects(verifyKeyProof(PROOFS[0], registry, since(0)), InvalidProof);
});
