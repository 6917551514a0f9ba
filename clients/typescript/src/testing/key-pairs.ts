// The fake's signing keys, made from derived bytes exactly as a node makes them.
import { createHash } from 'node:crypto';
import { ECDSA_HASHES, isMlDsa, isNistCurve, ML_DSA, type MlDsa } from '../algorithms.js';
import { Refused } from '../errors.js';
import { toHex, toNumber } from '../ethereum.js';
import type { Json } from '../json.js';
import { ed25519, p256, p384, secp256k1 } from '../noble.js';

/** Returns so many derived bytes of one key. */
type Derive = (length: number) => Uint8Array;

const SEED_BYTES = 32;
/** A scalar is reduced from this many more bytes than it has, which makes its bias negligible. */
const EXTRA_BYTES = 16;

export interface KeyPair {
  secret: Uint8Array;
  publicKey(): Uint8Array;
  /**
   * Returns the response's fields, or undefined for content that the key can't sign. A secp256k1
   * key lacks this function, because its policy must see the content first.
   */
  sign?: (message?: Uint8Array, digest?: Uint8Array) => Json | undefined;
}

export function keyPairOf(algorithm: string, derive: Derive): KeyPair {
  if (isMlDsa(algorithm)) return mlDsaPair(algorithm, derive(SEED_BYTES));
  if (isNistCurve(algorithm)) return nistPair(algorithm, derive);
  if (algorithm === 'secp256k1') {
    const secret = secp256k1Secret(derive);
    return { secret, publicKey: () => secp256k1.getPublicKey(secret, false) };
  }
  if (algorithm === 'ed25519') {
    const secret = derive(SEED_BYTES);
    return {
      secret,
      publicKey: () => ed25519.getPublicKey(secret),
      sign: (message) => message && { signature: toHex(ed25519.sign(message, secret)) },
    };
  }
  throw new Refused("'algorithm' must be secp256k1, p256, p384, ed25519, ml-dsa-65 or ml-dsa-87");
}

export function secp256k1Secret(derive: Derive): Uint8Array {
  return scalar(secp256k1.Point.Fn.ORDER, derive);
}

function nistPair(algorithm: 'p256' | 'p384', derive: Derive): KeyPair {
  const curve = { p256, p384 }[algorithm];
  const secret = scalar(curve.Point.Fn.ORDER, derive);
  return {
    secret,
    publicKey: () => curve.getPublicKey(secret, false),
    sign(message, given) {
      const digest = message ? createHash(ECDSA_HASHES[algorithm]).update(message).digest() : given;
      if (!digest) return undefined;
      // A node does not normalize s on these curves.
      const signature = curve.sign(digest, secret, { prehash: false, lowS: false, format: 'der' });
      return { signature: toHex(signature), digest: toHex(digest) };
    },
  };
}

function mlDsaPair(algorithm: MlDsa, seed: Uint8Array): KeyPair {
  const signer = ML_DSA[algorithm];
  const { secretKey, publicKey } = signer.keygen(seed);
  // A node's signatures are deterministic.
  const options = { extraEntropy: false } as const;
  return {
    secret: secretKey,
    publicKey: () => publicKey,
    sign(message, mu) {
      if (message) return { signature: toHex(signer.sign(message, secretKey, options)) };
      if (!mu) return undefined;
      const signature = signer.internal.sign(mu, secretKey, { ...options, externalMu: true });
      return { signature: toHex(signature), digest: toHex(mu) };
    },
  };
}

function scalar(order: bigint, derive: Derive): Uint8Array {
  const digits = order.toString(16).length;
  const number = (toNumber(derive(digits / 2 + EXTRA_BYTES)) % (order - 1n)) + 1n;
  return Buffer.from(number.toString(16).padStart(digits, '0'), 'hex');
}
