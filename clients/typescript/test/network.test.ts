// Which authorities a provider and a proxy may have, and which of a proxy's failures are retried.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { Http } from '../dist/http.js';
import { serve } from './programs.js';

const NODE = 'https://kms.invalid';
const GET = { method: 'GET', route: '/nonce', signal: new AbortController().signal } as const;

/** Returns the file of a new certificate for loopback, and a server that has it. */
function selfSigned(t: TestContext, name: string) {
  const folder = mkdtempSync(join(tmpdir(), 'nova-kms-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const make = `req -x509 -newkey ed25519 -nodes -keyout key -out cert -subj /CN=${name} -addext subjectAltName=IP:127.0.0.1`;
  execFileSync('openssl', make.split(' '), { cwd: folder, stdio: 'ignore' });
  const [key, cert] = ['key', 'cert'].map((file) => readFileSync(join(folder, file)));
  return { file: join(folder, 'cert'), server: createSecureServer({ key, cert }) };
}

/** Serves over TLS, and returns the variables of a process that trusts the server in one way. */
async function trusted(t: TestContext, isPublic: boolean) {
  const [own, other] = [selfSigned(t, 'own'), selfSigned(t, 'other')];
  const url = (await serve(t, () => {}, own.server)).replace('http', 'https');
  const [usual, extra] = isPublic ? [own, other] : [other, own];
  const env = { NODE_EXTRA_CA_CERTS: usual.file, NOVA_KMS_CLIENT_CA_FILE: extra.file };
  return { url, env, server: own.server };
}

/** Returns whether `arrival` comes before the program ends. Node reads its authorities only once. */
function reaches(t: TestContext, arrival: Promise<unknown>, code: string, env: NodeJS.ProcessEnv) {
  const cwd = new URL('..', import.meta.url);
  const options = ['--input-type=module', '--eval', code];
  const child = spawn(process.execPath, options, { cwd, env, stdio: 'ignore' });
  t.after(() => child.kill());
  return Promise.race([arrival.then(() => true), once(child, 'exit').then(() => false)]);
}

async function useProxy(t: TestContext, scheme: string, proxy: Server): Promise<void> {
  const before = process.env;
  t.after(() => (process.env = before));
  process.env = { https_proxy: (await serve(t, () => {}, proxy)).replace('http', scheme) };
}

for (const isPublic of [false, true]) {
  const authority = isPublic ? 'a public authority beside a CA file' : "the CA file's authority";

  test(`a provider may have ${authority}`, async (t) => {
    const { url, env, server } = await trusted(t, isPublic);
    const code = "import { NovaKms } from 'nova-kms'; await NovaKms.configured().get('k');";
    const settings = {
      NOVA_KMS_CLIENT_VIA: 'nodes',
      NOVA_KMS_CLIENT_CLUSTER_KEY: 'none',
      NOVA_KMS_CLIENT_RPC_URL: url,
      NOVA_KMS_CLIENT_REGISTRY: `0x${'00'.repeat(20)}`,
      NOVA_KMS_CLIENT_KMS_APP_ID: '1',
      NOVA_KMS_CLIENT_DEADLINE: 'PT120S',
    };

    assert.ok(await reaches(t, once(server, 'request'), code, { ...env, ...settings }));
  });

  test(`a proxy may have ${authority}`, async (t) => {
    const { url, env, server } = await trusted(t, isPublic);
    server.on('connect', (_, socket) => socket.destroy());
    const code = `import { Http } from './dist/http.js';
      const get = { method: 'GET', signal: new AbortController().signal };
      await new Http(process.env.NOVA_KMS_CLIENT_CA_FILE).send(new URL('${NODE}'), get);`;

    assert.ok(await reaches(t, once(server, 'connect'), code, { ...env, https_proxy: url }));
  });
}

test("a proxy's rejected certificate is not blamed on the node", async (t) => {
  await useProxy(t, 'https', selfSigned(t, 'proxy').server);

  await assert.rejects(new Http().send(new URL(NODE), GET), {
    message: /^the TLS certificate of the proxy 127/,
    isPermanent: true,
  });
});

for (const [status, isPermanent] of [
  [403, true],
  [429, false],
  [503, false],
] as const) {
  test(`a proxy's ${status} is ${isPermanent ? 'permanent' : 'temporary'}`, async (t) => {
    const caFile = selfSigned(t, 'node').file;
    let tunnels = 0;
    const proxy = createServer().on('connect', (_, socket) => {
      tunnels++;
      socket.end(`HTTP/1.1 ${status} No\r\n\r\n`);
    });
    await useProxy(t, 'http', proxy);

    await assert.rejects(new Http(caFile).send(new URL(NODE), GET), {
      message: /^the proxy 127/,
      isPermanent,
    });
    assert.equal(tunnels, 1);
  });
}
