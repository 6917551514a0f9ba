// Mistakes with keys and accounts fail, and say what to do.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { createSecretKey } from 'node:crypto';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';
import {
  AppKeys,
  Conflict,
  Expired,
  NovaKms,
  PolicyDenied,
  Registry,
  Secret,
  Value,
  type KmsAccount,
} from 'nova-kms';
import { KmsSigner } from 'nova-kms/ethers';
import { FakeKms } from 'nova-kms/testing';
import * as viem from 'viem';
import { getUserOperationHash, toCoinbaseSmartAccount } from 'viem/account-abstraction';
import { privateKeyToAccount } from 'viem/accounts';
import { base } from 'viem/chains';
import { serve, vectors } from './programs.js';

const PAYEE = viem.getAddress(`0x${'1a'.repeat(20)}`);
const RULES = { policy: 1, allow: [{ message: { prefix: 'a' } }] };
const TRANSACTION = { chainId: 1, nonce: 0, gas: 21_000n, to: PAYEE };
const TYPED_DATA = { types: { Vote: [{ name: 'yes', type: 'bool' }] }, message: { yes: true } };

test('the text of a secret hides the content and differs from its start', () => {
  for (const Kind of [Secret, Value]) {
    const [one, other] = ['hunter2', 'hunter3'].map((text) => new Kind(Buffer.from(text)));
    assert.notEqual(inspect(one).slice(0, 16), inspect(other).slice(0, 16));
    assert.doesNotMatch(inspect(one), /hunter|68756e746572/);
    assert.match(inspect(one), new RegExp(`<${Kind.name} of 7 bytes>`));
  }
});

test('a conversion to text without an encoding throws', () => {
  for (const key of [new Secret(1), new Value(1)]) {
    const conversions = [() => `${key}`, () => key + '', () => JSON.stringify({ key })];
    for (const convert of [...conversions, () => key.toString(), () => [key].join()]) {
      assert.throws(convert, /TypeError.*toString\('hex'\).*text\(\)/);
    }
  }
});

test('with an encoding, a secret is shown as a Buffer is', async () => {
  const key = await new FakeKms().derive('k');
  for (const encoding of ['hex', 'base64', 'base64url', 'latin1', 'utf8'] as const) {
    assert.equal(key.toString(encoding), Buffer.from(key).toString(encoding));
  }
  assert.equal(key.toString('hex', 1, 3), key.prefixedHex().slice(4, 8));
  assert.throws(() => key.hex(), /TypeError: .*toString\('hex'\).*prefixedHex\(\)/);
  assert.throws(() => key.toString('hx' as 'hex'), /Unknown encoding/);
});

test('each process has its own fingerprint', () => {
  const script = "const k = new (require('nova-kms').Secret)(1); console.log(k); console.log(k)";
  const cwd = fileURLToPath(new URL('..', import.meta.url));
  const run = () => spawnSync(process.execPath, ['-e', script], { cwd, encoding: 'utf8' });
  const [first, second] = [run(), run()];

  assert.equal(new Set(first.stdout.trim().split('\n')).size, 1);
  assert.notEqual(first.stdout, second.stdout);
});

test("the client's objects and errors show no secret, even to console.dir", async (t) => {
  const wallet = '5ec7'.repeat(16);
  const tee: string = JSON.parse(vectors('protocol.json')).envelope[0].sender_private_pkcs8;
  const keys = new AppKeys(wallet, tee);
  const url = await serve(t, (_, response) => response.writeHead(400).end('not configured'));
  const registry = new Registry({ address: PAYEE, kmsAppId: 1, rpcUrl: `${url}/${wallet}` });
  const [kms, capsule] = [
    NovaKms.nodes(registry, { keys, clusterKey: 'none', timeoutMs: 100 }),
    NovaKms.capsule({ url }),
  ];
  const fake = new FakeKms(Buffer.from(wallet, 'hex'));
  const settings = {
    VIA: 'nodes',
    REGISTRY: PAYEE,
    KMS_APP_ID: '1',
    RPC_URL: url,
    WALLET_KEY_FILE: wallet,
    TEE_KEY_FILE: tee,
  };
  const failures = [
    () => kms.put('k', wallet),
    () => kms.encrypt(wallet),
    () => kms.encrypt({ wallet } as never),
    () => capsule.put('k', wallet),
    () => capsule.put('k', `${wallet}\ud800`),
    () => fake.decrypt(Buffer.from(wallet)),
    () => new AppKeys(wallet, wallet),
    () => new AppKeys(`${wallet}0`, tee),
    () =>
      NovaKms.configured(
        Object.fromEntries(Object.entries(settings).map(([k, v]) => [`NOVA_KMS_CLIENT_${k}`, v])),
      ),
  ].map((call) =>
    (async () => call())().then(
      () => assert.fail(String(call)),
      (error: unknown) => error,
    ),
  );
  const opaque = createSecretKey(new Secret(Buffer.from(wallet, 'hex')));

  for (const object of [
    keys,
    kms,
    fake,
    await fake.account('k'),
    opaque,
    ...(await Promise.all(failures)),
  ]) {
    const shown = inspect(object, {
      customInspect: false,
      showHidden: true,
      depth: 9,
      maxArrayLength: null,
    });
    assert.doesNotMatch(shown.replace(/\s/g, ''), /5ec75ec7|94,199,94,199|53,101,99,55/);
    assert.ok(!shown.includes(tee.slice(-40)));
  }
  assert.equal(keys.publicKey.buffer.byteLength, keys.publicKey.length);
});

