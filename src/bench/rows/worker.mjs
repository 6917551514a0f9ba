// Performs the calls that run.py names, with the TypeScript client.
import { randomBytes } from 'node:crypto';
import { createInterface } from 'node:readline';
import { NovaKms, op } from '../../../clients/typescript/dist/index.js';

const kms = NovaKms.configured();
const ids = Array.from({ length: 1000 }, (_, i) => `rows/${i}`);
const paths = ids.map(() => `nova-kms/encrypt/v2/${randomBytes(32).toString('hex')}`);
/** @type {Record<string, () => Promise<unknown>>} */
const calls = {};
for (const [keys, names] of Object.entries({ plain: [], erasable: ids })) {
  const toRow = (data, i) => ({ data, associatedData: ids[i], erasableKey: names[i] });
  const plain = ids.map(() => new Uint8Array(100)).map(toRow);
  const sealed = (await kms.encryptMany(plain)).map(toRow);
  calls[`encrypt ${keys}`] = () => kms.encryptMany(plain);
  calls[`decrypt ${keys}`] = () => kms.decryptMany(sealed);
  calls[`batch ${keys}`] = async () => {
    const reads = names.map((name) => op.get(`nova-kms/erasable/${name}`, { consistent: true }));
    for (const result of await kms.batch([...reads, ...paths.map((path) => op.derive(path))])) {
      if (result instanceof Error) throw result;
    }
  };
}
console.log('ready');
for await (const line of createInterface({ input: process.stdin })) {
  const [start, cpu] = [performance.now(), process.cpuUsage()];
  await calls[line]();
  const { user, system } = process.cpuUsage(cpu);
  console.log(JSON.stringify([performance.now() - start, (user + system) / 1000]));
}
