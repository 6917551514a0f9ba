// One request to one node, in a channel or an envelope, and what its response proves.
import { ATTESTATION_REQUIRED, provesOutcome, type Answer } from './answer.js';
import { ChannelForm } from './channel-form.js';
import { readNode, type Node } from './directory.js';
import { ANOTHER_REQUEST, EnvelopeForm, readResponse } from './envelope-form.js';
import type { PostQuantum } from './environment.js';
import { fromHex, type Hex } from './ethereum.js';
import type { HeldGrant } from './held-grant.js';
import { NoAnswer, type Http, type Progress } from './http.js';
import { isObject } from './json.js';
import type { Keys } from './keys.js';
import { Passes, type Pass } from './passes.js';
import { requireCertificate } from './pin.js';
import {
  doubtsOf,
  isEchoed,
  isLocal,
  MAJORITY_PROBE,
  PROBE,
  writesOf,
  type Request,
} from './request.js';

const MAX_TIMED_BYTES = 4000;
const NO_ENCLAVE =
  "the key's policy needs an attestation, which only keys in an enclave can give; use CapsuleKeys, or unset NOVA_KMS_CLIENT_WALLET_KEY_FILE and NOVA_KMS_CLIENT_TEE_KEY_FILE";

/** An app instance's connection to one node. Failures are `NoAnswer`. */
export class NodeClient {
  readonly node: Node;
  readonly #url: URL;
  readonly #keys: Keys;
  readonly #http: Http;
  readonly #envelopes: EnvelopeForm;
  readonly #channels: ChannelForm;
  readonly #passes: Passes;
  readonly #clusterKey?: Hex;
  readonly #onLatency: (client: NodeClient, ms: number) => void;
  #certifiedBy?: Hex;
  /** Whether the node has sealed a response, and has not turned this instance away since. */
  #admits = false;

