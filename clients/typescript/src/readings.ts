// Decides when the registry is read, and how much of it, so that clients cost their provider little.

const MAX_AGE_MS = 300_000;
/** While calls keep failing: the minimum time before each further reading. */
const STREAK_PAUSES_MS = [0, 5000, 10_000, 20_000];
const LONGEST_PAUSE_MS = 30_000;
const STREAK_FULL_AGE_MS = 120_000;

/** A `check` compares a few results with the kept ones. A `full` reading fetches every record. */
export type Extent = 'check' | 'full';

/** The times of one client's readings. */
export class ReadingSchedule {
  #readAt = 0;
  #fullyReadAt = 0;
  /** The number of readings that failed calls have caused since a node last answered. */
  #streak = 0;
  /** Whether the latest reading was made because all nodes had refused a call. */
  #wasReadForRefusal = false;

  /**
   * Returns the reading that is due, if any. A finite `maxAgeMs` means that a call has failed, and
   * zero that all nodes have refused it.
   */
  take(maxAgeMs: number): Extent | undefined {
    const now = performance.now();
    // An app's own directory may wrap the registry, and not report which node has answered.
    if (now - this.#readAt > STREAK_FULL_AGE_MS) this.endStreak();
    const pause = STREAK_PAUSES_MS[this.#streak] ?? LONGEST_PAUSE_MS;
    const isDue = now - this.#readAt >= Math.min(Math.max(maxAgeMs, pause), MAX_AGE_MS);
    // Restarted nodes refuse their former keys, so a list from before a refusal is suspect.
    const isSuspect = maxAgeMs === 0 && !this.#wasReadForRefusal;
    if (!isDue && !isSuspect) return undefined;
    this.#wasReadForRefusal = maxAgeMs === 0;
    if (maxAgeMs >= MAX_AGE_MS) return 'check';
    const isFirst = this.#streak++ === 0;
    return isFirst || isSuspect || now - this.#fullyReadAt >= STREAK_FULL_AGE_MS ? 'full' : 'check';
  }

  /** Records the start of a reading. One that fails counts too. */
  started(extent: Extent): void {
    this.#readAt = performance.now();
    if (extent === 'full') this.#fullyReadAt = this.#readAt;
  }

  /** Records that a node has answered, or that the nodes have changed. */
  endStreak(): void {
    this.#streak = 0;
  }
}
