// The app's own connection to a chain, for the calls of an account that send transactions.
import { brand } from './brands.js';
import { Deadline, TimeUp } from './deadline.js';
import { Unavailable } from './errors.js';
import { Http, NoAnswer } from './http.js';
import { isObject, optionalNumber, optionalText } from './json.js';
import { readUrl } from './urls.js';

const REQUEST_MS = 60_000;
export const INTERNAL_ERROR = -32603;

/** A chain's JSON-RPC URL, a viem client, an ethers `JsonRpcProvider`, or an EIP-1193 provider. */
export type Rpc =
  | string
  | { request(request: never): Promise<unknown> }
  | { send(method: string, params: never): Promise<unknown> };

/** Calls a JSON-RPC method. */
export type Chain = <T = string>(method: string, params?: unknown) => Promise<T>;

/** An error of JSON-RPC or EIP-1193. If the client's error caused it, that is its `cause`. */
export class ProviderRpcError extends Error {
  static {
    brand(this, 'ProviderRpcError');
  }

  constructor(
    readonly code: number,
    message: string,
    readonly data?: unknown,
    cause?: unknown,
  ) {
    super(message, cause === undefined ? undefined : { cause });
  }
}

/** Returns the chain behind any kind of connection. A URL is reached through the environment's proxy. */
export function chainOf(rpc: Rpc): Chain {
  if (typeof rpc === 'string') return overHttp(readUrl("'rpc'", rpc));
  if (isObject(rpc) && 'request' in rpc)
    return (method, params = []) => rpc.request({ method, params } as never) as Promise<never>;
  if (isObject(rpc) && 'send' in rpc)
    return (method, params = []) => rpc.send(method, params as never) as Promise<never>;
  throw new TypeError(
    "'rpc' must be a URL, a viem client, an ethers JsonRpcProvider or an EIP-1193 provider",
  );
}

function overHttp(url: URL): Chain {
  const http = new Http(undefined, {
    trustAdvice: 'name the certificate authority in NODE_EXTRA_CA_CERTS',
  });
  // The rest of the URL may be an API key.
  const failure = (reason: string) => new Unavailable(`the chain at ${url.origin}: ${reason}`);
  return async (method, params = []) => {
    const body = { jsonrpc: '2.0', id: 1, method, params };
    const { status, json } = await new Deadline(REQUEST_MS)
      .run((signal) => http.send(url, { method: 'POST', body, signal }))
      .catch((error: Error) => {
        throw error instanceof NoAnswer || error instanceof TimeUp ? failure(error.message) : error;
      });
    if (isObject(json.error)) {
      const { code, message, data } = json.error;
      throw new ProviderRpcError(
        optionalNumber(code) ?? INTERNAL_ERROR,
        optionalText(message) ?? '',
        data,
      );
    }
    if (!('result' in json))
      throw Object.assign(failure(`it answered ${method} with status ${status}`), { status });
    return json.result as never;
  };
}
