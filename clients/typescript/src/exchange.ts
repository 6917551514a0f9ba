// One request to one node: its proof and its envelope, and the checks of the response.
import { createHash } from 'node:crypto';
import { ATTESTATION_REQUIRED, provesOutcome, type Answer } from './answer.js';
import { readNode, type Node } from './directory.js';
import { fromHex, messageHash, recover, toHex, type Hex } from './ethereum.js';
import { NoAnswer, type Http, type Progress, type Response } from './http.js';
import { isObject, parseObject, type Json } from './json.js';
import type { Keys } from './keys.js';
import { requireCertificate } from './pin.js';
import {
  doubtsOf,
  isEchoed,
  isLocal,
  MAJORITY_PROBE,
  nextAttempt,
  PROBE,
  routeOf,
  writesOf,
  type Request,
} from './request.js';

const KEPT_NONCES = 64;
// The refusal of an expired nonce has no seal, so it would leave a write in doubt.
const NONCE_LIFE_MS = 30_000;
const KEPT_ENVELOPES = 100_000;
const MAX_TIMED_BYTES = 4000;
const ANOTHER_REQUEST = 'its response belongs to another request';
const NO_ENCLAVE =
  "the key's policy needs an attestation, which only keys in an enclave can give; use CapsuleKeys, or unset NOVA_KMS_CLIENT_WALLET_KEY_FILE and NOVA_KMS_CLIENT_TEE_KEY_FILE";

/** An app instance's connection to one node. Failures are `NoAnswer`. */
export class NodeClient {
  readonly node: Node;
  readonly #url: URL;
  readonly #publicKey: Uint8Array;
  readonly #keys: Keys;
  readonly #http: Http;
  /** Each response brings a nonce for a later request. They expire, so the newest is used first. */
  readonly #nonces: { nonce: string; expires: number }[] = [];
  /** An older node's envelopes do not name their request, so none may count twice. */
  readonly #opened = new Set<string>();
  readonly #clusterKey?: Hex;
  readonly #onLatency: (client: NodeClient, ms: number) => void;
  #isCertified = false;
  #isOlder?: boolean;
  /** Whether the node has sealed a response, and has not turned this instance away since. */
  #admits = false;

  constructor(
    node: Node,
    keys: Keys,
    http: Http,
    clusterKey: Hex | undefined,
    onLatency: (client: NodeClient, ms: number) => void,
  ) {
    this.node = readNode(node);
    this.#url = new URL(this.node.url);
    this.#publicKey = fromHex('teePubkey', this.node.teePubkey);
    this.#keys = keys;
    this.#http = http;
    this.#clusterKey = clusterKey;
    this.#onLatency = onLatency;
  }

  /** Sends a request, and once more with an attestation if the node asks for one. */
  async ask(request: Request, signal: AbortSignal, onProgress?: Progress): Promise<Answer> {
    if (this.#clusterKey && !this.#isCertified) {
      await requireCertificate(this.#http, this.node, this.#clusterKey, signal);
      this.#isCertified = true;
      // Every node that has certificates also binds its responses.
      this.#isOlder = false;
    }
    if (!this.#admits && doubtsOf(request).length > 0) {
      // A node can't seal its refusal of an unknown instance. Only a read can take that for a no.
      const probed = await this.#ask(PROBE, signal);
      if (!probed.isProven) return { ...probed, isSigned: false };
    }
    const answer = await this.#ask(request, signal, onProgress);
    if (!answer.isProven || answer.fields.code !== ATTESTATION_REQUIRED) return answer;
    const attestation = await this.#keys.attest?.(signal);
    return attestation
      ? this.#ask({ ...request, fields: { ...request.fields, attestation } }, signal, onProgress)
      : { ...answer, fields: { ...answer.fields, message: NO_ENCLAVE } };
  }

  async #ask(request: Request, signal: AbortSignal, onProgress?: Progress): Promise<Answer> {
    const kept = this.#nonces.pop();
    if (kept && performance.now() < kept.expires) {
      const answer = await this.#send(request, kept.nonce, signal, onProgress);
      const isStale =
        answer.status === 403 && answer.fields.code === 'unauthorized' && !answer.isProven;
      if (!isStale) return answer;
    }
    return this.#send(request, await this.#fetchNonce(signal), signal, onProgress);
  }

