// The client among servers that fail: the Capsule runtime, providers, proxies and TLS.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { getEventListeners, once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test, type TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { AbiCoder, id, ZeroAddress, ZeroHash } from 'ethers';
import { AppKeys, NovaKms, Registry, Unavailable, Undecided } from 'nova-kms';
import { FakeKms } from 'nova-kms/testing';
import { Deadline } from '../dist/deadline.js';
import { serve, vectors } from './programs.js';

const keys = new AppKeys(
  '01'.repeat(32),
  JSON.parse(vectors('protocol.json')).envelope[0].sender_private_pkcs8,
);
const nodeAt = (url: string) => [
  { url, wallet: keys.address, teePubkey: Buffer.from(keys.publicKey).toString('hex') },
];
const HOUR = 3_600_000;

// From nova-enclave-capsule 1.8.1, the handlers of /v1/kms/kv/*.
const FOUND = [200, '{"found": true, "value": "dg=="}'] as const;
const NO_VALUE = [404, '{"found": false, "value": null}'] as const;
const NODE_SAID_404 = [400, 'KMS HTTP 404: {"code": "not_found", "message": ""}'] as const;

/** Returns a client of a runtime that has only these responses; a further request never ends. */
async function runtime(
  t: TestContext,
  trustsAbsence: boolean,
  ...responses: (readonly [number, string])[]
) {
  const url = await serve(t, (_, response) => {
    const next = responses.shift();
    if (next) response.writeHead(next[0]).end(next[1]);
  });
  return NovaKms.capsule({ url, trustsAbsence });
}

test("the runtime's report of a missing value counts only on request", async (t) => {
  await assert.rejects((await runtime(t, false, NO_VALUE)).get('k'), Undecided);
  assert.equal(await (await runtime(t, true, NO_VALUE)).get('k'), undefined);
  assert.equal(
    (await (await runtime(t, false, NO_VALUE, FOUND)).secret('k', { waitMs: HOUR })).text(),
    'v',
  );
});

test('a write that met a 404 is never a success, and is not repeated', async (t) => {
  await assert.rejects((await runtime(t, true, NODE_SAID_404)).put('k', 'v'), /no node confirmed/);
  await assert.rejects((await runtime(t, true, NODE_SAID_404, FOUND)).delete('k'), Undecided);
  await assert.rejects(
    (await runtime(t, true, [400, 'KMS HTTP 504: late'])).put('k', 'v'),
    /504.*may still take effect/,
  );
});

test("a write is repeated after the runtime's 503 only if no node was asked", async (t) => {
  for (const text of ['operation timed out', 'error sending request for url (https://registry/)']) {
    await assert.rejects((await runtime(t, true, [503, text])).put('k', 'v'), /may still take/);
  }
  const notReady = [503, 'registry discovery failed'] as const;
  const kms = await runtime(t, true, notReady, [200, '{"success": true}']);
  await assert.doesNotReject(kms.put('k', 'v'));
});

test('what the runtime cannot do is refused without a request', async (t) => {
  const kms = await runtime(t, true);
  for (const call of [
    () => kms.put('a b', 'v'),
    () => kms.get('a/../b'),
    () => kms.keys(),
    () => kms.put('k', 'v', { ifAbsent: true }),
    () => kms.account('k'),
    () => kms.derive('p', { policy: { policy: 1, callers: { min_version: 1 } } }),
  ]) {
    await assert.rejects(call, {
      name: 'Refused',
      code: 'unsupported',
      message: /NOVA_KMS_CLIENT_VIA=nodes.*provider.*egress\.allow/,
    });
  }
});

test('an empty value is refused for certain, also by the emulator of release 1.1.0', async (t) => {
  for (const text of ['KMS KV value cannot be empty', 'value must not be empty']) {
    await assert.rejects((await runtime(t, true, [400, text])).put('k', ''), {
      name: 'Refused',
      message: /^(?!.*may still)/,
    });
  }
});

test('calls to a silent server end at their time limit or when the client closes', async (t) => {
  const kms = await runtime(t, true);
  const burst = (timeoutMs: number, error: RegExp) =>
    Promise.all(
      Array.from({ length: 20 }, () => assert.rejects(kms.get('k', { timeoutMs }), error)),
    );
  await burst(50, /in time|time-out/);
  await Promise.all([burst(HOUR, /closed/), kms.close()]);
});

