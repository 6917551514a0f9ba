// Chooses the node for a call, by the rule in docs/reference/clients.md.
import type { Lane } from './lanes.js';

/** The time limit of a probe. */
export const PROBE_MS = 5000;

const PROBE_INTERVAL_MS = 15_000;
const MAX_PROBE_INTERVAL_MS = 600_000;
const PERIOD_MS = 10_000;
const FRESH_MS = 30_000;
const JOIN = { factor: 1.25, marginMs: 10 };
const STAY = { factor: 1.5, marginMs: 25 };
const MIN_SAMPLES = 2;
const FIRST_SAMPLE_MARGIN_MS = 150;
const MAX_REST_MS = 80_000;
const FORGIVEN_AFTER_MS = 300_000;
const EARLY_DELAY_MS = 300;
const EARLY_INTERVAL_MS = 1000;
const EARLY_BURST = 32;
const UNTIMED_READ_MS = 300;
const MAX_USUAL_MS = 1000;
const SAMPLE_WEIGHT = 0.25;

/** What the client knows about one node. Times are in milliseconds. */
class Standing {
  rank = Math.random();
  interval = PROBE_INTERVAL_MS;
  isSpared = false;
  hasFailed = false;
  failedAt = -Infinity;
  passedAt = -Infinity;
  rest = 0;
  samples = 0;
  /** Moving averages of the times of whole attempts. */
  readonly usual = new Map<Lane, number>();
  // The least response times of two periods, so that a short stall does not count.
  periodStart = -Infinity;
  least = Infinity;
  leastBefore = Infinity;

  constructor(public probeAt: number) {}

  get latency(): number {
    return Math.min(this.least, this.leastBefore);
  }

  addSample(ms: number, now: number): void {
    if (now - this.periodStart >= PERIOD_MS) {
      [this.periodStart, this.leastBefore, this.least] = [now, this.least, Infinity];
    }
    this.least = Math.min(this.least, ms);
    if (++this.samples >= MIN_SAMPLES && !this.hasFailed) {
      this.probeAt = now + this.interval;
      this.isSpared = false;
    }
  }

  resetInterval(): void {
    this.interval = PROBE_INTERVAL_MS;
    this.probeAt = Math.min(this.probeAt, performance.now() + PROBE_INTERVAL_MS);
  }
}

/** The nodes' latencies and failures, and the node in use. */
export class Choice<N> {
  readonly #isOrdered: boolean;
  #nodes = new Map<N, Standing>();
  #current = new Standing(0);
  /** The node in use. While it counts as failed, the current one only stands in for it. */
  #home = this.#current;
  #isHomeOnlySlow = false;
  #searchAt = -Infinity;
  #switchedAt = -Infinity;
  #earlySpentUntil = -Infinity;
  #sweeps = 0;
  #latencyAtSweep = Infinity;

  /** @param isOrdered whether equally near nodes are preferred in their given order, or at random */
  constructor(isOrdered: boolean) {
    this.#isOrdered = isOrdered;
  }

