// No way of building a client drops a pin, and no misspelled setting goes unnoticed.
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { NovaKms, Registry } from 'nova-kms';
import { vectors } from './programs.js';

const PIN = 'NOVA_KMS_CLIENT_CLUSTER_KEY';
const KEY = `0x${'11'.repeat(20)}`;
const URL = 'http://127.0.0.1:1';
const NODES = {
  NOVA_KMS_CLIENT_VIA: 'nodes',
  NOVA_KMS_CLIENT_RPC_URL: URL,
  NOVA_KMS_CLIENT_REGISTRY: KEY,
  NOVA_KMS_CLIENT_KMS_APP_ID: '1',
};
const registry = new Registry({ address: KEY, kmsAppId: 1, rpcUrl: URL });
const WAYS = [
  () => NovaKms.configured(),
  () => NovaKms.configured(NODES),
  () => NovaKms.nodes(registry),
];

/** Replaces the environment until the test ends, and returns the warnings so far. */
function environment(t: TestContext, variables: Record<string, string>): () => string[] {
  const before = process.env;
  t.after(() => (process.env = before));
  process.env = { ...NODES, ...variables };
  const { mock } = t.mock.method(process, 'emitWarning', () => {});
  return () => mock.calls.map((call) => String(call.arguments[0]));
}

const NAMES: { accepted: string[]; reported: string[]; refused: Record<string, string> } = JSON.parse(
  vectors('setting-names.json'),
);

for (const [name, meant] of Object.entries(NAMES.refused)) {
  test(`${name} stops every way of building a client`, (t) => {
    environment(t, { [PIN]: KEY, [name]: 'hunter2' });
    const message = `'${name}' is not a setting; rename it to ${meant}, or remove it`;
    for (const build of [...WAYS, () => NovaKms.capsule()]) assert.throws(build, { message });
  });
}

test('only other unknown names get a warning, once and without their values', (t) => {
  // A blank file of a grant is an error of its own.
  const accepted = NAMES.accepted.filter((name) => !name.endsWith('_GRANT_FILE'));
  const blank = Object.fromEntries(accepted.map((name) => [name, '']));
  const unknown = Object.fromEntries(NAMES.reported.map((name) => [name, 'hunter2']));
  const warnings = environment(t, { ...blank, ...unknown, ...NODES, [PIN]: KEY });
  WAYS.forEach((build) => build());
  assert.deepEqual(
    warnings(),
    NAMES.reported.map((name) => `${name} is not a setting and is ignored`),
  );
});

test('a registry needs a provider', () => {
  assert.throws(() => new Registry({ address: KEY, kmsAppId: 1, rpcUrl: undefined }), /rpcUrl must be/);
});

test('nodes from the registry need a pin or none', (t) => {
  environment(t, {});
  for (const build of WAYS) assert.throws(build, /CLUSTER_KEY is not set.*nova-kms app-env.*'none'/);
  NovaKms.nodes(registry, { clusterKey: 'none' });
  process.env[PIN] = ' "None"\r';
  for (const build of [...WAYS, () => NovaKms.capsule()]) build();
});

test('none never lifts a pin', (t) => {
  environment(t, { [PIN]: 'none' });
  // Only a pinned client accepts fallback nodes.
  NovaKms.nodes(registry, { clusterKey: KEY, fallbackNodes: [URL] });
  assert.throws(() => NovaKms.nodes(registry, { cluster_key: KEY } as object), /'clusterKey'/);
  process.env[PIN] = KEY;
  assert.throws(() => NovaKms.nodes(registry, { clusterKey: 'none' }), /keep one/);
});

test("a development node's key is a pin, which Capsule mode ignores", (t) => {
  environment(t, { NOVA_KMS_DEV_CLUSTER_KEY: KEY });
  NovaKms.capsule();
  NovaKms.configured();
  NovaKms.nodes(registry, { fallbackNodes: [URL] });
});

test('Capsule mode refuses a pin from any source', (t) => {
  environment(t, {});
  assert.throws(() => NovaKms.capsule({ clusterKey: KEY } as object), /runtime chooses the nodes/);
  process.env[PIN] = KEY;
  assert.throws(() => NovaKms.capsule(), /runtime chooses the nodes/);
  assert.throws(() => NovaKms.configured({ NOVA_KMS_CLIENT_VIA: 'capsule' }), /runtime chooses/);
});

test('a misspelled option and a second pin are errors', (t) => {
  environment(t, {});
  assert.throws(() => NovaKms.nodes(registry, { cluster_key: KEY } as object), /'clusterKey'/);
  process.env[PIN] = KEY;
  NovaKms.nodes(registry, { clusterKey: KEY });
  const clusterKey = `0x${'22'.repeat(20)}`;
  assert.throws(() => NovaKms.nodes(registry, { clusterKey }), /pinned to 0x2222.*keep one/);
});

test('fallback nodes need a pin, a registry and valid URLs', (t) => {
  environment(t, { [PIN]: 'none' });
  assert.throws(() => NovaKms.nodes(registry, { fallbackNodes: [URL] }), new RegExp(`need ${PIN}`));
  process.env.NOVA_KMS_CLIENT_FALLBACK_NODES = URL;
  assert.throws(() => NovaKms.configured(), new RegExp(`need ${PIN}`));
  assert.throws(() => NovaKms.nodes(registry), new RegExp(`need ${PIN}`));
  assert.throws(() => NovaKms.capsule(), /FALLBACK_NODES needs NOVA_KMS_CLIENT_VIA=nodes/);
  process.env[PIN] = KEY;
  assert.throws(() => NovaKms.nodes([], { fallbackNodes: [URL] }), /needs a Registry/);
  assert.throws(() => NovaKms.nodes(registry, { fallbackNodes: URL as never }), /an array of URLs/);
  process.env.NOVA_KMS_CLIENT_FALLBACK_NODES = `${URL},node2`;
  assert.throws(
    () => NovaKms.configured(),
    /FALLBACK_NODES is not usable: each entry must be a URL/,
  );
});

test('no way of building a client lifts the requirement of channels', (t) => {
  environment(t, { NOVA_KMS_CLIENT_POST_QUANTUM: ' "Require"\r' });
  const capsule = { NOVA_KMS_CLIENT_VIA: 'capsule', NOVA_KMS_CLIENT_POST_QUANTUM: 'off' };

  assert.throws(() => NovaKms.capsule(), /POST_QUANTUM=require needs .*no post-quantum channels/);
  assert.throws(() => NovaKms.configured(capsule), /POST_QUANTUM=require needs/);
});

test('an unknown value or a misspelled option for channels is an error', (t) => {
  environment(t, { [PIN]: KEY });
  const wrong = { ...NODES, NOVA_KMS_CLIENT_POST_QUANTUM: 'required' };

  assert.throws(() => NovaKms.configured(wrong), /POST_QUANTUM is not usable: it must be 'prefer'/);
  assert.throws(() => NovaKms.nodes(registry, { postQuantum: true as never }), /'postQuantum' must/);
  assert.throws(() => NovaKms.nodes(registry, { post_quantum: 'require' } as never), /rename it/);
  assert.throws(() => NovaKms.capsule({ postQuantum: 'require' } as never), /require needs/);
});
