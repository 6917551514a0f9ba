// Builds the way to the cluster from options and variables.
import { readFileSync } from 'node:fs';
import { Capsule } from './capsule.js';
import { Cluster } from './cluster.js';
import { listed, readNodeUrl, type Directory, type Node } from './directory.js';
import {
  address,
  generationOf,
  PIN,
  pinOf,
  POST_QUANTUM,
  postQuantumOf,
  PREFIX,
  requiredPinOf,
  unusable,
  Variables,
  type Environment,
  type PostQuantum,
} from './environment.js';
import { readUnsigned, type Hex } from './ethereum.js';
import { Fallback } from './fallback.js';
import { HeldGrant, type GrantSource } from './held-grant.js';
import { Http } from './http.js';
import { AppKeys, CAPSULE_URL, CapsuleKeys, type Keys } from './keys.js';
import { Registry } from './registry.js';
import type { Way } from './request.js';
import { resembles } from './spelling.js';
import { readUrl } from './urls.js';

const DURATION = /^P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?$/i;

/** How a client reaches the nodes and knows them. */
export interface ClusterOptions {
  /** This instance's keys. By default the Capsule runtime has them. */
  keys?: Keys;
  /** A PEM file with the nodes' certificate authority, if it is not a public one. */
  caFile?: string;
  /**
   * The address of a cluster key. Only nodes that it has certified are used. The default is
   * `NOVA_KMS_CLIENT_CLUSTER_KEY`. A `Registry` requires one, or `none` to trust its provider.
   */
  clusterKey?: string;
  /**
   * URLs of nodes to use while the `Registry` can't be read and has never been read. It requires a
   * cluster key. The default is `NOVA_KMS_CLIENT_FALLBACK_NODES`.
   */
  fallbackNodes?: readonly string[];
  /**
   * `require` calls no node without a post-quantum channel. `prefer` uses envelopes with such a
   * node, as native nodes need, and `off` with every node. The default is
   * `NOVA_KMS_CLIENT_POST_QUANTUM`, or else `require`. No option lifts that variable's `require`.
   */
  postQuantum?: PostQuantum;
  /** Makes the client act for the app that issued it. The default is `NOVA_KMS_CLIENT_GRANT_FILE`. */
  grant?: GrantSource;
}

/** Returns the way, the time limit and the generation that the variables describe. */
export function configuredWay(
  environment: Environment,
  options: Pick<ClusterOptions, 'grant'>,
): [way: Way, timeoutMs?: number, generation?: number] {
  const variables = new Variables(environment);
  const pin = pinOf({}, variables);
  const postQuantum = postQuantumOf({}, variables);
  const held = grantOf(options, variables);
  const timeoutMs = variables.optional('DEADLINE', duration);
  const via = variables.required('VIA', (text) => text.toLowerCase());
  const capsule = variables.optional('CAPSULE_URL', url) ?? CAPSULE_URL;
  if (via === 'capsule') {
    const trustsAbsence = variables.optional('TRUSTS_ABSENCE', boolean) ?? false;
    return [capsuleWay(capsule, trustsAbsence, pin, postQuantum, held, variables), timeoutMs];
  }
  if (via !== 'nodes') throw new TypeError(`${PREFIX}VIA must be 'nodes' or 'capsule'`);
  const http = variables.optional('CA_FILE', (path) => new Http(path)) ?? new Http();
  const registry = new Registry({
    address: variables.required('REGISTRY', address),
    kmsAppId: variables.required('KMS_APP_ID', (text) => readUnsigned('value', text)),
    rpcUrl: variables.required('RPC_URL', url),
    caFile: variables.optional('CA_FILE', (path) => path),
    trustsPublic: true,
  });
  const keys = keysOf(variables, capsule);
  const clusterKey = held ? pin : requiredPinOf({}, variables);
  const fallbacks = variables.optional('FALLBACK_NODES', urls);
  const directory = withFallback(registry, fallbacks, http, clusterKey ?? held?.current?.clusterKey);
  const cluster = new Cluster(directory, keys, http, clusterKey, postQuantum, held);
  return [cluster, timeoutMs, generationOf(variables)];
}

/** Returns the way that calls the nodes directly. */
export function clusterWay(nodes: readonly Node[] | Directory, options: ClusterOptions): Way {
  const { keys = new CapsuleKeys(), caFile, fallbackNodes } = options;
  const held = grantOf(options);
  const pin = nodes instanceof Registry && !held ? requiredPinOf(options) : pinOf(options);
  const postQuantum = postQuantumOf(options);
  const http = new Http(caFile);
  const given: unknown = fallbackNodes;
  if (given !== undefined && !(Array.isArray(given) && nodes instanceof Registry)) {
    throw new TypeError("'fallbackNodes' must be an array of URLs, and needs a Registry");
  }
  if (!(nodes instanceof Registry)) {
    return new Cluster('nodes' in nodes ? nodes : listed(nodes), keys, http, pin, postQuantum, held);
  }
  const fallbacks =
    fallbackNodes?.map((text) => readNodeUrl("each of 'fallbackNodes'", text)) ??
    new Variables(process.env).optional('FALLBACK_NODES', urls);
  const directory = withFallback(nodes, fallbacks, http, pin ?? held?.current?.clusterKey);
  return new Cluster(directory, keys, http, pin, postQuantum, held);
}

