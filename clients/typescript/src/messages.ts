// Encrypts or decrypts the messages of one call, whose keys it fetches in batches.
import { UNKNOWN_GENERATION } from './answer.js';
import type { Batches } from './batches.js';
import type { Deadline } from './deadline.js';
import {
  asBuffer,
  ciphertextGeneration,
  copyBytes,
  inputsOf,
  opener,
  pathOf,
  sealer,
  type Bytes,
  type KeyInputs,
} from './encryption.js';
import { readName, seedOf, type ErasableKeys } from './erasable.js';
import { GenerationRetired, InvalidCiphertext, KeyErased, KeyMissing, NovaKmsError, Refused } from './errors.js';
import type { Json } from './json.js';
import type { LatestKeys } from './latest.js';
import { concatBytes } from './noble.js';
import { op, type Operation } from './operations.js';
import type { Policy } from './policy.js';
import { only, type Row } from './rows.js';
import type { Secret, Value } from './values.js';

// The node works on one batch while the client works on another. Other calls keep half of the slots.
export const BATCHES_AT_ONCE = 4;

/** A row that was checked and copied, and needs only its key. */
export interface Message<T> extends KeyInputs {
  path: string;
  generation: number;
  apply: (key: Uint8Array, generation: number, salt?: Uint8Array) => T;
}

/** A ciphertext that was checked and copied, and may have to be encrypted again. */
export interface Renewal {
  message: Message<Secret>;
  /** The ciphertext itself, unless its format is no longer written. */
  unchanged?: Bytes;
  associatedData: Uint8Array;
}

export interface Derived {
  response: Json;
  key: Uint8Array;
}

/** Checks a plaintext's arguments, and gives it a new salt. */
export function toEncrypt(row: Row<Uint8Array | string>): Message<Bytes> {
  const { data, associatedData = '', erasableKey } = row;
  if (erasableKey !== undefined) readName(erasableKey);
  const { path, salt, seal } = sealer(data, copyBytes('associatedData', associatedData), erasableKey);
  return { format: 2, salt, path, generation: 0, erasableKey, apply: seal };
}

/** Checks a ciphertext's arguments. An unacceptable header is a result, and is not thrown. */
export function toDecrypt(minGeneration: number, row: Row): Message<Secret> | NovaKmsError {
  const { data, associatedData = '', erasableKey } = row;
  return orError(() => {
    const generation = ciphertextGeneration(data);
    if (generation < minGeneration) {
      throw new InvalidCiphertext(
        `the ciphertext has generation ${generation}, but at least ${minGeneration} is required`,
      );
    }
    const inputs = inputsOf(data, erasableKey);
    if (erasableKey !== undefined) readName(erasableKey);
    const apply = opener(inputs, data, copyBytes('associatedData', associatedData));
    return { ...inputs, path: pathOf(inputs), generation, apply };
  });
}

/** Checks a ciphertext's arguments as `toDecrypt` does. */
export function toReencrypt(minGeneration: number, row: Row): Renewal | NovaKmsError {
  const message = toDecrypt(minGeneration, row);
  if (message instanceof NovaKmsError) return message;
  const { data, associatedData = '' } = row;
  const unchanged = message.format === 2 ? asBuffer(new Uint8Array(data)) : undefined;
  return { message, unchanged, associatedData: copyBytes('associatedData', associatedData) };
}

/**
 * Serves one call, during which it reads each erasable key once. Its methods return the errors that
 * belong to one message, and reject with all others.
 */
export class MessageCipher {
  readonly #stored = new Map<string, Value | undefined>();

  constructor(
    protected readonly batches: Batches,
    private readonly erasable: ErasableKeys,
    protected readonly latest: LatestKeys,
    protected readonly policy: Policy | undefined,
    protected readonly newDeadline: () => Deadline,
  ) {}

  /** Encrypts in the `chosen` generation, or else in the latest one. */
  async encrypt(
    chosen: number | undefined,
    messages: Message<Bytes>[],
    deadline = this.newDeadline(),
  ): Promise<(Bytes | NovaKmsError)[]> {
    const fetchKeys = async (generation: number) => {
      const page = messages.map((message) => ({ ...message, generation }));
      const keyOf = await this.fetch(page, deadline);
      return page.map((message) => ({ message, ...only([keyOf(message)]) }));
    };
    const found =
      chosen === undefined ? await this.latest.derive(fetchKeys, deadline) : await fetchKeys(chosen);
    return found.map(({ message, key }) => this.apply(message, key));
  }

