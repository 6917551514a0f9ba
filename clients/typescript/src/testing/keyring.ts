// The fake's keys, derived and used exactly as a node does.
import { UNKNOWN_GENERATION } from '../answer.js';
import { sealer } from '../encryption.js';
import { Refused } from '../errors.js';
import {
  addressOf,
  fromHex,
  keccak256,
  messageHash,
  signDigest,
  toHex,
} from '../ethereum.js';
import { MAX_GENERATION } from '../generations.js';
import type { Json } from '../json.js';
import { asPolicy, type Policy } from '../policy.js';
import { proofDigest } from '../proofs.js';
import type { Delegation, WireTransaction } from '../transactions.js';
import { typedDataDigest, type WireTypedData } from '../typed-data.js';
import { authorizationDigest, checkTransaction, encodeTransaction } from '../encoding.js';
import { hkdf, secp256k1, sha256 } from '../noble.js';
import { keyPairOf, secp256k1Secret, type KeyPair } from './key-pairs.js';
import { Locks } from './locks.js';
import { checkCaller, checkContent, type Caller, type Rules } from './rules.js';

const GENERATION_BYTES = 32;
const MAX_PATH_BYTES = 4096;
const MAX_LENGTH = 1024;
const CHAIN_ID = 31337;
const KMS_REGISTRY = toHex(new Uint8Array(20));

