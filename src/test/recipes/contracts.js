// Deploys contracts from the bytecode in their makers' npm packages.
import { readFileSync } from 'node:fs';
import * as safeDeployments from '@safe-global/safe-deployments';
import { encodeFunctionData, erc20Abi, maxUint256, parseAbi, parseEther, zeroAddress } from 'viem';
import { chain, inRepository } from './lab.js';

const packaged = (path) => readFileSync(new URL(`node_modules/${path}`, import.meta.url), 'utf8');
const artifact = (path) => JSON.parse(packaged(`${path}.json`));
const built = (path) => JSON.parse(readFileSync(inRepository(`target/${path}.json`), 'utf8'));

export const dollars = (amount) => BigInt(Math.round(amount * 1e6));
export const balance = (token, owner, on = chain) => on.read(token, 'balanceOf', owner);
export const mint = (token, to, amount, on = chain) =>
  on.call(on.deployer, token, 'mint', to, amount);
export const tokenCall = (token, functionName, ...args) => ({
  to: token.address,
  value: 0n,
  data: encodeFunctionData({ abi: erc20Abi, functionName, args }),
});

/** Circle publishes no bytecode of USDC on npm, so this is our own token with EIP-3009. */
export const deployDollar = () => chain.deploy(built('solidity/AuthorizedToken'));

export const deployToken = (on = chain) =>
  on.deploy(
    built('npm/node_modules/@openzeppelin/contracts/build/contracts/ERC20PresetMinterPauser'),
    'T',
    'T',
  );

export async function deployPermit2() {
  const address = '0x000000000022D473030F116dDEE9F6B43aC78BA3';
  const source = packaged('@uniswap/v4-periphery/lib/permit2/test/utils/DeployPermit2.sol');
  await chain.client.setCode({ address, bytecode: `0x${/hex"(\w+)"/.exec(source)[1]}` });
  const abi = parseAbi([
    'function permitWitnessTransferFrom(((address token, uint256 amount) permitted, uint256 nonce, uint256 deadline), (address to, uint256 amount), address owner, bytes32 witness, string witnessType, bytes signature)',
  ]);
  return { abi, address };
}

/** Returns SwapRouter02, and a function that opens a pool of the two tokens. */
export async function deployUniswap(usdc, weth) {
  const uniswap = (name, contract) =>
    artifact(`@uniswap/${name}/artifacts/contracts/${contract}.sol/${contract}`);
  const factory = await chain.deploy(uniswap('v3-core', 'UniswapV3Factory'));
  const positions = await chain.deploy(
    uniswap('v3-periphery', 'NonfungiblePositionManager'),
    factory.address,
    weth.address,
    zeroAddress,
  );
  const router = await chain.deploy(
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
    await chain.call(chain.deployer, { ...positions, gas: 2_000_000n }, 'mint', {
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

/** Puts Safe 1.4.1 at the addresses where the protocol kit expects it. */
export async function installSafe() {
  const contracts = {
    SafeL2Singleton: 'SafeL2.sol/SafeL2',
    ProxyFactory: 'proxies/SafeProxyFactory.sol/SafeProxyFactory',
    MultiSend: 'libraries/MultiSend.sol/MultiSend',
    MultiSendCallOnly: 'libraries/MultiSendCallOnly.sol/MultiSendCallOnly',
    CompatibilityFallbackHandler:
      'handler/CompatibilityFallbackHandler.sol/CompatibilityFallbackHandler',
  };
  for (const [name, path] of Object.entries(contracts)) {
    const { networkAddresses } = safeDeployments[`get${name}Deployment`]({
      version: '1.4.1',
      network: '8453',
    });
    const { deployedBytecode } = artifact(
      `@safe-global/safe-contracts/build/artifacts/contracts/${path}`,
    );
    await chain.client.setCode({ address: networkAddresses['8453'], bytecode: deployedBytecode });
  }
}

export async function deployEntryPoint() {
  const contract = (name) => artifact(`@account-abstraction/contracts/artifacts/${name}`);
  const entryPoint = await chain.deploy(contract('EntryPoint'));
  const factory = await chain.deploy(contract('SimpleAccountFactory'), entryPoint.address);
  return { entryPoint, factory, accountAbi: contract('SimpleAccount').abi };
}