  constructor(
    node: Node,
    keys: Keys,
    http: Http,
    clusterKey: Hex | undefined,
    onLatency: (client: NodeClient, ms: number) => void,
    postQuantum: PostQuantum,
    private readonly held?: HeldGrant,
  ) {
    this.node = readNode(node);
    this.#url = new URL(this.node.url);
    this.#keys = keys;
    this.#http = http;
    this.#clusterKey = clusterKey;
    this.#onLatency = onLatency;
    const wallet = this.node.wallet as Hex;
    const party = { wallet, publicKey: fromHex('teePubkey', this.node.teePubkey) };
    this.#envelopes = new EnvelopeForm(party, keys);
    this.#channels = new ChannelForm(party, keys, this.#envelopes);
    const onOpened = () => void (this.#admits = true);
    this.#passes = new Passes(this.#url, http, this.#channels, postQuantum, onOpened, held);
  }

  /** Sends a request, and once more with an attestation if the node asks for one. */
  async ask(request: Request, signal: AbortSignal, onProgress?: Progress): Promise<Answer> {
    const pin = this.#clusterKey ?? this.held?.current?.clusterKey;
    if (pin && pin !== this.#certifiedBy) {
      await requireCertificate(this.#http, this.node, pin, signal);
      this.#certifiedBy = pin;
      // Every node that has certificates also binds its responses.
      this.#envelopes.isNative = false;
    }
    if (!this.#admits && doubtsOf(request).length > 0) {
      const refusal = await this.#checkAdmission(signal);
      if (refusal) return refusal;
    }
    const answer = await this.#ask(request, signal, onProgress);
    if (!answer.isProven || answer.fields.code !== ATTESTATION_REQUIRED) return answer;
    const attestation = await this.#keys.attest?.(signal);
    return attestation
      ? this.#ask({ ...request, fields: { ...request.fields, attestation } }, signal, onProgress)
      : { ...answer, fields: { ...answer.fields, message: NO_ENCLAVE } };
  }

  /** Returns whether the node derives a key for this instance, which also measures it. */
  async serves(signal: AbortSignal): Promise<boolean> {
    return (await this.ask(PROBE, signal)).status === 200;
  }

  /** Returns whether the node can read consistently. */
  async reachesMajority(signal: AbortSignal): Promise<boolean> {
    const { isProven, isSigned, status } = await this.ask(MAJORITY_PROBE, signal);
    if (status !== 200 && status !== 404) return false;
    // A native node has no consistent reads, so its signature must do.
    return isProven === true || (isSigned === true && this.isNative(signal));
  }

  /** Returns whether the node is one that seals no refusals. Its own envelopes prove that. */
  async isNative(signal: AbortSignal): Promise<boolean> {
    if (this.#envelopes.isNative === undefined) await this.ask(PROBE, signal);
    return this.#envelopes.isNative === true;
  }

  /**
   * Returns the refusal if the node turns this instance away. A node can't seal its refusal of an
   * unknown instance, and only a request that changes nothing can take that for a no.
   */
  async #checkAdmission(signal: AbortSignal): Promise<Answer | undefined> {
    const pass = this.#passes.take() ?? (await this.#passes.fetch(signal));
    if ('status' in pass) return pass;
    this.#passes.keep(pass.nonce, pass.form);
    // Opening a channel has already shown it.
    if (this.#admits) return undefined;
    const probed = await this.#ask(PROBE, signal);
    return probed.isProven ? undefined : { ...probed, isSigned: false };
  }

  async #ask(request: Request, signal: AbortSignal, onProgress?: Progress): Promise<Answer> {
    const sendWithFreshNonce = async () => {
      const pass = await this.#passes.fetch(signal);
      return 'status' in pass ? pass : this.#send(request, pass, signal, onProgress);
    };
    const kept = this.#passes.take();
    let answer = kept && (await this.#send(request, kept, signal, onProgress));
    if (!answer || (kept && isStale(answer, kept))) answer = await sendWithFreshNonce();
    if (isExpired(answer)) answer = await sendWithFreshNonce();
    if (isExpired(answer)) throw new NoAnswer('it says that a new channel has expired', false);
    return answer;
  }

  async #send(
    request: Request,
    pass: Pass,
    signal: AbortSignal,
    onProgress?: Progress,
  ): Promise<Answer> {
    const { nonce, form } = pass;
    const prepared = await (form.cipher
      ? this.#channels.prepare(request, nonce, form, signal, this.held?.current)
      : this.#envelopes.prepare(request, nonce, signal, this.held?.current));

    signal.throwIfAborted();
    const doubts = doubtsOf(request);
    doubts.forEach((doubt) => doubt.raise());
    const start = performance.now();
    const response = await this.#http
      .send(this.#url, { ...prepared, signal, onProgress })
      .catch((error: NoAnswer) => {
        if (!error.mayHaveActed) doubts.forEach((doubt) => doubt.settle());
        throw error;
      });
    const ms = performance.now() - start;
    const answer = await readResponse(prepared, response);
    if (isStale(answer, pass) || isExpired(answer)) this.#passes.drop(pass);
    if (answer.isSigned) this.#passes.keep(response.headers['x-kms-next-nonce'], form);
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
    const { encrypted_data: envelope, in_channel: sealed = envelope } = prepared.body ?? {};
    const size = response.bytes.length + (sealed?.length ?? 0);
    if (answer.status === 200 && isLocal(request, answer.fields) && size <= MAX_TIMED_BYTES)
      this.#onLatency(this, ms);
    if (provesOutcome(answer)) doubts.forEach((doubt) => doubt.settle());
    if ((answer.isProven && answer.status === 429) || isExpired(answer))
      writesOf(request).forEach((once) => once.hadNoEffect());
    if (answer.isProven) this.#admits = true;
    else if (answer.status === 403 || answer.status === 503) this.#admits = false;
    return answer;
  }
}

/** Returns whether the node may have forgotten the nonce or the channel, as after a restart. */
function isStale({ status, fields, isProven }: Answer, { form }: Pass): boolean {
  // A front may begin to refuse the POST that carries a read.
  const lacksRoute = status === 405 && form.cipher !== undefined;
  return !isProven && ((status === 403 && fields.code === 'unauthorized') || lacksRoute);
}

/** Returns whether the node has sealed that it did nothing, because the channel has ended. */
function isExpired({ status, fields, isProven }: Answer): boolean {
  return isProven === true && status === 403 && fields.code === 'channel_expired';
}