test("an app's own subclass of an error is not mistaken for the client's", () => {
  class LockHeld extends Conflict {}
  const errors = [
    new LockHeld('a'),
    new Expired('b'),
    new Conflict('c'),
    new Error('d'),
    null,
    'e',
  ];
  const kinds = (error: unknown) =>
    [LockHeld, Expired, Conflict].filter((kind) => error instanceof kind);
  assert.deepEqual(errors.map(kinds), [
    [LockHeld, Conflict],
    [Expired, Conflict],
    [Conflict],
    [],
    [],
    [],
  ]);
  assert.equal(new LockHeld('a').name, 'LockHeld');
});

test('a signature of another key is refused with both addresses', async () => {
  const [kms, replacement] = [new FakeKms(), new FakeKms('another seed')];
  const account = await kms.account('k', { unsafeSignHash: true });
  const signings: ((account: KmsAccount) => unknown)[] = [
    (a) => a.signTransaction({ ...TRANSACTION, gasPrice: 1n }),
    (a) => a.signMessage({ message: 'a' }),
    (a) => a.signTypedData(TYPED_DATA),
    (a) => a.signAuthorization({ chainId: 1, address: PAYEE, nonce: 0 }),
    (a) => a.sign?.({ hash: viem.zeroHash }),
    (a) => new KmsSigner(a).signMessage('a'),
  ];
  const issuer = await kms.jwtSigner('k');
  await Promise.all(signings.map((sign) => sign(account)));
  kms.sign = (...given) => replacement.sign(...given);

  await assert.rejects(issuer.sign({}), { name: 'UnexpectedKey' });

  const message = new RegExp(`${await replacement.address('k')}.*${account.address}`);
  for (const sign of signings) {
    await assert.rejects(async () => sign(account), { name: 'UnexpectedKey', message });
  }
});

test('a pinned address is checked before the account exists', async () => {
  const kms = new FakeKms();
  const [address, withRules] = [await kms.address('k'), await kms.address('k', { policy: RULES })];

  for (const pin of [address, address.toLowerCase(), ` ${address}\r\n`]) {
    assert.equal((await kms.account('k', { address: pin })).address, address);
  }
  await assert.rejects(kms.account('k', { policy: RULES, address }), {
    code: 'unexpected_key',
    message: new RegExp(`${withRules}.*${address}`),
  });
  for (const pin of ['', address.slice(0, -1), PAYEE.replace('a', 'A')]) {
    await assert.rejects(kms.account('k', { address: pin }), /TypeError: 'address'/);
  }
});

test('a parsed transaction with fees of zero is signed as viem signs it', async () => {
  const kms = new FakeKms();
  const account = await kms.account('k');
  for (const fees of [
    { type: 'eip1559', maxFeePerGas: 7n, maxPriorityFeePerGas: 0n },
    { type: 'eip1559', maxFeePerGas: 0n, maxPriorityFeePerGas: 0n },
    { type: 'eip2930', gasPrice: 0n },
    { type: 'legacy', gasPrice: 0n },
  ] as const) {
    const unsigned = viem.serializeTransaction({ ...TRANSACTION, ...fees });
    const transaction = viem.parseTransaction(unsigned);
    const ofViem = await privateKeyToAccount(viem.keccak256('0x')).signTransaction(transaction);

    const signed = await account.signTransaction(transaction);

    const fields = (raw: viem.Hex) => ({
      ...viem.parseTransaction(raw),
      r: 0,
      s: 0,
      v: 0,
      yParity: 0,
    });
    assert.deepEqual(fields(signed), fields(ofViem));
    assert.equal((await kms.sign('k', { transaction })).rawTransaction, signed);
  }
  await assert.doesNotReject(account.signTransaction({ ...TRANSACTION, maxFeePerGas: 7n }));
  await assert.rejects(account.signTransaction(TRANSACTION), /needs 'maxFeePerGas'/);
});

test('a numeric domain version is refused with the reason', async () => {
  const account = await new FakeKms().account('k');
  await assert.rejects(
    account.signTypedData({ ...TYPED_DATA, domain: { version: 1 } }),
    /'typedData.domain.version' is a number.*put it in quotes/,
  );
});

test("Coinbase's smart account works on request, unless its owner has rules", async () => {
  const kms = new FakeKms();
  const client = viem.createPublicClient({
    chain: base,
    transport: viem.custom({ request: () => assert.fail('no chain is needed') }),
  });
  const gas = { callGasLimit: 1n, preVerificationGas: 1n, verificationGasLimit: 1n };
  const fees = { maxFeePerGas: 1n, maxPriorityFeePerGas: 1n };
  const call = { sender: PAYEE, nonce: 0n, callData: '0x01', signature: '0x' } as const;
  const userOperation = { ...call, ...gas, ...fees };
  const smart = (owner: KmsAccount) =>
    toCoinbaseSmartAccount({ client, owners: [owner], address: PAYEE, version: '1.1' });
  const owner = await kms.account('k', { unsafeSignHash: true });
  const account = await smart(owner);

  const wrapped = await account.signUserOperation(userOperation);

  const [[, signature]] = viem.decodeAbiParameters(
    viem.parseAbiParameters('(uint8,bytes)'),
    wrapped,
  );
  const hash = getUserOperationHash({
    chainId: base.id,
    entryPointAddress: account.entryPoint.address,
    entryPointVersion: '0.6',
    userOperation,
  });
  assert.equal(await viem.recoverAddress({ hash, signature }), owner.address);
  const restricted = await kms.account('k', { policy: RULES, unsafeSignHash: true });
  await assert.rejects((await smart(restricted)).signUserOperation(userOperation), PolicyDenied);
  await assert.rejects((await smart(await kms.account('k'))).signUserOperation(userOperation));
});
