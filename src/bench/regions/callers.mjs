// Runs many callers of one app at one node, for run.py. Each line of input names a load, and each
// line of output reports one. Every caller has a client of its own.
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { Http } from '../../../clients/typescript/dist/http.js';
import { AppKeys, NovaKms } from '../../../clients/typescript/dist/index.js';

const SECRETS = 50;
const read = (name) => readFileSync(name, 'utf8').trim();
const node = JSON.parse(read(`node-${process.argv[2]}/identity.json`));
const instances = process.argv
  .slice(3)
  .map((name) => new AppKeys(read(`${name}/wallet.key`), read(`${name}/tee.key`)));
const nodes = [{ url: node.url, wallet: node.wallet, teePubkey: node.teePubkey }];
const clients = [];
let refusals = 0;

// The client retries a 429, so only its transport sees them all.
const send = Http.prototype.send;
Http.prototype.send = async function (...parameters) {
  const response = await send.apply(this, parameters);
  if (response.status === 429) refusals++;
  return response;
};

/** @type {Record<string, (kms: NovaKms, caller: number) => Promise<unknown>>} */
const calls = {
  derive: (kms) => kms.derive('first'),
  sign: (kms) => kms.sign('first', { message: 'text' }),
  fresh: (kms, caller) => kms.get(`secret/${caller % SECRETS}`),
  own: (kms, caller) => kms.get(`secret/${caller % SECRETS}`, { consistent: false }),
  put: (kms, caller) => kms.put(`caller/${caller}`, 'value'),
};

async function addClients(count) {
  while (clients.length < count) {
    const keys = instances[clients.length % instances.length];
    const kms = NovaKms.nodes(nodes, { keys, caFile: 'ca/ca.pem' });
    await (clients.length < SECRETS ? kms.put(`secret/${clients.length}`, 'v') : calls.derive(kms));
    clients.push(kms);
  }
}

async function run({ call, callers, times }) {
  await addClients(callers);
  refusals = 0;
  let succeeded = 0;
  const start = performance.now();
  const outcomes = await Promise.allSettled(
    clients.slice(0, callers).map(async (kms, caller) => {
      for (let done = 0; done < times; done++) {
        await calls[call](kms, caller + done);
        succeeded++;
      }
    }),
  );
  const failures = outcomes.filter((outcome) => outcome.status === 'rejected');
  if (failures.length > 0) console.error(failures[0].reason);
  const seconds = (performance.now() - start) / 1000;
  return { calls: succeeded, seconds, failed: failures.length, refusals };
}

for await (const line of createInterface({ input: process.stdin })) {
  console.log(JSON.stringify(await run(JSON.parse(line))));
}
await Promise.all(clients.map((kms) => kms.close()));
