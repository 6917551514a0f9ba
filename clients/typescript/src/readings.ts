// What a client has read of the registry, and when it reads again.
import type { Abi } from './abi.js';

/** Calls wait for a reading once a result is older than this. */
const MAX_AGE_MS = 300_000;
/** One call reads a little earlier, so that the calls of a busy client do not have to wait. */
const LEAD_MS = 30_000;
const RETRY_PAUSE_MS = 60_000;
/** While calls keep failing: the minimum time before each further reading. */
const STREAK_PAUSES_MS = [0, 5000, 10_000, 20_000];
const LONGEST_PAUSE_MS = 30_000;
const STREAK_AGE_MS = 120_000;

/** The ages from which a reading fetches the list of instances and the other results again. */
export interface Extent {
  listAgeMs: number;
  recordAgeMs: number;
}

export const FULL: Extent = { listAgeMs: 0, recordAgeMs: 0 };
const CHECK: Extent = { listAgeMs: 0, recordAgeMs: STREAK_AGE_MS };
/** Continues an interrupted reading, so that a slow provider is read completely in the end. */
export const ROUTINE: Extent = { listAgeMs: 240_000, recordAgeMs: 240_000 };

interface Result {
  requestedAt: number;
  value: Abi;
}

/** The latest result for each call's data, including those of readings that were interrupted. */
export class Results {
  /** How many results have arrived. */
  count = 0;
  readonly #latest = new Map<string, Result>();

  latest(call: string): Abi | undefined {
    return this.#latest.get(call)?.value;
  }

  /** Returns the latest result, or fetches one if it is too old. */
  async get(call: string, maxAgeMs: number, fetch: () => Promise<Abi>): Promise<Result> {
    const requestedAt = performance.now();
    const kept = this.#latest.get(call);
    if (kept && requestedAt - kept.requestedAt < maxAgeMs) return kept;
    const fetched = { requestedAt, value: await fetch() };
    // Readings can overlap, and a late response must not replace a newer one.
    if ((this.#latest.get(call) ?? fetched).requestedAt <= requestedAt) {
      this.#latest.set(call, fetched);
    }
    this.count++;
    return fetched;
  }

  /** Drops the results of all other calls. */
  retain(calls: ReadonlyMap<string, unknown>): void {
    for (const call of this.#latest.keys()) if (!calls.has(call)) this.#latest.delete(call);
  }
}

/** The times of one client's readings. */
export class ReadingSchedule {
  #validUntil = -Infinity;
  #routineAt = -Infinity;
  #readAt = 0;
  /** The number of readings that failed calls have caused since a node last answered. */
  #streak = 0;
  /** Whether the latest reading was made because all nodes had refused a call. */
  #wasReadForRefusal = false;

  /** Whether calls must wait for a reading before they use a node. */
  isOverdue(): boolean {
    return performance.now() >= this.#validUntil;
  }

  /**
   * Returns the reading that is due, if any. A finite `maxAgeMs` means that a call has failed, and
   * zero that all nodes have refused it.
   */
  take(maxAgeMs: number): Extent | undefined {
    const now = performance.now();
    // An app's own directory may wrap the registry, and not report which node has answered.
    if (now - this.#readAt > STREAK_AGE_MS) this.endStreak();
    const pause = STREAK_PAUSES_MS[this.#streak] ?? LONGEST_PAUSE_MS;
    // Restarted nodes refuse their former keys, so a list from before a refusal is suspect.
    const isSuspect = maxAgeMs === 0 && !this.#wasReadForRefusal;
    if (isSuspect || now - this.#readAt >= Math.max(maxAgeMs, pause)) {
      this.#wasReadForRefusal = maxAgeMs === 0;
      return this.#streak++ === 0 || isSuspect ? FULL : CHECK;
    }
    if (maxAgeMs < MAX_AGE_MS || now < this.#routineAt) return undefined;
    this.#routineAt = now + RETRY_PAUSE_MS;
    this.#wasReadForRefusal = false;
    return ROUTINE;
  }

  /** Records the start of a reading. */
  started(): void {
    this.#readAt = performance.now();
  }

  /** Records a complete reading, with the time of its oldest result. */
  completed(oldest: number): void {
    this.#validUntil = oldest + MAX_AGE_MS;
    this.#routineAt = this.#validUntil - LEAD_MS;
  }

  /** Records that a routine reading got no result, which lets calls use the known nodes. */
  unreadable(): void {
    this.#routineAt = performance.now() + RETRY_PAUSE_MS;
    this.#validUntil = this.#routineAt + LEAD_MS;
  }

  /** Records that a node has answered, or that the nodes have changed. */
  endStreak(): void {
    this.#streak = 0;
  }
}
