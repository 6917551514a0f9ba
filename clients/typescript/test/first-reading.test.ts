// A client that starts during an outage of its provider uses the whole time of its call.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ZeroAddress } from 'ethers';
import { Registry, Unavailable } from 'nova-kms';
import { ChainProvider } from '../dist/chain-provider.js';
import { Deadline } from '../dist/deadline.js';

for (const timeoutMs of [5000, 10_000, 30_000]) {
  test(`the provider is asked again in the last second of ${timeoutMs} ms`, async (t) => {
    let now = 0;
    const askedAt = new Set<number>();
    t.mock.method(performance, 'now', () => now);
    t.mock.method(Math, 'random', () => 1);
    t.mock.method(Deadline.prototype, 'sleep', (ms: number) => Promise.resolve(void (now += ms)));
    t.mock.method(ChainProvider.prototype, 'call', () => {
      askedAt.add(now);
      return Promise.resolve({ status: 503, json: {} });
    });
    const registry = new Registry({ address: ZeroAddress, kmsAppId: 1, rpcUrl: 'http://127.0.0.1:9' });

    await assert.rejects(registry.nodes(new Deadline(timeoutMs), Infinity), Unavailable);

    assert.ok(Math.max(...askedAt) >= timeoutMs - 1000, [...askedAt].join());
    assert.ok(askedAt.size <= 10, [...askedAt].join());
  });
}