  /** Returns whether the node derives a key for this instance, which also measures it. */
  async serves(signal: AbortSignal): Promise<boolean> {
    return (await this.ask(PROBE, signal)).status === 200;
  }

  /** Returns whether the node can read consistently. */
  async reachesMajority(signal: AbortSignal): Promise<boolean> {
    const { isProven, isSigned, status } = await this.ask(MAJORITY_PROBE, signal);
    if (status !== 200 && status !== 404) return false;
    // An older node has no consistent reads, so its signature must do.
    return isProven === true || (isSigned === true && this.isOlder(signal));
  }

  /** Returns whether the node is one that seals no refusals. Its own envelopes prove that. */
  async isOlder(signal: AbortSignal): Promise<boolean> {
    if (this.#isOlder === undefined) await this.ask(PROBE, signal);
    return this.#isOlder === true;
  }

  /** Returns those of `extensions` that the node's unsigned status does not list. */
  async lacks(extensions: string[], signal: AbortSignal): Promise<string[]> {
    if (extensions.length === 0) return [];
    const { status, json, label } = await this.#http.send(this.#url, {
      method: 'GET',
      route: '/status',
      signal,
    });
    if (status !== 200 || !isObject(json.node))
      throw new NoAnswer(`it answered /status with status ${status}${label}`, false);
    const listed = json.node.protocol;
    return extensions.filter((name) => !Array.isArray(listed) || !listed.includes(name));
  }

  async #fetchNonce(signal: AbortSignal): Promise<string> {
    const { status, json, label } = await this.#http
      .send(this.#url, { method: 'GET', route: '/nonce', signal })
      .catch((error: NoAnswer) => {
        throw new NoAnswer(error.message, false, error.isPermanent);
      });
    if (status !== 200 || !isNonce(json.nonce)) {
      throw new NoAnswer(`it answered /nonce with status ${status} and no nonce${label}`, false);
    }
    return json.nonce;
  }

  async #send(
    request: Request,
    nonce: string,
    signal: AbortSignal,
    onProgress?: Progress,
  ): Promise<Answer> {
    const { method } = request;
    const { wallet } = this.node;
    const route = routeOf(request);
    const timestamp = String(Math.floor(Date.now() / 1000));
    const signature = await this.#keys.sign(
      `NovaKMS:AppAuth:${nonce}:${wallet}:${timestamp}`,
      signal,
    );
    const headers = {
      'x-app-signature': signature,
      'x-app-nonce': nonce,
      'x-app-timestamp': timestamp,
    };
    const bound = { method, route, request: createHash('sha256').update(signature).digest('hex') };
    const body = method === 'GET' ? undefined : await this.#seal(request, bound, signal);

    signal.throwIfAborted();
    const doubts = doubtsOf(request);
    doubts.forEach((doubt) => doubt.raise());
    const start = performance.now();
    const response = await this.#http
      .send(this.#url, { method, route, headers, body, signal, onProgress })
      .catch((error: NoAnswer) => {
        if (!error.mayHaveActed) doubts.forEach((doubt) => doubt.settle());
        throw error;
      });
    const ms = performance.now() - start;
    const answer = await this.#answer(response, signature, bound, signal).catch((error: Error) => {
      if (error instanceof NoAnswer) error.message += response.label;
      throw error;
    });
    if (answer.status === 200 && !isEchoed(request, answer.fields))
      throw new NoAnswer(ANOTHER_REQUEST + response.label);
    const { results } = answer.fields;
    const entries: unknown[] = request.entries && Array.isArray(results) ? results : [];
    const refusals = entries.filter(isObject).filter(({ status }) => status !== 200);
    for (const refusal of answer.status === 200 ? refusals : [answer.fields]) {
      refusal.request_id = response.headers['x-request-id'];
    }
    // After a time-out, the call has gone on without this answer.
    signal.throwIfAborted();
    const size = response.bytes.length + (body?.encrypted_data?.length ?? 0);
    if (answer.status === 200 && isLocal(request) && size <= MAX_TIMED_BYTES)
      this.#onLatency(this, ms);
    if (provesOutcome(answer)) doubts.forEach((doubt) => doubt.settle());
    if (answer.isProven && answer.status === 429)
      writesOf(request).forEach((once) => once.rateLimited());
    if (answer.isProven) this.#admits = true;
    else if (answer.status === 403 || answer.status === 503) this.#admits = false;
    return answer;
  }

  async #answer(
    response: Response,
    signature: string,
    bound: Json,
    signal: AbortSignal,
  ): Promise<Answer> {
    const { wallet } = this.node;
    const receipt = messageHash(`NovaKMS:Response:${signature}:${wallet}`);
    const isSigned = recover(receipt, response.headers['x-kms-response-signature']) === wallet;
    const nonce = response.headers['x-kms-next-nonce'];
    if (isSigned && isNonce(nonce)) {
      this.#nonces.push({ nonce, expires: performance.now() + NONCE_LIFE_MS });
      if (this.#nonces.length > KEPT_NONCES) this.#nonces.shift();
    }
    const { status } = response;
    const asked = { ...bound, status };
    if (status !== 200) return { ...(await this.#refusal(response, asked, signal)), isSigned };
    if (!isSigned) throw new NoAnswer('its response is not signed by its wallet');
    const fields = await this.#open(response.json, asked, signal);
    return { status, fields, isProven: true, isSigned };
  }

  async #seal(
    request: Request,
    attempt: Json,
    signal: AbortSignal,
  ): Promise<Record<string, string>> {
    // A node accepts the body with no other route, signature or time.
    const bound = { ...attempt, at_ms: Date.now() };
    const text = JSON.stringify({ ...nextAttempt(request), bound });
    const { sender, nonce, ciphertext } = await this.#keys.seal(this.#publicKey, text, signal);
    const bare = (data: Uint8Array) => toHex(data).slice(2);
    return {
      sender_tee_pubkey: bare(sender),
      nonce: bare(nonce),
      encrypted_data: bare(ciphertext),
    };
  }

  async #refusal(
    { status, headers, json }: Response,
    asked: Json,
    signal: AbortSignal,
  ): Promise<Answer> {
    // If the envelope does not open, the plain text is only a hint.
    const proven = isObject(json.sealed)
      ? await this.#open(json.sealed, asked, signal).catch(() => undefined)
      : undefined;
    const retryAfterMs = 1000 * Number(headers['retry-after']) || 0;
    return { status, fields: proven ?? json, isProven: proven !== undefined, retryAfterMs };
  }

  /** Returns an envelope's contents if the node sealed it as the response to exactly this request. */
  async #open(envelope: Json, asked: Json, signal: AbortSignal): Promise<Json> {
    let nonce, fields;
    try {
      nonce = fromHex('nonce', envelope.nonce);
      const ciphertext = fromHex('encrypted_data', envelope.encrypted_data);
      // The sender is the registered key, whatever the envelope claims.
      fields = parseObject(
        await this.#keys.open({ sender: this.#publicKey, nonce, ciphertext }, signal),
      );
    } catch (error) {
      if (error instanceof NoAnswer) throw new NoAnswer(error.message);
    }
    if (!nonce || !fields) throw new NoAnswer('its response is not sealed with its registered key');
    const { bound } = fields;
    if (bound === undefined) {
      this.#acceptUnbound(toHex(nonce), fields, asked);
    } else if (isObject(bound) && Object.keys(asked).every((name) => bound[name] === asked[name])) {
      this.#isOlder = false;
    } else {
      throw new NoAnswer(ANOTHER_REQUEST);
    }
    return fields;
  }

  /** Both directions share a key, so `app_id` tells a response from a reflected request. */
  #acceptUnbound(nonce: string, fields: Json, asked: Json): void {
    if (asked.status !== 200 || !('app_id' in fields) || this.#opened.has(nonce)) {
      throw new NoAnswer(ANOTHER_REQUEST);
    }
    if (this.#isOlder === false) {
      throw new NoAnswer('its earlier responses named their requests, and this one does not');
    }
    this.#isOlder = true;
    const [oldest = nonce] = this.#opened;
    if (this.#opened.add(nonce).size > KEPT_ENVELOPES) this.#opened.delete(oldest);
  }
}

function isNonce(value: unknown): value is string {
  return typeof value === 'string' && /^[!-~]{1,256}$/.test(value);
}
