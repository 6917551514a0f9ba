// Encodes converted transactions and authorizations.
import { Refused } from './errors.js';
import { fromHex, keccak256, splitSignature, type Hex } from './ethereum.js';
import type { Delegation, WireTransaction } from './transactions.js';

/** Text with `0x` stands for bytes, and other text for a decimal number. */
type Item = string | number | bigint | undefined | Item[];

function rlp(item: Item): Uint8Array {
  if (Array.isArray(item)) return withLength(0xc0, Buffer.concat(item.map(rlp)));
  const data =
    typeof item === 'string' && item.startsWith('0x')
      ? fromHex('item', item)
      : bigEndian(BigInt(item ?? 0));
  return data.length === 1 && (data[0] ?? 0) < 0x80 ? data : withLength(0x80, data);
}

function bigEndian(number: bigint): Uint8Array {
  const digits = number === 0n ? '' : number.toString(16);
  return Buffer.from(digits.length % 2 === 0 ? digits : `0${digits}`, 'hex');
}

function withLength(offset: number, data: Uint8Array): Uint8Array {
  const length = bigEndian(BigInt(data.length));
  const header =
    data.length <= 55 ? [offset + data.length] : [offset + 55 + length.length, ...length];
  return Buffer.concat([Uint8Array.from(header), data]);
}

/** Returns the bytes whose hash the sender signs, or with a signature the raw transaction. */
export function encodeTransaction(tx: WireTransaction, signature?: Hex): Uint8Array {
  const parts = signature && splitSignature(signature);
  const call = [tx.gas_limit, tx.to ?? '0x', tx.value, tx.data];
  if (!tx.access_list) {
    const end = parts
      ? [BigInt(parts.yParity + 35) + 2n * BigInt(tx.chain_id), parts.r, parts.s]
      : [tx.chain_id, 0, 0];
    return rlp([tx.nonce, tx.gas_price, ...call, ...end]);
  }
  const fees = tx.gas_price ? [tx.gas_price] : [tx.max_priority_fee_per_gas, tx.max_fee_per_gas];
  const fields: Item[] = [
    tx.chain_id,
    tx.nonce,
    ...fees,
    ...call,
    tx.access_list.map((a) => [a.address, a.storageKeys]),
  ];
  if (tx.authorization_list)
    fields.push(
      tx.authorization_list.map((a) => [a.chainId, a.address, a.nonce, a.yParity, a.r, a.s]),
    );
  if (parts) fields.push(parts.yParity, parts.r, parts.s);
  const type = tx.authorization_list ? 4 : fees.length;
  return Buffer.concat([Uint8Array.of(type), rlp(fields)]);
}

/** Throws for a transaction that a node refuses. */
export function checkTransaction(tx: WireTransaction, sender: Hex): void {
  if (tx.from && tx.from !== sender)
    throw new Refused("'transaction.from' must be the key's address");
  if (
    tx.chain_id === '0' ||
    tx.gas_limit === '0' ||
    [tx.chain_id, tx.gas_limit, tx.nonce].some((n) => BigInt(n) >= 2n ** 64n)
  ) {
    throw new Refused(
      "a transaction's chain id, gas limit and nonce must be below 2^64, and only the nonce may be 0",
    );
  }
  if (BigInt(tx.max_priority_fee_per_gas ?? 0) > BigInt(tx.max_fee_per_gas ?? 0)) {
    throw new Refused("'transaction.maxPriorityFeePerGas' must not exceed 'maxFeePerGas'");
  }
  if (!tx.to && (tx.data === '0x' || tx.authorization_list)) {
    throw new Refused("'transaction.to' is required unless 'data' creates a contract");
  }
}

/** Returns the hash that the authority signs (EIP-7702). */
export function authorizationDigest({ chainId, address, nonce }: Delegation): Uint8Array {
  return keccak256('\x05', rlp([chainId, address, nonce]));
}
