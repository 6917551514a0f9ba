import { USE_NODES } from './capsule.js';
import { Refused } from './errors.js';
import { generationsOf } from './generations.js';
import type { Json } from './json.js';

/** Derives keys of the latest generation. It asks each time, and never returns to an earlier one. */
export class LatestKeys {
  #highest = 0;

  /** Returns the derivations of the latest generation. Only a rotation costs a second fetch. */
  async derive<T extends { response: Json }>(
    fetchKeys: (generation: number) => Promise<T[]>,
  ): Promise<T[]> {
    for (;;) {
      const generation = this.#highest;
      const fetched = await fetchKeys(generation);
      const latest = Math.max(...fetched.map(({ response }) => latestOf(response)));
      if (latest === generation) return fetched;
      this.#highest = Math.max(this.#highest, latest);
    }
  }
}

function latestOf(response: Json): number {
  if (response.latest_generation !== null) return generationsOf(response).latestGeneration;
  throw new Refused(
    `the Capsule runtime does not report the latest generation. Pass { generation: 0 } to encrypt() if you accept that rotations do not protect the data. ${USE_NODES}`,
    'unsupported',
  );
}
