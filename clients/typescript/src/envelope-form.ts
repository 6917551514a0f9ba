// A request in an envelope: its proof and its body, and the checks of the response.
import { createHash } from 'node:crypto';
import type { Answer } from './answer.js';
import type { Party } from './channel.js';
import { fromHex, messageHash, recover, toHex } from './ethereum.js';
import { namesGrant, proofText, type Grant } from './grants.js';
import { NoAnswer, type Response } from './http.js';
import { isObject, parseObject, type Json } from './json.js';
import type { Keys } from './keys.js';
import { nextAttempt, routeOf, type Request } from './request.js';

export const ANOTHER_REQUEST = 'its response belongs to another request';

const CHANGED_ROUTE = `${ANOTHER_REQUEST}, whose path or query differs; check that no proxy sorts or changes them`;
const KEPT_ENVELOPES = 100_000;

/** One attempt that is ready to be sent. */
export interface Prepared<Result extends Answer = Answer> {
  method: string;
  route: string;
  headers: Record<string, string>;
  body?: Record<string, string>;
  /** The grant under which it is sent, and which a sealed response must name. */
  grant?: Grant;
  /** Checks the response. Throws `NoAnswer` for a success that the node has not proven. */
  read: (response: Response) => Promise<Result> | Result;
}

/** Builds the envelopes for one node, and checks its responses. */
export class EnvelopeForm {
  /** Whether the node is one that does not bind its responses. Undefined until it has shown that. */
  isNative?: boolean;
  readonly #node: Party;
  readonly #keys: Keys;
  /** A native node's envelopes do not name their request, so none may count twice. */
  readonly #opened = new Set<string>();

  constructor(node: Party, keys: Keys) {
    this.#node = node;
    this.#keys = keys;
  }

  async prepare(request: Request, nonce: string, signal: AbortSignal, grant?: Grant): Promise<Prepared> {
    const { method } = request;
    const route = routeOf(request);
    const timestamp = String(Math.floor(Date.now() / 1000));
    const signature = await this.#keys.sign(
      proofText(`NovaKMS:AppAuth:${nonce}:${this.#node.wallet}:${timestamp}`, grant),
      signal,
    );
    const bound = boundOf(method, route, signature);
    // A node accepts the body with no other route, signature or time.
    const fields = () => ({ ...nextAttempt(request), bound: { ...bound, at_ms: Date.now() } });
    return {
      method,
      route,
      headers: proofHeaders(signature, nonce, timestamp, grant),
      grant,
      body: method === 'GET' ? undefined : await this.seal(fields(), signal),
      read: (response) => this.answer(response, signature, bound, signal, !grant),
    };
  }

  async seal(fields: Json, signal: AbortSignal): Promise<Record<string, string>> {
    const text = JSON.stringify(fields);
    const { sender, nonce, ciphertext } = await this.#keys.seal(this.#node.publicKey, text, signal);
    const bare = (data: Uint8Array) => toHex(data).slice(2);
    return {
      sender_tee_pubkey: bare(sender),
      nonce: bare(nonce),
      encrypted_data: bare(ciphertext),
    };
  }

  /** @param mayBeNative whether a node that does not bind its responses knows this route */
  async answer(
    response: Response,
    signature: string,
    bound: Json,
    signal: AbortSignal,
    mayBeNative: boolean,
  ): Promise<Answer> {
    const { wallet } = this.#node;
    const receipt = messageHash(`NovaKMS:Response:${signature}:${wallet}`);
    const isSigned = recover(receipt, response.headers['x-kms-response-signature']) === wallet;
    const { status, json } = response;
    const open = (envelope: Json) => this.#open(envelope, { ...bound, status }, signal, mayBeNative);
    if (status !== 200) {
      // If the envelope does not open, the plain text is only a hint.
      let plain = json;
      const explain = ({ message }: Error): undefined => {
        if (message === CHANGED_ROUTE) plain = { ...json, message };
      };
      const proven = isObject(json.sealed) ? await open(json.sealed).catch(explain) : undefined;
      return { ...answerOf(response, proven), fields: proven ?? plain, isSigned };
    }
    if (!isSigned) throw new NoAnswer('its response is not signed by its wallet');
    return { status, fields: await open(json), isProven: true, isSigned };
  }

  /** Returns an envelope's contents if the node sealed it as the response to exactly this request. */
  async #open(envelope: Json, asked: Json, signal: AbortSignal, mayBeNative: boolean): Promise<Json> {
    let nonce, fields;
    try {
      nonce = fromHex('nonce', envelope.nonce);
      const ciphertext = fromHex('encrypted_data', envelope.encrypted_data);
      // The sender is the registered key, whatever the envelope claims.
      fields = parseObject(
        await this.#keys.open({ sender: this.#node.publicKey, nonce, ciphertext }, signal),
      );
    } catch (error) {
      if (error instanceof NoAnswer) throw new NoAnswer(error.message);
    }
    if (!nonce || !fields) throw new NoAnswer('its response is not sealed with its registered key');
    const { bound } = fields;
    if (bound === undefined && mayBeNative) {
      this.#acceptUnbound(toHex(nonce), fields, asked);
    } else if (isObject(bound) && Object.keys(asked).every((name) => bound[name] === asked[name])) {
      this.isNative = false;
    } else {
      const isRerouted = isObject(bound) && bound.request === asked.request && bound.route !== asked.route;
      throw new NoAnswer(isRerouted ? CHANGED_ROUTE : ANOTHER_REQUEST);
    }
    return fields;
  }

  /** Both directions share a key, so `app_id` tells a response from a reflected request. */
  #acceptUnbound(nonce: string, fields: Json, asked: Json): void {
    if (asked.status !== 200 || !('app_id' in fields) || this.#opened.has(nonce)) {
      throw new NoAnswer(ANOTHER_REQUEST);
    }
    if (this.isNative === false) {
      throw new NoAnswer('its earlier responses named their requests, and this one does not');
    }
    this.isNative = true;
    const [oldest = nonce] = this.#opened;
    if (this.#opened.add(nonce).size > KEPT_ENVELOPES) this.#opened.delete(oldest);
  }
}

/** Checks a response, and adds the request's id to the reason if it is discarded. */
export async function readResponse<Result extends Answer>(
  prepared: Prepared<Result>,
  response: Response,
): Promise<Result> {
  try {
    const answer = await prepared.read(response);
    if (!answer.isProven || namesGrant(answer.fields, prepared.grant)) return answer;
    if (answer.status === 200) throw new NoAnswer("its response does not name this client's grant");
    return { ...answer, isProven: false };
  } catch (error) {
    if (error instanceof NoAnswer) error.message += response.label;
    throw error;
  }
}

/** Returns what a response's `bound` must say about its request. */
export function boundOf(method: string, route: string, signature: string): Json {
  return { method, route, request: createHash('sha256').update(signature).digest('hex') };
}

export function proofHeaders(
  signature: string,
  nonce: string,
  timestamp: string,
  grant?: Grant,
): Record<'x-app-signature' | 'x-app-nonce' | 'x-app-timestamp', string> {
  const asHolder = grant && { 'x-app-grant': grant.token, 'x-app-wallet': grant.holder.wallet };
  return { 'x-app-signature': signature, 'x-app-nonce': nonce, 'x-app-timestamp': timestamp, ...asHolder };
}

/** Returns the answer with the fields that the node has proven, or else with the plain ones. */
export function answerOf({ status, headers, json }: Response, proven: Json | undefined): Answer {
  const retryAfterMs = 1000 * Number(headers['retry-after']) || 0;
  return { status, fields: proven ?? json, isProven: proven !== undefined, retryAfterMs };
}
