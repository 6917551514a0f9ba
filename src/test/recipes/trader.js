import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import { encodeFunctionData, maxUint256, pad, parseEther } from 'viem';
import { balance, deployToken, deployUniswap, dollars } from './contracts.js';
import { ADDRESSES, assertSweeps, fund, stray, usdc } from './funds.js';
import { chain, kms, recipe, refused } from './lab.js';

export default () =>
  describe('trader', () => {
    let agent, weth, router;
    const order = (tokenIn, tokenOut, amountIn, amountOutMinimum) => ({
      tokenIn: tokenIn.address,
      tokenOut: tokenOut.address,
      fee: 500,
      recipient: agent.address,
      amountIn,
      amountOutMinimum,
      sqrtPriceLimitX96: 0n,
    });
    const buy = (amount, price) =>
      order(usdc, weth, dollars(amount), parseEther(`${amount}`) / BigInt(price) + 1n);
    const sell = (amount, price) =>
      order(weth, usdc, parseEther(`${amount}`), dollars(amount * price));
    const encode = (functionName, ...args) => encodeFunctionData({ ...router, functionName, args });
    const swap = (one) => encode('exactInputSingle', one);
    const soon = () => BigInt(Math.floor(Date.now() / 1000) + 1800);
    const expiring = (one) => encode('multicall', soon(), [swap(one)]);
    const send = (data) =>
      chain.mined(chain.wallet(agent).sendTransaction({ to: router.address, data, gas: 800_000n }));

    before(async () => {
      weth = await deployToken();
      const uniswap = await deployUniswap(usdc, weth);
      router = uniswap.router;
      await uniswap.openPool(500, 3000);
      await uniswap.openPool(10_000, 3200);
      const policy = await recipe('trader', {
        ...ADDRESSES,
        ROUTER: router.address,
        WETH: weth.address,
      });
      agent = await kms.account('trader', { policy });
      await fund(agent.address, dollars(2000));
      for (const token of [usdc, weth])
        await chain.call(agent, token, 'approve', router.address, maxUint256);
    });

    it('buys in small and large swaps, and sells back', async () => {
      await send(expiring(buy(20, 3015)));
      await send(
        encode('multicall', soon(), [
          swap({ ...buy(100, 3015), recipient: pad('0x01', { size: 20 }) }),
        ]),
      );
      assert.ok((await balance(weth, agent.address)) > parseEther('0.0398'));

      await send(expiring(sell(0.03, 2985)));
      assert.ok((await balance(usdc, agent.address)) > dollars(2000 - 120 + 89.5));
    });

    it('refuses a worse price, in either direction and at any size', async () => {
      await refused(send(expiring(buy(100, 3301))), /min_ratio/);
      await refused(send(expiring(buy(0.01, 3301))), /min_ratio/);
      await refused(send(expiring(sell(0.005, 2699))), /min_ratio/);
    });

    it('refuses another pool, recipient, token or function', async () => {
      const fair = buy(100, 3300);

      await refused(send(expiring({ ...fair, fee: 10_000 })), /10000, but the rule lists 500/);
      await refused(send(expiring({ ...fair, recipient: chain.thief })), /items\[3\]/);
      await refused(
        send(expiring({ ...fair, recipient: pad('0x02', { size: 20 }) })),
        /items\[3\]/,
      );
      await refused(send(expiring({ ...fair, tokenOut: stray.address })), /items\[1\]/);
      await refused(send(expiring(buy(101, 3300))), /items\[4\]/);
      await refused(send(encode('multicall', maxUint256, [swap(fair)])), /too far ahead/);
      await refused(
        send(encode('multicall', soon(), [swap(fair), encode('pull', usdc.address, 1n)])),
        /function/,
      );
      await refused(chain.call(agent, usdc, 'approve', chain.thief, 1n), /not listed/);
      await refused(chain.call(agent, weth, 'transfer', chain.thief, 1n), /not listed/);
    });

    it('refuses a swap without a deadline, and the router refuses one that was held back', async () => {
      await refused(send(swap(buy(1, 3300))), /does not allow/);

      const { timestamp } = await chain.client.getBlock();
      await assert.rejects(
        chain.call(agent, router, 'multicall', timestamp - 1n, [swap(buy(1, 3300))]),
        /Transaction too old/,
      );
    });

    it('charges every swap of a multicall to the budget of its direction', async () => {
      await refused(
        send(encode('multicall', soon(), Array(4).fill(swap(buy(100, 3300))))),
        /budget 'daily'/,
      );
      await refused(send(expiring(sell(0.13, 2700))), /budget 'daily_sales'/);
    });

    it('empties the account', () => assertSweeps(agent, [usdc, weth, stray]));
  });
