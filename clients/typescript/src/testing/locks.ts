import { GenerationRetired, KeyDisabled } from '../errors.js';
import { PROBE_PATH } from '../request.js';

/** The name that also covers the keys of single messages, and that of format 1. */
const MESSAGES = 'nova-kms/encrypt/v2';
const FORMAT_1 = 'nova-kms/encrypt/v1';

/** The fake's disabled names and its minimum generation. */
export class Locks {
  readonly disabled = new Set<string>();
  minGeneration = 0;

  /** Throws if a node would refuse to derive or sign under this name. */
  check(name: string, generation = 0): void {
    if (name === PROBE_PATH) return;
    const isMessage = name === FORMAT_1 || name.startsWith(`${MESSAGES}/`);
    const covers = (locked: string) =>
      `${name}:`.startsWith(`${locked}:`) || (isMessage && locked === MESSAGES);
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
