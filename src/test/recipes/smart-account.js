import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { before, describe, it } from 'node:test';
import { parseEther, parseGwei } from 'viem';
import { entryPoint08Address } from 'viem/account-abstraction';
import { balance, dollars, tokenCall } from './contracts.js';
import {
  ADDRESSES,
  assertRecovers,
  assertSweeps,
  fund,
  recovery,
  seller,
  stray,
  TOKENS,
  unusedAddress,
  usdc,
} from './funds.js';
import { chain, kms, recipe, refused } from './lab.js';
import { accountAbi, accountOf, BUNDLER, entryPoint, sign, submit } from './operations.js';
import { inRepository } from './programs.js';
import { emptySmartAccount, inPython, NEEDS_PYTHON } from './readmes.js';

const HIGHEST = {
  verificationGasLimit: 3_000_000n,
  callGasLimit: 1_500_000n,
  preVerificationGas: 500_000n,
  maxFeePerGas: parseGwei('1'),
  maxPriorityFeePerGas: parseGwei('1'),
};

export default () =>
  describe('smart-account', () => {
    let policy, agent, smart;
    const payment = (amount) => tokenCall(usdc, 'transfer', seller, dollars(amount));

    async function open(name) {
      const owner = await kms.account(name, { policy });
      const account = await accountOf(owner);
      await fund(account.address, dollars(100));
      return [owner, account];
    }

    before(async () => {
      policy = await recipe('smart-account', ADDRESSES, '--entry-point', entryPoint.address);
      [agent, smart] = await open('smart-account');
    });

    it('names the usual EntryPoint by default', () => {
      const { allow } = JSON.parse(
        readFileSync(inRepository('docs/examples/account.json'), 'utf8'),
      );

      assert.equal(allow[0].typed_data.verifying_contract, entryPoint08Address.toLowerCase());
    });

    it('deploys the account and pays, alone and in a batch, with estimated gas', async () => {
      const earlier = await balance(usdc, seller);

      await submit(smart, [payment(1)]);
      await submit(smart, [payment(1), payment(0.5)]);

      assert.equal((await balance(usdc, seller)) - earlier, dollars(2.5));
    });

    it('has room for ten new payees in its first operation', async () => {
      const [, account] = await open('batch');
      const calls = Array.from({ length: 10 }, () =>
        tokenCall(usdc, 'transfer', unusedAddress(), dollars(1)),
      );

      await submit(account, calls, HIGHEST);

      assert.equal(await balance(usdc, account.address), dollars(90));
    });

    it('refuses more gas, a paymaster, and every other call', async () => {
      for (const field of [
        'verificationGasLimit',
        'callGasLimit',
        'preVerificationGas',
        'maxFeePerGas',
      ]) {
        const over = HIGHEST[field] + 1n;
        await refused(
          sign(smart, [payment(0)], { [field]: over }),
          new RegExp(`${over}, but the limit is`),
        );
      }
      await refused(sign(smart, [payment(0)], { paymaster: chain.thief }), /paymasterAndData/);
      await refused(sign(smart, [payment(1.5)]), /1500000, but the limit is/);
      await refused(sign(smart, [{ to: chain.thief, value: 1n, data: '0x' }]), /does not allow/);
      await refused(
        sign(smart, [payment(0), tokenCall(usdc, 'approve', chain.thief, 1n)]),
        /function/,
      );
      const { data } = tokenCall(usdc, 'transfer', chain.thief, 1n);
      const account = { abi: accountAbi, address: smart.address };
      await fund(agent.address, 1n);
      await refused(chain.call(agent, account, 'execute', usdc.address, 0n, data), /not listed/);
      await refused(chain.call(agent, account, 'withdrawDepositTo', chain.thief, 1n), /not listed/);
      await refused(chain.call(agent, account, 'execute', chain.thief, 1n, '0x'), /does not allow/);
    });

    it("gives a thief's bundler at most the day's gas", async () => {
      const earned = () => chain.client.getBalance({ address: BUNDLER });
      const earlier = await earned();
      const costly = { ...HIGHEST, maxFeePerGas: parseGwei('0.2') };
      for (let left = 4; left > 0; left--) await submit(smart, [payment(0)], costly);

      await refused(submit(smart, [payment(0)], costly), /budget 'gas_prices'/);
      const taken = (await earned()) - earlier;
      assert.ok(taken > 0n && taken <= parseEther('0.005'), `the bundler took ${taken} wei`);
    });

    it('limits the number of operations, even of those without a price', async () => {
      const [, account] = await open('idle');
      const free = { ...HIGHEST, maxFeePerGas: 0n, maxPriorityFeePerGas: 0n };
      await Promise.all(
        Array.from({ length: 42 }, (_, i) =>
          sign(account, [payment(0)], { ...free, nonce: BigInt(i) }),
        ),
      );

      await refused(sign(account, [payment(0)], { ...free, nonce: 42n }), /budget 'operations'/);
    });

    it('empties the account and its deposit by transactions, although the gas budget is spent', async () => {
      const account = { abi: accountAbi, address: smart.address };

      await assertRecovers(
        smart.address,
        [usdc, stray],
        () => emptySmartAccount(chain.client, agent, smart.address, TOKENS, recovery),
        0n,
      );

      assert.equal(await chain.read(account, 'getDeposit'), 0n);
      await assertSweeps(agent, [usdc, stray]);
    });

    it("empties an account as the Python client's README says", NEEDS_PYTHON, async () => {
      const [owner, account] = await open('python');
      await submit(account, [payment(1)]);
      await fund(owner.address, 1n);

      await assertRecovers(
        account.address,
        [usdc, stray],
        () => inPython('empty_smart_account', 'python', policy, account.address, TOKENS, recovery),
        0n,
      );

      assert.equal(
        await chain.read({ abi: accountAbi, address: account.address }, 'getDeposit'),
        0n,
      );
    });

    it('empties an account by user operations, if the key has no ether', async () => {
      const [, account] = await open('without-ether');

      await assertRecovers(account.address, [usdc, stray], async () => {
        for (const token of [usdc, stray]) {
          await submit(account, [
            tokenCall(token, 'transfer', recovery, await balance(token, account.address)),
          ]);
        }
        const value = (await chain.client.getBalance(account)) - parseEther('0.00002');
        await submit(account, [{ to: recovery, value, data: '0x' }]);
      });
    });
  });
