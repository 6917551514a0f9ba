import { Abi } from './abi.js';
import { brand } from './brands.js';
import { TimeUp, type Deadline } from './deadline.js';
import { areSame, readNode, rotated, type Directory, type Node } from './directory.js';
import { InvalidProof, Unavailable } from './errors.js';
import {
  callData,
  readAddress,
  readBytes,
  readUnsigned,
  toHex,
  word,
  type Hex,
} from './ethereum.js';
import { Http, NoAnswer, wayTo } from './http.js';
import { isObject, optionalText } from './json.js';
import { RATE_LIMITED, ChainProvider } from './chain-provider.js';
import { mapLimited, Slots } from './slots.js';
import { readUrl } from './urls.js';

const HELIOS_URL = 'http://127.0.0.1:18545';
const MAX_AGE_MS = 300_000;
const PAUSE_MS = 1000;
const MAX_VERSIONS = 100_000n;

// Positions of the fields in the registry's structs.
const INSTANCE = {
  appId: 1,
  versionId: 2,
  url: 4,
  teePubkey: 5,
  wallet: 6,
  zkVerified: 7,
  status: 8,
};
const APP_LATEST_VERSION = 5;
const VERSION_STATUS = 7;
const ACTIVE = 0n;
const REVOKED = 2n;

/** Where the cluster is registered. */
export interface RegistryOptions {
  /** The address of `NovaAppRegistry`. */
  address: string;
  /** The app that the nodes are instances of. */
  kmsAppId: bigint | number | string;
  /** A chain provider that you trust. The default is the enclave's light client. */
  rpcUrl?: string;
  /** A PEM file with the provider's certificate authority, if it is not a public one. */
  caFile?: string;
  /** Whether the public authorities are trusted beside those in `caFile`. */
  trustsPublic?: boolean;
}

/** What a key proof is checked against. The hash is zero if it is unset. */
export interface ClusterState {
  chainId: bigint;
  masterSecretHash: Hex;
  members: readonly Node[];
  /** The wallets of further members, whose registered URL or key is invalid. */
  unreachable?: readonly string[];
}

/** The contract refused the call, or does not exist. */
class Reverted extends NoAnswer {}

/** Finds the nodes on the chain. It reads them again after five minutes, or if none answers. */
export class Registry implements Directory {
  static {
    brand(this, 'Registry');
  }

  readonly #address: Hex;
  readonly #appId: bigint;
  readonly #url: URL;
  readonly #http: Http;
  readonly #provider: ChainProvider;
  readonly #firstReader = new Slots(1);
  #nodes: readonly Node[] = [];
  #readAt = 0;

  constructor({ address, kmsAppId, rpcUrl = HELIOS_URL, caFile, trustsPublic }: RegistryOptions) {
    this.#address = readAddress('address', address);
    this.#appId = readUnsigned('kmsAppId', kmsAppId);
    this.#url = readUrl('rpcUrl', rpcUrl);
    this.#http = new Http(caFile, { isExtra: trustsPublic });
    this.#provider = new ChainProvider(this.#http, this.#url);
  }

  nodes(deadline: Deadline, maxAgeMs: number): Promise<readonly Node[]> {
    return this.#firstReader.use(async (slot) => {
      // One call reads the chain for a whole burst.
      if (this.#nodes.length === 0 && !(await slot.take(deadline)))
        throw this.#failure(new TimeUp());
      const isFresh = performance.now() - this.#readAt < Math.min(maxAgeMs, MAX_AGE_MS);
      if (this.#nodes.length === 0 || !isFresh) await this.#refresh(deadline);
      return this.#nodes;
    });
  }

