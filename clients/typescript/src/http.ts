// HTTP, bounded in what it reads. The caller's signal bounds the time.
import { X509Certificate } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { readFileSync } from 'node:fs';
import type { Agent, IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { brand } from './brands.js';
import {
  basic,
  connect,
  endpointOf,
  isBadCertificate,
  NotConnected,
  protocolOf,
  type Trust,
} from './connections.js';
import { parseObject, type Json } from './json.js';
import { proxyFor } from './proxies.js';
import { requestLabel } from './request-ids.js';

const MAX_RESPONSE_BYTES = 64 << 20;
// Shorter than the servers' own limits, so that no request meets a connection that is closing.
const IDLE_MS = 20_000;
const TRUST_ADVICE =
  "name the certificate authority in NOVA_KMS_CLIENT_CA_FILE, or with 'caFile' if your code builds the client";

/** No trustworthy response came from one server. */
export class NoAnswer extends Error {
  static {
    brand(this, 'NoAnswer');
  }

  /**
   * @param mayHaveActed whether the server may have performed the request
   * @param isPermanent whether a retry will fail too, because the client is misconfigured
   */
  constructor(
    message: string,
    readonly mayHaveActed = true,
    readonly isPermanent = false,
  ) {
    super(message);
  }
}

/** A response that was read completely. `json` is empty unless the body is a JSON object. */
export interface Response {
  status: number;
  headers: Record<string, string | string[] | undefined>;
  bytes: Uint8Array;
  text: string;
  json: Json;
  /** The request's id, as it ends a message. */
  label: string;
}

/** Is told the number of bytes whenever a part of a response arrives. */
export type Progress = (bytes: number) => void;

/** One request. `route` is appended to the base URL exactly as it is. */
export interface Exchange {
  method: string;
  route?: string;
  headers?: Record<string, string>;
  body?: object;
  signal: AbortSignal;
  onProgress?: Progress;
}

/** Connections that are kept and shared. Idle ones do not keep the process alive. */
export class Http {
  readonly #trust: Trust;
  readonly #trustAdvice: string;
  readonly #agents = new Map<string, Agent>();

  /**
   * @param caFile a PEM file with the trusted authorities, in place of Node's unless `isExtra`
   * @param trustAdvice what to do about a certificate of another authority
   */
  constructor(caFile?: string, { isExtra = false, trustAdvice = TRUST_ADVICE } = {}) {
    this.#trust = { ca: caFile === undefined ? undefined : readAuthorities(caFile), isExtra };
    this.#trustAdvice = trustAdvice;
  }

  /** Sends one request and never follows a redirect. Rejects with `NoAnswer`. */
  async send(base: URL, exchange: Exchange): Promise<Response> {
    const { method, route, headers, body, signal, onProgress } = exchange;
    const agent = this.#agent(base);
    const authorization = basic(base);
    const payload = body && Buffer.from(JSON.stringify(body));
    const options = {
      ...endpointOf(base),
      path: route ? base.pathname.replace(/\/+$/, '') + route : base.pathname + base.search,
      method,
      headers: {
        accept: 'application/json',
        ...(payload && { 'content-type': 'application/json', 'content-length': payload.length }),
        ...(authorization && { authorization }),
        ...headers,
      },
      agent,
      signal,
      // Node passes every option except `signal` on to the agent.
      connecting: signal,
      // Older versions of Bun open the connection themselves.
      ca: this.#trust.isExtra ? undefined : this.#trust.ca,
    };
    try {
      signal.throwIfAborted();
      // Many requests may share one signal, which Node would report as a leak.
      setMaxListeners(0, signal);
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        protocolOf(base).request(options, resolve).on('error', reject).end(payload);
      });
      const bytes = await readBody(response, onProgress);
      const text = new TextDecoder().decode(bytes);
      return {
        status: response.statusCode ?? 0,
        headers: response.headers,
        bytes,
        text,
        json: parseObject(text) ?? {},
        label: requestLabel(response.headers['x-request-id']),
      };
    } catch (error) {
      throw failure(error as NodeJS.ErrnoException, proxyFor(base, process.env), this.#trustAdvice);
    }
  }

  /** Closes all connections. Later requests open new ones. */
  close(): Promise<void> {
    this.#agents.forEach((agent) => agent.destroy());
    this.#agents.clear();
    return Promise.resolve();
  }

  #agent(target: URL): Agent {
    let agent = this.#agents.get(target.origin);
    if (!agent) {
      const proxy = proxyFor(target, process.env);
      agent = Object.assign(new (protocolOf(target).Agent)({ keepAlive: true, timeout: IDLE_MS }), {
        createConnection: (
          { connecting }: { connecting: AbortSignal },
          done: (error: Error | null, socket?: Socket) => void,
        ) => void connect(target, proxy, this.#trust, connecting).then((s) => done(null, s), done),
      });
      this.#agents.set(target.origin, agent);
    }
    return agent;
  }
}

/** Returns the end of a message about a time-out at `url`, which names its proxy, if any. */
export function wayTo(url: URL | string): string {
  const proxy = proxyFor(new URL(url), process.env);
  return proxy ? ` through the proxy ${proxy.host}` : '';
}

async function readBody(response: IncomingMessage, onProgress?: Progress): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of response as AsyncIterable<Uint8Array>) {
    length += chunk.length;
    if (length > MAX_RESPONSE_BYTES) {
      throw new NoAnswer(`its response is longer than ${MAX_RESPONSE_BYTES >> 20} MiB`);
    }
    chunks.push(chunk);
    onProgress?.(chunk.length);
  }
  return Buffer.concat(chunks);
}

function readAuthorities(file: string): string[] {
  const text = readFileSync(file, 'latin1').replaceAll('\0', '');
  const certificates = text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
  if (!certificates) throw new TypeError('the CA file must contain certificates in PEM format');
  return certificates.map((pem) => new X509Certificate(pem).toString());
}

function failure(error: NodeJS.ErrnoException, proxy: URL | undefined, trustAdvice: string): NoAnswer {
  if (error instanceof NoAnswer) return error;
  const { code = 'unknown', message } = error;
  // Only the phase shows that no byte was written. The other side can cause any error code.
  const mayHaveActed = !(error instanceof NotConnected);
  const hop = `the proxy ${proxy?.host}`;
  if (error instanceof NotConnected && error.proxyStatus) return refusal(hop, error.proxyStatus);
  const isAtProxy = error instanceof NotConnected && error.isAtProxy;
  if (isBadCertificate(error)) {
    const whose = isAtProxy ? `the TLS certificate of ${hop}` : 'its TLS certificate';
    const reason = `${whose} was rejected (${message}); check the URL, or ${trustAdvice}`;
    return new NoAnswer(reason, mayHaveActed, true);
  }
  if (isAtProxy) {
    return new NoAnswer(`can't connect to ${hop} (${code}); check https_proxy and http_proxy`, false);
  }
  const way = proxy ? ` through ${hop}` : '';
  const reason = mayHaveActed ? `the exchange${way} failed` : `can't connect${way}`;
  return new NoAnswer(`${reason} (${code})`, mayHaveActed);
}

function refusal(proxy: string, status: number): NoAnswer {
  if (status >= 500 || status === 408 || status === 429) {
    return new NoAnswer(`${proxy} could not connect to it (${status})`, false);
  }
  const reason =
    status === 407
      ? "wants a valid user and password (407); put them in the proxy's URL"
      : `refused to connect to it (${status}); have the proxy allow this host and port (an enclave's egress.allow), or add it to no_proxy`;
  return new NoAnswer(`${proxy} ${reason}`, false, true);
}
