// What the client's methods return.
import { brand } from './brands.js';
import type { Hex } from './ethereum.js';
import { standIn } from './fingerprints.js';
import type { Json } from './json.js';

const NEEDS_ENCODING =
  "a key or value of Nova KMS is bytes: use .toString('hex') for a key as text, .text() for stored text, and util.inspect in logs";

/** An encoding of `Buffer`. */
export type Encoding =
  | 'hex'
  | 'base64'
  | 'base64url'
  | 'utf8'
  | 'utf-8'
  | 'latin1'
  | 'binary'
  | 'ascii'
  | 'utf16le'
  | 'ucs2'
  | 'ucs-2';

/**
 * Bytes for which `console.log` shows a fingerprint that changes with each process. Templates and
 * `JSON.stringify` throw a `TypeError`. For a library that needs a key as text, use `toString('hex')`.
 *
 * `console.dir`, a failed `assert` and Node's report of an uncaught error print the bytes of any
 * `Uint8Array`. They do not print those of `crypto.createSecretKey(key)`.
 */
export class Secret extends Uint8Array {
  static {
    brand(this, 'Secret');
  }

  /** Returns the bytes as UTF-8 text. */
  text(): string {
    return Buffer.from(this).toString();
  }

  /** Returns `0x` and the bytes in hex, for viem and ethers. Other libraries need `toString('hex')`. */
  prefixedHex(): Hex {
    return `0x${this.toString('hex')}`;
  }

  /**
   * Throws a `TypeError`. Libraries disagree on a leading `0x`, and `Buffer.from` reads text with one
   * as no bytes.
   *
   * @deprecated Use `toString('hex')`, or `prefixedHex()` for text that starts with `0x`.
   */
  hex(): never {
    throw new TypeError(
      "hex() is ambiguous: use .toString('hex') for digits alone, or .prefixedHex() for the text with 0x that hex() used to return",
    );
  }

  /** With an encoding, returns the bytes as a `Buffer` does. Otherwise throws a `TypeError`. */
  override toString(encoding?: Encoding, start?: number, end?: number): string {
    if (encoding) return Buffer.from(this).toString(encoding, start, end);
    throw new TypeError(NEEDS_ENCODING);
  }

  toJSON(): string {
    throw new TypeError(NEEDS_ENCODING);
  }

  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return standIn(this);
  }
}

/** A stored value. In Capsule mode it has no version and no time. */
export class Value extends Secret {
  static {
    brand(this, 'Value');
  }

  /** Names this write, for `ifVersion`. */
  version?: string;
  updatedAtMs?: number;
}

/** What is known of a write. In Capsule mode all fields are undefined. */
export interface Written {
  /** Names this write, for `ifVersion`. */
  version?: string;
  updatedAtMs?: number;
  /** How many nodes are known to hold it. */
  replicas?: number;
}

/** Sorted keys. `isComplete` is false if a node could not be sure that it lacks none. */
export type KeyList = string[] & { isComplete: boolean };

/** Where a key stands among the rotations of the master secret. */
export interface Generations {
  /** The generation that the key comes from. */
  generation: number;
  /** The cluster's latest generation. */
  latestGeneration: number;
}

/** The public half of a signing key. */
export interface PublicKey extends Generations {
  /** The uncompressed point, or the encoded Ed25519 or ML-DSA key. */
  publicKey: Hex;
  /** The same key as a `PUBLIC KEY` in PEM, for OpenSSL and `crypto.createPublicKey`. */
  pem?: string;
  /** The checksummed Ethereum address of a secp256k1 key. */
  address?: Hex;
  policyHash?: Hex;
  /** If requested, the JSON object to publish, which `verifyKeyProof` checks. */
  proof?: Json;
}

/** The state of one budget of a key, in the unit of the charged values. */
export interface BudgetUsage {
  /** The highest total in the budget's window. */
  max: bigint;
  /** The total of the charges that still count. */
  used: bigint;
  /** What the key can still sign for. */
  remaining: bigint;
}

/** A signed EIP-7702 authorization, ready for an `authorizationList`. */
export interface SignedAuthorization {
  address: Hex;
  chainId: number;
  nonce: number;
  yParity: number;
  r: Hex;
  s: Hex;
}

/** A signature. */
export interface Signature extends Generations {
  /** r, s and v for secp256k1, DER for P-256, and 64 bytes for Ed25519. */
  signature: Hex;
  /** The hash that was signed. Ed25519 has none. */
  digest?: Hex;
  /** The signed transaction, ready to be sent. */
  rawTransaction?: Hex;
  transactionHash?: Hex;
  authorization?: SignedAuthorization;
}
