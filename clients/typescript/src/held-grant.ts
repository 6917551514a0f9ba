// Keeps a holder's grant current, from a file or from the app's function.
import { readFileSync } from 'node:fs';
import { Deadline, TimeUp } from './deadline.js';
import { Unavailable } from './errors.js';
import { Grant } from './grants.js';
import { warnOnce } from './warnings.js';

type Supplier = (signal: AbortSignal) => Grant | Promise<Grant>;

/** A grant, the path of its file, which may be replaced, or a function that returns a new grant. */
export type GrantSource = Grant | string | Supplier;

const PAUSE_MS = 1000;
const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const TOO_SLOW = 'its function did not return in time';

/** A client's grant. If it can't be replaced, it stays in use until it expires. */
export class HeldGrant {
  /** The grant for the next attempt. It is undefined until a function has supplied one. */
  current?: Grant;
  readonly #source: GrantSource;
  #content?: string;
  #failure?: string;
  #renewal?: Promise<void>;
  #askedAt = -Infinity;

  /** Reads a file at once, and throws if it has no grant. */
  constructor(source: GrantSource) {
    this.#source = source;
    if (typeof source === 'string') this.#read(source);
    else if (typeof source !== 'function') this.#replace(source);
  }

  /** Returns the grant for a call, or rejects with `Unavailable` if there is none. */
  async refresh(deadline: Deadline, isRefused = false): Promise<Grant> {
    const source = this.#source;
    if (typeof source === 'function') await this.#renew(source, deadline, isRefused);
    try {
      if (typeof source === 'string') this.#read(source);
    } catch (error) {
      this.#failed(error);
    }
    const grant = this.current;
    if (!grant || (this.#failure && grant.expiresAtMs <= Date.now())) {
      throw new Unavailable(`this client has no valid grant: ${this.#failure ?? TOO_SLOW}`);
    }
    const validity = grant.expiresAtMs - grant.issuedAtMs;
    if (validity >= DAY_MS && grant.expiresAtMs - Date.now() < Math.max(validity / 10, HOUR_MS)) {
      warnOnce('NOVA_KMS_GRANT_EXPIRES', grant.name, new Date(grant.expiresAtMs).toISOString());
    }
    return grant;
  }

  #read(path: string): void {
    const content = readFileSync(path, 'utf8');
    if (content !== this.#content) this.#replace(content);
    [this.#content, this.#failure] = [content, undefined];
  }

  async #renew(supply: Supplier, deadline: Deadline, isRefused: boolean): Promise<void> {
    const { issuedAtMs = 0, expiresAtMs = 0 } = (!isRefused && this.current) || {};
    if (2 * Date.now() < issuedAtMs + expiresAtMs) return;
    // While the present grant works, one call renews it and keeps half of its time.
    const isUsable = Date.now() < expiresAtMs;
    if (this.#renewal ? isUsable : performance.now() < this.#askedAt + PAUSE_MS) return;
    // Other calls may wait for it, so the signal of this one must not end it.
    this.#renewal ??= new Deadline(deadline.remaining() / (isUsable ? 2 : 1))
      .run(async (signal) => supply(signal))
      .then((grant) => this.#replace(grant))
      .catch((error: unknown) => this.#failed(error))
      .finally(() => ([this.#renewal, this.#askedAt] = [undefined, performance.now()]));
    const renewal = this.#renewal;
    await deadline.run(() => renewal).catch((error: unknown) => {
      if (!(error instanceof TimeUp)) throw error;
    });
  }

  /** Reads the content anew, because an object may come from another copy of this package. */
  #replace(content: Grant | string): void {
    const grant = new Grant(content);
    const parties = ({ appId, holder }: Grant) => `${appId} ${holder.wallet} ${holder.teePubkey}`;
    if (parties(grant) !== parties(this.current ?? grant)) {
      throw new TypeError('the new grant is for another app or holder, which needs a new client');
    }
    [this.current, this.#failure] = [grant, undefined];
  }

  #failed(error: unknown): void {
    const { syscall, code } = (error ?? {}) as NodeJS.ErrnoException;
    const reason = error instanceof TimeUp ? TOO_SLOW : syscall ? `${syscall} ${code}` : String(error);
    if (this.current && !this.#failure) warnOnce('NOVA_KMS_GRANT_KEPT', this.current.name, reason);
    this.#failure = reason;
  }
}
