import { toNumber } from './ethereum.js';

const ALPHABET = '123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz';

/** Returns `data` in the Base58 alphabet of Solana's addresses. */
export function base58(data: Uint8Array): string {
  let digits = '';
  for (let number = toNumber(data); number > 0n; number /= 58n) {
    digits = ALPHABET.charAt(Number(number % 58n)) + digits;
  }
  const zeros = data.findIndex((byte) => byte !== 0);
  return '1'.repeat(zeros < 0 ? data.length : zeros) + digits;
}
