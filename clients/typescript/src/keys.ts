// The two key pairs that identify an instance of an app.
import { createHash, generateKeyPairSync } from 'node:crypto';
import { EnvelopeCipher, type Envelope } from './envelope.js';
import { addressOf, fromHex, messageHash, signDigest, toHex, type Hex } from './ethereum.js';
import { Http, NoAnswer, type Response } from './http.js';
import { secp256k1 } from './noble.js';
import { freshBytes } from './random.js';
import { readUrl } from './urls.js';

/** The address of the Capsule runtime inside an enclave, unless its manifest changes it. */
export const CAPSULE_URL = 'http://127.0.0.1:18000';

/** What an instance does with its keys. `NovaAppRegistry` must list both. */
export interface Keys {
  /** Signs `text` with the wallet (EIP-191). */
  sign(text: string, signal: AbortSignal): Promise<string> | string;
  /** Seals `plaintext` for the owner of a P-384 public key (DER). */
  seal(receiver: Uint8Array, plaintext: string, signal: AbortSignal): Promise<Envelope> | Envelope;
  /** Opens what the envelope's sender sealed, and fails for any other envelope. */
  open(envelope: Envelope, signal: AbortSignal): Promise<string> | string;
  /**
   * Proves the enclave's image, for keys with `callers.attested`: its attestation document in
   * Base64, and the wallet's signature of its public key.
   */
  attest?(signal: AbortSignal): Promise<{ document: string; signature: string }>;
  close?(): Promise<void>;
}

/** An instance's public keys, as in an `identity.json`. */
export interface Identity {
  wallet: string;
  teePubkey: string;
}

/** Keys that the process holds itself, for apps outside a TEE. */
export class AppKeys implements Keys {
  /** The wallet's address, in lower case. */
  readonly address: Hex;
  /** The P-384 public key in DER. */
  readonly publicKey: Uint8Array;
  readonly #wallet: Uint8Array;
  readonly #envelopes: EnvelopeCipher;

  /**
   * @param wallet the secp256k1 private key, as bytes or hex
   * @param tee the P-384 private key in DER (PKCS #8), as bytes or hex
   */
  constructor(wallet: Uint8Array | string, tee: Uint8Array | string) {
    try {
      this.#wallet = Uint8Array.from(fromHex('wallet', wallet, 32));
      this.address = addressOf(secp256k1.getPublicKey(this.#wallet, false));
    } catch {
      throw new TypeError('wallet must be a secp256k1 private key');
    }
    try {
      this.#envelopes = new EnvelopeCipher(fromHex('tee', tee));
    } catch {
      throw new TypeError('tee must be a P-384 private key in DER (PKCS #8)');
    }
    this.publicKey = this.#envelopes.publicKey;
  }

  /** Returns new keys that exist only in this process, for the holder of a short grant. */
  static generate(): AppKeys {
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-384' });
    return new AppKeys(freshBytes(32), privateKey.export({ format: 'der', type: 'pkcs8' }));
  }

  get identity(): Identity {
    return { wallet: this.address, teePubkey: toHex(this.publicKey).slice(2) };
  }

  sign(text: string): string {
    return signDigest(this.#wallet, messageHash(text), 0);
  }

  seal(receiver: Uint8Array, plaintext: string): Envelope {
    return this.#envelopes.seal(receiver, plaintext);
  }

  open(envelope: Envelope): string {
    return this.#envelopes.open(envelope);
  }
}

/** Keys that stay in the TEE. The Capsule runtime signs, seals and opens with them. */
export class CapsuleKeys implements Keys {
  readonly #url: URL;
  readonly #http = new Http();

  constructor(url = CAPSULE_URL) {
    this.#url = readUrl('url', url);
  }

  async sign(text: string, signal: AbortSignal): Promise<string> {
    const body = { message: text, include_attestation: false };
    return (await this.#call('/v1/eth/sign', body, ['signature'], signal)).signature;
  }

  async seal(receiver: Uint8Array, plaintext: string, signal: AbortSignal): Promise<Envelope> {
    const body = { plaintext, client_public_key: toHex(receiver) };
    const sealed = await this.#call(
      '/v1/encryption/encrypt',
      body,
      ['enclave_public_key', 'nonce', 'encrypted_data'],
      signal,
    );
    return {
      sender: fromHex('enclave_public_key', sealed.enclave_public_key),
      nonce: fromHex('nonce', sealed.nonce),
      ciphertext: fromHex('encrypted_data', sealed.encrypted_data),
    };
  }

  async open({ sender, nonce, ciphertext }: Envelope, signal: AbortSignal): Promise<string> {
    const body = {
      client_public_key: toHex(sender),
      nonce: toHex(nonce),
      encrypted_data: toHex(ciphertext),
    };
    return (await this.#call('/v1/encryption/decrypt', body, ['plaintext'], signal)).plaintext;
  }

  async attest(signal: AbortSignal): Promise<{ document: string; signature: string }> {
    const key = await this.#call(
      '/v1/encryption/public_key',
      undefined,
      ['public_key_der'],
      signal,
    );
    const { bytes } = await this.#send('/v1/attestation', {}, [], signal);
    const keyHash = createHash('sha256').update(fromHex('public_key_der', key.public_key_der));
    return {
      document: Buffer.from(bytes).toString('base64'),
      signature: await this.sign(`NovaKMS:EnclaveKey:${keyHash.digest('hex')}`, signal),
    };
  }

  close(): Promise<void> {
    return this.#http.close();
  }

  async #call<F extends string>(
    route: string,
    body: object | undefined,
    fields: F[],
    signal: AbortSignal,
  ): Promise<Record<F, string>> {
    return (await this.#send(route, body, fields, signal)).json as Record<F, string>;
  }

  async #send(
    route: string,
    body: object | undefined,
    fields: string[],
    signal: AbortSignal,
  ): Promise<Response> {
    const fail = (why: string): never => {
      throw new NoAnswer(`the Capsule API at ${this.#url.origin}: ${why}`, false);
    };
    const response = await this.#http
      .send(this.#url, { method: body ? 'POST' : 'GET', route, body, signal })
      .catch((error: Error) => fail(error.message));
    const { status, json } = response;
    if (status !== 200 || fields.some((field) => typeof json[field] !== 'string')) {
      fail(`it answered ${route} with status ${status}`);
    }
    return response;
  }
}
