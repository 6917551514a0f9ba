import { GenerationRetired, KeyDisabled } from '../errors.js';
import { PROBE_PATH } from '../request.js';

/** The name that also covers the keys of single messages. */
const MESSAGES = 'nova-kms/encrypt/v2';

/** The fake's disabled names and its minimum generation. */
export class Locks {
  readonly disabled = new Set<string>();
  minGeneration = 0;

  /** Throws if a node would refuse to derive or sign under this name. */
  check(name: string, generation = 0): void {
    if (name === PROBE_PATH) return;
    const covers = (locked: string) =>
      `${name}:`.startsWith(`${locked}:`) || (locked === MESSAGES && name.startsWith(`${MESSAGES}/`));
    if ([...this.disabled].some(covers)) throw new KeyDisabled('this key was disabled by the test');
    this.checkGeneration(generation);
  }

  /** Throws if the generation is retired. */
  checkGeneration(generation: number): void {
    if (generation < this.minGeneration) {
      throw new GenerationRetired(
        `generation ${generation} is below this app's minimum of ${this.minGeneration}, which the test set`,
      );
    }
  }
}
