// An in-memory client for an app's unit tests. Import it from `nova-kms/testing`.
import { NovaKms } from '../client.js';
import { Conflict, Undecided, type NovaKmsError } from '../errors.js';
import { readBytes, toHex } from '../ethereum.js';
import { readGeneration } from '../generations.js';
import type { Grant } from '../grants.js';
import { readText } from '../json.js';
import { sha256 } from '../noble.js';
import { checkOptions } from '../options.js';
import { asPolicy, type PolicyLike } from '../policy.js';
import { hasPolicy, secretKey } from '../secrets.js';
import { FakeNode } from './node.js';

export interface FakeOptions {
  /** The app's id, which is an input of its keys. The default is 1. */
  appId?: bigint | number;
  /** The clock's start in Unix milliseconds. The default is the present time. */
  nowMs?: number;
}

/** A `NovaKms` in memory, which derives real keys and enforces conditions and policies. */
export class FakeKms extends NovaKms {
  readonly #node: FakeNode;

  /**
   * @param seed the master secret (32 bytes for each generation), or text whose SHA-256 hash is.
   *   Anyone who knows the seed has all keys, so never send them real funds.
   */
  constructor(
    seed: Uint8Array | string = 'test',
    { appId = 1, nowMs = Date.now() }: FakeOptions = {},
  ) {
    const secret = typeof seed === 'string' ? sha256(Buffer.from(seed)) : readBytes('seed', seed);
    const node = new FakeNode(secret, BigInt(appId), nowMs);
    super(node);
    this.#node = node;
  }

  /**
   * Makes the next `times` operations fail, by default with `Undecided`. With `afterEffect` they
   * take effect first, like a write whose response is lost.
   */
  failNext({
    error = new Undecided('the test injected this failure'),
    times = 1,
    afterEffect = false,
  }: { error?: NovaKmsError; times?: number; afterEffect?: boolean } = {}): void {
    this.#node.faults.push(...Array.from({ length: times }, () => ({ error, afterEffect })));
  }

  /** Sets a secret, as an admin does with `nova-kms secret set` and its `--policy`. */
  setSecret(name: string, value: Uint8Array | string, options?: { policy?: PolicyLike }): void {
    checkOptions(options, 'policy');
    const key = secretKey(name);
    const policy = asPolicy(options?.policy);
    const stored = Buffer.from(policy ? this.#node.keyring.encrypt(policy, value, key) : value);
    const present = Buffer.from(this.#node.store.get(key)?.value ?? '', 'base64');
    if (hasPolicy(present) && !hasPolicy(stored)) {
      throw new Conflict("the secret has a policy: set it with 'policy', or delete it first");
    }
    this.#node.store.write({ key, value: stored.toString('base64') });
  }

  /** Rotates the master secret, as an operator does, and returns the new generation. */
  rotate(): number {
    return this.#node.keyring.rotate();
  }

  /** Refuses to derive or sign under `name` and `name:…`, as after `nova-kms key disable`. */
  disableKey(name: string): void {
    this.#node.keyring.locks.disabled.add(readText('name', name));
  }

  /** Undoes `disableKey` for exactly this name. */
  enableKey(name: string): void {
    this.#node.keyring.locks.disabled.delete(name);
  }

  /** Refuses to derive or sign below a generation, as after `nova-kms key min-generation`. */
  setMinGeneration(generation: number): void {
    this.#node.keyring.setMinGeneration(readGeneration('generation', generation));
  }

  /** Returns the client of the holder of a grant that this fake has issued. */
  holding(grant: Grant): NovaKms {
    return new NovaKms(this.#node.holding(grant.token));
  }

  /** Ends all grants of this name so far, as `nova-kms grant revoke` does. */
  revokeGrant(name: string): void {
    this.#node.grants.revoke(name);
  }

  /** Moves the fake's clock, which otherwise stands still. TTLs and policies use it. */
  advance(ms: number): void {
    this.#node.store.nowMs += ms;
  }

  /** Sets the app version that a policy's `callers` sees. `enrolledAt` is in Unix seconds. */
  setCaller({
    version = 1,
    enrolledAt = 1,
    measurement = new Uint8Array(32),
  }: {
    version?: bigint | number;
    enrolledAt?: bigint | number;
    measurement?: Uint8Array | string;
  }): void {
    this.#node.caller = {
      version: BigInt(version),
      enrolledAt: BigInt(enrolledAt),
      measurement: toHex(readBytes('measurement', measurement, 32)),
    };
  }
}
