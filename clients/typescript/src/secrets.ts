import { Deadline } from './deadline.js';
import { ciphertextGeneration, inputsOf, opener, pathOf } from './encryption.js';
import { InvalidCiphertext, Refused, SecretNotSet, Unavailable, Undecided } from './errors.js';
import { Value } from './values.js';

const NAME = /^\w[\w.-]{0,127}$/;
const FIRST_POLL_MS = 250;
const LONGEST_POLL_MS = 2000;

/** The prefix of the keys under which secrets are stored. */
export const SECRETS = 'nova-kms/secrets/';

/** The key under which an app names its admins. */
export const ADMINS = 'nova-kms/admins';

/** Returns the key under which a secret is stored. */
export function secretKey(name: string): string {
  if (typeof name !== 'string' || !NAME.test(name)) {
    throw new TypeError(
      "a secret's name must have 1 to 128 letters, digits, '_', '.' or '-', and not start with the last two",
    );
  }
  return SECRETS + name;
}

/** Returns whether a secret's stored value has the form of a secret with a policy. */
export function hasPolicy(stored: Uint8Array): boolean {
  try {
    inputsOf(stored);
    return true;
  } catch (error) {
    if (error instanceof InvalidCiphertext) return false;
    throw error;
  }
}

/** Returns a secret that is read without a policy, unless it has one. */
export function plainSecret(name: string, stored: Value): Value {
  if (!hasPolicy(stored)) return stored;
  throw new Refused(
    `the secret '${name}' was set with a policy: pass it as 'policy'. To read the ciphertext, use get('${secretKey(name)}')`,
    'policy_required',
  );
}

/** Decrypts a secret that was set with a policy. `derive` returns that policy's key. */
export async function openSecret(
  name: string,
  stored: Value,
  derive: (path: string, generation: number) => Promise<Uint8Array>,
): Promise<Value> {
  try {
    const inputs = inputsOf(stored);
    const key = await derive(pathOf(inputs), ciphertextGeneration(stored));
    const opened = new Value(opener(inputs, stored, Buffer.from(secretKey(name)))(key));
    return Object.assign(opened, { version: stored.version, updatedAtMs: stored.updatedAtMs });
  } catch (error) {
    if (!(error instanceof InvalidCiphertext)) throw error;
    throw new InvalidCiphertext(
      `the secret '${name}' was not set with this policy, or was changed since; set it with 'nova-kms secret set --policy'`,
    );
  }
}

/** Reads a secret until it is set or `waitMs` has passed. `next` returns each read's deadline. */
export async function awaitSecret(
  name: string,
  waitMs: number,
  next: () => Deadline,
  read: (deadline: Deadline) => Promise<Value | undefined>,
): Promise<Value> {
  const end = new Deadline(waitMs);
  for (let pause = FIRST_POLL_MS; ; pause = Math.min(2 * pause, LONGEST_POLL_MS)) {
    const deadline = next();
    let failure = new SecretNotSet(`the secret '${name}' is not set: use 'nova-kms secret set'`);
    try {
      const value = await read(deadline);
      if (value) return value;
    } catch (error) {
      if (!(error instanceof Undecided || error instanceof Unavailable)) throw error;
      failure = error;
    }
    if (end.remaining() <= 0) throw failure;
    await deadline.sleep(Math.min(pause, end.remaining()));
  }
}
