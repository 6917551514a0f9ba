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

test('an entry of no_proxy that ends in a dot covers its hosts', () => {
  for (const no_proxy of ['corp.example.', '.corp.example.', 'kms.corp.example.:443']) {
    const environment = { https_proxy: 'http://127.0.0.1:1', no_proxy };
    for (const url of ['https://kms.corp.example.', 'https://kms.corp.example']) {
      assert.equal(proxyFor(new URL(url), environment), undefined, `${no_proxy} for ${url}`);
    }
  }
});

test('a password that needs encoding is explained and not repeated', () => {
  for (const password of ['hunter2#x', 'hunter2/x', 'hunter2?x', '12#hunter2']) {
    const environment = { https_proxy: `http://me:${password}@127.0.0.1:1` };
    assert.throws(
      () => proxyFor(new URL('https://kms.invalid'), environment),
      (error: Error) => error.message.includes('%23') && !error.message.includes('hunter2'),
    );
  }
});
