// The fake's keys, derived and used exactly as a node does.
import { ed25519 } from '@noble/curves/ed25519';
import { p256 } from '@noble/curves/nist';
import { secp256k1 } from '@noble/curves/secp256k1';
import { hkdf } from '@noble/hashes/hkdf';
import { sha256 } from '@noble/hashes/sha2';
import { Refused } from '../errors.js';
import {
  addressOf,
  fromHex,
  keccak256,
  messageHash,
  signDigest,
  toHex,
  toNumber,
  word,
} from '../ethereum.js';
import type { Json } from '../json.js';
import { asPolicy } from '../policy.js';
import { proofDigest } from '../proofs.js';
import type { Delegation, WireTransaction } from '../transactions.js';
import { typedDataDigest, type WireTypedData } from '../typed-data.js';
import { authorizationDigest, checkTransaction, encodeTransaction } from './encoding.js';
import { checkCaller, checkContent, type Caller, type Rules } from './rules.js';

const MAX_PATH_BYTES = 4096;
const MAX_LENGTH = 1024;
const CHAIN_ID = 31337;
const KMS_REGISTRY = toHex(new Uint8Array(20));

export type DeriveFields = { path: string; context: string; length: number; policy?: Rules };
export type KeyFields = {
  key: string;
  algorithm: string;
  policy?: Rules;
  proof?: boolean;
  message?: string;
  message_base64?: string;
  digest?: string;
  typed_data?: WireTypedData;
  transaction?: WireTransaction;
  authorization?: Delegation;
};

/** All keys of one app. */
export class Keyring {
  readonly #masterSecret: Uint8Array;
  readonly #appId: bigint;

  constructor(masterSecret: Uint8Array, appId: bigint) {
    this.#masterSecret = masterSecret;
    this.#appId = appId;
  }

  derive({ path, context, length, policy }: DeriveFields, caller: Caller, now: bigint): Json {
    if (!path || [path, context].some((text) => Buffer.byteLength(text) > MAX_PATH_BYTES)) {
      throw new Refused(`'path' needs 1 to ${MAX_PATH_BYTES} bytes, 'context' at most as many`);
    }
    if (!Number.isInteger(length) || length < 1 || length > MAX_LENGTH)
      throw new Refused(`'length' must be between 1 and ${MAX_LENGTH}`);
    if (/^data_key(:|$)/.test(path))
      throw new Refused("the path 'data_key' is reserved", 'reserved_path');
    const salt = this.#salt('app', policy);
    checkCaller(policy ?? {}, caller, now);
    return {
      key: Buffer.from(this.#hkdf(salt, context ? `${path}:${context}` : path, length)).toString(
        'base64',
      ),
    };
  }

  /** Its proofs name a cluster that does not exist. */
  publicKey(fields: KeyFields): Json {
    const { key, algorithm, policy } = fields;
    const secret = this.#signingKey(fields);
    const point =
      algorithm === 'ed25519'
        ? ed25519.getPublicKey(secret)
        : curveOf(algorithm).getPublicKey(secret, false);
    const response: Json = {
      app_id: String(this.#appId),
      key,
      algorithm,
      public_key: toHex(point).slice(2),
      generation: 0,
      latest_generation: 0,
    };
    if (algorithm === 'secp256k1') response.address = addressOf(point);
    if (policy) Object.assign(response, { policy, policy_hash: asPolicy(policy)?.hash });
    if (fields.proof) {
      const signer = this.#scalar('nova-kms:cluster', 'proofs', 'secp256k1');
      response.proof = {
        chain_id: CHAIN_ID,
        kms_registry: KMS_REGISTRY,
        signer: addressOf(secp256k1.getPublicKey(signer, false)),
        signature: signDigest(signer, proofDigest(response, BigInt(CHAIN_ID), KMS_REGISTRY), 27),
      };
    }
    return response;
  }

  sign(fields: KeyFields, caller: Caller, now: bigint): Json {
    const { algorithm, policy = {}, transaction } = fields;
    const secret = this.#signingKey(fields);
    const text = fields.message ?? fields.message_base64;
    const message =
      text === undefined ? undefined : Buffer.from(text, 'message' in fields ? 'utf8' : 'base64');
    checkCaller(policy, caller, now);
    if (algorithm === 'ed25519' && message)
      return { signature: toHex(ed25519.sign(message, secret)) };
    if (algorithm === 'p256' && (message || fields.digest)) {
      const digest = message ? sha256(message) : fromHex('digest', fields.digest);
      return { signature: toHex(p256.sign(digest, secret).toDERRawBytes()), digest: toHex(digest) };
    }
    if (algorithm !== 'secp256k1')
      throw new Refused(`a ${algorithm} key can't sign this kind of content`);
    if (transaction)
      checkTransaction(transaction, addressOf(secp256k1.getPublicKey(secret, false)));
    checkContent(policy, { ...fields, message }, now);
    const digest = message ? messageHash(message) : ethereumDigest(fields);
    const signature = signDigest(secret, digest, 27);
    const raw = transaction && encodeTransaction(transaction, signature);
    return {
      signature,
      digest: toHex(digest),
      ...(raw && { raw_transaction: toHex(raw), transaction_hash: toHex(keccak256(raw)) }),
    };
  }

  #signingKey({ key, algorithm, policy }: KeyFields): Uint8Array {
    const salt = this.#salt('signing', policy, algorithm);
    const info = `${algorithm}:${key}`;
    return algorithm === 'ed25519'
      ? this.#hkdf(salt, info, 32)
      : this.#scalar(salt, info, algorithm);
  }

  #salt(purpose: string, policy?: Rules, algorithm?: string): string {
    if (policy?.allow && algorithm !== 'secp256k1')
      throw new Refused("'policy.allow' is only for secp256k1 signing keys");
    const hash = asPolicy(policy)?.hash.slice(2);
    return `nova-kms:${purpose}:${this.#appId}${hash ? `:policy:${hash}` : ''}`;
  }

  #scalar(salt: string, info: string, algorithm: string): Uint8Array {
    return word((toNumber(this.#hkdf(salt, info, 48)) % (curveOf(algorithm).CURVE.n - 1n)) + 1n);
  }

  #hkdf(salt: string, info: string, length: number): Uint8Array {
    return hkdf(sha256, this.#masterSecret, Buffer.from(salt), Buffer.from(info), length);
  }
}

function curveOf(algorithm: string) {
  if (algorithm === 'secp256k1') return secp256k1;
  if (algorithm === 'p256') return p256;
  throw new Refused("'algorithm' must be secp256k1, p256 or ed25519");
}

function ethereumDigest({ transaction, authorization, typed_data, digest }: KeyFields): Uint8Array {
  if (transaction) return keccak256(encodeTransaction(transaction));
  if (authorization) return authorizationDigest(authorization);
  return typed_data ? typedDataDigest(typed_data) : fromHex('digest', digest);
}
