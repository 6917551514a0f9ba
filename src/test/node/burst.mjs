// Opens COUNT connections to a port of 127.0.0.1, then sends one GET on all of them at once, and prints
// how many got each status. A connection that ends without a response counts as "none".
//
//   node burst.mjs PORT PATH COUNT CA_FILE
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import tls from 'node:tls';

const [port, path, count, authority] = process.argv.slice(2);
const secureContext = tls.createSecureContext({ ca: readFileSync(authority) });
const CONCURRENT_HANDSHAKES = 100;
const sockets = [];
const statuses = [];

async function connect() {
  while (sockets.length < Number(count)) {
    const socket = tls.connect({ host: '127.0.0.1', port, servername: 'localhost', secureContext });
    sockets.push(socket);
    statuses.push(
      new Promise((resolve) => {
        socket.once('data', (head) => resolve(head.toString().split(' ')[1]));
        for (const end of ['close', 'error']) socket.on(end, () => resolve('none'));
      }),
    );
    await once(socket, 'secureConnect');
  }
}

await Promise.all(Array.from({ length: CONCURRENT_HANDSHAKES }, connect));
for (const socket of sockets) socket.write(`GET ${path} HTTP/1.1\r\nHost: localhost\r\n\r\n`);
const counts = {};
for (const status of await Promise.all(statuses)) counts[status] = (counts[status] ?? 0) + 1;
for (const socket of sockets) socket.destroy();
console.log(JSON.stringify(counts));