  /**
   * Returns the known nodes, or reads the chain once. The result is empty if the provider reports no
   * node or no registry, and an error if it does not answer.
   */
  async tryNodes(deadline: Deadline): Promise<readonly Node[] | Unavailable> {
    try {
      if (this.#nodes.length === 0) await this.#read(deadline);
    } catch (error) {
      if (!(error instanceof Reverted)) return this.#failure(error);
    }
    return this.#nodes;
  }

  /** Reads what a key proof is checked against. Nothing comes from a cache. */
  async clusterState(kmsRegistry: Hex, deadline: Deadline): Promise<ClusterState> {
    const read = async (signal: AbortSignal) => {
      const chainId = await this.#rpc('eth_chainId', [], signal);
      const hash = await this.#call('masterSecretHash()', [], signal, kmsRegistry).catch(
        ifReverted,
      );
      if (!hash) {
        throw new InvalidProof(
          `the proof names ${kmsRegistry}, which is not a KMSRegistry on this chain`,
        );
      }
      const masterSecretHash = toHex(word(hash.number(0)));
      const members = [...(await this.#members(signal))];
      return {
        chainId: BigInt(`0x0${chainId.slice(2)}`),
        masterSecretHash,
        members: members.flatMap(([, node]) => node ?? []),
        unreachable: members.filter(([, node]) => !node).map(([wallet]) => wallet),
      };
    };
    return deadline.run(read).catch((error: unknown) => Promise.reject(this.#failure(error)));
  }

  close(): Promise<void> {
    return this.#http.close();
  }

  async #refresh(deadline: Deadline): Promise<void> {
    for (;;) {
      let failure = new Unavailable(`the registry has no node of the app ${this.#appId}`);
      let isPermanent = false;
      try {
        // A silent chain leaves time for the nodes that are already known.
        await this.#read(deadline.atMost(deadline.remaining() / (this.#nodes.length > 0 ? 4 : 1)));
      } catch (error) {
        failure = this.#failure(error);
        isPermanent = error instanceof NoAnswer && error.isPermanent;
      }
      if (this.#nodes.length > 0) return;
      if (isPermanent || deadline.remaining() <= PAUSE_MS) throw failure;
      await deadline.sleep(PAUSE_MS);
    }
  }

  async #read(deadline: Deadline): Promise<void> {
    this.#readAt = performance.now();
    const members = await deadline.run((signal) => this.#members(signal));
    const found = [...members.values()].flatMap((node) => node ?? []);
    if (!areSame(found, this.#nodes)) this.#nodes = rotated(found);
  }

  /** Names the provider by its origin only, because the rest of its URL may be an API key. */
  #failure(error: unknown): Unavailable {
    if (!(error instanceof NoAnswer || error instanceof TimeUp)) throw error;
    const late = this.#provider.isLimited ? RATE_LIMITED : error.message + wayTo(this.#url);
    const why = error instanceof TimeUp ? late : error.message;
    return new Unavailable(`the chain at ${this.#url.origin}: ${why}`);
  }

  /** Returns each member's wallet once, without a node if the member can't be called. */
  async #members(signal: AbortSignal): Promise<Map<string, Node | undefined>> {
    const instances = (await this.#instances(signal)).filter(
      (instance) =>
        instance.number(INSTANCE.appId) === this.#appId &&
        instance.number(INSTANCE.zkVerified) === 1n &&
        instance.number(INSTANCE.status) === ACTIVE,
    );
    const versions = [...new Set(instances.map((instance) => instance.number(INSTANCE.versionId)))];
    const usable = await mapLimited(versions, async (id) => {
      const version = (
        await this.#call('getVersion(uint256,uint256)', [this.#appId, id], signal)
      ).at(0);
      return version.number(VERSION_STATUS) === REVOKED ? undefined : version.number(0);
    });
    const members = new Map<string, Node | undefined>();
    for (const instance of instances.filter((i) => usable.includes(i.number(INSTANCE.versionId)))) {
      const wallet = instance.address(INSTANCE.wallet);
      members.set(wallet, nodeOf(instance) ?? members.get(wallet));
    }
    return members;
  }

  async #instances(signal: AbortSignal): Promise<Abi[]> {
    const struct = async (signature: string, id: bigint) =>
      (await this.#call(signature, [id], signal)).at(0);
    const active = await this.#call('getActiveInstances(uint256)', [this.#appId], signal).catch(
      ifReverted,
    );
    if (active)
      return mapLimited(active.numbers(0), (wallet) =>
        struct('getInstanceByWallet(address)', wallet),
      );
    // An older registry lists instances by version only.
    const latest = (await struct('getApp(uint256)', this.#appId)).number(APP_LATEST_VERSION);
    if (latest > MAX_VERSIONS) throw new NoAnswer("its response is not the registry's");
    const versions = Array.from({ length: Number(latest) }, (_, i) => BigInt(i + 1));
    const lists = await mapLimited(versions, (id) =>
      this.#call('getInstancesForVersion(uint256,uint256)', [this.#appId, id], signal),
    );
    return mapLimited(
      lists.flatMap((list) => list.numbers(0)),
      (id) => struct('getInstance(uint256)', id),
    );
  }

  async #call(
    signature: string,
    values: bigint[],
    signal: AbortSignal,
    to = this.#address,
  ): Promise<Abi> {
    const data = callData(signature, ...values);
    const result = await this.#rpc('eth_call', [{ to, data }, 'latest'], signal);
    if (result === '0x') throw this.#reverted();
    return new Abi(readBytes('result', result.length % 2 === 0 ? result : '0x'));
  }

  async #rpc(method: string, params: unknown[], signal: AbortSignal): Promise<string> {
    const { status, json } = await this.#provider.call(method, params, signal);
    if (isObject(json.error) && /revert/i.test(optionalText(json.error.message) ?? ''))
      throw this.#reverted();
    if (typeof json.result !== 'string' || !/^0x[\da-fA-F]*$/.test(json.result)) {
      throw new NoAnswer(describeRefusal(status, json.error));
    }
    return json.result;
  }

  #reverted(): Reverted {
    return new Reverted(`there is no NovaAppRegistry at ${this.#address}`);
  }
}

/** Says why a call has no result, without the provider's text, which may quote an API key. */
function describeRefusal(status: number, error: unknown): string {
  const { code, message } = isObject(error) ? error : {};
  const lag = /out of sync: \d{1,20} seconds behind/.exec(optionalText(message) ?? '');
  if (lag) return `the light client is ${lag[0]}; check its consensus_rpc and the clock`;
  const cause = typeof code === 'number' ? ` and JSON-RPC error ${code}` : '';
  return `it refused a call, with status ${status}${cause}`;
}

function ifReverted(error: unknown): undefined {
  if (!(error instanceof Reverted)) throw error;
}

/** Returns undefined if the instance's URL or key is invalid. */
function nodeOf(instance: Abi): Node | undefined {
  const url = Buffer.from(instance.bytes(INSTANCE.url)).toString();
  const node = {
    url,
    wallet: instance.address(INSTANCE.wallet),
    teePubkey: toHex(instance.bytes(INSTANCE.teePubkey)),
  };
  try {
    return readNode(node);
  } catch {
    return undefined;
  }
}
