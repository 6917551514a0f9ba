// Erasable keys: stored random seeds, without which their ciphertexts can't be decrypted.
import { Capsule, USE_NODES } from './capsule.js';
import type { Deadline } from './deadline.js';
import { Conflict, KeyErased, KeyMissing, Refused } from './errors.js';
import { readText } from './json.js';
import { op, type Operation } from './operations.js';
import { freshBytes } from './random.js';
import type { Way } from './request.js';
import type { Value, Written } from './values.js';

export const PREFIX = 'nova-kms/erasable/';
const LIVE = 1;
// A value and not a deletion, which nodes forget, so that no restored backup brings the seed back.
const ERASED = Buffer.of(0);
const SEED_BYTES = 32;

/** Creates, reads and erases seeds. It caches nothing, so an erasure applies at once. */
export class ErasableKeys {
  readonly #way: Way;

  constructor(way: Way) {
    this.#way = way;
  }

  /** Stores a new seed, unless the key exists. */
  async create(name: string, deadline: Deadline): Promise<void> {
    const value = Uint8Array.of(LIVE, ...freshBytes(SEED_BYTES));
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

  /** Returns the read of a key. It is consistent, because a node can miss an erasure. */
  readOperation(name: string): Operation<Value | undefined> {
    return op.get(this.#key(name), { consistent: true });
  }

  async #read(name: string, deadline: Deadline): Promise<Value> {
    const get = this.readOperation(name);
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
    readName(name);
    if (this.#way instanceof Capsule) {
      throw new Refused(`the Capsule runtime has no erasable keys. ${USE_NODES}`, 'unsupported');
    }
    return PREFIX + name;
  }
}

/** Returns an argument that must be the name of an erasable key. */
export function readName(name: string): string {
  if (readText('erasableKey', name) !== '') return name;
  throw new TypeError("an erasable key's name must not be empty");
}

function existing(name: string, stored: Value | undefined): Value {
  if (stored) return stored;
  throw new KeyMissing(
    `the erasable key '${name}' does not exist. Check the name. Create a new key with createErasableKey(), but restore a lost one from a backup`,
  );
}

/** Returns the seed in a key's stored value, or throws `KeyErased` or `KeyMissing`. */
export function seedOf(name: string, value: Value | undefined): Uint8Array {
  const stored = existing(name, value);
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
