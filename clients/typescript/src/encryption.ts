// The ciphertext formats of `encrypt`, which the clients for all languages share: a header, followed
// by the output of AES-256-GCM. The header's salt gives each message its own key. Format 2 asks a node
// for that key. Format 1, which is only read, computes it from one root key.
import { createCipheriv, createDecipheriv, createHmac, type Cipheriv, type Decipheriv } from 'node:crypto';
import { InvalidCiphertext } from './errors.js';
import { MAX_GENERATION } from './generations.js';
import { readText } from './json.js';
import { saltFor } from './random.js';
import { Secret } from './values.js';

const ROOT_KEY_PATH = 'nova-kms/encrypt/v1';
const MAGIC = Buffer.from('NKE');
const FORMAT_2_INFO = 'nova-kms/encrypt/v2';
const SALT_BYTES = 32;
const HEADER_BYTES = { 1: 37, 2: 38 };
const AES_KEY_BYTES = 32;
const NONCE_BYTES = 12;
/** The length of one message's AES key and nonce. No derived key, with or without a seed, has it. */
export const DATA_KEY_BYTES = AES_KEY_BYTES + NONCE_BYTES;
const TAG_BYTES = 16;
const MAX_PLAINTEXT_BYTES = 2 ** 31 - 1;
const CHUNK_BYTES = 1 << 16;
const TEXT_START = 64;
const STORE_BINARY = 'store ciphertexts as binary data, and read them as a Buffer';
/** How the magic bytes look after a driver or a serializer has turned a ciphertext into text. */
const TEXT_FORMS = [
  [/78, ?75, ?69,/, 'a list of numbers', 'Buffer.from(text.match(/[0-9]+/g).map(Number))'],
  [/^([0\\]x)?4e4b45/i, 'hex', "Buffer.from(text, 'hex'), without any prefix"],
  [/^TktF/, 'Base64', "Buffer.from(text, 'base64')"],
] as const;

/** Bytes over an `ArrayBuffer`, as `Response` and `Blob` need them. It works with any TypeScript. */
export type Bytes = PlainBytes & { toString(encoding: 'base64' | 'base64url' | 'hex'): string };

type PlainBytes = ReturnType<Uint8Array['slice']>;

/** The version of the ciphertext format. */
export type CiphertextFormat = 1 | 2;

/** The inputs of a message's key, apart from the generation and the policy. */
export interface KeyInputs {
  format: CiphertextFormat;
  salt: Uint8Array;
  erasableKey?: string;
}

/** Reads a header, which must agree with the caller on whether there is an erasable key. */
export function inputsOf(ciphertext: Uint8Array, erasableKey?: string): KeyInputs {
  const { format, isErasable } = readHeader(ciphertext);
  if (isErasable !== (erasableKey !== undefined)) {
    throw new InvalidCiphertext(
      isErasable
        ? "the ciphertext was encrypted with an erasable key; pass its name as 'erasableKey'"
        : 'the ciphertext was encrypted without an erasable key, but the call names one',
    );
  }
  const end = HEADER_BYTES[format];
  return { format, salt: new Uint8Array(ciphertext.subarray(end - SALT_BYTES, end)), erasableKey };
}

/** Returns the path of the derived key. It holds the salt because the audit log omits contexts. */
export function pathOf({ format, salt }: KeyInputs): string {
  return format === 1 ? ROOT_KEY_PATH : `${FORMAT_2_INFO}/${Buffer.from(salt).toString('hex')}`;
}

/**
 * Returns the generation that a ciphertext names. Only decryption shows that it is true.
 *
 * @throws InvalidCiphertext if the bytes are not a result of `encrypt`
 */
export function ciphertextGeneration(ciphertext: Uint8Array): number {
  return readHeader(ciphertext).generation;
}

function readHeader(ciphertext: Uint8Array): {
  format: CiphertextFormat;
  generation: number;
  isErasable: boolean;
} {
  if (!(ciphertext instanceof Uint8Array)) {
    const given: unknown = ciphertext;
    const advice = typeof given === 'string' ? `: ${repairAdvice(given.slice(0, TEXT_START))}` : '';
    throw new TypeError(`'ciphertext' must be a Uint8Array${advice}`);
  }
  const [version, generation = 0, flag = 0] = ciphertext.subarray(MAGIC.length);
  const isComplete = ciphertext.length >= HEADER_BYTES[version === 2 ? 2 : 1] + TAG_BYTES;
  if (!isComplete || !MAGIC.equals(ciphertext.subarray(0, MAGIC.length))) {
    const advice = repairAdvice(String.fromCharCode(...ciphertext.subarray(0, TEXT_START)));
    throw new InvalidCiphertext(`the bytes are not a complete result of encrypt(): ${advice}`);
  }
  if (version !== 1 && version !== 2) {
    throw new InvalidCiphertext(`the ciphertext has format version ${version}; upgrade the client`);
  }
  if (generation > MAX_GENERATION) {
    throw new InvalidCiphertext(`the ciphertext is damaged: it names generation ${generation}`);
  }
  if (version === 2 && flag > 1) {
    throw new InvalidCiphertext(`the ciphertext is damaged: it has the unknown flag ${flag}`);
  }
  return { format: version, generation, isErasable: version === 2 && flag === 1 };
}