export type DeriveFields = {
  path: string;
  context: string;
  length: number;
  policy?: Rules;
  generation?: number;
};
export type KeyFields = {
  key: string;
  algorithm: string;
  policy?: Rules;
  generation?: number;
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
  readonly locks = new Locks();
  #masterSecret: Uint8Array;
  readonly #appId: bigint;

  constructor(masterSecret: Uint8Array, appId: bigint) {
    const count = masterSecret.length / GENERATION_BYTES;
    if (!Number.isInteger(count) || count < 1 || count > MAX_GENERATION + 1) {
      throw new TypeError(
        `'seed' must have 32 bytes for each generation, but has ${masterSecret.length}`,
      );
    }
    this.#masterSecret = new Uint8Array(masterSecret);
    this.#appId = appId;
  }

  get #latest(): number {
    return this.#masterSecret.length / GENERATION_BYTES - 1;
  }

  /** Appends a generation that the earlier ones determine, and returns its number. */
  rotate(): number {
    if (this.#latest === MAX_GENERATION) {
      throw new RangeError(`a cluster can't have a generation beyond ${MAX_GENERATION}`);
    }
    this.#masterSecret = Buffer.concat([this.#masterSecret, sha256(this.#masterSecret)]);
    return this.#latest;
  }

  /** Refuses to derive or sign below a generation, which must exist. */
  setMinGeneration(generation: number): void {
    this.#secret(generation);
    this.locks.minGeneration = generation;
  }

  /** Returns the fields about generations that each response with a key has. */
  generations({ generation = 0 }: { generation?: number }): Json {
    return { generation, latest_generation: this.#latest };
  }

  derive(fields: DeriveFields, caller: Caller, now: bigint): Json {
    const { path, context, length, policy, generation } = fields;
    if (!path || [path, context].some((text) => Buffer.byteLength(text) > MAX_PATH_BYTES)) {
      throw new Refused(`'path' needs 1 to ${MAX_PATH_BYTES} bytes, 'context' at most as many`);
    }
    if (!Number.isInteger(length) || length < 1 || length > MAX_LENGTH)
      throw new Refused(`'length' must be between 1 and ${MAX_LENGTH}`);
    if (/^data_key(:|$)/.test(path))
      throw new Refused("the path 'data_key' is reserved", 'reserved_path');
    const salt = this.#salt('app', policy);
    const name = context ? `${path}:${context}` : path;
    const secret = this.#secret(generation);
    this.locks.check(name, generation);
    checkCaller(policy ?? {}, caller, now);
    const key = expand(secret, salt, name, length);
    return { key: Buffer.from(key).toString('base64') };
  }

  /** Encrypts for a policy's callers with the latest generation. Any caller may do so. */
  encrypt(policy: Policy, plaintext: Uint8Array | string, associatedData: string): Uint8Array {
    const salt = this.#salt('app', policy.toJSON());
    const { path, seal } = sealer(plaintext, Buffer.from(associatedData));
    const key = expand(this.#secret(this.#latest), salt, path, GENERATION_BYTES);
    return seal(key, this.#latest);
  }

  /** Its proofs name a cluster that does not exist. */
  publicKey(fields: KeyFields): Json {
    const { key, algorithm, policy } = fields;
    const point = this.#signingKey(fields).publicKey();
    const response: Json = {
      app_id: String(this.#appId),
      key,
      algorithm,
      public_key: toHex(point).slice(2),
      ...this.generations(fields),
    };
    if (algorithm === 'secp256k1') response.address = addressOf(point);
    const normal = asPolicy(policy);
    if (normal) Object.assign(response, { policy: normal.toJSON(), policy_hash: normal.hash });
    if (fields.proof) {
      const signer = secp256k1Secret((length) =>
        expand(this.#secret(this.#latest), 'nova-kms:cluster', 'proofs', length),
      );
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
    const { secret, sign } = this.#signingKey(fields);
    const text = fields.message ?? fields.message_base64;
    const message =
      text === undefined ? undefined : Buffer.from(text, 'message' in fields ? 'utf8' : 'base64');
    this.locks.check(fields.key, fields.generation);
    checkCaller(policy, caller, now);
    const signed = sign?.(message, fields.digest ? fromHex('digest', fields.digest) : undefined);
    if (signed) return signed;
    if (algorithm !== 'secp256k1')
      throw new Refused(`a ${algorithm} key can't sign this kind of content`);
    const self = addressOf(secp256k1.getPublicKey(secret, false));
    if (transaction) checkTransaction(transaction, self);
    if (checkContent(policy, { ...fields, message }, self, now)) throw notEvaluated('budgets');
    const digest = message ? messageHash(message) : ethereumDigest(fields);
    const signature = signDigest(secret, digest, 27);
    const raw = transaction && encodeTransaction(transaction, signature);
    return {
      signature,
      digest: toHex(digest),
      ...(raw && { raw_transaction: toHex(raw), transaction_hash: toHex(keccak256(raw)) }),
    };
  }

  #signingKey({ key, algorithm, policy, generation }: KeyFields): KeyPair {
    const salt = this.#salt('signing', policy, algorithm);
    const secret = this.#secret(generation);
    return keyPairOf(algorithm, (length) => expand(secret, salt, `${algorithm}:${key}`, length));
  }

  #salt(purpose: string, policy?: Rules, algorithm?: string): string {
    if (policy?.allow && algorithm !== 'secp256k1')
      throw new Refused("'policy.allow' is only for secp256k1 signing keys");
    const hash = asPolicy(policy)?.hash.slice(2);
    return `nova-kms:${purpose}:${this.#appId}${hash ? `:policy:${hash}` : ''}`;
  }

  #secret(generation = 0): Uint8Array {
    if (generation > this.#latest) {
      const message = `generation ${generation} does not exist; the latest is ${this.#latest}`;
      throw new Refused(message, UNKNOWN_GENERATION);
    }
    return this.#masterSecret.subarray(GENERATION_BYTES * generation).subarray(0, GENERATION_BYTES);
  }
}

/** Returns the refusal of a request whose outcome depends on an extension that the fake lacks. */
export function notEvaluated(extension: string): Refused {
  return new Refused(
    `the fake does not evaluate ${extension}. Test this policy against ` +
      '`nova-kms dev`, or inject a refusal with failNext({ error: new BudgetExceeded() })',
    'unsupported',
  );
}

function expand(secret: Uint8Array, salt: string, info: string, length: number): Uint8Array {
  return hkdf(sha256, secret, Buffer.from(salt), Buffer.from(info), length);
}

function ethereumDigest({ transaction, authorization, typed_data, digest }: KeyFields): Uint8Array {
  if (transaction) return keccak256(encodeTransaction(transaction));
  if (authorization) return authorizationDigest(authorization);
  return typed_data ? typedDataDigest(typed_data) : fromHex('digest', digest);
}
