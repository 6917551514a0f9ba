// What the client knows about each signing algorithm: its key formats, digests and verification.
import { createHash, createPublicKey, verify, type Hash } from 'node:crypto';
import { ml_dsa65, ml_dsa87 } from './noble.js';

/** The post-quantum signing algorithms (FIPS 204). */
export type MlDsa = 'ml-dsa-65' | 'ml-dsa-87';

/** The algorithm of a signing key. */
export type Algorithm = 'secp256k1' | 'p256' | 'p384' | 'ed25519' | MlDsa;

/** The implementation of each ML-DSA parameter set. */
export const ML_DSA = { 'ml-dsa-65': ml_dsa65, 'ml-dsa-87': ml_dsa87 };

/** The length of an ML-DSA message representative, and of the key's hash in it. */
const MU_BYTES = 64;

/** What precedes a key in its SubjectPublicKeyInfo (RFC 5480, RFC 8410 and RFC 9881). */
const SPKI_PREFIXES: Record<Algorithm, string> = {
  secp256k1: '3056301006072a8648ce3d020106052b8104000a034200',
  p256: '3059301306072a8648ce3d020106082a8648ce3d030107034200',
  p384: '3076301006072a8648ce3d020106052b81040022036200',
  ed25519: '302a300506032b6570032100',
  'ml-dsa-65': '308207b2300b0609608648016503040312038207a100',
  'ml-dsa-87': '30820a32300b060960864801650304031303820a2100',
};

/** The hash with which each NIST curve signs a message. */
export const ECDSA_HASHES = { p256: 'sha256', p384: 'sha384' } as const;

export function isMlDsa(algorithm: unknown): algorithm is MlDsa {
  return algorithm === 'ml-dsa-65' || algorithm === 'ml-dsa-87';
}

export function isNistCurve(algorithm: unknown): algorithm is keyof typeof ECDSA_HASHES {
  return algorithm === 'p256' || algorithm === 'p384';
}

/** Returns the number of bytes in a digest that a key of this algorithm signs. */
export function digestBytes(algorithm: string): number {
  if (isMlDsa(algorithm)) return MU_BYTES;
  return algorithm === 'p384' ? 48 : 32;
}

/** Returns a public key in PEM, or undefined for an algorithm that only a newer node knows. */
export function pemOf(algorithm: Algorithm, publicKey: Uint8Array): string | undefined {
  if (!Object.hasOwn(SPKI_PREFIXES, algorithm)) return undefined;
  const der = Buffer.concat([Buffer.from(SPKI_PREFIXES[algorithm], 'hex'), publicKey]);
  const lines = der.toString('base64').replace(/.{1,64}/g, '$&\n');
  return `-----BEGIN PUBLIC KEY-----\n${lines}-----END PUBLIC KEY-----\n`;
}

/** Starts the message representative mu for an empty context (FIPS 204, algorithms 2 and 7). */
export function newMu(publicKey: Uint8Array): Hash {
  const shake = () => createHash('shake256', { outputLength: MU_BYTES });
  return shake().update(shake().update(publicKey).digest()).update(Uint8Array.of(0, 0));
}

/** Returns a function that checks the signature of a message. */
export function verifierOf(
  algorithm: Exclude<Algorithm, 'secp256k1'>,
  publicKey: Uint8Array,
): (message: Uint8Array, signature: Uint8Array) => boolean {
  const key = createPublicKey(pemOf(algorithm, publicKey) ?? '');
  const hash = isNistCurve(algorithm) ? ECDSA_HASHES[algorithm] : null;
  return (message, signature) => verify(hash, message, key, signature);
}
