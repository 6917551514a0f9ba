// The ciphertext format of `encrypt`, which the clients for all languages share: `NKE`, the version,
// the generation, a random salt of 32 bytes, and the output of AES-256-GCM. The salt gives each
// message its own key, so the number of messages has no limit.
import {
  createCipheriv,
  createDecipheriv,
  hkdfSync,
  randomBytes,
  type Cipher,
  type Decipher,
} from 'node:crypto';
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
const MAX_PLAINTEXT_BYTES = 2 ** 31 - 1;
const CHUNK_BYTES = 1 << 16;

/** Bytes over an `ArrayBuffer`, as `Response` and `Blob` need them. It works with any TypeScript. */
export type Bytes = ReturnType<Uint8Array['slice']>;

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

/**
 * Copies a plaintext into the memory that will hold its ciphertext, and returns the function that
 * encrypts it there under a new data key. The caller may then reuse its own buffer.
 */
export function sealer(
  plaintext: Uint8Array | string,
  associatedData: Uint8Array,
): (rootKey: Uint8Array, generation: number) => Bytes {
  const length = Buffer.byteLength(bytesOrText('plaintext', plaintext));
  if (length > MAX_PLAINTEXT_BYTES) {
    throw new RangeError(
      `'plaintext' must have at most ${MAX_PLAINTEXT_BYTES} bytes, but has ${length}; encrypt it in parts, with each part's number in its associated data`,
    );
  }
  const sealed = new Uint8Array(HEADER_BYTES + length + TAG_BYTES);
  const body = Buffer.from(sealed.buffer, HEADER_BYTES, length);
  if (typeof plaintext === 'string') body.write(plaintext);
  else body.set(plaintext);
  return (rootKey, generation) => {
    const header = Buffer.concat([MAGIC, Buffer.of(VERSION, generation), randomBytes(SALT_BYTES)]);
    const cipher = createCipheriv('aes-256-gcm', ...dataKey(rootKey, header));
    cipher.setAAD(Buffer.concat([header, associatedData]));
    transform(cipher, body);
    cipher.final();
    sealed.set(header);
    sealed.set(cipher.getAuthTag(), HEADER_BYTES + length);
    return sealed;
  };
}

/** Does the reverse of `sealer`, for a ciphertext that `ciphertextGeneration` has accepted. */
export function opener(
  ciphertext: Uint8Array,
  associatedData: Uint8Array,
): (rootKey: Uint8Array) => Secret {
  const header = new Uint8Array(ciphertext.subarray(0, HEADER_BYTES));
  const body = new Secret(ciphertext.subarray(HEADER_BYTES, -TAG_BYTES));
  const tag = new Uint8Array(ciphertext.subarray(-TAG_BYTES));
  return (rootKey) => {
    const cipher = createDecipheriv('aes-256-gcm', ...dataKey(rootKey, header), {
      authTagLength: TAG_BYTES,
    });
    cipher.setAAD(Buffer.concat([header, associatedData]));
    cipher.setAuthTag(tag);
    transform(cipher, body);
    try {
      cipher.final();
    } catch {
      body.fill(0);
      throw new InvalidCiphertext(
        'the ciphertext was changed, or was encrypted with other associated data, with another policy, or by another app or cluster',
      );
    }
    return body;
  };
}

/** Replaces the bytes by the cipher's output, which in GCM has the same length. */
function transform(cipher: Cipher | Decipher, data: Uint8Array): void {
  for (let start = 0; start < data.length; start += CHUNK_BYTES) {
    const chunk = cipher.update(data.subarray(start, start + CHUNK_BYTES));
    data.set(chunk, start);
    // Newer runtimes let much more garbage pile up, but they can free a buffer at once.
    const memory = chunk.buffer as { byteLength: number; transfer?(length: number): unknown };
    if (memory.byteLength === CHUNK_BYTES) memory.transfer?.(0);
  }
}

/** Copies an argument, which the caller may change during the request. Text becomes UTF-8. */
export function copyBytes(name: string, value: unknown): Uint8Array {
  const given = bytesOrText(name, value);
  return typeof given === 'string' ? Buffer.from(given) : new Uint8Array(given);
}

function bytesOrText(name: string, value: unknown): Uint8Array | string {
  if (value instanceof Uint8Array) return value;
  if (typeof value === 'string') return readText(name, value);
  throw new TypeError(`'${name}' must be a Uint8Array or a string`);
}

function dataKey(rootKey: Uint8Array, header: Uint8Array): [key: Uint8Array, nonce: Uint8Array] {
  const salt = header.subarray(-SALT_BYTES);
  const derived = new Uint8Array(
    hkdfSync('sha256', rootKey, salt, ROOT_KEY_PATH, KEY_BYTES + NONCE_BYTES),
  );
  return [derived.subarray(0, KEY_BYTES), derived.subarray(KEY_BYTES)];
}
