import { USE_NODES } from './capsule.js';
import { Refused } from './errors.js';
import { generationsOf } from './generations.js';
import type { Json } from './json.js';
import { op, type Operation } from './operations.js';
import type { PolicyLike } from './policy.js';
import type { Secret } from './values.js';

/** A derivation's response and its key. */
export interface Fetched {
  response: Json;
  key: Uint8Array;
}

/** Performs a derivation. */
export type Fetch = (derive: Operation<Secret>) => Promise<Fetched>;

/** Derives keys of the latest generation. It asks each time, and never returns to an earlier one. */
export class LatestKeys {
  #highest = 0;

  /** Returns the latest generation and its key. Only a rotation costs a second request. */
  async derive(
    path: string,
    policy: PolicyLike | undefined,
    fetchKey: Fetch,
  ): Promise<{ generation: number; key: Uint8Array }> {
    for (;;) {
      const generation = this.#highest;
      const { response, key } = await fetchKey(op.derive(path, { policy, generation }));
      if (response.latest_generation === null) {
        throw new Refused(
          `the Capsule runtime does not report the latest generation. Pass { generation: 0 } to encrypt() if you accept that rotations do not protect the data. ${USE_NODES}`,
          'unsupported',
        );
      }
      const { latestGeneration } = generationsOf(response);
      if (latestGeneration === generation) return { generation, key };
      this.#highest = Math.max(this.#highest, latestGeneration);
    }
  }
}
