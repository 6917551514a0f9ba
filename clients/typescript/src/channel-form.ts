// A request in a channel, and the request that opens one (protocol, section 22).
import { createHash } from 'node:crypto';
import type { Answer } from './answer.js';
import { KeyExchange, type ChannelCipher, type Party } from './channel.js';
import { boundOf, proofHeaders, answerOf, type EnvelopeForm, type Prepared } from './envelope-form.js';
import { POST_QUANTUM } from './environment.js';
import { fromHex, messageHash, recover, type Hex } from './ethereum.js';
import { proofText, type Grant } from './grants.js';
import { NoAnswer, type Response } from './http.js';
import { isObject, optionalText, parseObject, type Json } from './json.js';
import type { Keys } from './keys.js';
import { nextAttempt, readRouteOf, type Request } from './request.js';

const OPENING = '/kms/channel';
const MAX_LIFE_SECONDS = 3600;
/** A request must not meet a channel that is just ending. */
const MARGIN_MS = 60_000;
/** `Keys` do not name their wallet, so it is recovered from their signature of this text. */
const WALLET_QUERY = 'NovaKMS:Wallet';
const BLOCKED = `a proxy may be blocking POST ${OPENING} or POST /kms/data; allow both, or set ${POST_QUANTUM}=off`;

/** An open channel to one node. */
export interface Channel {
  /** The id under which the node offered channels. It changes when the node restarts. */
  readonly id: string;
  readonly ticket: string;
  readonly wallet: Hex;
  readonly cipher: ChannelCipher;
  /** The time, by `performance.now()`, after which no further request chooses it. */
  until: number;
}

/** A response to an opening, with the channel if the node opened one. */
export interface Opened extends Answer {
  channel?: Channel;
}

/** Builds the requests of channels to one node, and checks their responses. */
export class ChannelForm {
  readonly #node: Party;
  readonly #keys: Keys;
  readonly #envelopes: EnvelopeForm;

  constructor(node: Party, keys: Keys, envelopes: EnvelopeForm) {
    this.#node = node;
    this.#keys = keys;
    this.#envelopes = envelopes;
  }

  async prepareOpening(nonce: string, signal: AbortSignal, grant?: Grant): Promise<Prepared<Opened>> {
    const wallet = recover(messageHash(WALLET_QUERY), await this.#keys.sign(WALLET_QUERY, signal));
    if (!wallet) throw new NoAnswer("this instance's keys gave no valid signature", false);
    const method = 'POST';
    const exchange = new KeyExchange();
    const bound = { method, route: OPENING, at_ms: Date.now(), signer: wallet };
    const body = await this.#envelopes.seal({ ...exchange.fields(), bound }, signal);
    const digest = digestOf(body);
    const route = `${OPENING}?digest=${digest}`;
    const headers = await this.#prove(wallet, nonce, timestamp(), method, route, signal, grant);
    const caller = { wallet, publicKey: fromHex('sender', body.sender_tee_pubkey) };
    const start = performance.now();
    const read = async (response: Response): Promise<Opened> => {
      const signature = headers['x-app-signature'];
      const asked = boundOf(method, route, signature);
      const answer = await this.#envelopes.answer(response, signature, asked, signal, false);
      if (answer.status !== 200) return withAdvice(answer);
      const { channels: id, ticket, expires_in_seconds: seconds, kem_ciphertext } = answer.fields;
      if (typeof id !== 'string' || !isTicket(ticket) || typeof seconds !== 'number') {
        throw new NoAnswer('its response to the opening of a channel is malformed', false);
      }
      let cipher;
      try {
        const kemCiphertext = Buffer.from(optionalText(kem_ciphertext) ?? '', 'base64');
        cipher = exchange.finish(caller, this.#node, digest, kemCiphertext);
      } catch {
        throw new NoAnswer("its response has no valid 'kem_ciphertext'", false);
      }
      const until = start + 1000 * Math.min(seconds, MAX_LIFE_SECONDS) - MARGIN_MS;
      return { ...answer, channel: { id, ticket, wallet, cipher, until } };
    };
    return { method, route, headers, body, grant, read };
  }

  async prepare(
    request: Request,
    nonce: string,
    { cipher, ticket, wallet }: Channel,
    signal: AbortSignal,
    grant?: Grant,
  ): Promise<Prepared> {
    // A read has a body too, so that no name is in the URL.
    const isRead = request.method === 'GET';
    const method = isRead ? 'POST' : request.method;
    const fields = isRead ? { route: readRouteOf(request) } : nextAttempt(request);
    const seconds = timestamp();
    const context = `request:${method}:${request.path}:${nonce}:${seconds}`;
    const body = { in_channel: cipher.seal(context, JSON.stringify(fields)) };
    const digest = digestOf(body);
    const route = `${request.path}?digest=${digest}&channel=${ticket}`;
    const headers = await this.#prove(wallet, nonce, seconds, method, route, signal, grant);
    const read = (response: Response): Answer => {
      const { status, json } = response;
      const sealed = status === 200 ? json : json.sealed;
      // The key of the response binds it to this request and this status.
      const text = isObject(sealed) && cipher.open(`response:${status}:${digest}`, sealed.in_channel);
      const proven = text ? parseObject(text) : undefined;
      if (status === 200 && !proven) throw new NoAnswer('its response is not sealed for this request');
      return withAdvice({ ...answerOf(response, proven), isSigned: proven !== undefined });
    };
    return { method, route, headers, body, grant, read };
  }

  async #prove(
    wallet: Hex,
    nonce: string,
    seconds: string,
    method: string,
    route: string,
    signal: AbortSignal,
    grant?: Grant,
  ): Promise<ReturnType<typeof proofHeaders> & { 'x-app-wallet': string }> {
    // The front chooses the nonce, and could otherwise put a route of its choice into the text.
    if (!/^[A-Za-z0-9+/=]{1,128}$/.test(nonce)) throw new NoAnswer('its nonce is malformed', false);
    const text = `NovaKMS:ChannelAuth:${nonce}:${this.#node.wallet}:${seconds}:${method}:${route}`;
    const signature = await this.#keys.sign(proofText(text, grant), signal);
    // Without the wallet, a node without channels would take this proof for a stranger's.
    return { ...proofHeaders(signature, nonce, seconds, grant), 'x-app-wallet': wallet };
  }
}

/** Explains a refusal that has no code, and so comes from a proxy rather than a node. */
function withAdvice(answer: Answer): Answer {
  const isBlocked = [403, 405].includes(answer.status) && answer.fields.code === undefined;
  return isBlocked ? { ...answer, fields: { message: BLOCKED } } : answer;
}

/** Hashes a body as `Http` sends it. */
function digestOf(body: Json): string {
  return createHash('sha256').update(JSON.stringify(body)).digest('hex');
}

function isTicket(value: unknown): value is string {
  return typeof value === 'string' && /^[\w-]{1,512}$/.test(value);
}

function timestamp(): string {
  return String(Math.floor(Date.now() / 1000));
}
