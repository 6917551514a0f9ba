// The attempts of one round of a call, which overlap if a node is slow to answer a read.
import type { Outcome } from './call.js';
import type { Choice } from './choice.js';
import { MAX_TIMER_MS, TimeUp, type Deadline } from './deadline.js';
import type { Lane } from './lanes.js';

const LARGE_RESPONSE_BYTES = 32_000;
const RESPONSE_BYTES_PER_MS = 64;

/** The time limit of one attempt, which grows while a response arrives. */
export class Attempt {
  isOvertaken = false;
  readonly #start = performance.now();
  readonly #deadline: Deadline;
  readonly #maxGrowthMs: number;
  readonly #onLarge: (attempt: Attempt) => void;
  #bytes = 0;
  #stop?: () => void;

  constructor(
    public shareMs: number,
    deadline: Deadline,
    onLarge: (attempt: Attempt) => void,
  ) {
    this.#deadline = deadline;
    // An endless response must leave time for the other nodes.
    this.#maxGrowthMs = Math.max(deadline.remaining() - shareMs, 0) / 2;
    this.#onLarge = onLarge;
  }

  /** The milliseconds since the attempt began. */
  get elapsedMs(): number {
    return performance.now() - this.#start;
  }

  /** Returns the milliseconds that are left now. */
  remaining(): number {
    const growth = Math.min(this.#bytes / RESPONSE_BYTES_PER_MS, this.#maxGrowthMs);
    return this.shareMs + growth - this.elapsedMs;
  }

  /** Records that `count` bytes of a response have arrived. */
  received(count: number): void {
    this.#bytes += count;
    if (this.#bytes >= LARGE_RESPONSE_BYTES) this.#onLarge(this);
  }

  /** Ends the attempt, because the call no longer needs it. */
  overtake(): void {
    this.isOvertaken = true;
    this.#stop?.();
  }

  /** Runs `work`. When the attempt ends, it aborts the signal and rejects with `TimeUp`. */
  async run<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    let timer: NodeJS.Timeout | undefined;
    const check = () => {
      const ms = this.remaining();
      if (ms > 0) timer = setTimeout(check, Math.min(Math.ceil(ms), MAX_TIMER_MS));
      else this.#stop?.();
    };
    const limited = (signal: AbortSignal) =>
      new Promise<T>((resolve, reject) => {
        this.#stop = () => reject(new TimeUp());
        check();
        work(signal).then(resolve, reject);
      });
    try {
      return await this.#deadline.run(limited);
    } finally {
      clearTimeout(timer);
      this.#stop = undefined;
    }
  }
}

/**
 * Runs one attempt at each node, and gives the caller their outcomes in the nodes' order. The first
 * attempt that ends the call or receives a large response stops the others.
 */
export class Race<N> {
  readonly #nodes: readonly N[];
  readonly #lane: Lane;
  readonly #deadline: Deadline;
  readonly #ask: (node: N, attempt: Attempt) => Promise<Outcome>;
  readonly #attempts: Attempt[] = [];
  readonly #outcomes = new Map<N, Promise<Outcome>>();
  #choice?: Choice<N>;
  #timer?: NodeJS.Timeout;

  /** @param choice says when an attempt starts early. Without it, none does */
  constructor(
    nodes: readonly N[],
    lane: Lane,
    deadline: Deadline,
    choice: Choice<N> | undefined,
    ask: (node: N, attempt: Attempt) => Promise<Outcome>,
  ) {
    this.#nodes = nodes;
    this.#lane = lane;
    this.#deadline = deadline;
    this.#choice = choice;
    this.#ask = ask;
  }

  /** How many attempts have started. */
  get started(): number {
    return this.#attempts.length;
  }

  /** Returns the outcome at a node. The caller must have those of all earlier nodes. */
  outcome(node: N): Promise<Outcome> {
    return this.#outcomes.get(node) ?? this.#start(node);
  }

  /** Stops all running attempts except `leader`, unless that one was stopped first. */
  stop(leader?: Attempt): void {
    if (leader?.isOvertaken) return;
    clearTimeout(this.#timer);
    this.#choice = undefined;
    for (const attempt of this.#attempts) if (attempt !== leader) attempt.overtake();
  }

  #start(node: N): Promise<Outcome> {
    clearTimeout(this.#timer);
    const share = this.#deadline.remaining() / (this.#nodes.length - this.#attempts.length);
    const attempt = new Attempt(share, this.#deadline, (leader) => this.stop(leader));
    const next = this.#nodes[this.#attempts.push(attempt)];
    const outcome = this.#ask(node, attempt);
    this.#outcomes.set(node, outcome);
    outcome.then(
      (result) => 'response' in result && this.stop(attempt),
      () => this.stop(attempt),
    );
    if (this.#choice && next) {
      this.#startAt(this.#choice, next, this.#choice.earlyAttemptAt(node, this.#lane));
    }
    return outcome;
  }

  #startAt(choice: Choice<N>, node: N, dueAt: number): void {
    const wait = choice.takeEarlyAttempt(dueAt);
    if (wait === 0) void this.#start(node);
    else this.#timer = setTimeout(() => this.#startAt(choice, node, dueAt), Math.ceil(wait));
  }
}