/** Returns the way through the Capsule runtime, unless a setting needs the client to choose nodes. */
export function capsuleWay(
  url: string,
  trustsAbsence: boolean,
  pin: Hex | undefined,
  postQuantum: PostQuantum | undefined,
  held: HeldGrant | undefined,
  variables = new Variables(process.env),
): Way {
  if (held) {
    throw new TypeError(
      `a grant, as in ${PREFIX}GRANT_FILE, needs ${PREFIX}VIA=nodes or NovaKms.nodes(), because the Capsule runtime calls the nodes as this instance's own app`,
    );
  }
  if (postQuantum === 'require') {
    throw new TypeError(
      `${POST_QUANTUM}=require needs ${PREFIX}VIA=nodes or NovaKms.nodes(), because the Capsule runtime has no post-quantum channels`,
    );
  }
  if (generationOf(variables)) {
    throw new TypeError(
      `${PREFIX}GENERATION must be 0 in Capsule mode, because the runtime has no other keys; for those, set ${PREFIX}VIA=nodes or use NovaKms.nodes()`,
    );
  }
  if (pin || variables.has('FALLBACK_NODES')) {
    throw new TypeError(
      `${pin ? PIN : `${PREFIX}FALLBACK_NODES`} needs ${PREFIX}VIA=nodes or NovaKms.nodes(), because in Capsule mode the runtime chooses the nodes`,
    );
  }
  return new Capsule(url, trustsAbsence);
}

/**
 * Returns a new client's grant: that of its options, or else of its variables. A misspelled option
 * is an error, because the client would act for its own app instead.
 */
export function grantOf(
  options: Pick<ClusterOptions, 'grant'>,
  variables = new Variables(process.env),
): HeldGrant | undefined {
  const misspelled = Object.keys(options).find(
    (name) => name !== 'grant' && (/grant/i.test(name) || resembles(name, 'grant')),
  );
  if (misspelled) throw new TypeError(`'${misspelled}' is not an option; rename it to 'grant'`);
  if (options.grant !== undefined) return new HeldGrant(options.grant);
  if (variables.isBlank('GRANT_FILE')) {
    throw new TypeError(`${PREFIX}GRANT_FILE is empty; to act as this instance's app, unset it`);
  }
  return variables.optional('GRANT_FILE', (path) => new HeldGrant(path));
}

function withFallback(
  registry: Registry,
  fallbacks: readonly string[] | undefined,
  http: Http,
  pin: Hex | undefined,
): Directory {
  if (!fallbacks?.length) return registry;
  if (!pin) {
    throw new TypeError(
      `${PREFIX}FALLBACK_NODES and 'fallbackNodes' need ${PIN} or 'clusterKey', because nothing else shows that those nodes belong to the cluster`,
    );
  }
  return new Fallback(registry, fallbacks, http, pin);
}

function keysOf(variables: Variables, capsule: string): Keys {
  if (!variables.has('WALLET_KEY_FILE') && !variables.has('TEE_KEY_FILE'))
    return new CapsuleKeys(capsule);
  const wallet = variables.required('WALLET_KEY_FILE', file);
  const tee = variables.required('TEE_KEY_FILE', file);
  try {
    return new AppKeys(wallet, tee);
  } catch (error) {
    const isWallet = (error as Error).message.startsWith('wallet');
    throw unusable(isWallet ? 'WALLET_KEY_FILE' : 'TEE_KEY_FILE', error);
  }
}

function urls(text: string): string[] {
  const entries = text.split(/[\s,"']+/).filter((entry) => entry !== '');
  return entries.map((entry) => readNodeUrl('each entry', entry));
}

function url(text: string): string {
  return readUrl('it', text).href;
}

function file(path: string): string {
  const data = readFileSync(path);
  // trim() also removes a byte order mark.
  return data.toString(data[0] === 0xff && data[1] === 0xfe ? 'utf16le' : 'utf8').trim();
}

function boolean(text: string): boolean {
  if (!/^(true|false)$/i.test(text)) throw new TypeError('it must be true or false');
  return text.toLowerCase() === 'true';
}

function duration(text: string): number {
  const parts = DURATION.exec(text);
  const seconds = [86_400, 3600, 60, 1].reduce(
    (sum, unit, i) => sum + unit * Number(parts?.[i + 1] ?? 0),
    0,
  );
  if (seconds <= 0) throw new TypeError('it must be a positive ISO 8601 duration such as PT30S');
  return 1000 * seconds;
}
