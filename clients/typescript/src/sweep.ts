// Sends an account's whole balance of a token or of ether.
import { Deadline } from './deadline.js';
import { Refused, Undecided } from './errors.js';
import { callData, checksummed, prefixed, readAddress, type Hex } from './ethereum.js';
import { readText } from './json.js';
import { checkOptions, milliseconds } from './options.js';
import type { Policy } from './policy.js';
import { checkRecipient, otherFunds, recoveryAddress, TRANSFER } from './recovery.js';
import { rollupFee } from './rollups.js';
import { chainOf, type Chain, type Rpc } from './rpc.js';
import { baseFee, countOf, quantity, readWord } from './sending.js';
import { inTurn } from './turns.js';
import type { KmsAccount } from './viem.js';

const PLAIN_TRANSFER_GAS = 21_000n;
const POLL_MS = 500;
/** The most of a balance that may stay behind for a fee that no oracle stated. */
const MAX_RESERVE_PERCENT = 1n;
const MIN_RESERVE = 10n ** 9n;
const MAX_ATTEMPTS = 10;

export interface SweepOptions {
  /** The chain that holds the funds. */
  rpc: Rpc;
  /** The address of an ERC-20 token. Without it, the call sends ether. */
  token?: string;
  /** The recipient. The default is the policy's recovery address. A placeholder is refused. */
  to?: string;
  /** Accepts that there is nothing to send, although the key controls a Safe or a smart account. */
  ownAddressOnly?: boolean;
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
  checkOptions(options, 'rpc', 'token', 'to', 'ownAddressOnly');
  const chain = chainOf(options?.rpc);
  const { timeoutMs = 300_000, signal } = options;
  const deadline = new Deadline(milliseconds('timeoutMs', timeoutMs), undefined, signal);
  const token = optionalAddress('token', options.token);
  const to = optionalAddress('to', options.to) ?? recoveryAddress(policy, token);
  checkRecipient(to);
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
    if (!token && ether <= fee) throw new NothingToSend();
    for (const reserve of token ? [fee] : reserves(fee, ether)) {
      const amount = token ? draft.amount : ether - reserve;
      const raw = await account.signTransaction({ ...transaction, value: token ? 0n : amount });
      signal?.throwIfAborted();
      const hash = await chain<Hex>('eth_sendRawTransaction', [raw]).catch((error: Error) =>
        /insufficient (funds|balance)/i.test(error.message) ? undefined : Promise.reject(error),
      );
      if (hash) return { hash, to: checksummed(to), amount };
    }
    throw new Refused(
      `chain ${chainId} asks for more than the expected fee of ${fee} wei, as some rollups do, and ${from} has ${ether}; ${token ? 'send it ether' : 'send a smaller amount with a transaction of your own'}`,
      'insufficient_funds',
    );
  }).then(
    (swept) => mined(chain, swept.hash, deadline).then(() => swept),
    (error: Error) => {
      if (!(error instanceof NothingToSend)) throw error;
      const holder = otherFunds(policy);
      if (holder && options.ownAddressOnly !== true) {
        throw new Refused(
          `sweep found nothing to send at ${from}, and does not reach the funds in ${holder}; see "Empty a Safe or a smart account" in the client's README, or pass ownAddressOnly: true`,
          'funds_elsewhere',
        );
      }
      return undefined;
    },
  );
}

/** Returns the amounts to keep for the fee: the expected one, then more for an unknown rollup. */
function reserves(fee: bigint, balance: bigint): bigint[] {
  const amounts = [fee];
  const most = (balance * MAX_RESERVE_PERCENT) / 100n;
  for (
    let extra = fee + MIN_RESERVE;
    fee + extra <= most && amounts.length < MAX_ATTEMPTS;
    extra *= 4n
  )
    amounts.push(fee + extra);
  return amounts;
}

/** Ends a turn without using its nonce. */
class NothingToSend extends Error {}

function optionalAddress(name: string, value: unknown): Hex | undefined {
  return value === undefined
    ? undefined
    : readAddress(name, prefixed(readText(name, value).trim()));
}

async function allTokens(chain: Chain, from: Hex, token: Hex, to: Hex): Promise<Draft> {
  const amount = await readWord(chain, {
    to: token,
    data: callData('balanceOf(address)', BigInt(from)),
  });
  if (amount === undefined) throw new Refused(`${token} is not an ERC-20 token on this chain`);
  const data = callData(TRANSFER, BigInt(to), amount);
  // Some tokens return nothing, and some return false instead of reverting.
  if (amount > 0n && (await readWord(chain, { from, to: token, data })) === 0n)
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
