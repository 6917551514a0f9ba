import { brand } from './brands.js';
import { Unavailable } from './errors.js';
import { onAbort } from './signals.js';

/** The longest delay that `setTimeout` takes. */
export const MAX_TIMER_MS = 2 ** 31 - 1;

/** The time for one step has run out. */
export class TimeUp extends Error {
  static {
    brand(this, 'TimeUp');
  }

  constructor() {
    super('no response in time');
  }
}

/** The calls of one client, which `close` ends. */
export class Session {
  readonly waits = new Set<() => void>();
  isClosed = false;

  close(): void {
    this.isClosed = true;
    this.waits.forEach((end) => end());
  }
}

/** The time by which a call must end. */
export class Deadline {
  readonly #end: number;
  readonly #session: Session;
  readonly #signal?: AbortSignal;

  /** @param signal the caller's, which ends the call early. Its reason is thrown if it has already */
  constructor(ms: number, session = new Session(), signal?: AbortSignal) {
    if (signal != null && typeof signal.addEventListener !== 'function') {
      throw new TypeError("'signal' must be an AbortSignal, such as an AbortController's 'signal'");
    }
    if (signal?.aborted) throw signal.reason;
    this.#signal = signal;
    this.#end = performance.now() + ms;
    this.#session = session;
  }

  /** Returns the milliseconds that are left, which are negative afterwards. */
  remaining(): number {
    return this.#end - performance.now();
  }

  /** Returns a deadline that is at most `ms` away. */
  atMost(ms: number): Deadline {
    return new Deadline(Math.min(ms, this.remaining()), this.#session, this.#signal);
  }

  /** Runs `work`. At the deadline, it aborts the signal and rejects with `TimeUp`. */
  run<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    return this.#run(this.remaining(), work);
  }

  /** Pauses the call. */
  async sleep(ms: number): Promise<void> {
    await this.#run(Math.max(ms, 1), () => new Promise(() => {})).catch((error: unknown) => {
      if (!(error instanceof TimeUp)) throw error;
    });
  }

  async #run<T>(ms: number, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const session = this.#session;
    const signal = this.#signal;
    const reason = () => {
      if (signal?.aborted) return signal.reason as Error;
      return session.isClosed ? new Unavailable('the client was closed') : new TimeUp();
    };
    if (signal?.aborted || session.isClosed || ms <= 0) throw reason();
    const abort = new AbortController();
    const { promise: stopped, reject } = Promise.withResolvers<never>();
    const stop = () => {
      reject(reason());
      abort.abort();
    };
    const timer = setTimeout(stop, Math.min(Math.ceil(ms), MAX_TIMER_MS));
    const forget = signal && onAbort(signal, stop);
    session.waits.add(stop);
    try {
      return await Promise.race([stopped, Promise.try(work, abort.signal)]);
    } catch (error) {
      // If one of several requests has failed, nothing else would limit the others.
      abort.abort();
      throw error;
    } finally {
      clearTimeout(timer);
      forget?.();
      session.waits.delete(stop);
    }
  }
}

/** A deadline that the app did not choose, and that grows for large requests. */
export class DefaultDeadline extends Deadline {
  #extraMs = 0;

  extend(ms: number): void {
    this.#extraMs += ms;
  }

  override remaining(): number {
    return super.remaining() + this.#extraMs;
  }
}
