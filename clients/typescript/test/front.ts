// A proxy in front of a real server. It holds no key, like the host that terminates TLS.
import { request as send, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { AppKeys } from 'nova-kms';
import { serve, type Dev } from './programs.js';

export interface Asked {
  method: string;
  url: string;
  headers: IncomingHttpHeaders;
  body: string;
}

export interface Told {
  status: number;
  headers?: IncomingHttpHeaders;
  body: string;
}

/** Returns the response to a request, or undefined to cut the connection. */
export type Conduct = (
  asked: Asked,
  pass: (asked: Asked) => Promise<Told>,
) => Promise<Told | undefined> | Told | undefined;

/** Serves until the test ends, and returns its URL. */
export function front(t: TestContext, target: string, conduct: Conduct): Promise<string> {
  const pass = async ({ method, url, headers, body }: Asked): Promise<Told> => {
    const sized = { ...headers, 'content-length': Buffer.byteLength(body) };
    const answer = await new Promise<IncomingMessage>((resolve, reject) =>
      send(target + url, { method, headers: sized }, resolve)
        .on('error', reject)
        .end(body),
    );
    return { status: answer.statusCode ?? 502, headers: answer.headers, body: await text(answer) };
  };
  return serve(t, async (request, response) => {
    const { method = '', url = '', headers } = request;
    const told = await text(request)
      .then((body) => conduct({ method, url, headers, body }, pass))
      .catch(() => undefined);
    if (!told) return void response.destroy();
    response.writeHead(told.status, told.headers).end(told.body);
  });
}

/** Returns a refusal without a seal. */
export function plain(status: number, code: string): Told {
  return { status, body: JSON.stringify({ code, message: 'from the front' }) };
}

/** Returns the keys of the development node's first app. */
export function keysOf({ apps: [app] }: Dev): AppKeys {
  return new AppKeys(app.wallet_private_key, app.tee_private_key);
}

/** Returns the address of the development node's cluster key. */
export async function clusterKeyOf(dev: Dev): Promise<string> {
  const response = await fetch(`${dev.url}/.well-known/cluster-key`);
  return ((await response.json()) as { signer: string }).signer;
}
