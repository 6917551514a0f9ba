// All clients choose the same proxy. Nothing here opens a connection.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { endpointOf } from '../dist/connections.js';
import { proxyFor } from '../dist/proxies.js';
import { vectors } from './programs.js';

test("each case of the clients' table has its proxy", () => {
  const { cases } = JSON.parse(vectors('proxies.json'));
  assert.ok(cases.length > 50);
  for (const { name, environment, url, proxy } of cases) {
    const chosen = proxyFor(new URL(url), environment);
    const origin = chosen && `${chosen.protocol}//${chosen.hostname}:${endpointOf(chosen).port}`;
    assert.equal(origin ?? null, proxy, name);
  }
});
