// The cryptography of a channel (protocol, section 22), whose key needs both ML-KEM-1024 and P-384.
import {
  createCipheriv,
  createDecipheriv,
  createHash,
  createHmac,
  hkdfSync,
  randomBytes,
} from 'node:crypto';
import { fromHex, type Hex } from './ethereum.js';
import { ml_kem1024 } from './noble.js';
import { freshBytes } from './random.js';

const INFO = 'NovaKMS:Channel:1';
const KEM_SEED_BYTES = 64;
const KEY_BYTES = 32;
const POINT_BYTES = 97;
const SALT_BYTES = 16;
const TAG_BYTES = 16;
/** Each message has its own key, so the nonce can be constant. */
const NONCE = new Uint8Array(12);

/** One end of a channel: its wallet, and its P-384 public key in DER. */
export interface Party {
  wallet: Hex;
  publicKey: Uint8Array;
}

/** The caller's half of one opening. */
export class KeyExchange {
  readonly #kem: { publicKey: Uint8Array; secretKey: Uint8Array };
  readonly #secret: Buffer;

  /** Only tests of known answers give the random inputs. */
  constructor(seed = freshBytes(KEM_SEED_BYTES), secret = freshBytes(KEY_BYTES)) {
    this.#kem = ml_kem1024.keygen(seed);
    this.#secret = secret;
  }

  /** Returns the fields that the opening's envelope carries. */
  fields(): { kem_public_key: string; secret: string } {
    return {
      kem_public_key: Buffer.from(this.#kem.publicKey).toString('base64'),
      secret: this.#secret.toString('base64'),
    };
  }

  /** Returns the channel's cipher. Throws if `kemCiphertext` has the wrong length. */
  finish(caller: Party, node: Party, digest: string, kemCiphertext: Uint8Array): ChannelCipher {
    const salt = createHash('sha256');
    for (const { wallet, publicKey } of [caller, node]) {
      salt.update(fromHex('wallet', wallet)).update(publicKey.subarray(-POINT_BYTES));
    }
    salt.update(digest, 'hex').update(this.#kem.publicKey).update(kemCiphertext);
    const secrets = Buffer.alloc(2 * KEY_BYTES);
    secrets.set(ml_kem1024.decapsulate(kemCiphertext, this.#kem.secretKey));
    secrets.set(this.#secret, KEY_BYTES);
    return new ChannelCipher(
      new Uint8Array(hkdfSync('sha256', secrets, salt.digest(), INFO, KEY_BYTES)),
    );
  }
}

/** Seals and opens the bodies of one channel. It has no state, so all calls can share it. */
export class ChannelCipher {
  readonly #key: Uint8Array;

  constructor(key: Uint8Array) {
    this.#key = key;
  }

  /** Returns the value of `in_channel`. Only tests of known answers give `random`. */
  seal(context: string, plaintext: string, random = randomBytes(SALT_BYTES)): string {
    const bytes = Buffer.from(plaintext);
    // A restored snapshot repeats its random numbers, but must not use a key for two plaintexts.
    const salt = this.#hmac(1, random, bytes).subarray(0, SALT_BYTES);
    const cipher = createCipheriv('aes-256-gcm', this.#hmac(2, salt, context), NONCE);
    const parts = [salt, cipher.update(bytes), cipher.final(), cipher.getAuthTag()];
    return Buffer.concat(parts).toString('base64');
  }

  /** Returns the plaintext, or undefined unless `sealed` was sealed for this context. */
  open(context: string, sealed: unknown): string | undefined {
    const bytes = Buffer.from(typeof sealed === 'string' ? sealed : '', 'base64');
    if (bytes.length < SALT_BYTES + TAG_BYTES) return undefined;
    const key = this.#hmac(2, bytes.subarray(0, SALT_BYTES), context);
    const cipher = createDecipheriv('aes-256-gcm', key, NONCE, { authTagLength: TAG_BYTES });
    cipher.setAuthTag(bytes.subarray(-TAG_BYTES));
    const plaintext = cipher.update(bytes.subarray(SALT_BYTES, -TAG_BYTES));
    try {
      return Buffer.concat([plaintext, cipher.final()]).toString();
    } catch {
      return undefined;
    }
  }

  #hmac(purpose: number, first: Uint8Array, second: Uint8Array | string): Buffer {
    const hmac = createHmac('sha256', this.#key).update(Uint8Array.of(purpose));
    return hmac.update(first).update(second).digest();
  }
}
