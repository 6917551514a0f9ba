// A call uses each value as it was when the caller handed it over.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eip1193Provider, op, type Secret } from 'nova-kms';
import { KmsSigner } from 'nova-kms/ethers';
import { FakeKms } from 'nova-kms/testing';
import { serializeTransaction } from 'viem';

const NAMES = ['ada', 'bob', 'eve'];
const [FIRST, SECOND] = [`0x${'11'.repeat(20)}`, `0x${'22'.repeat(20)}`] as const;
const texts = (values: Iterable<Secret | undefined>) => [...values].map((value) => value?.text());

/** Yields each value in one buffer, as a loop around `readSync` does. */
function* reused(values: (string | Uint8Array)[] = NAMES): Generator<Buffer> {
  const buffer = Buffer.alloc(values[0]?.length ?? 0);
  for (const value of values) yield buffer.fill(value);
}

/** Checks that a change of the argument right after the call does not change the result. */
async function ignoresLaterChange<T>(
  make: () => T,
  call: (argument: T) => Promise<unknown>,
  change: (argument: T) => unknown,
): Promise<void> {
  const argument = make();
  const result = call(argument);
  change(argument);
  assert.deepEqual(await result, await call(make()));
}

test('an iterable of rows may reuse its buffer', async () => {
  const kms = new FakeKms();
  const sealed = await kms.encryptMany(reused());
  assert.deepEqual(texts(await kms.decryptMany(sealed)), NAMES);
  assert.deepEqual(texts(await kms.decryptMany(reused(sealed))), NAMES);
});

test('an iterable of rows may reuse its row object', async () => {
  function* rows<T>(values: T[]) {
    const row = { data: values[0] as T, associatedData: '' };
    for (const [i, data] of values.entries())
      yield Object.assign(row, { data, associatedData: `row ${i}` });
  }
  const kms = new FakeKms();
  const sealed = await kms.encryptMany(rows(NAMES));
  assert.deepEqual(texts(await kms.decryptMany(rows(sealed))), NAMES);
});

test('the entries of putMany and the operations of a batch may reuse a buffer', async () => {
  const [first, second] = [new FakeKms(), new FakeKms()];
  function* each<T>(make: (name: Buffer) => T) {
    for (const name of reused()) yield make(name);
  }
  await first.putMany(each((name) => [String(name), name]) as never);
  await second.batch(each((name) => op.put(String(name), name)) as never);
  for (const kms of [first, second])
    assert.deepEqual(texts((await kms.getMany(NAMES)).values()), NAMES);
});

test('the options of a call with several requests may be reused', async () => {
  const kms = new FakeKms();
  await kms.put('k', '');
  const options = { timeoutMs: 30_000 };
  const sealed = kms.encryptMany(Array<string>(1001).fill(''), options);
  const keys = kms.iterKeys('', options);
  options.timeoutMs = -1;
  assert.equal((await sealed).length, 1001);
  assert.equal((await keys[Symbol.asyncIterator]().next()).value, 'k');
});

test('a transaction may be reused before it is signed', async () => {
  const account = await new FakeKms().account('k');
  const signer = new KmsSigner(account);
  const rpc = { request: ({ method }: { method: string }) => Promise.resolve(method && '0x1') };
  const provider = eip1193Provider(account, rpc);
  const make = () => ({
    from: account.address,
    to: FIRST,
    chainId: 1,
    gasPrice: 1n,
    accessList: [{ address: FIRST as string, storageKeys: [] }],
  });
  const calls: ((transaction: object) => Promise<unknown>)[] = [
    (tx) => signer.signTransaction(Object.assign(tx, { gasLimit: 50_000n })),
    (tx) =>
      account.signTransaction(Object.assign(tx, { nonce: 1, gas: 50_000n }), {
        serializer: serializeTransaction,
      }),
    (tx) => provider.request({ method: 'eth_signTransaction', params: [tx] }),
  ];
  for (const call of calls) {
    await ignoresLaterChange(make, call, (tx) => {
      Object.assign(tx.accessList[0] ?? {}, { address: SECOND });
      Object.assign(tx, { from: SECOND, to: SECOND });
    });
  }
});

test('typed data and an authorization may be reused before ethers has signed them', async () => {
  const signer = new KmsSigner(await new FakeKms().account('k'));
  const types = { Mail: [{ name: 'body', type: 'bytes' }] };
  await ignoresLaterChange(
    () => ({ body: Buffer.from('ada') }),
    (mail) => signer.signTypedData({ name: 'mail' }, types, mail),
    (mail) => mail.body.write('eve'),
  );
  await ignoresLaterChange(
    () => ({ address: FIRST as string, chainId: 1, nonce: 0 }),
    async (request) => (await signer.authorize(request)).address,
    (request) => (request.address = SECOND),
  );
});

test("a transaction's authorizations may be reused before ethers has signed it", async () => {
  const signer = new KmsSigner(await new FakeKms().account('k'));
  const authorization = await signer.authorize({ address: FIRST, chainId: 1, nonce: 0 });
  const fees = { gasLimit: 100_000, maxFeePerGas: 2, maxPriorityFeePerGas: 1 };
  const transaction = { type: 4, chainId: 1, nonce: 0, to: FIRST, ...fees };
  await ignoresLaterChange(
    () => ({ ...authorization }),
    (entry) => signer.signTransaction({ ...transaction, authorizationList: [entry] }),
    (entry) => (entry.address = SECOND),
  );
});

test('a message whose unsigned member refers to the message itself can be signed', async () => {
  const signer = new KmsSigner(await new FakeKms().account('k'));
  const sign = (mail: Record<string, unknown>) =>
    signer.signTypedData({ name: 'mail' }, { Mail: [{ name: 'body', type: 'string' }] }, mail);
  const mail: Record<string, unknown> = { body: 'ada' };
  mail.thread = [mail];
  assert.equal(await sign(mail), await sign({ body: 'ada' }));
});

test('null in an optional field of a row is absent', async () => {
  const kms = new FakeKms();
  const nulls = { associatedData: null, erasableKey: null };
  const [data] = await kms.encryptMany([{ data: 'ada', ...nulls }]);
  assert.ok(data);
  assert.deepEqual(texts(await kms.decryptMany([data, { data, ...nulls }])), ['ada', 'ada']);
  assert.equal((await kms.decrypt(data, nulls)).text(), 'ada');
});
