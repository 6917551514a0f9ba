// Checks that a key belongs to an app. This needs the chain or a pin, and no identity.
import { Deadline } from './deadline.js';
import type { Node } from './directory.js';
import { InvalidProof, Unavailable } from './errors.js';
import {
  addressOf,
  checksummed,
  fromHex,
  messageHash,
  prefixed,
  readAddress,
  readUnsigned,
  recover,
  toHex,
  type Hex,
} from './ethereum.js';
import { readGeneration } from './generations.js';
import { Http } from './http.js';
import { isObject, parseObject, readText, type Json } from './json.js';
import { checkOptions } from './options.js';
import { CLUSTER_KEY_ROUTE } from './pin.js';
import { Policy } from './policy.js';
import type { Registry } from './registry.js';
import { mapLimited } from './slots.js';
import { typedDataDigest, wireTypedData } from './typed-data.js';

const ZERO_HASH = toHex(new Uint8Array(32));
const APP_KEY = {
  appId: 'uint256',
  name: 'string',
  algorithm: 'string',
  publicKey: 'bytes',
  policyHash: 'bytes32',
  generation: 'uint32',
};
const ENDORSED = ['chain_id', 'kms_registry', 'master_secret_hash', 'signer', 'latest_generation'];
const MS_PER_NODE = 10_000;

/** A key that the cluster has certified. */
export interface VerifiedKey {
  appId: bigint;
  name: string;
  algorithm: string;
  publicKey: Hex;
  /** The checksummed Ethereum address of a secp256k1 key. */
  address?: Hex;
  /** The hash of the key's policy. It is undefined only if the key has no policy. */
  policyHash?: Hex;
  /** That policy, if the proof includes it. */
  policy?: Policy;
  /** The generation of the master secret that the key comes from. */
  generation: number;
}

export interface VerifyOptions {
  /** The app that you expect. Every app can get proofs, so do not take it from the proof. */
  appId: bigint | number | string;
  /** The address of the only signer to accept, whatever the registry's owner lists. */
  clusterKey?: string;
  /** The oldest generation to accept. The default is the latest, since a thief may have the others. */
  minGeneration?: number;
  /** A PEM file with the nodes' certificate authority, if it is not a public one. */
  caFile?: string;
  timeoutMs?: number;
  signal?: AbortSignal;
}

/**
 * Checks a published key proof against the cluster's current members, a pin, or both.
 *
 * @param proof `PublicKey.proof`, or its JSON text
 * @param registry names the cluster that you trust. A majority of its members must endorse the
 *   proof's signer. Without it, `clusterKey` and `minGeneration` are required, and nothing is asked,
 *   so a rotation goes unnoticed.
 * @throws InvalidProof if the proof is false, too old, or not from this cluster and app
 * @throws Unavailable if the chain or too many members did not respond; the proof may be true
 */
export async function verifyKeyProof(
  proof: unknown,
  registry: Pick<Registry, 'clusterState'> | undefined,
  options: VerifyOptions,
): Promise<VerifiedKey> {
  checkOptions(options, 'appId', 'caFile', 'clusterKey', 'minGeneration');
  if (options?.appId === undefined) {
    throw new TypeError('pass the option appId, with the id of the app that you expect');
  }
  const appId = readUnsigned('appId', options.appId);
  const { caFile, clusterKey, minGeneration, timeoutMs = 30_000 } = options;
  if (minGeneration !== undefined) readGeneration('minGeneration', minGeneration);
  const pin = clusterKey === undefined ? undefined : readAddress('clusterKey', clusterKey);
  if (!registry && (!pin || minGeneration === undefined)) {
    throw new TypeError('without a registry, both clusterKey and minGeneration are required');
  }
  const deadline = new Deadline(timeoutMs, undefined, options.signal);
  let claim;
  try {
    claim = readClaim(typeof proof === 'string' ? parseObject(proof.trim()) : proof);
  } catch (error) {
    throw error instanceof TypeError
      ? new InvalidProof(`the proof is invalid: ${error.message}`)
      : error;
  }
  const { key, signer } = claim;
  if (key.appId !== appId) {
    throw new InvalidProof(`the proof is for app ${key.appId}, not ${appId}`);
  }
  if (pin && signer !== pin) {
    throw new InvalidProof(
      `the proof is signed by ${signer}, not by the pinned cluster key ${pin}; after a rotation, get the new cluster key from a source that you trust`,
    );
  }
  if (minGeneration !== undefined && key.generation < minGeneration) {
    throw tooOld(key.generation, minGeneration);
  }
  if (registry) {
    const votes = await collectVotes(registry, claim, caFile, deadline);
    requireMajority(votes, key.generation, minGeneration === undefined);
  }
  return key;
}

/** Returns one vote for each member, whether or not it can be asked. */
async function collectVotes(
  registry: Pick<Registry, 'clusterState'>,
  { chainId, kmsRegistry, signer }: ReturnType<typeof readClaim>,
  caFile: string | undefined,
  deadline: Deadline,
): Promise<Vote[]> {
  const state = await registry.clusterState(kmsRegistry, deadline);
  if (chainId !== state.chainId)
    throw new InvalidProof(`the proof is for chain ${chainId}, not ${state.chainId}`);
  if (state.masterSecretHash === ZERO_HASH) {
    throw new Unavailable(
      `the proof's registry ${kmsRegistry} has no master secret hash; if a rotation is in progress, try again afterwards`,
    );
  }
  // The endorsed text names the proof's KMSRegistry, so a majority also vouches for that address.
  const expected = { cluster: `${chainId}:${kmsRegistry}`, hash: state.masterSecretHash, signer };
  const http = new Http(caFile);
  const votes = await mapLimited(state.members, (node) =>
    vote(http, node, expected, deadline),
  ).finally(() => http.close());
  const unreachable = state.unreachable ?? [];
  return [
    ...votes,
    ...unreachable.map((wallet) => `${wallet}: its registered URL or key is invalid`),
  ];
}

