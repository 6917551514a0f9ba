// The ciphertext format of `encrypt`, which the clients for all languages share: `NKE`, the version,
// the generation, a random salt of 32 bytes, and the output of AES-256-GCM. The salt gives each
// message its own key, so the number of messages has no limit.
import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from 'node:crypto';
import { InvalidCiphertext } from './errors.js';
import { MAX_GENERATION } from './generations.js';
import { readText } from './json.js';
import { Secret } from './values.js';

export const ROOT_KEY_PATH = 'nova-kms/encrypt/v1';

const MAGIC = Buffer.from('NKE');
const VERSION = 1;
const SALT_BYTES = 32;
const HEADER_BYTES = MAGIC.length + 2 + SALT_BYTES;
const KEY_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

/**
 * Returns the generation that a ciphertext names. Only decryption shows that it is true.
 *
 * @throws InvalidCiphertext if the bytes are not a result of `encrypt`
 */
export function ciphertextGeneration(ciphertext: Uint8Array): number {
  if (!(ciphertext instanceof Uint8Array)) throw new TypeError("'ciphertext' must be a Uint8Array");
  const isComplete = ciphertext.length >= HEADER_BYTES + TAG_BYTES;
  if (!isComplete || !MAGIC.equals(ciphertext.subarray(0, MAGIC.length))) {
    throw new InvalidCiphertext(
      'the bytes are not a complete result of encrypt(); if they were stored as Base64 or hex, decode them first',
    );
  }
  const [version, generation = 0] = ciphertext.subarray(MAGIC.length);
  if (version !== VERSION) {
    throw new InvalidCiphertext(`the ciphertext has format version ${version}; upgrade the client`);
  }
  if (generation > MAX_GENERATION) {
    throw new InvalidCiphertext(`the ciphertext is damaged: it names generation ${generation}`);
  }
  return generation;
}

/** Encrypts under a new data key, which is derived from that generation's root key. */
export function seal(
  rootKey: Uint8Array,
  generation: number,
  plaintext: Uint8Array,
  associatedData: Uint8Array,
): Uint8Array {
  const header = Buffer.concat([MAGIC, Buffer.of(VERSION, generation), randomBytes(SALT_BYTES)]);
  const cipher = createCipheriv('aes-256-gcm', ...dataKey(rootKey, header));
  cipher.setAAD(Buffer.concat([header, associatedData]));
  // A copy, because a small Buffer shares its memory with others, such as the plaintext.
  return new Uint8Array(
    Buffer.concat([header, cipher.update(plaintext), cipher.final(), cipher.getAuthTag()]),
  );
}

/** Decrypts a ciphertext that `ciphertextGeneration` has accepted. */
export function unseal(
  rootKey: Uint8Array,
  ciphertext: Uint8Array,
  associatedData: Uint8Array,
): Secret {
  const header = ciphertext.subarray(0, HEADER_BYTES);
  const cipher = createDecipheriv('aes-256-gcm', ...dataKey(rootKey, header), {
    authTagLength: TAG_BYTES,
  });
  cipher.setAAD(Buffer.concat([header, associatedData]));
  cipher.setAuthTag(ciphertext.subarray(-TAG_BYTES));
  const plaintext = cipher.update(ciphertext.subarray(HEADER_BYTES, -TAG_BYTES));
  try {
    cipher.final();
  } catch {
    throw new InvalidCiphertext(
      'the ciphertext was changed, or was encrypted with other associated data, with another policy, or by another app or cluster',
    );
  }
  return new Secret(plaintext);
}

/** Copies an argument, which the caller may change during the request. Text becomes UTF-8. */
export function copyBytes(name: string, value: unknown): Uint8Array {
  if (value instanceof Uint8Array) return new Uint8Array(value);
  if (typeof value === 'string') return Buffer.from(readText(name, value));
  throw new TypeError(`'${name}' must be a Uint8Array or a string`);
}

function dataKey(rootKey: Uint8Array, header: Uint8Array): [key: Uint8Array, nonce: Uint8Array] {
  const salt = header.subarray(-SALT_BYTES);
  const derived = new Uint8Array(
    hkdfSync('sha256', rootKey, salt, ROOT_KEY_PATH, KEY_BYTES + NONCE_BYTES),
  );
  return [derived.subarray(0, KEY_BYTES), derived.subarray(KEY_BYTES)];
}
