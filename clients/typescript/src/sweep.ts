// Sends an account's whole balance of a token or of ether.
import { Deadline } from './deadline.js';
import { encodeTransaction } from './encoding.js';
import { Refused, Undecided } from './errors.js';
import {
  callData,
  checksummed,
  fromHex,
  prefixed,
  readAddress,
  toNumber,
  type Hex,
} from './ethereum.js';
import { readText } from './json.js';
import { checkOptions, milliseconds } from './options.js';
import type { Policy } from './policy.js';
import { recoveryAddress, TRANSFER } from './recovery.js';
import { chainOf, type Chain, type Rpc } from './rpc.js';
import { baseFee, countOf, quantity } from './sending.js';
import { wireTransaction } from './transactions.js';
import { inTurn } from './turns.js';
import type { KmsAccount } from './viem.js';

const PLAIN_TRANSFER_GAS = 21_000n;
const POLL_MS = 500;
// https://specs.optimism.io/protocol/predeploys.html#gaspriceoracle
const GAS_PRICE_ORACLE = '0x420000000000000000000000000000000000000f';

export interface SweepOptions {
  /** The chain that holds the funds. */
  rpc: Rpc;
  /** The address of an ERC-20 token. Without it, the call sends ether. */
  token?: string;
  /** The recipient. The default is the recovery address in the key's policy. */
  to?: string;
  /** How long to wait for the transaction to be mined. The default is five minutes. */
  timeoutMs?: number;
  /** Ends the call. A transaction that was already sent may still be mined. */
  signal?: AbortSignal;
}

/** A mined transfer of a whole balance. */
export interface Swept {
  hash: Hex;
  to: Hex;
  /** In wei, or in the token's smallest unit. */
  amount: bigint;
}

/** A call and the amount that it moves, before the fee is known. */
interface Draft {
  call: { to: Hex; value: bigint; data: Hex };
  amount: bigint;
}

/** Does what `SweepingAccount.sweep` describes. */
export async function sweep(
  account: KmsAccount,
  policy: Policy | undefined,
  options: SweepOptions,
): Promise<Swept | undefined> {
  checkOptions(options, 'rpc', 'token', 'to');
  const chain = chainOf(options?.rpc);
  const { timeoutMs = 300_000, signal } = options;
  const deadline = new Deadline(milliseconds('timeoutMs', timeoutMs), undefined, signal);
  const token = optionalAddress('token', options.token);
  const to = optionalAddress('to', options.to) ?? recoveryAddress(policy, token);
  const from = account.address;
  const chainId = BigInt(await chain('eth_chainId'));
  const pendingCount = () => countOf(chain, from, 'pending');

  return inTurn(from, chainId, pendingCount, async (nonce) => {
    // The balances are final only when the account's earlier transactions are mined.
    if (!(await poll(deadline, async () => (await countOf(chain, from, 'latest')) >= nonce))) {
      throw new Refused(`${from} has a pending transaction; wait for it, or replace it`, 'pending');
    }
    const ether = BigInt(await chain('eth_getBalance', [from, 'latest']));
    const draft = token
      ? await allTokens(chain, from, token, to)
      : { call: { to, value: ether, data: '0x' as const }, amount: ether };
    if (draft.amount === 0n) throw new NothingToSend();
    const transaction = { ...draft.call, chainId, nonce, ...(await gasOf(chain, from, draft)) };
    const fee =
      transaction.gas * transaction.gasPrice + (await rollupFee(chain, from, transaction));
    if (token && ether < fee) {
      throw new Refused(
        `${from} has ${ether} wei, but the transfer's fee is up to ${fee}; send it ether, and sweep tokens before ether`,
        'insufficient_funds',
      );
    }
    const amount = token ? draft.amount : ether - fee;
    if (amount <= 0n) throw new NothingToSend();
    const raw = await account.signTransaction({ ...transaction, value: token ? 0n : amount });
    signal?.throwIfAborted();
    const hash = await chain<Hex>('eth_sendRawTransaction', [raw]);
    return { hash, to: checksummed(to), amount };
  }).then(
    (swept) => mined(chain, swept.hash, deadline).then(() => swept),
    (error: Error) => (error instanceof NothingToSend ? undefined : Promise.reject(error)),
  );
}

