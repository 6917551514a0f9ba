// 20,000 calls with random time-outs and cancellations leave nothing behind. `npm run soak` runs it.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { getEventListeners } from 'node:events';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { NovaKms, NovaKmsError } from 'nova-kms';
import { startDev } from './programs.js';

const CALLS = 20_000;
const WORKERS = 12;
const seed = process.env.NOVA_KMS_SEED ?? String(Date.now());

/** Returns a number from 0 to 1 that the seed and the names determine. */
function random(...names: unknown[]): number {
  return (
    createHash('sha256')
      .update([seed, ...names].join())
      .digest()
      .readUInt32BE() /
    2 ** 32
  );
}

/** Counts what the process holds, on Linux. */
function resources() {
  return {
    files: readdirSync('/proc/self/fd').length,
    threads: readdirSync('/proc/self/task').length,
    tasks: (process as unknown as { getActiveResourcesInfo(): string[] }).getActiveResourcesInfo()
      .length,
  };
}

/** Waits until idle connections have closed, or gives up after 30 seconds. */
async function settled(limit: ReturnType<typeof resources>) {
  const isWithin = (now: typeof limit) =>
    now.files <= limit.files && now.threads <= limit.threads && now.tasks <= limit.tasks;
  for (let tries = 0; tries < 300 && !isWithin(resources()); tries++) await pause(100);
  return isWithin(resources());
}

test(`time-outs and cancellations leak nothing (NOVA_KMS_SEED=${seed})`, async (t) => {
  const dev = await startDev(t);
  const [app] = dev.apps;
  const kms = NovaKms.configured({
    ...dev.env,
    NOVA_KMS_CLIENT_WALLET_KEY_FILE: app.wallet_key_file,
    NOVA_KMS_CLIENT_TEE_KEY_FILE: app.tee_key_file,
  });
  const clients = [
    kms,
    NovaKms.configured(dev.env),
    NovaKms.configured({ ...dev.env, NOVA_KMS_CLIENT_VIA: 'capsule' }),
  ];
  const keys = await Promise.all(clients.map((client) => client.derive('p')));
  const lasting = new AbortController().signal;
  const outcomes = { done: 0, failed: 0, cancelled: 0 };
  let limitMs = 100;

  const call = async (n: number) => {
    const client = clients[n % clients.length] ?? kms;
    const ms = 2 * limitMs * random(n, 'time');
    const cancel = new AbortController();
    const cancels = random(n, 'cancel') < 0.5;
    const timer = cancels ? setTimeout(() => cancel.abort(), ms) : undefined;
    const options = cancels ? { signal: cancel.signal } : { signal: lasting, timeoutMs: ms };
    try {
      if (random(n, 'write') < 0.2) await client.put(`soak/${n % 50}`, 'v', options);
      else assert.deepEqual(await client.derive('p', options), keys[0]);
      outcomes.done++;
      limitMs *= 0.99;
    } catch (error) {
      if (error !== cancel.signal.reason && !(error instanceof NovaKmsError)) throw error;
      outcomes[error instanceof NovaKmsError ? 'failed' : 'cancelled']++;
      // The limits stay near the calls' latency, where they hit every phase of a request.
      limitMs *= 1.01;
    } finally {
      clearTimeout(timer);
    }
  };
  const run = async (first: number, end: number) => {
    let next = first;
    const work = async () => {
      while (next < end) await call(next++);
    };
    await Promise.all(Array.from({ length: WORKERS }, work));
  };

  await run(0, 100);
  const early = resources();
  await run(100, CALLS);
  const busy = resources();

  const isClean = await settled(early);
  t.diagnostic(JSON.stringify({ outcomes, early, busy, idle: resources() }));
  assert.ok(isClean);
  // Each client keeps at most eight connections to the node, eight to the runtime and one to the chain.
  assert.ok(busy.files <= early.files + 17 * clients.length);
  assert.deepEqual(getEventListeners(lasting, 'abort'), []);
  assert.ok(Object.values(outcomes).every((count) => count > CALLS / 10));
  for (const client of clients) assert.deepEqual(await client.derive('p'), keys[0]);
});
