// A chain as EIP-1193 presents it: errors with numeric codes, and events for the connection's state.
import { EventEmitter } from 'node:events';
import { NovaKmsError } from './errors.js';
import { isObject, optionalText, type Json } from './json.js';
import { INTERNAL_ERROR, ProviderRpcError, type Chain } from './rpc.js';

const DISCONNECTED = 4900;
/** The close code for `disconnect` that means "try again later". */
const TRY_AGAIN_LATER = 1013;
/** viem's code for an error that has none. */
const UNKNOWN = -1;
const MAX_CAUSES = 10;

/** Tracks whether a chain answers, and emits `connect` and `disconnect` when that changes. */
export class Connection {
  readonly events = new EventEmitter();
  private isConnected = false;

  constructor(private readonly chain: Chain) {
    this.events.on('newListener', (event) => {
      // A library may wait for this event before it sends any request.
      if (event === 'connect' && !this.isConnected) this.call('eth_chainId').catch(() => {});
    });
  }

  /** Calls the chain. Every rejection has a numeric code, which is 4900 if nothing answered. */
  readonly call: Chain = async <T>(method: string, params?: unknown) => {
    try {
      const result = await this.chain<T>(method, params);
      this.connected(method === 'eth_chainId' ? result : undefined);
      return result;
    } catch (thrown) {
      const error = withCode(method, thrown);
      if (error.code === DISCONNECTED) this.disconnected(error);
      throw error;
    }
  };

  private connected(chainId: unknown): void {
    if (this.isConnected) return;
    if (chainId === undefined && this.events.listenerCount('connect') > 0) {
      this.call('eth_chainId').catch(() => {});
      return;
    }
    this.isConnected = true;
    if (chainId !== undefined) this.emit('connect', { chainId });
  }

  private disconnected(cause: Error): void {
    if (!this.isConnected) return;
    this.isConnected = false;
    this.emit('disconnect', new ProviderRpcError(TRY_AGAIN_LATER, cause.message, undefined, cause));
  }

  /** A listener runs outside the request, so that its exception can't hide a transaction's hash. */
  private emit(event: string, value: unknown): void {
    queueMicrotask(() => this.events.emit(event, value));
  }
}

/** ethers has codes of text, and keeps the chain's own error inside its error. */
function withCode(method: string, thrown: unknown): Error & { code: number } {
  const causes = causesOf(thrown);
  const reply = causes.find(
    (cause) =>
      Number.isInteger(cause.code) && cause.code !== UNKNOWN && !(cause instanceof DOMException),
  );
  if (reply === thrown && thrown instanceof Error) return thrown as Error & { code: number };
  if (reply) {
    const message = optionalText(reply.message) ?? '';
    return new ProviderRpcError(reply.code as number, message, reply.data, thrown);
  }
  // A rate limit or a gateway's error is an answer, which libraries retry under this code.
  const hasAnswered = causes.some((cause) => cause.status ?? cause.response);
  // Another library's message may contain the URL, and with it an API key.
  const message =
    thrown instanceof NovaKmsError ? thrown.message : `the chain gave no result for ${method}`;
  return new ProviderRpcError(
    hasAnswered ? INTERNAL_ERROR : DISCONNECTED,
    message,
    undefined,
    thrown,
  );
}

function causesOf(error: unknown): Json[] {
  const causes: Json[] = [];
  for (let next = error; isObject(next) && causes.length < MAX_CAUSES;) {
    causes.push(next);
    next = next.error ?? (isObject(next.info) ? next.info.error : undefined) ?? next.cause;
  }
  return causes;
}
