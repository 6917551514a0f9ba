// Two tokens and a router at their addresses on Base, which the command recognizes.
import { encodeFunctionData, maxUint256 } from 'viem';
import { deployDollar, deployUniswap } from './contracts.js';
import { ROUTER, USDC, WETH } from './options.js';

export const dollar = await deployDollar(USDC);
export const ether = await deployDollar(WETH);
const { router, openPool } = await deployUniswap(dollar, ether, ROUTER);
for (const fee of [500, 3000]) await openPool(fee, 3000);

/** Returns the call for a swap. `terms` are members of the router's order. */
export function swapCall([sold, bought], terms, deadline = maxUint256) {
  const order = {
    tokenIn: sold.address,
    tokenOut: bought.address,
    fee: 500,
    amountOutMinimum: 1n,
    sqrtPriceLimitX96: 0n,
    ...terms,
  };
  const encode = (functionName, ...args) => encodeFunctionData({ ...router, functionName, args });
  return { to: ROUTER, data: encode('multicall', deadline, [encode('exactInputSingle', order)]) };
}
