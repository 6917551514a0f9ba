// The conformance kit's adapter for client.mjs (docs/reference/conformance.md). Copied into a folder with
// client.mjs and its two packages:
//
//   mvn -q -Pconformance -Dclient='node /path/to/conformance.mjs'

import { createInterface } from 'node:readline';
import { NovaKms, Refused } from './client.mjs';

const base64 = (bytes) => bytes.toString('base64');
const condition = ({ if_absent, if_version }) => JSON.parse(JSON.stringify({ if_absent, if_version }));
const NOT_FOUND = { error: 'not_found', message: 'there is no value' };

const calls = {
  derive: async (kms, { path, context, length }) => ({ key: base64(await kms.derive(path, context, length)) }),
  get: async (kms, { key, consistent = false }) => {
    const found = await kms.read(key, { consistent });
    return found ? { value: base64(found.value), version: found.version } : NOT_FOUND;
  },
  put: async (kms, ask) => {
    await kms.put(ask.key, Buffer.from(ask.value, 'base64'), 0, condition(ask));
    return {};
  },
  delete: async (kms, ask) => ((await kms.delete(ask.key, condition(ask))) ? {} : NOT_FOUND),
  keys: async (kms) => ({ keys: await kms.keys() }),
  sign: async (kms, { key, algorithm, message }) => ({
    signature: (await kms.sign(key, { algorithm, message })).signature,
  }),
};

/** What a caller has to know of a failure: which it is, and nothing that was not proven. */
function failure(e) {
  const names = ['undecided', 'not_replicated', 'conflict', 'storage_full'];
  if (!(e instanceof Refused && e.isSealed)) return 'unavailable';
  if (names.includes(e.code)) return e.code;
  return [400, 413].includes(e.status) ? 'refused' : 'unavailable';
}

let kms;
for await (const line of createInterface({ input: process.stdin })) {
  const ask = JSON.parse(line);
  let answer = {};
  try {
    if (ask.do === 'connect') {
      kms = new NovaKms(ask.nodes, ask.app);
    } else if (calls[ask.do]) {
      kms.deadlineMs = ask.deadline_ms;
      answer = await calls[ask.do](kms, ask);
    } else {
      answer = { error: 'unsupported' };
    }
  } catch (e) {
    answer = { error: failure(e), message: e.message };
  }
  console.log(JSON.stringify(answer));
}
