// HTTP, bounded in what it reads. The caller's signal bounds the time.
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { unescape } from 'node:querystring';
import { Agent, ProxyAgent, type Dispatcher } from 'undici';
import { parseObject, type Json } from './json.js';

const MAX_RESPONSE_BYTES = 64 << 20;
const DIRECT = ['127.0.0.1', 'localhost', '[::1]'];
const NOT_CONNECTED =
  /^(ECONNREFUSED|ENOTFOUND|EAI_AGAIN|EHOSTUNREACH|ENETUNREACH|UND_ERR_CONNECT_TIMEOUT|ERR_SSL_WRONG_VERSION_NUMBER)$/;
const BAD_CERTIFICATE = /CERT|UNABLE_TO_VERIFY|UNABLE_TO_GET_ISSUER|INVALID_CA/;

/** No trustworthy response came from one server. */
export class NoAnswer extends Error {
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
  text: string;
  json: Json;
}

/** One request. `route` is appended to the base URL exactly as it is. */
export interface Exchange {
  method: string;
  route?: string;
  headers?: Record<string, string>;
  body?: object;
  signal: AbortSignal;
}

/** Parses an HTTP URL. The error does not repeat it, because it may contain an API key. */
export function readUrl(name: string, text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (!url || !['http:', 'https:'].includes(url.protocol)) {
    throw new TypeError(`${name} must be a URL that starts with http:// or https://`);
  }
  return url;
}

/** Connections that are kept and shared. Idle ones do not keep the process alive. */
export class Http {
  readonly #ca: string[] | undefined;
  readonly #agents = new Map<string, Dispatcher>();

  /** @param caFile a PEM file with the trusted authorities, in place of Node's */
  constructor(caFile?: string) {
    this.#ca = caFile === undefined ? undefined : readAuthorities(caFile);
  }

  /** Sends one request and never follows a redirect. Rejects with `NoAnswer`. */
  async send(base: URL, { method, route, headers, body, signal }: Exchange): Promise<Response> {
    const agent = this.#agent(base);
    const authorization = basic(base);
    try {
      signal.throwIfAborted();
      const response = await agent.request({
        origin: base.origin,
        path: route ? base.pathname.replace(/\/+$/, '') + route : base.pathname + base.search,
        method: method as Dispatcher.HttpMethod,
        headers: {
          accept: 'application/json',
          ...(body && { 'content-type': 'application/json' }),
          ...(authorization && { authorization }),
          ...headers,
        },
        body: body && JSON.stringify(body),
        // undici would otherwise resend a request by itself after a broken connection.
        idempotent: false,
        signal,
      });
      const text = await response.body.text();
      return {
        status: response.statusCode,
        headers: response.headers,
        text,
        json: parseObject(text) ?? {},
      };
    } catch (error) {
      throw failure(error as NodeJS.ErrnoException);
    }
  }

  /** Closes all connections. Later requests open new ones. */
  async close(): Promise<void> {
    const agents = [...this.#agents.values()];
    this.#agents.clear();
    await Promise.all(agents.map((agent) => agent.destroy()));
  }

  #agent(target: URL): Dispatcher {
    let agent = this.#agents.get(target.origin);
    if (!agent) {
      const proxy = proxyFor(target);
      const tls = { ca: this.#ca };
      const maxResponseSize = MAX_RESPONSE_BYTES;
      agent = proxy
        ? new ProxyAgent({
            uri: proxy.origin,
            token: basic(proxy),
            requestTls: tls,
            maxResponseSize,
          })
        : new Agent({ connect: tls, autoSelectFamily: true, maxResponseSize });
      this.#agents.set(target.origin, agent);
    }
    return agent;
  }
}

function readAuthorities(file: string): string[] {
  const text = readFileSync(file, 'latin1').replaceAll('\0', '');
  const certificates = text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
  if (!certificates) throw new TypeError('the CA file must contain certificates in PEM format');
  return certificates.map((pem) => new X509Certificate(pem).toString());
}

/** Returns the proxy that the environment names. It is an enclave's only way out. */
function proxyFor(target: URL): URL | undefined {
  const variable = (name: string) => (process.env[name] ?? process.env[name.toUpperCase()])?.trim();
  const proxy = variable(`${target.protocol.slice(0, -1)}_proxy`) || variable('all_proxy');
  const isExcepted = (variable('no_proxy') ?? '')
    .toLowerCase()
    .split(/[\s,]+/)
    .some((entry) => {
      const suffix = entry.replace(/^\*?\.?/, '.');
      return (
        entry === '*' ||
        (entry && [target.hostname, target.host].some((h) => `.${h}`.endsWith(suffix)))
      );
    });
  if (!proxy || isExcepted || DIRECT.includes(target.hostname)) return undefined;
  return readUrl('the proxy in the environment', proxy.includes('://') ? proxy : `http://${proxy}`);
}

function basic({ username, password }: URL): string | undefined {
  const credentials = Buffer.from(unescape(`${username}:${password}`));
  return username || password ? `Basic ${credentials.toString('base64')}` : undefined;
}

function failure({ code = 'unknown', message }: NodeJS.ErrnoException): NoAnswer {
  const proxyStatus = /^Proxy response \((\d+)\)/.exec(message)?.[1];
  if (proxyStatus === '407') {
    return new NoAnswer(
      "the proxy wants a valid user and password (407); put them in the proxy's URL",
      false,
      true,
    );
  }
  if (proxyStatus) {
    return new NoAnswer(
      "the proxy did not connect; an enclave's egress.allow must list this host",
      false,
    );
  }
  if (BAD_CERTIFICATE.test(code)) {
    const advice =
      "check the URL, or name the certificate authority with 'caFile' or NOVA_KMS_CLIENT_CA_FILE";
    return new NoAnswer(`its TLS certificate was rejected (${message}); ${advice}`, false, true);
  }
  return NOT_CONNECTED.test(code)
    ? new NoAnswer(`can't connect (${code})`, false)
    : new NoAnswer(`the exchange failed (${code})`);
}