function repairAdvice(start: string): string {
  const found = TEXT_FORMS.find(([pattern]) => pattern.test(start));
  if (!found) return STORE_BINARY;
  return `the ciphertext was stored as ${found[1]}; convert that text with ${found[2]}. To avoid this, ${STORE_BINARY}`;
}

/** A plaintext that needs only its key. */
export interface Sealer {
  /** The path of the derived key. */
  path: string;
  salt: Uint8Array;
  /**
   * Encrypts, once. `key` is the derived key, followed by any erasable key's seed. A holder passes
   * the data key and the salt that a node chose.
   */
  seal: (key: Uint8Array, generation: number, salt?: Uint8Array) => Bytes;
}

/**
 * Copies a plaintext into the memory that will hold its ciphertext, and gives it a new salt. The
 * caller may then reuse its own buffer.
 */
export function sealer(
  plaintext: Uint8Array | string,
  associatedData: Uint8Array,
  erasableKey?: string,
): Sealer {
  const length = Buffer.byteLength(bytesOrText('plaintext', plaintext));
  if (length > MAX_PLAINTEXT_BYTES) {
    throw new RangeError(
      `'plaintext' must have at most ${MAX_PLAINTEXT_BYTES} bytes, but has ${length}; encrypt it in parts, with each part's number in its associated data`,
    );
  }
  const sealed = new Uint8Array(HEADER_BYTES[2] + length + TAG_BYTES);
  const body = Buffer.from(sealed.buffer, HEADER_BYTES[2], length);
  if (typeof plaintext === 'string') body.write(plaintext);
  else body.set(plaintext);
  const inputs: KeyInputs = { format: 2, salt: saltFor(body, associatedData), erasableKey };
  const seal = (key: Uint8Array, generation: number, salt = inputs.salt) => {
    const flag = Number(erasableKey !== undefined);
    const header = Buffer.concat([MAGIC, Buffer.of(2, generation, flag), salt]);
    const cipher = createCipheriv('aes-256-gcm', ...dataKey(key, inputs));
    cipher.setAAD(Buffer.concat([header, associatedData]));
    transform(cipher, body);
    cipher.final();
    sealed.set(header);
    sealed.set(cipher.getAuthTag(), header.length + length);
    return asBuffer(sealed);
  };
  return { path: pathOf(inputs), salt: inputs.salt, seal };
}

/**
 * Returns a `Buffer` over the same memory, because some database drivers store any other
 * `Uint8Array` as text. Unlike that of other buffers, its `slice` copies, as the type `Bytes` says,
 * and its default conversion to text throws, because that would destroy the ciphertext.
 */
export function asBuffer(ciphertext: PlainBytes): Bytes {
  return Object.defineProperties(Buffer.from(ciphertext.buffer), {
    slice: { value: Reflect.get(Uint8Array.prototype, 'slice') },
    toString: { value: encoded },
  });
}

function encoded(this: Buffer, encoding?: BufferEncoding, start?: number, end?: number): string {
  if (encoding) return Buffer.from(this.buffer).toString(encoding, start, end);
  throw new TypeError("a ciphertext is bytes: store it as binary data, or use .toString('base64')");
}

/** Does the reverse of `sealer`, for a ciphertext that `inputsOf` has accepted. */
export function opener(
  inputs: KeyInputs,
  ciphertext: Uint8Array,
  associatedData: Uint8Array,
): (key: Uint8Array) => Secret {
  const header = new Uint8Array(ciphertext.subarray(0, HEADER_BYTES[inputs.format]));
  const body = new Secret(ciphertext.subarray(header.length, -TAG_BYTES));
  const tag = new Uint8Array(ciphertext.subarray(-TAG_BYTES));
  return (key) => {
    const cipher = createDecipheriv('aes-256-gcm', ...dataKey(key, inputs), {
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
        'the ciphertext was changed, or was encrypted with other associated data, with another policy or erasable key, or by another app or cluster',
      );
    }
    return body;
  };
}

/** Replaces the bytes by the cipher's output, which in GCM has the same length. */
function transform(cipher: Cipheriv | Decipheriv, data: Uint8Array): void {
  for (let start = 0; start < data.length; start += CHUNK_BYTES) {
    const chunk = cipher.update(data.subarray(start, start + CHUNK_BYTES));
    data.set(chunk, start);
    // The garbage collector would let many chunks pile up, so each is freed at once.
    if (chunk.buffer.byteLength === CHUNK_BYTES) chunk.buffer.transfer(0);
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

/** Expands a derived key and any erasable key's seed, unless a node has done so. */
export function dataKey(key: Uint8Array, inputs: KeyInputs): [key: Uint8Array, nonce: Uint8Array] {
  if (key.length === DATA_KEY_BYTES) return [key.subarray(0, AES_KEY_BYTES), key.subarray(AES_KEY_BYTES)];
  const { format, salt, erasableKey = '' } = inputs;
  const info = Buffer.from(format === 1 ? ROOT_KEY_PATH : FORMAT_2_INFO + erasableKey);
  // The first two blocks of HKDF (RFC 5869). Node's own takes at most 1,024 bytes of info, and a
  // name can be longer. One in JavaScript is slower.
  const extracted = createHmac('sha256', salt).update(key).digest();
  const first = createHmac('sha256', extracted).update(info).update('\x01').digest();
  const second = createHmac('sha256', extracted).update(first).update(info).update('\x02').digest();
  return [first, second.subarray(0, NONCE_BYTES)];
}
