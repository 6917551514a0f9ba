// The fees that rollups take from the sender's balance beyond the gas.
import { encodeTransaction } from './encoding.js';
import { callData, type Hex } from './ethereum.js';
import type { Chain } from './rpc.js';
import { readWord } from './sending.js';
import { wireTransaction } from './transactions.js';

// https://specs.optimism.io/protocol/predeploys.html#gaspriceoracle
const OP_STACK = '0x420000000000000000000000000000000000000f';
const MORPH = '0x530000000000000000000000000000000000000f';
const SCROLL = '0x5300000000000000000000000000000000000002';
/** Scroll charges for the signed bytes: rollup/fees/rollup_fee.go in scroll-tech/go-ethereum. */
const SIGNATURE = Buffer.alloc(72, 0xff);

/** Returns the fee that the chain's oracle states, or 0. The L1 part is doubled, because it varies. */
export async function rollupFee(
  chain: Chain,
  from: Hex,
  transaction: { gas: bigint },
): Promise<bigint> {
  const unsigned = encodeTransaction(wireTransaction(transaction));
  for (const to of [OP_STACK, MORPH, SCROLL]) {
    if ((await chain('eth_getCode', [to, 'latest'])) === '0x') continue;
    // An address may hold another contract, or an oracle from before the operator's fee.
    const ask = (data: string) =>
      readWord(chain, { from, to, data }).catch((error: Error) =>
        /revert/i.test(error.message) ? undefined : Promise.reject(error),
      );
    const bytes = to === OP_STACK ? unsigned : Buffer.concat([unsigned, SIGNATURE]);
    const padded = Buffer.concat([bytes], 32 * Math.ceil(bytes.length / 32)).toString('hex');
    const l1Fee = await ask(callData('getL1Fee(bytes)', 32n, BigInt(bytes.length)) + padded);
    if (l1Fee === undefined) continue;
    const operatorFee =
      to === OP_STACK ? await ask(callData('getOperatorFee(uint256)', transaction.gas)) : 0n;
    return 2n * l1Fee + (operatorFee ?? 0n);
  }
  return 0n;
}
