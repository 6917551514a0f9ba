// A company's network for NetworkIT: fronts of a node and its provider, and two proxies.
// Arguments: the node's URL, the provider's URL, and a directory with front.key and front.pem.
// Each line of the input is a plan. The answer has the ports, and what happened since the last plan.
import { Buffer } from 'node:buffer';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import * as http from 'node:http';
import * as https from 'node:https';
import * as net from 'node:net';
import process from 'node:process';
import { createInterface } from 'node:readline';
import { buffer } from 'node:stream/consumers';
import { URL } from 'node:url';

const ADDRESS = '127.0.0.5';
const TLS_HANDSHAKE = 0x16;
const [node, provider, directory] = process.argv.slice(2);
const identity = {
  key: readFileSync(`${directory}/front.key`),
  cert: readFileSync(`${directory}/front.pem`),
};
const nothing = () => ({ proxied: 0, isExposed: false, requestIds: [] });
const ignore = () => {};

let plan = {};
let seen = nothing();

/** Returns a short text as the registry's contract encodes it. */
function abi(text) {
  const hex = Buffer.from(text).toString('hex');
  return text.length.toString(16).padStart(64, '0') + hex.padEnd(64, '0');
}

/** Passes a request on. The provider lists the node under the plan's URL. */
async function front(request, response) {
  const { pathname, search } = new URL(request.url, node);
  const isRpc = pathname === '/rpc';
  const { method, headers } = request;
  const target = isRpc ? new URL(provider) : new URL(pathname + search, node);
  const options = { method, headers: { ...headers, host: target.host }, agent: false };
  const [answer] = await once(request.pipe(http.request(target, options)), 'response');
  const body = (await buffer(answer)).toString();
  const sent = isRpc ? body.replaceAll(abi(node), abi(plan.node)) : body;
  if (!isRpc) seen.requestIds.push(answer.headers['x-request-id']);
  response.writeHead(answer.statusCode, answer.headers).end(sent);
}

function serve(request, response) {
  front(request, response).catch(() => response.destroy());
}

/** Returns the status with which the proxy answers, or 0 if it stays silent. */
function verdict({ headers }) {
  seen.proxied++;
  const password = `Basic ${Buffer.from('anna:made-up').toString('base64')}`;
  return plan.proxy === 407 && headers['proxy-authorization'] === password ? 200 : plan.proxy;
}

function forward(request, response) {
  const status = verdict(request);
  if (status === 200) serve(request, response);
  else if (status) response.writeHead(status).end('<h1>Access denied</h1>');
}

function tunnel(request, client) {
  client.on('error', ignore);
  const status = verdict(request);
  const port = Number(request.url.split(':').at(-1));
  if (status === 200 && [ports.http, ports.https].includes(port)) {
    const server = net.connect(port, ADDRESS).on('error', ignore);
    client.write('HTTP/1.1 200 OK\r\n\r\n');
    client.pipe(server).pipe(client);
  } else if (status) {
    const challenge = status === 407 ? 'Proxy-Authenticate: Basic realm="proxy"\r\n' : '';
    client.end(`HTTP/1.1 ${status} No\r\n${challenge}Content-Length: 0\r\n\r\n`);
  }
}

const secureProxy = https.createServer(identity, forward).on('connect', tunnel);

/** Notices a client that speaks plain HTTP to the proxy that expects TLS. */
function eavesdrop(socket) {
  socket.on('error', ignore).once('data', (first) => {
    if (first[0] !== TLS_HANDSHAKE) {
      seen.isExposed = true;
      socket.destroy();
      return;
    }
    const server = net.connect(secureProxy.address().port, ADDRESS).on('error', ignore);
    server.write(first);
    socket.pipe(server).pipe(socket);
  });
}

async function listen(server, address = ADDRESS) {
  await once(server.listen(0, address), 'listening');
  return server.address().port;
}

await listen(secureProxy);
const ports = {
  http: await listen(http.createServer(serve)),
  https: await listen(https.createServer(identity, serve)),
  ipv6: await listen(https.createServer(identity, serve), '::1').catch(() => 0),
  proxy: await listen(http.createServer(forward).on('connect', tunnel)),
  secureProxy: await listen(net.createServer(eavesdrop)),
};

for await (const line of createInterface({ input: process.stdin })) {
  process.stdout.write(`${JSON.stringify({ ports, ...seen })}\n`);
  [plan, seen] = [JSON.parse(line), nothing()];
}
process.exit(0);
