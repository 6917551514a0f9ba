// Whether an earlier attempt of a write or a charge may have taken effect, or still may.
import { Conflict, PolicyDenied, Undecided, type NovaKmsError } from './errors.js';

/** Ends the message of an error that does not prove that nothing has changed. */
export const IN_DOUBT = 'the outcome is unknown, and the write or charge may still take effect';

/** Counts the attempts of one operation that were sent and whose outcome no node has proven. */
export class Doubt {
  #attempts = 0;

  get exists(): boolean {
    return this.#attempts > 0;
  }

  /** Records an attempt that may reach a node, or may have reached one. */
  raise(): void {
    this.#attempts++;
  }

  /** Records that the latest attempt was not sent, or that its outcome is proven. */
  settle(): void {
    this.#attempts--;
  }
}

/** Returns a refusal, or `Undecided` if its promise that nothing has changed may be false. */
export function unlessInDoubt(isInDoubt: boolean, error: NovaKmsError): NovaKmsError {
  // A node answers a retry with a conflict only after it has ruled out every earlier attempt.
  if (!isInDoubt || error instanceof Conflict) return error;
  if (!(error instanceof PolicyDenied)) return new Undecided(`${error.message}; ${IN_DOUBT}`);
  // The denial is true, and the app has no signature. Only the budget's state is in doubt.
  error.message += '; an earlier attempt of this call may have been charged';
  return error;
}