/** Checks that most members endorse the proof's signer and accept the key's generation. */
function requireMajority(votes: Vote[], generation: number, onlyLatest: boolean): void {
  if (votes.length === 0) throw new Unavailable('the registry lists no member of the cluster');
  const endorsed = votes.filter((vote) => typeof vote === 'number');
  const objecting = endorsed.filter((n) => n < generation || (onlyLatest && n > generation));
  const count = endorsed.length - objecting.length;
  if (2 * count > votes.length) return;
  const silent = votes.filter((vote) => typeof vote === 'string');
  const message = `only ${count} of ${votes.length} members endorse the proof's signer`;
  if (2 * (count + silent.length) > votes.length) {
    throw new Unavailable([message, ...silent].join('; '));
  }
  if (objecting.length === 0) {
    throw new InvalidProof(`${message}; after a rotation, the app must publish a new proof`);
  }
  const latest = Math.max(...objecting);
  throw generation > latest
    ? new InvalidProof(`the key has generation ${generation}, but the latest is ${latest}`)
    : tooOld(generation, latest);
}

function tooOld(generation: number, least: number): InvalidProof {
  return new InvalidProof(
    `the key has generation ${generation}, but at least ${least} is required; pass a lower minGeneration to accept an older generation that was not compromised`,
  );
}

/** Returns the digest that the cluster signs for a response of `/kms/public-key`. */
export function proofDigest(response: Json, chainId: bigint, verifyingContract: Hex): Uint8Array {
  return typedDataDigest(
    wireTypedData({
      types: { AppKey: Object.entries(APP_KEY).map(([name, type]) => ({ name, type })) },
      domain: { name: 'Nova KMS', version: '1', chainId, verifyingContract },
      message: {
        appId: response.app_id,
        name: response.key,
        algorithm: response.algorithm,
        publicKey: prefixed(response.public_key),
        policyHash: response.policy_hash ?? ZERO_HASH,
        generation: response.generation ?? 0,
      },
    }),
  );
}

/** Checks everything that needs no network. Unsigned members must agree with signed ones. */
function readClaim(response: unknown) {
  if (!isObject(response) || !isObject(response.proof))
    throw new TypeError("it must be an object with a member 'proof'");
  for (const optional of ['generation', 'address', 'policy_hash', 'policy']) {
    if (response[optional] === null) throw new TypeError(`'${optional}' must not be null`);
  }
  const { proof } = response;
  const chainId = readUnsigned('chain_id', proof.chain_id);
  const kmsRegistry = readAddress('kms_registry', proof.kms_registry);
  const signer = readAddress('signer', proof.signer);
  if (recover(proofDigest(response, chainId, kmsRegistry), proof.signature) !== signer) {
    throw new TypeError('its signature does not match its contents');
  }
  const publicKey = fromHex('public_key', response.public_key);
  const address = response.algorithm === 'secp256k1' ? addressOf(publicKey) : undefined;
  if ('address' in response && readAddress('address', response.address) !== address) {
    throw new TypeError('its address does not belong to its public key');
  }
  const policyHash = toHex(fromHex('policy_hash', response.policy_hash ?? ZERO_HASH));
  const policy = 'policy' in response ? new Policy(response.policy as object) : undefined;
  if (policy && policy.hash !== policyHash)
    throw new TypeError('its policy does not have the certified hash');
  const key: VerifiedKey = {
    appId: readUnsigned('app_id', response.app_id),
    name: readText('key', response.key),
    algorithm: readText('algorithm', response.algorithm),
    publicKey: toHex(publicKey),
    address: address && checksummed(address),
    policyHash: policyHash === ZERO_HASH ? undefined : policyHash,
    policy,
    generation: Number(readUnsigned('generation', response.generation ?? 0)),
  };
  return { key, chainId, kmsRegistry, signer };
}

/** A member's latest generation if it endorses the signer, false if not, or why that is unknown. */
type Vote = number | false | string;

async function vote(
  http: Http,
  node: Node,
  expected: { cluster: string; hash: Hex; signer: Hex },
  deadline: Deadline,
): Promise<Vote> {
  try {
    const route = CLUSTER_KEY_ROUTE;
    const { status, json } = await deadline
      .atMost(MS_PER_NODE)
      .run((signal) => http.send(new URL(node.url), { method: 'GET', route, signal }));
    const said = ENDORSED.map((name) => String(json[name]).toLowerCase());
    const text = ['NovaKMS:ClusterKey', ...said].join(':');
    if (recover(messageHash(text), json.signature) !== node.wallet) {
      return `${node.url}: status ${status} without a signed endorsement`;
    }
    const [chainId, kmsRegistry, hash, signer, latest] = said;
    if (`${chainId}:${kmsRegistry}` !== expected.cluster) return false;
    if (hash !== expected.hash) {
      return `${node.url}: its master secret hash is not the chain's, as during a rotation`;
    }
    return signer === expected.signer && Number(readUnsigned('latest_generation', latest));
  } catch (error) {
    return `${node.url}: ${(error as Error).message}`;
  }
}
