// What the fake and a real node both do.
import assert from 'node:assert/strict';
import { createPublicKey, verify } from 'node:crypto';
import type { TestContext } from 'node:test';
import { inspect } from 'node:util';
import { encodeBase58 } from 'ethers';
import * as jose from 'jose';
import { Conflict, op, Policy, PolicyDenied, Refused, SecretNotSet, type NovaKms } from 'nova-kms';
import { vectors } from './programs.js';

const policy = { policy: 1, allow: [{ message: { prefix: 'hello' } }] };
const bytes = (hex: string) => Buffer.from(hex.slice(2), 'hex');

export async function contract(t: TestContext, kms: NovaKms): Promise<void> {
  await t.test('a value is written, read and deleted', async () => {
    const key = "ключ ?&+%'(*)";
    assert.equal(await kms.get(key), undefined);
    const written = await kms.put(key, Uint8Array.of(0, 255), { ttlMs: 600_000 });
    const value = await kms.get(key, { consistent: true });
    assert.deepEqual([value?.prefixedHex(), value?.version], ['0x00ff', written.version]);
    assert.deepEqual(
      [await kms.delete(key), await kms.delete(key), await kms.get(key)],
      [true, false, undefined],
    );
  });

  await t.test('conditional writes have one winner, and an id counts once', async () => {
    const { version } = await kms.put('lock', 'a', { ifAbsent: true, id: 'start' });
    assert.equal((await kms.put('lock', 'a', { ifAbsent: true, id: 'start' })).version, version);
    await assert.rejects(kms.put('lock', 'b', { ifAbsent: true }), { name: 'Conflict', version });
    const second = await kms.put('lock', 'b', { ifVersion: version });
    await assert.rejects(kms.delete('lock', { ifVersion: version }), Conflict);
    assert.equal(await kms.delete('lock', { ifVersion: second.version }), true);
  });

  await t.test('a repeated id reports a different write or a lost lock', async () => {
    const lock = (value: string) =>
      kms.put('lease', value, { ifAbsent: true, ttlMs: 600_000, id: 'mine' });
    const { version } = await lock('me');
    await assert.rejects(lock('other'), { code: 'id_reused' });
    await kms.delete('lease', { ifVersion: version });
    await assert.rejects(lock('me'), { name: 'Expired' });
  });

  await t.test('wallet keys are written once', async () => {
    await kms.put('wallet/eth/app/1', 'a');
    await kms.put('wallet/eth/app/1', 'a');
    await assert.rejects(kms.put('wallet/eth/app/1', 'b'), Conflict);
  });

  await t.test('keys are listed in pages by their UTF-8 bytes', async () => {
    const keys = ['a', 'a b', 'a+b', 'z', '\uffff', '🔑'].map((end) => `list/${end}`);
    await kms.putMany(Object.fromEntries([...keys, 'list0'].reverse().map((key) => [key, ''])));
    const paged = [];
    for await (const key of kms.iterKeys('list/', { pageSize: 2 })) paged.push(key);
    assert.deepEqual([paged, await kms.keys('list/')], [keys, keys]);
  });

  await t.test('many values span several batches', async () => {
    const values = new Map(
      Array.from({ length: 120 }, (_, i) => [`many/${i}`, `${i}`.repeat(i < 4 ? 400_000 : 1)]),
    );
    assert.equal((await kms.putMany(values)).size, 120);
    const read = await kms.getMany([...values.keys(), 'none']);
    assert.deepEqual(
      [...read].map(([key, value]) => [key, value?.text()]),
      [...values, ['none', undefined]],
    );
  });

  await t.test('a batch has the results of single calls', async () => {
    await kms.putMany({ here: 'v', gone: 'v', taken: 'v' });
    const [conflict, reserved, denied, ...results] = await kms.batch([
      op.put('taken', 'w', { ifAbsent: true }),
      op.derive('data_key'),
      op.sign('k', { message: 'bye' }, { policy }),
      op.derive('p'),
      op.get('here', { consistent: true }),
      op.delete('gone'),
      op.delete('none'),
      op.publicKey('k', { policy }),
    ]);
    assert.deepEqual(
      [conflict, reserved, denied].map((error) => error.constructor),
      [Conflict, Refused, PolicyDenied],
    );
    assert.deepEqual(results, [
      await kms.derive('p'),
      await kms.get('here'),
      true,
      false,
      await kms.publicKey('k', { policy }),
    ]);
    await assert.rejects(kms.batch([op.put('twice', 'v'), op.get('twice')]), /second time/);
  });

  await t.test('a secret is awaited, and is hidden from logs', async () => {
    await assert.rejects(kms.secret('api.key', { waitMs: 1 }), SecretNotSet);
    const [secret] = await Promise.all([
      kms.secret('api.key', { waitMs: 120_000 }),
      kms.put('nova-kms/secrets/api.key', 'sk-1'),
    ]);
    assert.equal(secret.text(), 'sk-1');
    assert.match(inspect(secret), /<Value of 4 bytes>/);
  });

  await t.test('admins are stored as a JSON array', async () => {
    const admin = '0xFc677C6061e6040b623411330E3C39a416ca710f';
    await assert.rejects(kms.setAdmins([admin.replace('Fc', 'fC')]), /checksum/);
    await kms.setAdmins([admin, admin.toLowerCase()]);
    assert.equal((await kms.get('nova-kms/admins'))?.text(), JSON.stringify([admin.toLowerCase()]));
    await kms.delete('nova-kms/admins');
  });

  await t.test('reserved keys are listed only on request', async () => {
    await kms.putMany({
      'nova-kms/secrets/a': '',
      'nova-kms/secrets/b': '',
      'nova-kmsx': '',
      novel: '',
    });
    const paged = [];
    for await (const key of kms.iterKeys('nov', { pageSize: 1 })) paged.push(key);
    assert.deepEqual(paged, ['nova-kmsx', 'novel']);
    assert.deepEqual(await kms.keys('nov'), paged);
    assert.ok((await kms.keys('nov', { includeReserved: true })).includes('nova-kms/secrets/a'));
    assert.ok((await kms.keys('nova-kms/')).includes('nova-kms/secrets/a'));
    assert.deepEqual(await kms.keys('nova-kms/', { includeReserved: false }), []);
  });

  await t.test('jose verifies tokens with the published key', async () => {
    for (const [algorithm, alg] of [
      [undefined, 'ES256'],
      ['p384', 'ES384'],
      ['ed25519', 'EdDSA'],
    ] as const) {
      const { jwk, sign } = await kms.jwtSigner('issuer', { algorithm });
      const token = await sign({ sub: 'ü' }, { header: { typ: 'at+jwt', alg: 'none' } });
      const verified = await jose.jwtVerify(token, jose.createLocalJWKSet({ keys: [jwk] }));
      const kid = await jose.calculateJwkThumbprint(jwk);
      assert.deepEqual(verified.payload, { sub: 'ü' });
      assert.deepEqual(verified.protectedHeader, { typ: 'at+jwt', kid, alg });
      const stranger = await kms.jwtSigner('stranger', { algorithm });
      const forged = await stranger.sign({ sub: 'ü' }, { header: { kid } });
      await assert.rejects(jose.jwtVerify(forged, jose.createLocalJWKSet({ keys: [jwk] })), {
        code: 'ERR_JWS_SIGNATURE_VERIFICATION_FAILED',
      });
    }
    await assert.rejects(kms.jwtSigner('issuer', { algorithm: 'secp256k1' }), /p256 or ed25519/);
  });

  await t.test('signing input has the known digest or is refused', async () => {
    for (const line of vectors('signing.jsonl').trim().split('\n')) {
      const { name, request, right } = JSON.parse(line);
      const { key, typed_data: typedData, ...content } = request;
      const signed = kms.sign(key, { ...content, typedData });
      if (right.digest) assert.equal((await signed).digest, `0x${right.digest}`, name);
      else await assert.rejects(signed, Refused, name);
    }
    const earlier = await kms.sign('k', { message: 'hello' });
    assert.deepEqual(await kms.sign('k', { digest: earlier.digest ?? '' }), earlier);
  });

  await t.test('only dynamic bytes need their prefix', async () => {
    const digest = async (type: string, m: string) => {
      const typedData = { types: { M: [{ name: 'm', type }] }, message: { m } };
      return (await kms.sign('k', { typedData })).digest;
    };
    assert.equal(await digest('bytes2', 'c0de'), await digest('bytes2', '0xc0de'));
    assert.equal(await digest('bytes', '0XC0DE'), await digest('bytes', '0xc0de'));
    await assert.rejects(digest('bytes', 'c0de'), { name: 'Refused', message: /0x/ });
  });

  await t.test('OpenSSL verifies P-256 and Ed25519 signatures', async () => {
    for (const [algorithm, hash, spki] of [
      ['p256', 'sha256', '0x3059301306072a8648ce3d020106082a8648ce3d030107034200'],
      ['ed25519', null, '0x302a300506032b6570032100'],
    ] as const) {
      const { publicKey } = await kms.publicKey('k', { algorithm });
      const key = createPublicKey({
        key: Buffer.concat([bytes(spki), bytes(publicKey)]),
        format: 'der',
        type: 'spki',
      });
      const { signature } = await kms.sign('k', { message: 'hello' }, { algorithm });
      assert.ok(verify(hash, Buffer.from('hello'), key, bytes(signature)));
      if (!hash) assert.equal(await kms.solanaAddress('k'), encodeBase58(publicKey));
    }
  });

  await t.test('each algorithm signs a file as it signs a message', async () => {
    const message = Buffer.from('a file');
    for (const algorithm of ['p256', 'p384', 'ml-dsa-65', 'ml-dsa-87'] as const) {
      const { signature, digest = '' } = await kms.signFile('k', message, { algorithm });
      assert.equal(signature, (await kms.sign('k', { message }, { algorithm })).signature);
      assert.equal(signature, (await kms.sign('k', { digest }, { algorithm })).signature);
      await assert.rejects(kms.sign('k', { digest: `${digest}00` }, { algorithm }), Refused);
      const authorization = { chainId: 1, address: `0x${'35'.repeat(20)}`, nonce: 0 };
      await assert.rejects(kms.sign('k', { authorization }, { algorithm }), Refused);
    }
  });

  await t.test('a policy is part of the key and is enforced', async () => {
    assert.notEqual(await kms.address('k', { policy }), await kms.address('k'));
    assert.equal((await kms.publicKey('k', { policy })).policyHash, new Policy(policy).hash);
    await kms.sign('k', { message: 'hello there' }, { policy });
    for (const content of [
      { message: 'bye' },
      { message: 'hello'.padEnd(32) },
      { digest: new Uint8Array(32) },
    ]) {
      await assert.rejects(kms.sign('k', content, { policy }), PolicyDenied);
    }
    await assert.rejects(
      kms.derive('p', { policy: { policy: 1, callers: { min_version: 99 } } }),
      /min_version/,
    );
    const misplaced = { message: 'bye', policy };
    await assert.rejects(kms.sign('k', misplaced), /exactly one member/);
  });

  await t.test('a denial numbers the rule as it was written, and gives both numbers', async () => {
    const to = `0x${'1a'.repeat(20)}`;
    const pays = { transaction: { chain_id: 1, to: [to], max_value: 1_000_000, max_fee: 1 } };
    const transaction = { chainId: 1, nonce: 0, gas: 1, gasPrice: 1, to, value: 2_500_000 };
    const greets = policy.allow[0];
    for (const allow of [
      [pays, greets],
      [greets, greets, pays],
    ]) {
      const written = new Policy(new Policy({ policy: 1, allow }));
      const message = new RegExp(`allow\\[${allow.indexOf(pays)}\\].*2500000.*limit is 1000000`);
      await assert.rejects(kms.sign('k', { transaction }, { policy: written }), { message });
      const batch = [0, 1].map(() => op.sign('k', { transaction }, { policy: written }));
      assert.match(String((await kms.batch(batch))[1]), message);
    }
  });

  await t.test('an invalid request is refused', async () => {
    for (const call of [
      () => kms.derive(''),
      () => kms.derive('p', { length: 1025 }),
      () => kms.derive('p', { policy }),
      () => kms.put('k'.repeat(2049), ''),
      () => kms.put('k', '', { ifAbsent: true, ifVersion: 'v' }),
      () => kms.sign('k', { digest: new Uint8Array(32) }, { algorithm: 'ed25519' }),
      () =>
        kms.sign('k', {
          transaction: { chainId: 1, nonce: 0, gas: 1, gasPrice: 1, data: '0x00', value: 1e18 },
        }),
    ]) {
      await assert.rejects(call, { name: 'Refused', code: 'bad_request' });
    }
  });
}
