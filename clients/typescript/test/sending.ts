// Accounts that send: concurrently, through an EIP-1193 provider, and to their recovery address.
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import * as ethers from 'ethers';
import { eip1193Provider, PolicyDenied, type AccountOptions, type NovaKms } from 'nova-kms';
import { KmsSigner } from 'nova-kms/ethers';
import * as viem from 'viem';
import { foundry } from 'viem/chains';
import { connect, ETHER, Safe } from './chain.js';
import { front } from './front.js';
import { startAnvil } from './programs.js';

const PAYEE = viem.getAddress(`0x${'2b'.repeat(19)}01`);
const TOKEN = viem.getAddress(`0x${'3c'.repeat(20)}`);
const REVERTS = viem.getAddress(`0x${'4d'.repeat(20)}`);
const ORACLE = '0x420000000000000000000000000000000000000F';
const L1_BLOCK = '0x4200000000000000000000000000000000000015';
const SAFE_TX =
  'SafeTx(address to,uint256 value,bytes data,uint8 operation,uint256 safeTxGas,uint256 baseGas,uint256 gasPrice,address gasToken,address refundReceiver,uint256 nonce)';

const smallPayments = {
  policy: 1,
  allow: [{ transaction: { chain_id: foundry.id, to: [PAYEE], max_value: 10, max_fee: ETHER } }],
};

export function wayOut(recovery: string) {
  const anywhere = { chain_id: 'any', max_fee: ETHER };
  const transfer = {
    function: 'transfer(address,uint256)',
    arguments: [{ one_of: [recovery] }, {}],
  };
  return {
    policy: 1,
    allow: [
      ...smallPayments.allow,
      { transaction: { ...anywhere, to: 'any', max_value: 0, ...transfer } },
      { transaction: { ...anywhere, to: [recovery], max_value: viem.maxUint256 } },
    ],
  };
}

function isDenial(error: unknown): boolean {
  return error instanceof PolicyDenied || (error instanceof Error && isDenial(error.cause));
}

