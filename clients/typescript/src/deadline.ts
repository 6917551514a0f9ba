import { Unavailable } from './errors.js';

const MAX_TIMER_MS = 2 ** 31 - 1;

/** The time for one step has run out. */
export class TimeUp extends Error {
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

  constructor(ms: number, session = new Session()) {
    this.#end = performance.now() + ms;
    this.#session = session;
  }

  /** Returns the milliseconds that are left, which are negative afterwards. */
  remaining(): number {
    return this.#end - performance.now();
  }

  /** Returns a deadline that is at most `ms` away. */
  atMost(ms: number): Deadline {
    return new Deadline(Math.min(ms, this.remaining()), this.#session);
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

  #run<T>(ms: number, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const session = this.#session;
    const reason = () =>
      session.isClosed ? new Unavailable('the client was closed') : new TimeUp();
    if (session.isClosed || ms <= 0) return Promise.reject(reason());
    const abort = new AbortController();
    let stop = () => {};
    const stopped = new Promise<never>((_, reject) => {
      stop = () => {
        reject(reason());
        abort.abort();
      };
    });
    const timer = setTimeout(stop, Math.min(Math.ceil(ms), MAX_TIMER_MS));
    session.waits.add(stop);
    return Promise.race([stopped, (async () => work(abort.signal))()]).finally(() => {
      clearTimeout(timer);
      session.waits.delete(stop);
    });
  }
}
