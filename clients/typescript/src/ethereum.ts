// Ethereum's basic values, read from the forms that JavaScript libraries and JSON use.
import { keccak_256, secp256k1 } from './noble.js';

/** Hex text that starts with `0x`. */
export type Hex = `0x${string}`;

/** Returns Ethereum's hash of the concatenated parts. Text is encoded as UTF-8. */
export function keccak256(...parts: (Uint8Array | string)[]): Uint8Array {
  return keccak_256(Buffer.concat(parts.map((p) => (typeof p === 'string' ? Buffer.from(p) : p))));
}

/** Returns `0x` and the bytes in hex. */
export function toHex(data: Uint8Array): Hex {
  return `0x${Buffer.from(data).toString('hex')}`;
}

/** Adds `0x` to hex text that lacks it, for fields in which that is not ambiguous. */
export function prefixed(value: unknown): unknown {
  return typeof value === 'string' ? '0x' + value.replace(/^0x/i, '') : value;
}

/** Returns an address in the mixed case of EIP-55. */
export function checksummed(address: string): Hex {
  const digits = address.slice(2).toLowerCase();
  const flags = toHex(keccak256(digits)).slice(2);
  return `0x${digits.replace(/./g, (d, i: number) => (flags.charAt(i) > '7' ? d.toUpperCase() : d))}`;
}

/** Reads a bigint, a safe integer, or decimal or `0x` text. */
export function readInteger(name: string, value: unknown): bigint {
  const isText = typeof value === 'string' && /^(-?\d{1,100}|0x[\da-f]{1,100})$/i.test(value);
  if (
    isText ||
    typeof value === 'bigint' ||
    (typeof value === 'number' && Number.isSafeInteger(value))
  ) {
    return BigInt(value);
  }
  throw new TypeError(`'${name}' must be a bigint, an integer below 2^53, decimal text or 0x text`);
}

/** Reads an integer that fits `uint<bits>`. */
export function readUnsigned(name: string, value: unknown, bits = 256): bigint {
  const number = readInteger(name, value);
  if (BigInt.asUintN(bits, number) !== number) {
    throw new TypeError(`'${name}' must be between 0 and 2^${bits} - 1`);
  }
  return number;
}

/** Reads bytes, or hex text with `0x`. */
export function readBytes(name: string, value: unknown, length?: number): Uint8Array {
  const isHex =
    typeof value === 'string' && /^(0x[\da-fA-F]*)?$/.test(value) && value.length % 2 === 0;
  const data = isHex ? Buffer.from(value.slice(2), 'hex') : value;
  if (!(data instanceof Uint8Array)) {
    throw new TypeError(`'${name}' must be a Uint8Array, or hex text that starts with 0x`);
  }
  if (length !== undefined && data.length !== length) {
    throw new TypeError(`'${name}' must have ${length} bytes, but has ${data.length}`);
  }
  return data;
}

/** Reads hex text with or without `0x`, or bytes. */
export function fromHex(name: string, value: unknown, length?: number): Uint8Array {
  return readBytes(name, prefixed(value), length);
}

/** Reads an address and returns it in lower case. Mixed case must pass EIP-55. */
export function readAddress(name: string, value: unknown): Hex {
  const address = toHex(readBytes(name, value, 20));
  const isMixed = typeof value === 'string' && /[a-f]/.test(value) && /[A-F]/.test(value);
  if (isMixed && value !== checksummed(address)) {
    throw new TypeError(`'${name}' has a wrong EIP-55 checksum; check the address for typos`);
  }
  return address;
}

/** Returns a 32-byte ABI word, in two's complement. */
export function word(number: bigint): Uint8Array {
  return Buffer.from(BigInt.asUintN(256, number).toString(16).padStart(64, '0'), 'hex');
}

/** Returns the call data of a function whose arguments have one word each. */
export function callData(signature: string, ...values: bigint[]): Hex {
  return toHex(Buffer.concat([keccak256(signature).subarray(0, 4), ...values.map(word)]));
}

/** Reads bytes as an unsigned big-endian number. */
export function toNumber(data: Uint8Array): bigint {
  return BigInt('0x0' + toHex(data).slice(2));
}

/** Returns the lower-case address of an uncompressed secp256k1 public key. */
export function addressOf(publicKey: Uint8Array): Hex {
  return toHex(keccak256(publicKey.subarray(1)).subarray(12));
}

/** Returns the digest that a wallet signs for a message (EIP-191). */
export function messageHash(message: Uint8Array | string): Uint8Array {
  return keccak256(`\x19Ethereum Signed Message:\n${Buffer.byteLength(message)}`, message);
}

/** Returns r, s and v. The protocol's proofs count v from 0, and wallets from 27. */
export function signDigest(privateKey: Uint8Array, digest: Uint8Array, firstV: 0 | 27): Hex {
  // This format has the recovery bit first.
  const signed = secp256k1.sign(digest, privateKey, { prehash: false, format: 'recovered' });
  return toHex(Uint8Array.of(...signed.subarray(1), signed[0]! + firstV));
}

/** Splits a 65-byte signature whose v is 0, 1, 27 or 28. */
export function splitSignature(signature: unknown): { r: bigint; s: bigint; yParity: number } {
  const bytes = fromHex('signature', signature, 65);
  const v = bytes[64] ?? -1;
  if (![0, 1, 27, 28].includes(v)) {
    throw new TypeError("a signature's v must be 0, 1, 27 or 28");
  }
  return {
    r: toNumber(bytes.subarray(0, 32)),
    s: toNumber(bytes.subarray(32, 64)),
    yParity: v % 27,
  };
}

/** Returns the lower-case address that signed `digest`, or undefined for an invalid signature. */
export function recover(digest: Uint8Array, signature: unknown): Hex | undefined {
  try {
    const { r, s, yParity } = splitSignature(signature);
    const point = new secp256k1.Signature(r, s, yParity).recoverPublicKey(digest);
    return addressOf(point.toBytes(false));
  } catch {
    return undefined;
  }
}
