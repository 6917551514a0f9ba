// Deploys contracts from the bytecode in their makers' npm packages.
import { encodeFunctionData, erc20Abi, maxUint256, parseEther, zeroAddress } from 'viem';
import { artifact, built, implementerOf, openZeppelin } from './genesis.js';
import { chain } from './lab.js';

export const dollars = (amount) => BigInt(Math.round(amount * 1e6));
export const balance = (token, owner, on = chain) => on.read(token, 'balanceOf', owner);
export const mint = (token, to, amount, on = chain) =>
  on.call(on.deployer, token, 'mint', to, amount);
export const tokenCall = (token, functionName, ...args) => ({
  to: token.address,
  value: 0n,
  data: encodeFunctionData({ abi: erc20Abi, functionName, args }),
});

/** Deploys a contract. If `address` names a proxy of the genesis, the contract implements it. */
async function deployAt(address, contract, ...args) {
  if (!address) return chain.deploy(contract, ...args);
  await chain.deploy({ ...contract, from: implementerOf(address) }, ...args);
  return { abi: contract.abi, address };
}

/** Circle publishes no bytecode of USDC on npm, so this is our own token with EIP-3009. */
export const deployDollar = (address) => deployAt(address, built('solidity/AuthorizedToken'));

export const deployToken = () => chain.deploy(openZeppelin('ERC20PresetMinterPauser'), 'T', 'T');

/** Returns SwapRouter02, and a function that opens a pool of the two tokens. */
export async function deployUniswap(usdc, weth, routerAddress) {
  const uniswap = (name, contract) =>
    artifact(`@uniswap/${name}/artifacts/contracts/${contract}.sol/${contract}`);
  const factory = await chain.deploy(uniswap('v3-core', 'UniswapV3Factory'));
  const positions = await chain.deploy(
    uniswap('v3-periphery', 'NonfungiblePositionManager'),
    factory.address,
    weth.address,
    zeroAddress,
  );
  const router = await deployAt(
    routerAddress,
    uniswap('swap-router-contracts', 'SwapRouter02'),
    zeroAddress,
    factory.address,
    positions.address,
    weth.address,
  );

  async function openPool(fee, price) {
    const sides = [
      [usdc, dollars(price * 1000)],
      [weth, parseEther('1000')],
    ];
    sides.sort(([a], [b]) => (BigInt(a.address) < BigInt(b.address) ? -1 : 1));
    for (const [token, amount] of sides) {
      await mint(token, chain.deployer, amount);
      await chain.call(chain.deployer, token, 'approve', positions.address, maxUint256);
    }
    const [token0, token1] = sides.map(([token]) => token.address);
    const [amount0Desired, amount1Desired] = sides.map(([, amount]) => amount);
    const sqrtPrice = BigInt(Math.sqrt(Number(amount1Desired) / Number(amount0Desired)) * 2 ** 96);
    await chain.call(
      chain.deployer,
      positions,
      'createAndInitializePoolIfNecessary',
      token0,
      token1,
      fee,
      sqrtPrice,
    );
    // The gas is fixed, because its use depends on whether a second has passed since the pool's
    // creation, which an estimate can't know.
    await chain.call(chain.deployer, { ...positions, gas: 8_000_000n }, 'mint', {
      token0,
      token1,
      fee,
      amount0Desired,
      amount1Desired,
      amount0Min: 0n,
      amount1Min: 0n,
      tickLower: -886_800,
      tickUpper: 886_800,
      recipient: chain.deployer,
      deadline: maxUint256,
    });
  }

  return { router, openPool };
}

export async function deployEntryPoint() {
  const contract = (name) => artifact(`@account-abstraction/contracts/artifacts/${name}`);
  const entryPoint = await chain.deploy(contract('EntryPoint'));
  const factory = await chain.deploy(contract('SimpleAccountFactory'), entryPoint.address);
  return { entryPoint, factory, accountAbi: contract('SimpleAccount').abi };
}
