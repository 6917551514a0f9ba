// Plays this client for the conformance kit (docs/reference/conformance.md). Run `npm run build` first.
// With --registry, the client finds the nodes on the chain.
import { Buffer } from 'node:buffer';
import process from 'node:process';
import { createInterface } from 'node:readline';
import * as nova from './dist/index.js';

const ERRORS = [
  [nova.Undecided, 'undecided'],
  [nova.NotReplicated, 'not_replicated'],
  [nova.Conflict, 'conflict'],
  [nova.StorageFull, 'storage_full'],
  [nova.SecretNotSet, 'not_found'],
  [nova.KeyErased, 'key_erased'],
  [nova.KeyMissing, 'key_missing'],
  [nova.KeyDisabled, 'key_disabled'],
  [nova.GenerationRetired, 'generation_retired'],
  [nova.InvalidCiphertext, 'invalid_ciphertext'],
  [nova.PolicyDenied, 'policy_denied'],
  [nova.NotGranted, 'not_granted'],
  [nova.GrantRefused, 'grant_refused'],
  [nova.Refused, 'refused'],
  [nova.Unavailable, 'unavailable'],
];
const NOT_FOUND = { error: 'not_found', message: 'the key has no value' };

const encode = (bytes) => Buffer.from(bytes).toString('base64');
const decode = (text) => Buffer.from(text, 'base64');

function connect(ask) {
  if (ask.mode === 'capsule')
    return nova.NovaKms.capsule({ url: ask.capsuleUrl, trustsAbsence: ask.trustsAbsence });
  if (ask.mode === 'configured') return nova.NovaKms.configured();
  const keys = new nova.AppKeys(ask.app.walletPrivateKey, ask.app.teePrivateKeyPkcs8);
  const nodes = process.argv.includes('--registry')
    ? new nova.Registry({
        address: ask.novaAppRegistry,
        kmsAppId: ask.kmsAppId,
        rpcUrl: ask.rpcUrl,
      })
    : ask.nodes;
  const grant = ask.grant && new nova.Grant(ask.grant);
  return nova.NovaKms.nodes(nodes, { keys, grant, clusterKey: 'none', postQuantum: ask.post_quantum });
}

async function perform(kms, ask) {
  const policy = ask.policy && new nova.Policy(ask.policy);
  const {
    context,
    length,
    generation,
    consistent,
    algorithm,
    if_absent: ifAbsent,
    if_version: ifVersion,
  } = ask;
  // The rest of the time is for the way back.
  const options = {
    context,
    length,
    generation,
    consistent,
    algorithm,
    ifAbsent,
    ifVersion,
    policy,
    associatedData: ask.associated_data,
    erasableKey: ask.erasable_key,
    timeoutMs: 0.8 * ask.deadline_ms,
  };
  switch (ask.do) {
    case 'derive':
    case 'derive_generation':
      return { key: encode(await kms.derive(ask.path, options)) };
    case 'get': {
      const value = await kms.get(ask.key, options);
      return value ? { value: encode(value), version: value.version } : NOT_FOUND;
    }
    case 'put':
      return { version: (await kms.put(ask.key, decode(ask.value), options)).version };
    case 'delete':
      return (await kms.delete(ask.key, options)) ? {} : NOT_FOUND;
    case 'keys':
      return { keys: await kms.keys('', options) };
    case 'list': {
      const keys = [];
      for await (const key of kms.iterKeys(ask.prefix, options)) keys.push(key);
      return { keys };
    }
    case 'public_key':
      return {
        public_key: (await kms.publicKey(ask.key, options)).publicKey.slice(2),
        policy_hash: policy?.hash,
      };
    case 'sign':
      return {
        signature: (await kms.sign(ask.key, { message: ask.message }, options)).signature,
        policy_hash: policy?.hash,
      };
    case 'issue_grant': {
      const terms = { holder: ask.holder, allow: ask.allow, validMs: 1000 * ask.valid_seconds };
      return { grant: await kms.issueGrant(ask.name, { ...options, ...terms }) };
    }
    case 'secret':
      return { value: encode(await kms.secret(ask.name, options)) };
    case 'get_many': {
      const found = [...(await kms.getMany(ask.keys, options))];
      return {
        values: Object.fromEntries(found.map(([key, value]) => [key, value && encode(value)])),
      };
    }
    case 'put_many':
      await kms.putMany(
        new Map(Object.entries(ask.values).map(([key, value]) => [key, decode(value)])),
        options,
      );
      return {};
    case 'encrypt':
    case 'decrypt':
      return {
        value: encode(await kms[ask.do](decode(ask.value), options)),
        policy_hash: policy?.hash,
      };
    case 'create_erasable_key':
      await kms.createErasableKey(ask.name, options);
      return {};
    case 'erase_key':
      await kms.eraseKey(ask.name, options);
      return {};
    default:
      return { error: 'unsupported', message: 'this client has no such call' };
  }
}

function failure(error) {
  const known = ERRORS.find(([kind]) => error instanceof kind);
  if (!known) throw error;
  return { error: known[1], message: error.message, request_id: error.requestId };
}

let kms;
for await (const line of createInterface({ input: process.stdin })) {
  const ask = JSON.parse(line);
  if (ask.do === 'connect') {
    await kms?.close();
    kms = connect(ask);
  }
  const connected = { mode: ask.mode, grant: 'grant' in ask };
  const answer = ask.do === 'connect' ? connected : await perform(kms, ask).catch(failure);
  process.stdout.write(`${JSON.stringify(answer)}\n`);
}
await kms?.close();