test('a signal ends every kind of call with its reason, and keeps no listener', async (t) => {
  const url = await serve(t, () => {});
  const registry = new Registry({ address: ZeroAddress, kmsAppId: 1, rpcUrl: url });
  const reason = new Error('the user left');
  const warn = t.mock.method(process, 'emitWarning');
  for (const kms of [
    NovaKms.nodes(nodeAt(url), { keys }),
    NovaKms.nodes(registry, { keys, clusterKey: 'none' }),
    NovaKms.nodes(registry, { keys, clusterKey: ZeroAddress, fallbackNodes: [url] }),
    NovaKms.capsule({ url }),
  ]) {
    const controller = new AbortController();
    const options = { signal: controller.signal, timeoutMs: HOUR };
    const calls = () =>
      [
        ...Array.from({ length: 12 }, () => kms.derive('p', options)),
        kms.putMany({ a: '1', b: '2' }, options),
        kms.secret('s', { ...options, waitMs: HOUR }),
        kms.encrypt('data', { ...options, generation: 0 }),
      ].map((call) => assert.rejects(call, (error) => error === reason));
    const waiting = calls();
    await setImmediate();
    controller.abort(reason);
    await Promise.all([...waiting, ...calls()]);
    assert.deepEqual(getEventListeners(controller.signal, 'abort'), []);
  }
  assert.equal(warn.mock.callCount(), 0);
});

test("an account outlives its lookup's signal, and a controller is not a signal", async () => {
  const kms = new FakeKms();
  const controller = new AbortController();
  const account = await kms.account('k', { signal: controller.signal });
  controller.abort();
  await assert.doesNotReject(account.signMessage({ message: 'a' }));
  await assert.rejects(kms.put('k', 'v', { signal: controller.signal }), { name: 'AbortError' });
  assert.equal(await kms.get('k'), undefined);
  await assert.rejects(kms.get('k', { signal: controller as never }), /must be an AbortSignal/);
});

test(
  'a failed read of the registry leaves no other request waiting',
  { timeout: 60_000 },
  async (t) => {
    const closed: Promise<unknown>[] = [];
    const wallets = AbiCoder.defaultAbiCoder().encode(['address[]'], [[ZeroAddress, keys.address]]);
    let requests = 0;
    const rpcUrl = await serve(t, (_, response) => {
      if (++requests === 1) response.end(JSON.stringify({ result: wallets }));
      else if (requests === 2) closed.push(once(response, 'close'));
      else response.writeHead(503).end();
    });
    const registry = new Registry({ address: ZeroAddress, kmsAppId: 1, rpcUrl });
    assert.ok((await registry.tryNodes(new Deadline(HOUR))) instanceof Unavailable);
    assert.equal((await Promise.all(closed)).length, 1);
  },
);

test('certificates are checked, also through a proxy, and a missing authority is named', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'nova-kms-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const make =
    'req -x509 -newkey ed25519 -nodes -keyout key -out cert -subj /CN=test -addext subjectAltName=IP:127.0.0.1,DNS:kms.invalid';
  execFileSync('openssl', make.split(' '), { cwd: folder, stdio: 'ignore' });
  const [key, cert = ''] = ['key', 'cert'].map((name) => readFileSync(join(folder, name), 'utf8'));
  const url = await serve(
    t,
    (request, response) =>
      response.writeHead(request.url === '/nonce' ? 200 : 403).end('{"nonce": "n", "channels": "c"}'),
    createSecureServer({ key, cert }),
  );
  const nodes = nodeAt(url.replace('http', 'https'));
  const caFile = join(folder, 'ca.pem');
  writeFileSync(caFile, `\ufeff${cert.replaceAll('\n', '\r\n')}`);

  await assert.rejects(
    NovaKms.nodes(nodes, { keys, timeoutMs: HOUR }).get('k'),
    /self.signed certificate.*caFile/,
  );
  await assert.rejects(NovaKms.nodes(nodes, { keys, caFile }).get('k'), { code: 'forbidden' });

  const tunnels: unknown[] = [];
  const proxy = createServer().on('connect', (request, socket) => {
    tunnels.push(request.url);
    const node = connect(Number(new URL(url).port), '127.0.0.1');
    t.after(() => node.destroy());
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    socket.pipe(node).pipe(socket);
  });
  const before = process.env;
  t.after(() => (process.env = before));
  process.env = { https_proxy: await serve(t, () => {}, proxy) };
  const through = (host: string) => NovaKms.nodes(nodeAt(`https://${host}`), { keys, caFile });

  await assert.rejects(through('kms.invalid').get('k'), { code: 'forbidden' });
  assert.deepEqual(tunnels, ['kms.invalid:443']);
  await assert.rejects(through('other.invalid').get('k'), /certificate was rejected.*altnames/);
});

test('a response that is cut off or too long is not accepted', async (t) => {
  const url = await serve(t, (request, response) => {
    if (request.url?.endsWith('put')) return response.end(Buffer.alloc((64 << 20) + 1));
    response.writeHead(200, { 'content-length': 99 });
    response.write('{"success": true}', () => response.destroy());
  });
  const kms = NovaKms.capsule({ url });

  await assert.rejects(kms.put('k', 'v'), /longer than 64 MiB.*may still take effect/);
  await assert.rejects(kms.delete('k'), /exchange failed.*may still take effect/);
});

