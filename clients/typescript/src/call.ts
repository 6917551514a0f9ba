import { NotReplicated, Unavailable, Undecided, type NovaKmsError } from './errors.js';
import { isWrite, writesOf, type Request } from './request.js';

const IN_DOUBT = 'the outcome is unknown, and the write may still take effect';

/** Why one node did not help, although another one may. */
export interface Failure {
  error: Error;
  status?: number;
  waitMs?: number;
  mayHaveActed?: boolean;
  isLate?: boolean;
  isPermanent?: boolean;
  /** If this node can't do the request at all: the code of the refusal if no node can. */
  code?: string;
}

/** One call of the app, over all nodes and rounds. */
export class Call {
  /** The older nodes that have signed, but not sealed, that the key has no value. */
  readonly withoutValue = new Set<string>();
  readonly #errors: Error[] = [];
  readonly #reasons = new Map<string, string>();
  #mayHaveActed = false;

  constructor(readonly request: Request) {}

  add(url: string, { error, mayHaveActed, isLate }: Failure): void {
    this.#errors.push(error);
    // The last attempt has little time, so its time-out says less than the earlier reason.
    if (!isLate || !this.#reasons.has(url)) this.#reasons.set(url, error.message);
    if (mayHaveActed) {
      this.#mayHaveActed = true;
      writesOf(this.request).forEach((write) => (write.mayHaveActed = true));
    }
  }

  /** Returns each node's last reason. */
  reasons(): string {
    return [...this.#reasons].map(([url, reason]) => `${url}: ${reason}`).join('; ');
  }

  /** Returns `error`, unless its promise that nothing has changed may be false. */
  refusal(error: NovaKmsError): NovaKmsError {
    return this.#isInDoubt() ? new Undecided(`${error.message}; ${IN_DOUBT}`) : error;
  }

  /** Returns the error for a call that no node has answered. */
  error(): NovaKmsError {
    const reasons = this.reasons() || 'the time-out passed before a node was asked';
    const message = this.#isInDoubt() ? `${reasons}; ${IN_DOUBT}` : reasons;
    const kind = [NotReplicated, Undecided].find((k) => this.#errors.some((e) => e instanceof k));
    const isConditional = 'id' in this.request.fields;
    return new (kind ?? (isConditional && this.#isInDoubt() ? Undecided : Unavailable))(message);
  }

  #isInDoubt(): boolean {
    const { request } = this;
    return (
      isWrite(request) && (this.#mayHaveActed || writesOf(request).some((w) => w.mayHaveActed))
    );
  }
}
