// Erasable keys: stored random seeds, without which their ciphertexts can't be decrypted.
import { randomBytes } from 'node:crypto';
import type { Batches } from './batches.js';
import { Capsule, USE_NODES } from './capsule.js';
import type { Deadline } from './deadline.js';
import { Conflict, KeyErased, KeyMissing, NovaKmsError, Refused } from './errors.js';
import { readText, type Json } from './json.js';
import type { Fetched } from './latest.js';
import { op, type Operation } from './operations.js';
import type { Way } from './request.js';
import type { Secret, Value, Written } from './values.js';

const PREFIX = 'nova-kms/erasable/';
const LIVE = 1;
// A value and not a deletion, which nodes forget, so that no restored backup brings the seed back.
const ERASED = Buffer.of(0);
const SEED_BYTES = 32;

/** Creates, reads and erases seeds. It caches nothing, so an erasure applies at once. */
export class ErasableKeys {
  readonly #way: Way;
  readonly #batches: Batches;

  constructor(way: Way, batches: Batches) {
    this.#way = way;
    this.#batches = batches;
  }

  /** Stores a new seed, unless the key exists. */
  async create(name: string, deadline: Deadline): Promise<void> {
    const value = Uint8Array.of(LIVE, ...randomBytes(SEED_BYTES));
    const put = op.put(this.#key(name), value, { ifAbsent: true });
    if (!(await this.#write(put, deadline))) seedOf(name, await this.#read(name, deadline));
  }

  /** Replaces the seed. A conditional write reaches a majority under any write concern. */
  async erase(name: string, deadline: Deadline): Promise<void> {
    for (;;) {
      const stored = await this.#read(name, deadline);
      if (ERASED.equals(stored)) return;
      const put = op.put(this.#key(name), ERASED, { ifVersion: stored.version });
      if (await this.#write(put, deadline)) return;
    }
  }

  /** Returns a derivation's response, and its key followed by the seed. It sends one batch. */
  async derive(name: string, derive: Operation<Secret>, deadline: Deadline): Promise<Fetched> {
    const get = op.get(this.#key(name), { consistent: true });
    const wholeResponse = { ...derive, result: (response: Json = {}) => response };
    const results = await this.#batches.run([get, wholeResponse], deadline);
    const error = results.find((result) => result instanceof NovaKmsError);
    if (error) throw error;
    const [stored, response] = results as [Value | undefined, Json];
    const seed = seedOf(name, existing(name, stored));
    return { response, key: Uint8Array.of(...derive.result(response), ...seed) };
  }

  async #read(name: string, deadline: Deadline): Promise<Value> {
    const get = op.get(this.#key(name), { consistent: true });
    return existing(name, get.result(await this.#way.ask(get.request(), deadline)));
  }

  /** Returns whether the write's condition held. */
  async #write(put: Operation<Written>, deadline: Deadline): Promise<boolean> {
    try {
      put.result(await this.#way.ask(put.request(), deadline));
      return true;
    } catch (error) {
      if (error instanceof Conflict) return false;
      throw error;
    }
  }

  #key(name: string): string {
    if (readText('erasableKey', name) === '') {
      throw new TypeError("an erasable key's name must not be empty");
    }
    if (this.#way instanceof Capsule) {
      throw new Refused(`the Capsule runtime has no erasable keys. ${USE_NODES}`, 'unsupported');
    }
    return PREFIX + name;
  }
}

function existing(name: string, stored: Value | undefined): Value {
  if (stored) return stored;
  throw new KeyMissing(
    `the erasable key '${name}' does not exist. Check the name. Create a new key with createErasableKey(), but restore a lost one from a backup`,
  );
}

function seedOf(name: string, stored: Uint8Array): Uint8Array {
  if (ERASED.equals(stored)) {
    throw new KeyErased(`the erasable key '${name}' was erased; new data needs another name`);
  }
  if (stored.length !== 1 + SEED_BYTES || stored[0] !== LIVE) {
    throw new KeyMissing(
      `the value of '${PREFIX}${name}' is not an erasable key; restore it from a backup`,
    );
  }
  return stored.subarray(1);
}