/** Ends a turn without using its nonce. */
class NothingToSend extends Error {}

function optionalAddress(name: string, value: unknown): Hex | undefined {
  return value === undefined
    ? undefined
    : readAddress(name, prefixed(readText(name, value).trim()));
}

async function allTokens(chain: Chain, from: Hex, token: Hex, to: Hex): Promise<Draft> {
  const amount = await read(chain, {
    to: token,
    data: callData('balanceOf(address)', BigInt(from)),
  });
  if (amount === undefined) throw new Refused(`${token} is not an ERC-20 token on this chain`);
  const data = callData(TRANSFER, BigInt(to), amount);
  // Some tokens return nothing, and some return false instead of reverting.
  if (amount > 0n && (await read(chain, { from, to: token, data })) === 0n)
    throw new Refused(`the token ${token} refuses the transfer`, 'reverted');
  return { call: { to: token, value: 0n, data }, amount };
}

/** A legacy transaction pays its whole price, so no refund of the price stays behind. */
async function gasOf(chain: Chain, from: Hex, { call }: Draft) {
  // With the whole balance as the value, some providers find no ether left for the gas.
  const value = quantity(call.value > 0n ? 1 : 0);
  const estimate = BigInt(await chain('eth_estimateGas', [{ ...call, from, value }]));
  const price = BigInt(await chain('eth_gasPrice'));
  return {
    gas: estimate === PLAIN_TRANSFER_GAS ? estimate : (estimate * 6n) / 5n,
    // The base fee rises by at most an eighth in each block.
    gasPrice: price + ((await baseFee(chain)) ?? 0n) / 3n,
  };
}

/** Returns what an OP Stack chain takes beyond the gas. The L1 part is doubled, because it varies. */
async function rollupFee(chain: Chain, from: Hex, transaction: { gas: bigint }): Promise<bigint> {
  const to = GAS_PRICE_ORACLE;
  if ((await chain('eth_getCode', [to, 'latest'])) === '0x') return 0n;
  const unsigned = encodeTransaction(wireTransaction(transaction));
  const padded = Buffer.concat([unsigned], 32 * Math.ceil(unsigned.length / 32));
  const data = callData('getL1Fee(bytes)', 32n, BigInt(unsigned.length)) + padded.toString('hex');
  const l1Fee = (await read(chain, { from, to, data })) ?? 0n;
  const operatorFee = await read(chain, {
    from,
    to,
    data: callData('getOperatorFee(uint256)', transaction.gas),
  }).catch(
    // Before the Isthmus upgrade, the oracle has no such function.
    (error: Error) => (/revert/i.test(error.message) ? 0n : Promise.reject(error)),
  );
  return 2n * l1Fee + (operatorFee ?? 0n);
}

async function mined(chain: Chain, hash: Hex, deadline: Deadline): Promise<void> {
  const receipt = await poll(deadline, () =>
    // The transaction is on its way, so a provider's failure must not hide its hash.
    chain<{ status: string } | null>('eth_getTransactionReceipt', [hash]).catch(() => null),
  );
  if (!receipt)
    throw new Undecided(`the transaction ${hash} was sent, but is not known to be mined`);
  if (Number(receipt.status) !== 1)
    throw new Refused(`the transaction ${hash} reverted`, 'reverted');
}

/** Returns the first truthy result, or the last one at the deadline. */
async function poll<T>(deadline: Deadline, ask: () => Promise<T>): Promise<T> {
  for (;;) {
    const result = await ask();
    if (result || deadline.remaining() <= 0) return result;
    await deadline.sleep(POLL_MS);
  }
}

/** Returns the first word of a call's result, if it has one. */
async function read(chain: Chain, call: object): Promise<bigint | undefined> {
  const result = fromHex('result', await chain('eth_call', [call, 'latest']));
  return result.length < 32 ? undefined : toNumber(result.subarray(0, 32));
}