  /** Returns the nodes in the order in which a call tries them, and forgets all others. */
  order(nodes: readonly N[], isPlainRead = false): N[] {
    if (nodes.length !== this.#nodes.size || nodes.some((node) => !this.#nodes.has(node))) {
      this.#resetIntervals();
    }
    const known = nodes.map((node, rank): [N, Standing] => {
      const standing = this.#nodes.get(node) ?? new Standing(performance.now());
      if (this.#isOrdered) standing.rank = rank;
      return [node, standing];
    });
    this.#nodes = new Map(known);
    known.sort(
      ([, a], [, b]) =>
        Number(a.hasFailed) - Number(b.hasFailed) ||
        Number(b === this.#current) - Number(a === this.#current) ||
        (a.latency === b.latency ? a.rank - b.rank : a.latency - b.latency),
    );
    this.#current = known[0]?.[1] ?? this.#current;
    if (!known.some(([, standing]) => standing === this.#home)) this.#home = this.#current;
    if (isPlainRead && this.#isHomeOnlySlow) {
      known.sort(([, a], [, b]) => Number(b === this.#home) - Number(a === this.#home));
    }
    return known.map(([node]) => node);
  }

  /** Records that a call had to go on to another node. */
  failed(node: N, isOvertaken = false): void {
    const [standing, now] = [this.#nodes.get(node), performance.now()];
    if (standing === this.#home && standing.hasFailed) this.#isHomeOnlySlow &&= isOvertaken;
    else if (standing === this.#home) [this.#isHomeOnlySlow, this.#searchAt] = [isOvertaken, now];
    if (!standing || standing.hasFailed) return;
    if (standing === this.#home) this.#resetIntervals();
    standing.interval = PROBE_INTERVAL_MS;
    const isRepeated = now - standing.failedAt < FORGIVEN_AFTER_MS;
    standing.rest = isRepeated ? Math.min(2 * standing.rest, MAX_REST_MS) : PERIOD_MS;
    standing.hasFailed = true;
    standing.failedAt = now;
    standing.probeAt = now + standing.rest;
    standing.least = standing.leastBefore = Infinity;
  }

  /** Records the node that ended a call. */
  answered(node: N): void {
    const standing = this.#nodes.get(node);
    if (!standing || !this.#current.hasFailed) return;
    standing.hasFailed = false;
    this.#current = standing;
  }

  /** Records the time of a verified success for which the node needed no peer. */
  measured(node: N, ms: number): void {
    this.#nodes.get(node)?.addSample(ms, performance.now());
    this.#reconsider();
  }

  /** Records the time of an attempt that ended its call. */
  took(node: N, lane: Lane, ms: number): void {
    const times = this.#nodes.get(node)?.usual;
    // With a maximum, a node that was slow and then hangs is still left soon.
    const sample = Math.min(ms, MAX_USUAL_MS);
    const usual = times?.get(lane) ?? sample;
    times?.set(lane, usual + SAMPLE_WEIGHT * (sample - usual));
  }

  /** Records whether a node has shown that it reaches a majority, as a probe requires. */
  probed(node: N, hasPassed: boolean): void {
    const standing = this.#nodes.get(node);
    if (!standing) return;
    if (hasPassed) {
      standing.interval = Math.min(2 * standing.interval, MAX_PROBE_INTERVAL_MS);
      if (this.#home.hasFailed) this.#moveTo(standing);
      standing.hasFailed = false;
      standing.passedAt = performance.now();
    } else if (standing !== this.#home || standing.hasFailed) {
      standing.hasFailed = true;
      standing.resetInterval();
    } else {
      // The process may have been suspended, so one probe does not end a node's use.
      standing.addSample(PROBE_MS, performance.now());
    }
    this.#reconsider();
  }

  /**
   * Returns lists of nodes to probe now, each one node after the other. There is one list at a time,
   * unless the node in use has failed. The caller reports the end of each list with `swept`.
   */
  takeSweeps(): N[][] {
    const isSearching = this.#home.hasFailed;
    const due = isSearching || this.#sweeps === 0 ? this.takeProbes() : [];
    if (due.length === 0) return [];
    const sweeps = isSearching ? due.map((node) => [node]) : [due];
    this.#sweeps += sweeps.length;
    this.#latencyAtSweep = this.#current.latency;
    return sweeps;
  }

  swept(): void {
    this.#sweeps--;
  }

  /** Returns the nodes whose probe is due, in the order of their ranks. */
  takeProbes(): N[] {
    const [now, current] = [performance.now(), this.#current];
    const marginMs = current.samples >= MIN_SAMPLES ? STAY.marginMs : FIRST_SAMPLE_MARGIN_MS;
    const due = [];
    const isSearching = this.#home.hasFailed && now > this.#searchAt;
    if (isSearching) this.#searchAt = now + PROBE_INTERVAL_MS;
    for (const [node, standing] of [...this.#nodes].sort(([, a], [, b]) => a.rank - b.rank)) {
      if (isSearching && standing !== this.#home) {
        standing.probeAt = now + PROBE_INTERVAL_MS;
        due.push(node);
      }
      if (now <= standing.probeAt || this.#nodes.size === 1) continue;
      if (standing === current && !standing.isSpared) {
        // The call that is starting may measure it.
        standing.isSpared = true;
      } else if (standing.rank <= current.rank || current.latency > marginMs) {
        standing.probeAt = now + standing.interval;
        due.push(node);
      }
    }
    return due;
  }

  /** Returns when an attempt that starts now at `node` is overdue. */
  earlyAttemptAt(node: N, lane: Lane): number {
    const standing = this.#nodes.get(node) ?? new Standing(0);
    // A first call is slow at any node, which must not override the app's order.
    const unmeasured = this.#isOrdered ? EARLY_DELAY_MS / 2 : 0;
    const latency = standing.latency < Infinity ? standing.latency : 0;
    const untimed = lane === 'read' ? UNTIMED_READ_MS : latency || unmeasured;
    const usual = Math.max(standing.usual.get(lane) ?? untimed, latency);
    return performance.now() + EARLY_DELAY_MS + 2 * usual;
  }

  /** Returns 0 if an early attempt may start now, or else the milliseconds until it may. */
  takeEarlyAttempt(dueAt: number): number {
    const now = performance.now();
    const allowedAt = this.#earlySpentUntil - (EARLY_BURST - 1) * EARLY_INTERVAL_MS;
    const wait = Math.max(dueAt, allowedAt) - now;
    if (wait > 0) return wait;
    this.#earlySpentUntil = Math.max(this.#earlySpentUntil, now) + EARLY_INTERVAL_MS;
    return 0;
  }

  #reconsider(): void {
    const [now, current] = [performance.now(), this.#current];
    const { latency } = current;
    if (latency < Infinity && latency > STAY.factor * this.#latencyAtSweep + STAY.marginMs) {
      this.#latencyAtSweep = latency;
      this.#resetIntervals();
    }
    // A node's first response includes a handshake and a look-up in the registry.
    if (current.samples < MIN_SAMPLES || now - this.#switchedAt < PERIOD_MS) return;
    const usable = [...this.#nodes.values()].filter(
      (node) => !node.hasFailed && (node === current || now - node.passedAt < FRESH_MS),
    );
    const best = Math.min(...usable.map((node) => node.latency));
    const isNear = (node: Standing) => {
      const { factor, marginMs } = node === current ? STAY : JOIN;
      return node.latency <= factor * best + marginMs;
    };
    const [first = current] = usable.filter(isNear).sort((a, b) => a.rank - b.rank);
    if (first === current) return;
    this.#switchedAt = now;
    this.#moveTo(first);
  }

  #moveTo(standing: Standing): void {
    this.#current = this.#home = standing;
    this.#latencyAtSweep = standing.latency;
    this.#resetIntervals();
  }

  #resetIntervals(): void {
    for (const standing of this.#nodes.values()) if (!standing.hasFailed) standing.resetInterval();
  }
}
