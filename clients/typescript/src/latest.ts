import { USE_NODES } from './capsule.js';
import type { Deadline } from './deadline.js';
import { Refused } from './errors.js';
import { generationsOf } from './generations.js';
import { op } from './operations.js';
import type { PolicyLike } from './policy.js';
import type { Way } from './request.js';
import type { Secret } from './values.js';

/** Derives keys of the latest generation. It asks each time, and never returns to an earlier one. */
export class LatestKeys {
  readonly #way: Way;
  #highest = 0;

  constructor(way: Way) {
    this.#way = way;
  }

  /** Returns the latest generation and its key. Only a rotation costs a second request. */
  async derive(
    path: string,
    policy: PolicyLike | undefined,
    deadline: Deadline,
  ): Promise<{ generation: number; key: Secret }> {
    for (;;) {
      const generation = this.#highest;
      const derive = op.derive(path, { policy, generation });
      const response = (await this.#way.ask(derive.request(), deadline)) ?? {};
      if (response.latest_generation === null) {
        throw new Refused(
          `the Capsule runtime does not report the latest generation. Pass { generation: 0 } to encrypt() if you accept that rotations do not protect the data. ${USE_NODES}`,
          'unsupported',
        );
      }
      const { latestGeneration } = generationsOf(response);
      if (latestGeneration === generation) return { generation, key: derive.result(response) };
      this.#highest = Math.max(this.#highest, latestGeneration);
    }
  }
}
