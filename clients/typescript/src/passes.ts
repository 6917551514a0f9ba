// Decides with which nonce and in which form the next request goes to one node.
import type { Answer } from './answer.js';
import type { Channel, ChannelForm, Opened } from './channel-form.js';
import { Deadline } from './deadline.js';
import { readResponse } from './envelope-form.js';
import { POST_QUANTUM, type PostQuantum } from './environment.js';
import type { HeldGrant } from './held-grant.js';
import { NoAnswer, type Http, type Response } from './http.js';
import { optionalText } from './json.js';

const KEPT_NONCES = 64;
// The refusal of an expired nonce has no seal, so it would leave a write in doubt.
const NONCE_LIFE_MS = 30_000;
/** A busy client fetches no nonce, so without this limit one fallback would last forever. */
const FALLBACK_MS = 300_000;
/** How long a call waits for another call's opening, which may hang, before it sends its own. */
const SHARED_OPENING_MS = 1000;

/** The client requires channels, and the node offers none. Nothing was sent to it. */
export class NoChannels extends NoAnswer {}

/** A channel, or the permission to use envelopes until a time by `performance.now()`. */
type Form = Channel | { until: number; cipher?: undefined };

/** A nonce, and the form of the request that may use it. */
export interface Pass {
  nonce: string;
  form: Form;
}

/** The nonces and the channel of one node. */
export class Passes {
  readonly #url: URL;
  readonly #http: Http;
  readonly #channels: ChannelForm;
  readonly #mode: PostQuantum;
  readonly #onOpened: () => void;
  /** Each response brings a nonce for a later request. They expire, so the newest is used first. */
  readonly #kept: (Pass & { expires: number })[] = [];
  #channel?: Channel;
  #opening?: Promise<unknown>;

  constructor(
    url: URL,
    http: Http,
    channels: ChannelForm,
    mode: PostQuantum,
    onOpened: () => void,
    private readonly held?: HeldGrant,
  ) {
    this.#url = url;
    this.#http = http;
    this.#channels = channels;
    this.#mode = mode;
    this.#onOpened = onOpened;
  }

  /** Keeps a nonce for a later request of the same form. */
  keep(nonce: unknown, form: Form): void {
    if (!isNonce(nonce)) return;
    this.#kept.push({ nonce, form, expires: performance.now() + NONCE_LIFE_MS });
    if (this.#kept.length > KEPT_NONCES) this.#kept.shift();
  }

  /** Returns a pass that needs no request, if there is one. */
  take(): Pass | undefined {
    const kept = this.#kept.pop();
    return kept && performance.now() < Math.min(kept.expires, kept.form.until) ? kept : undefined;
  }

  /** Ends the form of a request that the node did not accept, and with it the nonces kept for it. */
  drop({ form }: Pass): void {
    if (form.cipher) form.until = -Infinity;
  }

  /** Fetches a nonce, and opens a channel if one is needed. A refusal of that is returned. */
  async fetch(signal: AbortSignal): Promise<Pass | Answer> {
    const { nonce, offer } = await this.#fetchNonce(signal);
    if (this.#mode === 'off') return { nonce, form: { until: Infinity } };
    if (offer === undefined) return { nonce, form: this.#fallback() };
    if (this.#opening && !this.#current(offer)) await atMost(SHARED_OPENING_MS, this.#opening, signal);
    const current = this.#current(offer);
    if (current) return { nonce, form: current };

    const opening = this.#open(nonce, signal);
    this.#opening = opening;
    const [answer, { headers, label }] = await opening.finally(() => {
      if (this.#opening === opening) this.#opening = undefined;
    });
    const { channel, status, isProven } = answer;
    if (channel) {
      const next = headers['x-kms-next-nonce'];
      return { nonce: isNonce(next) ? next : (await this.#fetchNonce(signal)).nonce, form: channel };
    }
    if (!isProven && (status === 404 || status === 405)) {
      const form = this.#fallback();
      // The opening may have used up its nonce.
      return { nonce: (await this.#fetchNonce(signal)).nonce, form };
    }
    // Any other status would be taken for the outcome of the call, such as a missing value.
    if (![403, 429].includes(status) && status < 500) {
      throw new NoAnswer(`it answered the opening of a channel with status ${status}${label}`, false);
    }
    const fields = { ...answer.fields, request_id: headers['x-request-id'] };
    return { ...answer, fields, isSigned: false };
  }

  #current(offer: string): Channel | undefined {
    const channel = this.#channel;
    return channel?.id === offer && performance.now() < channel.until ? channel : undefined;
  }

  #fallback(): Form {
    if (this.#mode === 'require') {
      throw new NoChannels(
        `it offers no post-quantum channel; check that its front passes on /nonce and /kms/channel unchanged. If it is a native node, set ${POST_QUANTUM}=prefer`,
        false,
      );
    }
    if (this.#channel) this.#channel.until = -Infinity;
    return { until: performance.now() + FALLBACK_MS };
  }

  async #open(nonce: string, signal: AbortSignal): Promise<[Opened, Response]> {
    const prepared = await this.#channels.prepareOpening(nonce, signal, this.held?.current);
    const response = await this.#http.send(this.#url, { ...prepared, signal }).catch(hadNoEffect);
    const answer = await readResponse(prepared, response);
    if (answer.channel) {
      this.#channel = answer.channel;
      this.#onOpened();
    }
    return [answer, response];
  }

  async #fetchNonce(signal: AbortSignal): Promise<{ nonce: string; offer?: string }> {
    const { status, json, label } = await this.#http
      .send(this.#url, { method: 'GET', route: '/nonce', signal })
      .catch(hadNoEffect);
    if (status !== 200 || !isNonce(json.nonce)) {
      throw new NoAnswer(`it answered /nonce with status ${status} and no nonce${label}`, false);
    }
    return { nonce: json.nonce, offer: optionalText(json.channels) };
  }
}

function hadNoEffect(error: NoAnswer): never {
  throw new NoAnswer(error.message, false, error.isPermanent);
}

/** Waits until `work` has ended in any way, but no longer than `ms`. Rejects if `signal` aborts. */
async function atMost(ms: number, work: Promise<unknown>, signal: AbortSignal): Promise<void> {
  await new Deadline(ms, undefined, signal).run(() => work).catch(() => {});
  signal.throwIfAborted();
}

function isNonce(value: unknown): value is string {
  return typeof value === 'string' && /^[!-~]{1,256}$/.test(value);
}
