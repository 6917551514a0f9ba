import { USE_NODES } from './capsule.js';
import type { Deadline } from './deadline.js';
import { GenerationRetired, Refused } from './errors.js';
import { generationsOf } from './generations.js';
import type { Json } from './json.js';
import { op } from './operations.js';
import { PROBE_PATH, type Way } from './request.js';

/** After this pause the client asks first, because a wrong guess counts as use of an old key. */
const MAX_IDLE_MS = 300_000;

/** Derives keys of the latest generation, and never returns to an earlier one. */
export class LatestKeys {
  readonly #way: Way;
  #highest = 0;
  #reportedAt = -Infinity;

  constructor(way: Way) {
    this.#way = way;
  }

  /** Returns whether no node has reported the latest generation recently. */
  isStale(): boolean {
    return performance.now() - this.#reportedAt > MAX_IDLE_MS;
  }

  /** Asks for the latest generation, with a path that nodes never lock or count. */
  async ask(deadline: Deadline): Promise<number> {
    const request = op.derive(PROBE_PATH, { generation: this.#highest }).request();
    return this.note([(await this.#way.ask(request, deadline)) ?? {}]);
  }

  /** Returns the latest generation, or without a request a known one above all of `used`. */
  async above(used: number[], deadline: Deadline): Promise<number> {
    return used.every((generation) => generation < this.#highest) ? this.#highest : this.ask(deadline);
  }

  /** Returns the derivations of the latest generation. Only a rotation costs a second fetch. */
  async derive<T extends { response: Json }>(
    fetchKeys: (generation: number) => Promise<T[]>,
    deadline: Deadline,
  ): Promise<T[]> {
    if (this.isStale()) await this.ask(deadline);
    for (;;) {
      const generation = this.#highest;
      try {
        const fetched = await fetchKeys(generation);
        if (this.note(fetched.map(({ response }) => response)) === generation) return fetched;
      } catch (error) {
        if (!(error instanceof GenerationRetired) || (await this.ask(deadline)) === generation)
          throw error;
      }
    }
  }

  /** Learns from responses with a key, and returns the latest generation that is known. */
  note(responses: Json[]): number {
    this.#highest = Math.max(this.#highest, ...responses.map(latestOf));
    if (responses.length > 0) this.#reportedAt = performance.now();
    return this.#highest;
  }
}

function latestOf(response: Json): number {
  if (response.latest_generation !== null) return generationsOf(response).latestGeneration;
  throw new Refused(
    `the Capsule runtime does not report the latest generation. Pass { generation: 0 } to encrypt() if you accept that rotations do not protect the data. ${USE_NODES}`,
    'unsupported',
  );
}
