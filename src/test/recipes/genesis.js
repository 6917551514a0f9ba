// The contracts that libraries or the command expect at their addresses on Base.
import { readFileSync } from 'node:fs';
import * as safeDeployments from '@safe-global/safe-deployments';
import { x402ExactPermit2ProxyAddress, x402UptoPermit2ProxyAddress } from '@x402/evm';
import { concat, getContractAddress, keccak256, pad, parseEther, toHex } from 'viem';
import { privateKeyToAccount } from 'viem/accounts';
import { ROUTER, USDC, WETH } from './options.js';
import { inRepository } from './programs.js';

export const PERMIT2 = '0x000000000022D473030F116dDEE9F6B43aC78BA3';
const IMPLEMENTATION_SLOT = toHex(BigInt(keccak256(toHex('eip1967.proxy.implementation'))) - 1n);
const SAFE_CONTRACTS = {
  SafeL2Singleton: 'SafeL2.sol/SafeL2',
  ProxyFactory: 'proxies/SafeProxyFactory.sol/SafeProxyFactory',
  MultiSend: 'libraries/MultiSend.sol/MultiSend',
  MultiSendCallOnly: 'libraries/MultiSendCallOnly.sol/MultiSendCallOnly',
  CompatibilityFallbackHandler:
    'handler/CompatibilityFallbackHandler.sol/CompatibilityFallbackHandler',
};

const packaged = (path) => readFileSync(new URL(`node_modules/${path}`, import.meta.url), 'utf8');
export const artifact = (path) => JSON.parse(packaged(`${path}.json`));
export const built = (path) =>
  JSON.parse(readFileSync(inRepository(`target/${path}.json`), 'utf8'));
export const openZeppelin = (name) =>
  built(`npm/node_modules/@openzeppelin/contracts/build/contracts/${name}`);

/** Returns the account whose first contract implements the proxy at `address`. */
export const implementerOf = (address) => privateKeyToAccount(keccak256(address));

const contract = (address, code, storage) => [address, { balance: '0x0', code, storage }];

function safe([name, path]) {
  const { networkAddresses } = safeDeployments[`get${name}Deployment`]({
    version: '1.4.1',
    network: '8453',
  });
  const { deployedBytecode } = artifact(
    `@safe-global/safe-contracts/build/artifacts/contracts/${path}`,
  );
  return contract(networkAddresses['8453'], deployedBytecode);
}

function permit2() {
  const source = packaged('@uniswap/v4-periphery/lib/permit2/test/utils/DeployPermit2.sol');
  return contract(PERMIT2, `0x${/hex"(\w+)"/.exec(source)[1]}`);
}

/**
 * x402 publishes no bytecode of its proxies. This code calls Permit2 with its own call data, and
 * reverts if that fails.
 */
const forwarder = (address) =>
  contract(address, concat(['0x365f5f375f5f365f5f73', PERMIT2, '0x5af16026575f5ffd5b']));

/** A proxy adds gas to each call, as that of the real USDC does. */
function proxy(address) {
  const from = implementerOf(address).address;
  const storage = { [IMPLEMENTATION_SLOT]: pad(getContractAddress({ from, nonce: 0n })) };
  return [
    contract(address, openZeppelin('ERC1967Proxy').deployedBytecode, storage),
    [from, { balance: toHex(parseEther('1')) }],
  ];
}

export const BASE_CONTRACTS = Object.fromEntries([
  ...Object.entries(SAFE_CONTRACTS).map(safe),
  permit2(),
  ...[x402ExactPermit2ProxyAddress, x402UptoPermit2ProxyAddress].map(forwarder),
  ...[USDC, WETH, ROUTER].flatMap(proxy),
]);
