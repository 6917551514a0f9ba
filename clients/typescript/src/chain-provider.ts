// JSON-RPC calls to a provider of the chain, repeated while it reports a rate limit.
import { setTimeout as sleep } from 'node:timers/promises';
import { NoAnswer, type Http, type Response } from './http.js';
import { isObject, optionalText } from './json.js';

export const RATE_LIMITED = 'its rate limit is exceeded';

const QUOTA_USED = "the account's quota of calls is used up; raise it, or change providers";
const PAUSES_MS = [250, 500, 1000, 2000, 4000];
const MAX_RETRY_AFTER_MS = 60_000;
const PAYMENT_REQUIRED = 402;

// Codes differ between providers, so the words count too.
const LIMIT_CODES: unknown[] = [429, -32005];
const LIMIT_WORDS =
  /limit (exceeded|reached)|rate( ?limit| exceeded)|request limit|credits limited|too many|per second|throughput|capacity|throttl|exceeded the quota/i;
const QUOTA_WORDS = /daily (request|credit)|monthly (capacity|quota)/i;

/** One provider. The caller's signal bounds the time of a call. */
export class ChainProvider {
  readonly #http: Http;
  readonly #url: URL;
  /** Whether its latest response was a rate limit. */
  isLimited = false;

  constructor(http: Http, url: URL) {
    this.#http = http;
    this.#url = url;
  }

  /**
   * Returns the first response that is not a rate limit. Rejects with `NoAnswer` if no response
   * came, the limit lasts, or the quota is used up.
   */
  async call(method: string, params: unknown[], signal: AbortSignal): Promise<Response> {
    const body = { jsonrpc: '2.0', id: 1, method, params };
    for (let retries = 0; ; retries++) {
      const response = await this.#http.send(this.#url, { method: 'POST', body, signal });
      const limit = limitIn(response);
      this.isLimited = limit === 'rate';
      if (!limit) return response;
      if (limit === 'quota') throw new NoAnswer(QUOTA_USED, false, true);
      const pause = PAUSES_MS[retries];
      if (pause === undefined) throw new NoAnswer(RATE_LIMITED, false);
      const asked = 1000 * Number(response.headers['retry-after']) || 0;
      // Calls that were refused together must not return together.
      const jittered = (pause * (1 + Math.random())) / 2;
      await sleep(Math.max(jittered, Math.min(asked, MAX_RETRY_AFTER_MS)), undefined, { signal });
    }
  }
}

function limitIn({ status, json }: Response): 'rate' | 'quota' | undefined {
  // Infura also sends the bare error in the place of a response.
  const error = isObject(json.error) ? json.error : json;
  const words = optionalText(error.message) ?? '';
  const codes = [status, error.code];
  if ('result' in json || /revert/i.test(words)) return undefined;
  if (codes.includes(PAYMENT_REQUIRED) || QUOTA_WORDS.test(words)) return 'quota';
  return codes.some((code) => LIMIT_CODES.includes(code)) || LIMIT_WORDS.test(words)
    ? 'rate'
    : undefined;
}