test('the proxy gets its password, and a 407 is named', async (t) => {
  let received;
  const proxy = createServer().on('connect', (request, socket) => {
    received = request.headers['proxy-authorization'];
    socket.end('HTTP/1.1 407 No\r\n\r\n');
  });
  const before = process.env;
  t.after(() => (process.env = before));
  process.env = { https_proxy: (await serve(t, () => {}, proxy)).replace('//', '//me:p%40ss@') };

  await assert.rejects(
    NovaKms.nodes(nodeAt('https://kms.invalid'), { keys, timeoutMs: HOUR }).get('k'),
    /user and password/,
  );
  assert.equal(received, `Basic ${Buffer.from('me:p@ss').toString('base64')}`);
});

test("an error hides the provider's API key", async (t) => {
  const url = await serve(t, (_, response) => response.writeHead(401).end());
  const registry = new Registry({
    address: ZeroAddress,
    kmsAppId: 1,
    rpcUrl: `${url.replace('//', '//u:APIKEY@')}/APIKEY?k=APIKEY`,
  });
  await assert.rejects(
    NovaKms.nodes(registry, { keys, clusterKey: 'none', timeoutMs: 500 }).get('k'),
    (error: Error) =>
      error instanceof Unavailable &&
      error.message.includes(url) &&
      !error.message.includes('APIKEY'),
  );
});

test('an older registry lists only the instances that may serve', async (t) => {
  const good = [1, 1, 1, ZeroAddress, 'https://good', keys.publicKey, keys.address, true, 0, 0];
  const faults: [number, unknown][] = [
    [1, 2],
    [2, 2],
    [4, 'ftp://host'],
    [5, '0x00'],
    [7, false],
    [8, 1],
  ];
  const instances = [
    good,
    ...faults.map(([field, value]) => good.map((old, i) => (i === field ? value : old))),
  ];
  const calls: Record<string, (last: number) => [string, unknown]> = {
    'getApp(uint256)': () => [
      '(uint,address,bytes32,address,string,uint,uint,uint8)',
      [1, ZeroAddress, ZeroHash, ZeroAddress, '', 2, 0, 0],
    ],
    'getInstancesForVersion(uint256,uint256)': (version) => [
      'uint[]',
      [...instances.keys()].filter((i) => instances[i]?.[2] === version),
    ],
    'getInstance(uint256)': (i) => [
      '(uint,uint,uint,address,string,bytes,address,bool,uint8,uint)',
      instances[i],
    ],
    'getVersion(uint256,uint256)': (v) => [
      '(uint,string,bytes32,string,string,string,string,uint8)',
      [v, '', ZeroHash, '', '', '', '', v],
    ],
  };
  const rpcUrl = await serve(t, async (request, response) => {
    const data: string = JSON.parse(await text(request)).params[0].data;
    const [type, value] =
      Object.entries(calls).find(([name]) => data.startsWith(id(name).slice(0, 10)))?.[1](
        parseInt(data.slice(-8), 16),
      ) ?? [];
    response.end(
      JSON.stringify(
        type
          ? { result: AbiCoder.defaultAbiCoder().encode([type], [value]) }
          : { error: { message: 'execution reverted' } },
      ),
    );
  });

  const found = await new Registry({ address: ZeroAddress, kmsAppId: 1, rpcUrl }).nodes(
    new Deadline(60_000),
    0,
  );
  assert.deepEqual(found, nodeAt('https://good'));
});

test('a wrong setting is named and not shown', () => {
  const good = {
    VIA: ' "nodes"\r',
    CLUSTER_KEY: 'none',
    RPC_URL: 'http://127.0.0.1:1',
    REGISTRY: ZeroAddress,
    KMS_APP_ID: '1',
  };
  const wrong = {
    VIA: 'peers',
    RPC_URL: 'host/APIKEY',
    REGISTRY: '0x12',
    KMS_APP_ID: '',
    DEADLINE: '30',
    CA_FILE: 'APIKEY',
    WALLET_KEY_FILE: 'APIKEY',
  };
  for (const [name, value] of Object.entries(wrong)) {
    const environment = Object.entries({ ...good, [name]: value }).map(([key, text]) => [
      `NOVA_KMS_CLIENT_${key}`,
      text,
    ]);
    assert.throws(
      () => NovaKms.configured(Object.fromEntries(environment)),
      new RegExp(`NOVA_KMS_CLIENT_${name}(?!.*APIKEY)`),
    );
  }
});
