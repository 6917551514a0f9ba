// Compares the client's CPU time per call in a burst with that of eight calls at once. Set the
// NOVA_KMS_CLIENT_* variables, run `npm run build`, then: node benchmark.mjs [CALLS]
import console from 'node:console';
import { performance } from 'node:perf_hooks';
import process from 'node:process';
import { NovaKms } from './dist/index.js';

const STEADY = 8;
const WARM_UP = 500;
const CALLS = Number(process.argv[2] ?? 2000);

/** Prints and returns the CPU milliseconds per call. A failed call sets the exit status. */
async function measure(calls, atOnce) {
  const kms = NovaKms.configured();
  const [cpu, start] = [process.cpuUsage(), performance.now()];
  let failures = 0;
  const work = async (_, first) => {
    for (let number = first; number < calls; number += atOnce) {
      await kms.derive(`burst/${number}`, { timeoutMs: 120_000 }).catch(() => failures++);
    }
  };
  await Promise.all(Array.from({ length: atOnce }, work));
  const { user, system } = process.cpuUsage(cpu);
  const perCall = (user + system) / 1000 / calls;
  const seconds = ((performance.now() - start) / 1000).toFixed(1);
  console.log(
    `${calls} calls, ${atOnce} at once: ${perCall.toFixed(2)} ms of CPU per call, ${seconds} s in all, ${failures} failed`,
  );
  if (failures > 0) process.exitCode = 1;
  await kms.close();
  return perCall;
}

await measure(WARM_UP, STEADY);
const steady = await measure(CALLS, STEADY);
const burst = await measure(CALLS, CALLS);
console.log(`CPU per call, burst against steady: ${(burst / steady).toFixed(2)}`);
