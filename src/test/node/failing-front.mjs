// A TLS front for TransportFailuresIT that breaks an exchange at a chosen phase. It runs in Node,
// because Java does not reveal the session keys that are needed to send an alert at any time.
//
//   node failing-front.mjs NODE_URL TRUSTED.p12 UNTRUSTED.p12 PASSWORD
//
// It listens on two ports, so that a client sees two nodes. Each line of standard input is a JSON
// object with the next plan: {phase, fault, form, method, isPermanent}. The answer has the URLs,
// and whether the previous plan's fault occurred.
import { createCipheriv, createDecipheriv, createHmac } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import * as http from 'node:http';
import * as net from 'node:net';
import { createInterface } from 'node:readline';
import { Duplex } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { createSecureContext, TLSSocket } from 'node:tls';

// RFC 8446, sections 5 and 6.
const ALERT = 21;
const APPLICATION_DATA = 23;
const FATAL_BAD_CERTIFICATE = [2, 42];
const HEADER_BYTES = 5;
const TAG_BYTES = 16;
const ALERT_RECORD_BYTES = HEADER_BYTES + FATAL_BAD_CERTIFICATE.length + 1 + TAG_BYTES;
const ALERT_HEADER = Buffer.of(APPLICATION_DATA, 3, 3, 0, ALERT_RECORD_BYTES - HEADER_BYTES);
const MAX_RECORDS = 1000;

const [nodeUrl, trustedFile, untrustedFile, passphrase] = process.argv.slice(2);
const [trusted, untrusted] = [trustedFile, untrustedFile].map((file) =>
  createSecureContext({
    pfx: readFileSync(file),
    passphrase,
    minVersion: 'TLSv1.3',
    ciphers: 'TLS_AES_128_GCM_SHA256',
  }),
);
const connections = new Set();
let plan = {};

/** Returns whether the planned fault is due at `phase`. Unless it is permanent, it occurs once. */
function isDue(phase) {
  if (plan.phase !== phase || (plan.hasOccurred && !plan.isPermanent)) return false;
  plan.hasOccurred = true;
  return true;
}

/** Encrypts an alert in place of `record`, whose sequence number is found by decrypting it. */
function alertInsteadOf(record, trafficSecret) {
  const expand = (label, length) =>
    createHmac('sha256', trafficSecret)
      .update(Buffer.of(0, length, `tls13 ${label}`.length))
      .update(`tls13 ${label}\0\x01`)
      .digest()
      .subarray(0, length);
  const [key, header] = [expand('key', 16), record.subarray(0, HEADER_BYTES)];
  for (let sequence = 0; sequence < MAX_RECORDS; sequence++) {
    const nonce = expand('iv', 12);
    nonce.writeUInt16BE(nonce.readUInt16BE(10) ^ sequence, 10);
    const opener = createDecipheriv('aes-128-gcm', key, nonce).setAAD(header);
    opener.setAuthTag(record.subarray(-TAG_BYTES)).update(record.subarray(HEADER_BYTES, -TAG_BYTES));
    try {
      opener.final();
    } catch {
      continue;
    }
    const sealer = createCipheriv('aes-128-gcm', key, nonce).setAAD(header);
    const alert = sealer.update(Buffer.of(...FATAL_BAD_CERTIFICATE, ALERT));
    return Buffer.concat([header, alert, sealer.final(), sealer.getAuthTag()]);
  }
  throw new Error('the record is not encrypted with the traffic secret');
}

/** Carries out the planned fault. `tls` is undefined before the handshake has ended. */
function fail(connection, tls) {
  const { socket } = connection;
  switch (plan.fault) {
    case 'CLOSE':
      return socket.end();
    case 'RESET':
      return socket.resetAndDestroy();
    case 'GARBAGE':
      return socket.end(Buffer.of(APPLICATION_DATA, 3, 3, 0, 32, ...Buffer.alloc(32)));
    case 'ALERT':
      if (!tls) return socket.end(Buffer.of(ALERT, 3, 3, 0, 2, ...FATAL_BAD_CERTIFICATE));
      connection.isAlerting = true;
      return tls.write(Buffer.from(FATAL_BAD_CERTIFICATE));
    case 'SILENCE':
      return undefined;
    default:
      return tls.end(
        `HTTP/1.1 ${plan.fault.slice('HTTP_'.length)} Front\r\nconnection: close\r\n` +
          'content-type: text/html\r\ncontent-length: 13\r\n\r\n<html></html>',
      );
  }
}

