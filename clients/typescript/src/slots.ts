import { TimeUp, type Deadline } from './deadline.js';

/** Requests of one client at once in each lane. */
export const MAX_IN_FLIGHT = 8;

/** One call's place among `Slots`. */
export interface Slot {
  /** Waits for the slot unless the call has it, and returns whether it has it now. */
  take(deadline: Deadline): Promise<boolean>;
  /** Lets the next call have the slot. */
  free(): void;
}

/** Limits how many calls do something at once. The others queue in order. */
export class Slots {
  readonly #queue = new Set<() => void>();
  #free: number;

  constructor(count: number) {
    this.#free = count;
  }

  /** Runs `work`, and frees its slot afterwards. */
  async use<T>(work: (slot: Slot) => Promise<T>): Promise<T> {
    let isHeld = false;
    let granted = () => {};
    const grant = () => {
      isHeld = true;
      granted();
    };
    const take = async (deadline: Deadline) => {
      if (!isHeld && this.#free > 0) {
        this.#free--;
        isHeld = true;
      }
      if (isHeld) return true;
      try {
        await deadline.run(
          () =>
            new Promise<void>((resolve) => {
              granted = resolve;
              this.#queue.add(grant);
            }),
        );
      } catch (error) {
        if (!(error instanceof TimeUp)) throw error;
      } finally {
        this.#queue.delete(grant);
      }
      return isHeld;
    };
    const free = () => {
      if (isHeld) this.#release();
      isHeld = false;
    };
    try {
      return await work({ take, free });
    } finally {
      free();
    }
  }

  #release(): void {
    const [next] = this.#queue;
    if (next) {
      this.#queue.delete(next);
      next();
    } else {
      this.#free++;
    }
  }
}

/** Maps `items` with at most `atOnce` jobs at once, and returns the results in order. */
export async function mapLimited<T, R>(
  items: readonly T[],
  job: (item: T) => Promise<R>,
  atOnce = MAX_IN_FLIGHT,
): Promise<R[]> {
  const results: R[] = [];
  const todo = items.entries();
  const work = async () => {
    for (const [position, item] of todo) results[position] = await job(item);
  };
  await Promise.all(Array.from({ length: atOnce }, work));
  return results;
}
