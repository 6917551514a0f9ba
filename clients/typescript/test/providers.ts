// The errors and events of the EIP-1193 provider, and sweeps on rollups that anvil can't imitate.
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import * as ethers from 'ethers';
import { eip1193Provider, type Eip1193Provider } from 'nova-kms';
import { FakeKms } from 'nova-kms/testing';
import * as viem from 'viem';
import { foundry } from 'viem/chains';
import { connect, ETHER } from './chain.js';
import { front, type Told } from './front.js';
import { wayOut } from './sending.js';

const RECOVERY = viem.getAddress(`0x${'6f'.repeat(19)}01`);
const SCROLL = '0x5300000000000000000000000000000000000002';
const MORPH = '0x530000000000000000000000000000000000000F';
const L1_FEE = 10n ** 15n;
/** Answers getL1Fee(bytes), and reverts for any other function. */
const ORACLE = viem.concat([
  '0x60003560e01c6349948e0e14601357600080fd5b7f',
  viem.toHex(L1_FEE, { size: 32 }),
  '0x60005260206000f3',
]);
const REVERTS = '0x60006000fd';

const next = (provider: Eip1193Provider, event: string) =>
  new Promise<{ code?: number }>((resolve) => provider.on(event, resolve));

export async function providers(t: TestContext, url: string): Promise<void> {
  const anvil = connect(url);
  const funded = async (name: string) => {
    const account = await new FakeKms().account(name, { policy: wayOut(RECOVERY) });
    await anvil.client.setBalance({ address: account.address, value: ETHER });
    return account;
  };

  /** The check and the text are those of VerifyFee in scroll-tech/go-ethereum, rollup/fees. */
  const rollup = (t: TestContext, l1Fee: bigint) =>
    front(t, url, (asked, pass) => {
      const { id, method, params } = JSON.parse(asked.body) as {
        id: number;
        method: string;
        params: [viem.Hex];
      };
      if (method !== 'eth_sendRawTransaction') return pass(asked);
      const { value = 0n, gas = 0n, gasPrice, maxFeePerGas } = viem.parseTransaction(params[0]);
      if (value + gas * (gasPrice ?? maxFeePerGas ?? 0n) + l1Fee <= ETHER) return pass(asked);
      const message = 'invalid transaction: insufficient funds for l1fee + gas * price + value';
      const body = JSON.stringify({ jsonrpc: '2.0', id, error: { code: -32000, message } });
      return { status: 200, headers: { 'content-type': 'application/json' }, body };
    });

  const connections = {
    'a URL': (_: TestContext, rpc: string) => rpc,
    viem: (_: TestContext, rpc: string) =>
      viem.createClient({ transport: viem.http(rpc, { retryCount: 0, timeout: 60_000 }) }),
    ethers(t: TestContext, rpc: string) {
      const options = { staticNetwork: true, batchMaxCount: 1 };
      const provider = new ethers.JsonRpcProvider(rpc, foundry.id, options);
      t.after(() => provider.destroy());
      return provider;
    },
  };
  for (const [name, connection] of Object.entries(connections)) {
    await t.test(`viem shows the chain's own error through a provider on ${name}`, async (t) => {
      const account = await funded(`errors/${name}`);
      const provider = eip1193Provider(account, connection(t, await rollup(t, ETHER)));
      const transport = viem.custom(provider);
      const wallet = viem.createWalletClient({
        account: account.address,
        chain: foundry,
        transport,
      });

      await assert.rejects(wallet.sendTransaction({ to: RECOVERY }), (error: viem.BaseError) => {
        assert.ok(error.walk((cause) => cause instanceof viem.InsufficientFundsError));
        return true;
      });
      await assert.rejects(
        provider.request({ method: 'eth_sendTransaction', params: [{ to: RECOVERY }] }),
        { code: -32000, message: /insufficient funds for l1fee/ },
      );
    });

    await t.test(`a provider on ${name} reports the state of its connection`, async (t) => {
      let fault: { reply?: Told } | undefined;
      const rpc = await front(t, url, (asked, pass) => (fault ? fault.reply : pass(asked)));
      const provider = eip1193Provider(await funded('events'), connection(t, `${rpc}/?key=secret`));
      const request = () => provider.request({ method: 'eth_blockNumber' });
      const chainId = viem.toHex(foundry.id);
      assert.deepEqual(await next(provider, 'connect'), { chainId });
      const [disconnected, connected] = [next(provider, 'disconnect'), next(provider, 'connect')];

      fault = { reply: { status: 502, body: '{}' } };
      await assert.rejects(request(), { code: -32603, message: /^(?!.*secret)/s });
      fault = {};
      await assert.rejects(request(), { code: 4900, message: /^(?!.*secret)/s });
      assert.equal((await disconnected).code, 1013);
      fault = undefined;
      await request();
      assert.deepEqual(await connected, { chainId });
    });
  }

  const rollups: Record<string, Record<viem.Hex, viem.Hex>> = {
    Scroll: { [SCROLL]: ORACLE },
    Morph: { [MORPH]: ORACLE, [SCROLL]: REVERTS },
    'a chain with another contract first': { [MORPH]: REVERTS, [SCROLL]: ORACLE },
    'an unknown rollup': {},
  };
  for (const [name, contracts] of Object.entries(rollups)) {
    await t.test(`a sweep pays the L1 fee of ${name}, or says that it can't`, async (t) => {
      const account = await funded(name);
      const entries = Object.entries(contracts) as [viem.Hex, viem.Hex][];
      for (const [address, bytecode] of entries) {
        await anvil.client.setCode({ address, bytecode });
        t.after(() => anvil.client.setCode({ address, bytecode: '0x' }));
      }

      await assert.rejects(account.sweep({ rpc: await rollup(t, ETHER / 50n) }), {
        code: 'insufficient_funds',
        message: /more than the expected fee.*some rollups/,
      });
      await account.sweep({ rpc: await rollup(t, L1_FEE) });

      const left = await anvil.ether(account.address);
      if (entries.length > 0) assert.equal(left, 2n * L1_FEE);
      else assert.ok(left >= L1_FEE && left <= 4n * L1_FEE, `${left} wei are left`);
    });
  }

  await t.test('a sweep that finds nothing names the Safe that it does not reach', async () => {
    const typed_data = { chain_id: 1, verifying_contract: RECOVERY, type: 'SafeTx(uint256 nonce)' };
    const policy = { policy: 1, allow: [...wayOut(RECOVERY).allow, { typed_data }] };
    const account = await new FakeKms().account('empty', { policy });

    await assert.rejects(account.sweep({ rpc: url }), /the funds in the Safe 0x6f6f.*ownAddressOnly/);
    assert.equal(await account.sweep({ rpc: url, ownAddressOnly: true }), undefined);
  });
}