/** Returns the node's response, without the headers that belong to its connection. */
async function deliver({ method, url, headers }, body) {
  const sent = http.request(nodeUrl + url, { method, headers, agent: false }).end(body);
  const [response] = await once(sent, 'response');
  let content = await buffer(response);
  if (url === '/nonce' && plan.form === 'ENVELOPE') {
    content = Buffer.from(JSON.stringify({ ...JSON.parse(content), channels: undefined }));
  }
  const kept = Object.entries(response.headers).filter(([name]) => name.startsWith('x-kms'));
  return [response.statusCode, [...kept, ['content-length', content.length]], content];
}

async function relay(connection, request, response) {
  const { method, url, socket: tls } = request;
  // A list of keys is the read with which a client prepares a write.
  const isData = method === plan.method && url.startsWith('/kms/data') && !url.includes('limit=');
  const isCall = isData && url.includes('&channel=') === (plan.form === 'CHANNEL');
  const body = await buffer(request);
  // A read's second attempt may outlive its plan, and must not use up the next plan's fault.
  if (!connections.has(connection.socket)) return;
  if ((url === '/nonce' && isDue('NONCE')) || (isCall && isDue('REQUEST'))) {
    return fail(connection, tls);
  }
  // The node seals its refusal of a damaged write. That proves nothing about earlier attempts.
  const isDamaged = method === 'PUT' && plan.hasOccurred;
  const passed = isDamaged ? '{}'.padEnd(body.length) : body;
  const [status, headers, content] = await deliver(request, passed);
  if (!connections.has(connection.socket)) return;
  if (url.startsWith('/kms/channel') && isDue('OPENING')) return fail(connection, tls);
  const head = headers.map(([name, value]) => `${name}: ${value}\r\n`).join('');
  const whole = Buffer.from(`HTTP/1.1 ${status} Node\r\n${head}\r\n${content}`);
  const sentBefore = { DELIVERED: 0, RESPONSE_HEAD: 20, RESPONSE_BODY: whole.length - 20 };
  if (isCall && plan.phase in sentBefore && isDue(plan.phase)) {
    return tls.write(whole.subarray(0, sentBefore[plan.phase]), () => fail(connection, tls));
  }
  response.writeHead(status, headers.flat()).end(content);
}

async function accept(socket) {
  const connection = { socket };
  connections.add(socket.setNoDelay().on('error', () => {}));
  if (isDue('CONNECT')) return fail(connection);
  const hello = await new Promise((resolve) => socket.once('data', resolve));
  const isFailing = isDue('HANDSHAKE');
  if (isFailing && plan.fault !== 'UNTRUSTED') return fail(connection);
  const records = new Duplex({
    read() {},
    write(bytes, _, done) {
      // Session tickets may precede the record that is to become the alert.
      const last = bytes.subarray(-ALERT_RECORD_BYTES);
      if (connection.isAlerting && last.subarray(0, HEADER_BYTES).equals(ALERT_HEADER)) {
        socket.write(bytes.subarray(0, -ALERT_RECORD_BYTES));
        socket.end(alertInsteadOf(last, connection.trafficSecret));
      } else if (socket.writable) {
        socket.write(bytes);
      }
      done();
    },
    final: (done) => socket.end(done),
  });
  records.on('error', () => {}).push(hello);
  socket.on('data', (bytes) => records.push(bytes)).on('close', () => records.destroy());
  const secureContext = isFailing ? untrusted : trusted;
  const tls = new TLSSocket(records, { isServer: true, secureContext })
    .on('error', () => {})
    .on('keylog', (line) => {
      const [label, , secret] = line.toString().trim().split(' ');
      if (label === 'SERVER_TRAFFIC_SECRET_0') connection.trafficSecret = Buffer.from(secret, 'hex');
    });
  http
    .createServer({ keepAliveTimeout: 0 })
    .on('request', (...exchange) => relay(connection, ...exchange).catch(() => socket.destroy()))
    .emit('connection', tls);
}

async function listen() {
  const server = net.createServer(accept).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return `https://127.0.0.1:${server.address().port}`;
}

const urls = [await listen(), await listen()];
for await (const line of createInterface({ input: process.stdin })) {
  const hasOccurred = plan.hasOccurred === true;
  connections.forEach((socket) => socket.destroy());
  connections.clear();
  plan = JSON.parse(line);
  console.log(JSON.stringify({ urls, hasOccurred }));
}
process.exit();
