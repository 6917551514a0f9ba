// Completes a transaction with what the chain knows, and sends it.
import { fromHex, toNumber, type Hex } from './ethereum.js';
import { defined, type Json } from './json.js';
import type { Chain } from './rpc.js';
import { wireTransaction } from './transactions.js';
import { inTurn } from './turns.js';
import type { KmsAccount } from './viem.js';

/** Returns a number as JSON-RPC takes it. */
export function quantity(number: bigint | number): Hex {
  return `0x${number.toString(16)}`;
}

/** Returns the number of an account's transactions up to a block, or including pending ones. */
export async function countOf(chain: Chain, address: Hex, block: string): Promise<number> {
  return Number(await chain('eth_getTransactionCount', [address, block]));
}

/** Returns the latest block's base fee, or undefined on a chain without EIP-1559. */
export async function baseFee(chain: Chain): Promise<bigint | undefined> {
  const block = await chain<{ baseFeePerGas?: string }>('eth_getBlockByNumber', ['latest', false]);
  return block.baseFeePerGas ? BigInt(block.baseFeePerGas) : undefined;
}

/** Returns the first word of a call's result, if it has one. */
export async function readWord(chain: Chain, call: object): Promise<bigint | undefined> {
  const result = fromHex('result', await chain('eth_call', [call, 'latest']));
  return result.length < 32 ? undefined : toNumber(result.subarray(0, 32));
}

/**
 * Signs a transaction in the form of JSON-RPC, with the chain's nonce, gas and fees unless it has its
 * own, and passes the signed bytes to `use`.
 */
export async function withSigned<T>(
  account: KmsAccount,
  chain: Chain,
  given: Json,
  use: (raw: Hex) => Promise<T>,
): Promise<T> {
  const { gasLimit, input, ...rest } = given;
  const draft = defined({ ...rest, gas: rest.gas ?? gasLimit, data: rest.data ?? input });
  const chainId = BigInt(await chain('eth_chainId'));
  if (draft.chainId !== undefined && BigInt(draft.chainId as string) !== chainId) {
    throw new TypeError(`'transaction.chainId' must be the connected chain's, ${chainId}`);
  }
  const finish = async (nonce: unknown) => {
    const gas =
      draft.gas ?? (await chain('eth_estimateGas', [{ ...draft, from: account.address }]));
    const transaction = { ...draft, ...(await fees(chain, draft)), chainId, nonce, gas };
    // An account would drop the fields that it does not know.
    wireTransaction(transaction);
    return use(await account.signTransaction(transaction));
  };
  if (draft.nonce !== undefined) return finish(draft.nonce);
  return inTurn(account.address, chainId, () => countOf(chain, account.address, 'pending'), finish);
}

async function fees(chain: Chain, draft: Json): Promise<Json> {
  const given = (name: string) => (name in draft ? BigInt(draft[name] as string) : undefined);
  const [max, priority] = [given('maxFeePerGas'), given('maxPriorityFeePerGas')];
  if ('gasPrice' in draft || (max !== undefined && priority !== undefined)) return {};
  const base = Number(draft.type) < 2 ? undefined : await baseFee(chain);
  if (base === undefined) return { gasPrice: await chain('eth_gasPrice') };
  const tip = priority ?? BigInt(await chain('eth_maxPriorityFeePerGas'));
  return max === undefined
    ? { maxFeePerGas: 2n * base + tip, maxPriorityFeePerGas: tip }
    : { maxPriorityFeePerGas: tip < max ? tip : max };
}
