// No way of building a client drops a pin, and no misspelled setting goes unnoticed.
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { NovaKms, Registry } from 'nova-kms';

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

for (const name of [
  PIN.toLowerCase(),
  'NOVA_KMS_CLIENT_Cluster_Key',
  'NOVA_KMS_CLIENT_CLUSTERKEY',
  'NOVA_KMS_CLIENT_CLUSTER_KEYS',
  'NOVA_KMS_CLIENT_CLUSTRE_KEY',
  'NOVA_KMS_CLIENTS_CLUSTER_KEY',
]) {
  test(`${name} is an error, and only a warning beside a pin`, (t) => {
    const warnings = environment(t, { [name]: KEY });
    for (const build of [...WAYS, () => NovaKms.capsule()])
      assert.throws(build, new RegExp(`TypeError: ${name} is not a setting.*${PIN}`));
    process.env[PIN] = KEY;
    WAYS.forEach((build) => build());
    assert.deepEqual(warnings(), [`${name} is not a setting and is ignored; did you mean ${PIN}?`]);
  });
}

test('an unknown variable gets one warning with the closest name and without its value', (t) => {
  const warnings = environment(t, {
    NOVA_KMS_CLIENT_WALLET_KEY: 'hunter2',
    NOVA_KMS_CLIENT_OLDER_NODES: 'true',
    NOVA_KMS_COMMAND: 'nova-kms',
  });
  WAYS.forEach((build) => build());
  assert.deepEqual(warnings(), [
    'NOVA_KMS_CLIENT_WALLET_KEY is not a setting and is ignored; did you mean NOVA_KMS_CLIENT_WALLET_KEY_FILE?',
  ]);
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
  environment(t, {});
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
  environment(t, {});
  const wrong = { ...NODES, NOVA_KMS_CLIENT_POST_QUANTUM: 'required' };

  assert.throws(() => NovaKms.configured(wrong), /POST_QUANTUM is not usable: it must be 'prefer'/);
  assert.throws(() => NovaKms.nodes(registry, { postQuantum: true as never }), /'postQuantum' must/);
  assert.throws(() => NovaKms.nodes(registry, { post_quantum: 'require' } as never), /rename it/);
  assert.throws(() => NovaKms.capsule({ postQuantum: 'require' } as never), /require needs/);
});
