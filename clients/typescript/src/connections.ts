// Opens connections, directly or through the proxy that the environment names.
import { once } from 'node:events';
import * as http from 'node:http';
import * as https from 'node:https';
import * as net from 'node:net';
import { unescape } from 'node:querystring';
import * as tls from 'node:tls';

const CONNECT_MS = 10_000;

/** A connection could not be opened, so the server has received no request. */
export class NotConnected extends Error {
  /** @param proxyStatus the status with which a proxy refused the tunnel */
  constructor(
    message: string,
    readonly code = 'unknown',
    readonly proxyStatus?: number,
  ) {
    super(message);
  }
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
 * @param ca the trusted authorities, in place of the runtime's
 * @param signal ends the attempt. It has no effect on the result, which other calls may reuse
 */
export async function connect(
  target: URL,
  proxy: URL | undefined,
  ca: string[] | undefined,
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
      socket = await tunnel(proxy, `${target.hostname}:${port}`, attempt.signal);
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
    throw new NotConnected(message, attempt.signal.aborted ? 'ETIMEDOUT' : code);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', stop);
  }
}

function tunnel(proxy: URL, authority: string, signal: AbortSignal): Promise<net.Socket> {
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
    signal,
  };
  return new Promise((resolve, reject) => {
    protocolOf(proxy)
      .request(options)
      .on('connect', ({ statusCode }, socket) => {
        if (statusCode === 200) return resolve(socket);
        socket.destroy();
        reject(new NotConnected('the proxy refused the tunnel', undefined, statusCode));
      })
      .on('error', reject)
      .end();
  });
}
