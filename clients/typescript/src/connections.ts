// Opens connections, directly or through the proxy that the environment names.
import { once } from 'node:events';
import * as http from 'node:http';
import * as https from 'node:https';
import * as net from 'node:net';
import { unescape } from 'node:querystring';
import * as tls from 'node:tls';

const CONNECT_MS = 10_000;
// An alert is the server's complaint, and says nothing about its own certificate.
const BAD_CERTIFICATE = /^(?!.*ALERT).*(CERT|UNABLE_TO_VERIFY|UNABLE_TO_GET_ISSUER|INVALID_CA)/;

/** Authorities that replace the runtime's, unless they are extra. For a proxy they always are. */
export interface Trust {
  ca?: string[];
  isExtra: boolean;
}

/** A connection could not be opened, so the server has received no request. */
export class NotConnected extends Error {
  /**
   * @param isAtProxy whether the proxy opened no tunnel
   * @param proxyStatus the status with which it refused one
   */
  constructor(
    message: string,
    readonly code = 'unknown',
    readonly isAtProxy = false,
    readonly proxyStatus?: number,
  ) {
    super(message);
  }
}

/** Returns whether this side has rejected a TLS certificate. */
export function isBadCertificate({ code = '' }: { code?: string }): boolean {
  return BAD_CERTIFICATE.test(code);
}

/** Returns the module that speaks a URL's protocol. */
export function protocolOf(url: URL): Pick<typeof http, 'Agent' | 'request'> {
  return url.protocol === 'https:' ? https : http;
}

/** Returns a URL's host and port as sockets take them. */
export function endpointOf({ hostname, port, protocol }: URL): { host: string; port: number } {
  const host = hostname.replace(/^\[|\]$/g, '');
  return { host, port: Number(port || (protocol === 'https:' ? 443 : 80)) };
}

/** Returns the header value for a URL's user and password, if it has them. */
export function basic({ username, password }: URL): string | undefined {
  const credentials = Buffer.from(unescape(`${username}:${password}`));
  return username || password ? `Basic ${credentials.toString('base64')}` : undefined;
}

/**
 * Returns a connection that is ready for a request, or rejects with `NotConnected`.
 *
 * @param signal ends the attempt. It has no effect on the result, which other calls may reuse
 */
export function connect(
  target: URL,
  proxy: URL | undefined,
  trust: Trust,
  signal: AbortSignal,
): Promise<net.Socket> {
  return trusting(trust, (ca) => open(target, proxy, ca, trust, signal));
}

/**
 * Node can't add to its own authorities, which its options and variables choose. So extra ones get
 * a second attempt.
 */
function trusting(
  { ca, isExtra }: Trust,
  attempt: (ca: string[] | undefined) => Promise<net.Socket>,
): Promise<net.Socket> {
  if (!ca || !isExtra) return attempt(ca);
  return attempt(undefined).catch((error: Error & { code?: string }) => {
    if (!isBadCertificate(error)) throw error;
    return attempt(ca);
  });
}

async function open(
  target: URL,
  proxy: URL | undefined,
  ca: string[] | undefined,
  trust: Trust,
  signal: AbortSignal,
): Promise<net.Socket> {
  const attempt = new AbortController();
  const stop = () => attempt.abort();
  const timer = setTimeout(stop, CONNECT_MS);
  signal.addEventListener('abort', stop);
  const { host, port } = endpointOf(target);
  let socket: net.Socket | undefined;
  try {
    if (proxy) {
      socket = await trusting({ ...trust, isExtra: true }, (proxyCa) =>
        tunnel(proxy, `${target.hostname}:${port}`, proxyCa, attempt.signal),
      );
    } else {
      socket = net.connect({ host, port, autoSelectFamily: true });
      await once(socket, 'connect', { signal: attempt.signal });
    }
    socket.setNoDelay(true);
    if (target.protocol === 'https:') {
      socket = tls.connect({ socket, host, servername: net.isIP(host) ? undefined : host, ca });
      await once(socket, 'secureConnect', { signal: attempt.signal });
    }
    return socket;
  } catch (error) {
    socket?.on('error', () => {}).destroy();
    if (error instanceof NotConnected) throw error;
    const { message, code } = error as NodeJS.ErrnoException;
    throw new NotConnected(message, attempt.signal.aborted ? 'ETIMEDOUT' : code, !socket);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', stop);
  }
}

function tunnel(
  proxy: URL,
  authority: string,
  ca: string[] | undefined,
  signal: AbortSignal,
): Promise<net.Socket> {
  const { host, port } = endpointOf(proxy);
  const authorization = basic(proxy);
  const options = {
    host,
    port,
    // The certificate of an HTTPS proxy names the proxy, and not the host in the header.
    servername: net.isIP(host) ? '' : host,
    method: 'CONNECT',
    path: authority,
    headers: { host: authority, ...(authorization && { 'proxy-authorization': authorization }) },
    agent: false,
    autoSelectFamily: true,
    ca,
    signal,
  };
  return new Promise((resolve, reject) => {
    protocolOf(proxy)
      .request(options)
      .on('connect', ({ statusCode }, socket) => {
        if (statusCode === 200) return resolve(socket);
        socket.destroy();
        reject(new NotConnected('the proxy refused the tunnel', undefined, true, statusCode));
      })
      .on('error', reject)
      .end();
  });
}