  /** Decrypts each message with the format and the generation that it names. */
  async decrypt(messages: (Message<Secret> | NovaKmsError)[]): Promise<(Secret | NovaKmsError)[]> {
    const valid = messages.filter((message) => 'apply' in message);
    const keyOf = await this.fetch(valid, this.newDeadline());
    return messages.map((one) => ('apply' in one ? this.#open(one, keyOf(one)) : one));
  }

  /** Moves each ciphertext to the `chosen` generation, or else to the latest, unless it is there. */
  async reencrypt(
    chosen: number | undefined,
    renewals: (Renewal | NovaKmsError)[],
  ): Promise<(Bytes | NovaKmsError)[]> {
    const deadline = this.newDeadline();
    const valid = renewals.filter((one) => 'associatedData' in one);
    const used = valid.flatMap(({ unchanged, message }) => (unchanged ? message.generation : []));
    // The response with a single row's key names the latest generation, which saves asking for it.
    const isEarly = chosen === undefined && renewals.length === 1 && this.latest.isStale();
    // An erasable key needs a majority, which a current ciphertext does not.
    const first = valid[0]?.message;
    const single = isEarly && first?.erasableKey === undefined ? first : undefined;
    const early = single && (await this.fetch([single], deadline));
    const report = single && early?.(single);
    const target =
      report && 'key' in report
        ? this.latest.note([report.response])
        : (chosen ?? (await this.latest.above(used, deadline)));
    // A generation beyond the latest may be damage, which only decryption shows.
    const isCurrent = ({ unchanged, message: { generation } }: Renewal) =>
      unchanged && (chosen === undefined ? generation === target : generation >= target);
    const old = valid.filter((one) => !isCurrent(one));
    const keyOf = early ?? (await this.fetch(old.map(({ message }) => message), deadline));
    const oldKeys = old.map(({ message }) => keyOf(message)).filter((one) => 'key' in one);
    if (chosen === undefined) this.latest.note(oldKeys.map(({ response }) => response));
    const opened = old.map(({ message }) => this.#open(message, keyOf(message)));
    const results = new Map<Renewal, Bytes | NovaKmsError>();
    const plain = new Map<Renewal, Message<Bytes>>();
    old.forEach((renewal, i) => {
      const data = opened[i] as Secret | NovaKmsError;
      if (data instanceof NovaKmsError) return void results.set(renewal, data);
      const { associatedData, message } = renewal;
      plain.set(renewal, toEncrypt({ data, associatedData, erasableKey: message.erasableKey }));
      data.fill(0);
    });
    const sealed = await this.encrypt(chosen, [...plain.values()], deadline);
    [...plain.keys()].forEach((renewal, i) => results.set(renewal, sealed[i] as Bytes));
    return renewals.map((one) =>
      one instanceof NovaKmsError ? one : (results.get(one) ?? (one.unchanged as Bytes)),
    );
  }

  #open(message: Message<Secret>, derived: Derived | NovaKmsError): Secret | NovaKmsError {
    if ('key' in derived) return this.apply(message, derived.key);
    if (derived instanceof KeyErased || derived instanceof KeyMissing) return derived;
    // Rows can share a key, and each needs an error of its own for its index.
    if (derived instanceof GenerationRetired) return new GenerationRetired(derived.message);
    if (!(derived instanceof Refused && derived.code === UNKNOWN_GENERATION)) throw derived;
    return new Refused(
      `the ciphertext names generation ${message.generation}, which the cluster does not have; it is damaged, or belongs to another cluster (${derived.message})`,
      UNKNOWN_GENERATION,
    );
  }

  protected apply<T>({ apply, generation, erasableKey }: Message<T>, key: Uint8Array): T | NovaKmsError {
    return orError(() => {
      if (erasableKey === undefined) return apply(key, generation);
      const seed = seedOf(erasableKey, this.#stored.get(erasableKey));
      return apply(concatBytes(key, seed), generation);
    });
  }

  /** Reads the new erasable keys, and returns a look-up of each message's derived key. */
  protected async fetch(
    messages: Message<unknown>[],
    deadline: Deadline,
  ): Promise<(message: Message<unknown>) => Derived | NovaKmsError> {
    const named = new Set(messages.flatMap(({ erasableKey }) => erasableKey ?? []));
    const names = [...named].filter((name) => !this.#stored.has(name));
    const reads = names.map((name) => this.erasable.readOperation(name));
    const derivations = new Map(messages.map((m) => [idOf(m), this.#derivation(m)]));
    const operations = [...reads, ...derivations.values()];
    const results = await this.batches.run(operations, deadline, BATCHES_AT_ONCE);
    names.forEach((name, i) => this.#stored.set(name, only([results[i] as Value | undefined])));
    const keys = new Map([...derivations.keys()].map((id, i) => [id, results[names.length + i]]));
    return (message) => keys.get(idOf(message)) as Derived | NovaKmsError;
  }

  #derivation({ path, generation }: Message<unknown>): Operation<Derived> {
    const derive = op.derive(path, { policy: this.policy, generation });
    return { ...derive, result: (response = {}) => ({ response, key: derive.result(response) }) };
  }
}

function idOf({ path, generation }: Message<unknown>): string {
  return `${generation} ${path}`;
}

/** Returns the result of `work`, or the `NovaKmsError` that it throws. */
export function orError<T>(work: () => T): T | NovaKmsError {
  try {
    return work();
  } catch (error) {
    if (error instanceof NovaKmsError) return error;
    throw error;
  }
}
