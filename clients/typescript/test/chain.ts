// Anvil as a test uses it, with Safe's own contracts and a small token.
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import * as protocolKit from '@safe-global/protocol-kit';
import * as viem from 'viem';
import { foundry } from 'viem/chains';

/** The kit's type declarations describe its CommonJS build. */
export const Safe = protocolKit.default as unknown as typeof protocolKit.default.default;

export const ETHER = 10n ** 18n;
/** An account that anvil has funded and signs for. */
export const RICH = '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266';

const SAFE_CONTRACTS = {
  safeSingletonAddress: 'SafeL2.sol/SafeL2',
  safeProxyFactoryAddress: 'proxies/SafeProxyFactory.sol/SafeProxyFactory',
  multiSendAddress: 'libraries/MultiSend.sol/MultiSend',
  multiSendCallOnlyAddress: 'libraries/MultiSendCallOnly.sol/MultiSendCallOnly',
  fallbackHandlerAddress: 'handler/CompatibilityFallbackHandler.sol/CompatibilityFallbackHandler',
};

// Keeps each balance in the slot of its owner's address. A call with one argument is balanceOf, and
// any other is a transfer that returns nothing, as USDT's does.
const TOKEN = viem.concat([
  '0x36602414601e57', // if calldatasize == 36, jump to balanceOf
  '0x6024353354033355', // balance[caller] -= amount
  '0x60243560043554016004355500', // balance[to] += amount; stop
  '0x00005b6004355460005260206000f3', // return balance[owner]
]);

export type Anvil = ReturnType<typeof connect>;

export function connect(url: string) {
  const transport = viem.http(url, { timeout: 60_000 });
  const client = viem
    .createTestClient({
      mode: 'anvil',
      chain: foundry,
      transport,
      pollingInterval: 20,
      cacheTime: 0,
    })
    .extend(viem.publicActions)
    .extend(viem.walletActions);
  const mined = async (hash: string) => {
    const receipt = await client.waitForTransactionReceipt({ hash: hash as viem.Hash });
    assert.equal(receipt.status, 'success');
    return receipt;
  };
  const send = async (to: string | undefined, data: string) =>
    mined(
      await client.sendTransaction({ account: RICH, to: to as viem.Hex, data: data as viem.Hex }),
    );

  return {
    url,
    transport,
    client,
    mined,
    ether: (address: viem.Hex) => client.getBalance({ address }),
    tokens: (token: viem.Hex, owner: viem.Hex) =>
      client.readContract({
        address: token,
        abi: viem.erc20Abi,
        functionName: 'balanceOf',
        args: [owner],
      }),

    async giveTokens(address: viem.Hex, owner: viem.Hex, amount: bigint) {
      await client.setCode({ address, bytecode: TOKEN });
      await client.setStorageAt({
        address,
        index: viem.pad(owner),
        value: viem.toHex(amount, { size: 32 }),
      });
    },

    /** Deploys Safe 1.4.1 and one Safe that `RICH` owns, and returns the options of `Safe.init`. */
    async deploySafe() {
      const addresses: Record<string, string> = {};
      for (const [name, path] of Object.entries(SAFE_CONTRACTS)) {
        const file = `@safe-global/safe-contracts/build/artifacts/contracts/${path}.json`;
        const { contractAddress } = await send(
          undefined,
          createRequire(import.meta.url)(file).bytecode,
        );
        addresses[name] = contractAddress ?? '';
      }
      const options = {
        provider: url,
        signer: RICH,
        contractNetworks: { [foundry.id]: addresses },
      };
      const predictedSafe = {
        safeAccountConfig: { owners: [RICH], threshold: 1 },
        safeDeploymentConfig: { safeVersion: '1.4.1' as const },
      };
      const kit = await Safe.init({ ...options, predictedSafe });
      const { to, data } = await kit.createSafeDeploymentTransaction();
      const safeAddress = (await kit.getAddress()) as viem.Hex;
      await send(to, data);
      return { ...options, safeAddress };
    },
  };
}