export async function sending(t: TestContext, kms: NovaKms, url: string): Promise<void> {
  const anvil = connect(url);
  const funded = async (name: string, options?: AccountOptions, { client } = anvil) => {
    const account = await kms.account(name, options);
    await client.setBalance({ address: account.address, value: ETHER });
    return account;
  };
  await anvil.client.setCode({ address: REVERTS, bytecode: '0x60006000fd' });
  const safe = await anvil.deploySafe();

  type Send = (transaction: { to: viem.Hex; value: bigint }) => Promise<string>;
  const senders: Record<string, (t: TestContext, name: string, rpc: string) => Promise<Send>> = {
    async "viem's nonce manager"(_, name, rpc) {
      const { nonceManager } = viem;
      const account = await funded(name, { policy: smallPayments, nonceManager });
      return viem.createWalletClient({
        account,
        chain: foundry,
        transport: viem.http(rpc, { timeout: 60_000 }),
      }).sendTransaction;
    },
    async ethers(t, name, rpc) {
      const provider = new ethers.JsonRpcProvider(rpc);
      t.after(() => provider.destroy());
      const signer = new KmsSigner(await funded(name, { policy: smallPayments }), provider);
      return async (transaction) => (await signer.sendTransaction(transaction)).hash;
    },
    async 'the provider'(_, name, rpc) {
      const account = await funded(name, { policy: smallPayments });
      const transport = viem.custom(eip1193Provider(account, rpc));
      return viem.createWalletClient({ account: account.address, chain: foundry, transport })
        .sendTransaction;
    },
  };
  for (const [name, sender] of Object.entries(senders)) {
    await t.test(`concurrent sends through ${name} survive denials and reverts`, async (t) => {
      const send = await sender(t, name, url);
      const nonces = [];
      // The second burst starts after a denial that nothing followed.
      for (const values of [
        [11n, 1n, 11n, 11n, 2n, 0n, 3n, 11n],
        [4n, 5n],
      ]) {
        const results = await Promise.allSettled(
          values.map((value) => send({ to: value === 0n ? REVERTS : PAYEE, value })),
        );
        assert.deepEqual(
          results.map((result) =>
            result.status === 'fulfilled' ? 'sent' : isDenial(result.reason),
          ),
          values.map((value) => (value > 0n && value <= 10n ? 'sent' : value > 10n)),
        );
        for (const result of results.filter((result) => result.status === 'fulfilled')) {
          const { transactionHash: hash } = await anvil.mined(result.value);
          nonces.push((await anvil.client.getTransaction({ hash })).nonce);
        }
      }
      assert.deepEqual(nonces.sort(), [0, 1, 2, 3, 4]);
    });

    await t.test(`a burst through ${name} does not rely on the provider's count`, async (t) => {
      const lagging = await front(t, url, (asked, pass) =>
        pass({ ...asked, body: asked.body.replaceAll('"pending"', '"earliest"') }),
      );
      const send = await sender(t, `lagging/${name}`, lagging);
      const hashes = await Promise.all([1n, 2n, 3n].map((value) => send({ to: PAYEE, value })));
      await Promise.all(hashes.map(anvil.mined));
    });
  }

  await t.test("Safe's protocol kit signs and executes through the provider", async () => {
    const fields = { to: { one_of: [PAYEE] }, value: { max: 10 } };
    const typed_data = {
      chain_id: foundry.id,
      verifying_contract: safe.safeAddress,
      type: SAFE_TX,
      fields,
    };
    const human = await Safe.init(safe);
    const kitOf = async (name: string, policy?: object) => {
      const account = await funded(name, { policy });
      const added = await human.createAddOwnerTx({ ownerAddress: account.address, threshold: 1 });
      await anvil.mined((await human.executeTransaction(added)).hash);
      const provider = eip1193Provider(account, url);
      return Safe.init({ ...safe, provider, signer: account.address });
    };
    const limited = await kitOf('limited owner', { policy: 1, allow: [{ typed_data }] });
    const free = await kitOf('free owner');
    await anvil.client.setBalance({ address: safe.safeAddress, value: 30n });
    const pay = (value: string) =>
      human.createTransaction({ transactions: [{ to: PAYEE, value, data: '0x' }] });

    await assert.rejects(limited.signTransaction(await pay('11')), isDenial);
    await anvil.mined(
      (await human.executeTransaction(await limited.signTransaction(await pay('10')))).hash,
    );
    await anvil.mined(
      (await free.executeTransaction(await free.signTransaction(await pay('20'), 'eth_sign'))).hash,
    );
    assert.equal(await anvil.ether(safe.safeAddress), 0n);
  });

  await t.test('the provider signs only for its account and chain', async (t) => {
    const account = await funded('provider');
    const provider = eip1193Provider(account, anvil.client);
    const browser = new ethers.BrowserProvider(provider);
    t.after(() => browser.destroy());
    const signer = await browser.getSigner();
    assert.equal(ethers.verifyMessage('hi', await signer.signMessage('hi')), account.address);
    const raw = await signer.signTransaction({ to: PAYEE, type: 0 });
    const { from, type } = ethers.Transaction.from(raw);
    assert.deepEqual([from, type], [account.address, 0]);

    for (const [code, method, ...params] of [
      [4100, 'personal_sign', '0x01', PAYEE],
      [4100, 'eth_sendTransaction', { from: PAYEE, to: PAYEE }],
      [-32602, 'eth_sendTransaction', { to: PAYEE, chainId: '0x1' }],
      [-32602, 'eth_sendTransaction', { to: PAYEE, feeCurrency: TOKEN }],
      [-32602, 'eth_signTypedData_v4', account.address, '{'],
      [-32602, 'eth_sendTransaction', { to: PAYEE, chainId: 'one' }],
      [-32601, 'wallet_sendTransaction', { to: PAYEE }],
      [4200, 'wallet_switchEthereumChain', { chainId: '0x1' }],
    ] as const) {
      await assert.rejects(provider.request({ method, params }), {
        name: 'ProviderRpcError',
        code,
      });
    }
  });

  await t.test('a sweep sends nothing to a placeholder or a burn address', async () => {
    const burns = [`0x${'0'.repeat(36)}dead`, `0xdead${'0'.repeat(16)}${'42069'.repeat(4)}`];
    for (const to of [`0x${'3'.repeat(40)}`, `0x${'deadbeef'.repeat(5)}`, ...burns]) {
      const account = await funded('placeholder', { policy: wayOut(to) });
      const before = await anvil.ether(account.address);

      await assert.rejects(account.sweep({ rpc: url }), /placeholder or a burn address/);
      await assert.rejects(account.sweep({ rpc: url, to }), /placeholder or a burn address/);
      assert.equal(await anvil.ether(account.address), before);
    }
  });

  await t.test('a sweep empties the account into the recovery address of its policy', async (t) => {
    const to = viem.getAddress(`0x${'5e'.repeat(19)}01`);
    const account = await funded('sweep', { policy: wayOut(to) });
    await anvil.giveTokens(TOKEN, account.address, 77n);
    const provider = new ethers.JsonRpcProvider(url);
    t.after(() => provider.destroy());

    await assert.rejects(account.sweep({ rpc: url, to: PAYEE }), PolicyDenied);
    await assert.rejects(account.sweep({ rpc: url, token: PAYEE }), /not an ERC-20 token/);
    const tokens = await account.sweep({ rpc: provider, token: TOKEN });
    const ether = await account.sweep({ rpc: anvil.client });

    assert.deepEqual([tokens?.to, tokens?.amount, await anvil.tokens(TOKEN, to)], [to, 77n, 77n]);
    assert.deepEqual(
      [await anvil.ether(to), await anvil.ether(account.address)],
      [ether?.amount, 0n],
    );
    assert.equal(await account.sweep({ rpc: url, token: TOKEN }), undefined);
    await anvil.client.setBalance({ address: account.address, value: 1000n });
    assert.equal(await account.sweep({ rpc: url }), undefined);
    await anvil.giveTokens(TOKEN, account.address, 1n);
    await assert.rejects(account.sweep({ rpc: url, token: TOKEN }), /sweep tokens before ether/);
    await assert.rejects((await kms.account('k')).sweep({ rpc: url }), /no recovery address.*'to'/);
  });

  await t.test('a sweep reaches a Safe, and waits for a pending transaction', async (t) => {
    const account = await funded('sweep', { policy: wayOut(safe.safeAddress) });
    await anvil.client.setAutomine(false);
    t.after(() => anvil.client.setAutomine(true));
    await anvil.client.sendTransaction({ account, to: PAYEE, value: 10n });
    await assert.rejects(account.sweep({ rpc: url, timeoutMs: 0 }), { code: 'pending' });
    await anvil.client.mine({ blocks: 1 });
    await assert.rejects(
      account.sweep({ rpc: url, timeoutMs: 0 }),
      /Undecided.*0x[\da-f]{64} was sent/,
    );
    await anvil.client.mine({ blocks: 1 });

    assert.ok((await anvil.ether(safe.safeAddress)) > (ETHER * 999n) / 1000n);
    assert.ok((await anvil.ether(account.address)) < ETHER / 10_000n);
  });

  await t.test("a sweep leaves room for an OP Stack chain's L1 fee", async (t) => {
    const rollup = connect(await startAnvil(t, '--network', 'optimism'));
    const account = await funded('sweep', { policy: wayOut(PAYEE) }, rollup);
    // The chain charges by the L1 base fee in slot 1 and the scalar in slot 3.
    await rollup.client.setCode({ address: L1_BLOCK, bytecode: '0x00' });
    for (const [index, value] of [
      [1, 10n ** 10n],
      [3, 1_000_000n << 96n],
    ] as const)
      await rollup.client.setStorageAt({
        address: L1_BLOCK,
        index,
        value: viem.toHex(value, { size: 32 }),
      });
    // That gives 16 x 10 gwei for each of at least 100 bytes. This oracle has only getL1Fee(bytes).
    const l1Fee = 16n * 10n ** 10n * 100n;
    const bytecode = viem.concat([
      '0x60003560e01c6349948e0e146013576000',
      '0x80fd5b7f',
      viem.toHex(l1Fee, { size: 32 }),
      '0x60005260206000f3',
    ]);
    await rollup.client.setCode({ address: ORACLE, bytecode });

    const swept = await account.sweep({ rpc: rollup.url });

    const { gasUsed, effectiveGasPrice } = await rollup.mined(swept?.hash ?? '');
    const left = await rollup.ether(account.address);
    assert.equal(ETHER - (await rollup.ether(PAYEE)) - gasUsed * effectiveGasPrice - left, l1Fee);
    assert.equal(left, l1Fee);
  });
}
