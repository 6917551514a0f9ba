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
import { ReadingSchedule, type Extent } from './readings.js';
import { mapLimited, Slots } from './slots.js';
import { readUrl } from './urls.js';

const HELIOS_URL = 'http://127.0.0.1:18545';
const FIRST_PAUSE_MS = 1000;
const LONGEST_PAUSE_MS = 8000;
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

/** The results of a full reading. An older registry has no `list` of active instances. */
interface Reading {
  list?: Abi;
  instances: Abi[];
  versions: Abi[];
}

/** The contract refused the call, or does not exist. */
class Reverted extends NoAnswer {}

/** Finds the nodes on the chain. It checks them after five minutes, or if none answers. */
export class Registry implements Directory {
  static {
    brand(this, 'Registry');
  }

  readonly #address: Hex;
  readonly #appId: bigint;
  readonly #url: URL;
  readonly #http: Http;
  readonly #provider: ChainProvider;
  readonly #reader = new Slots(1);
  readonly #schedule = new ReadingSchedule();
  #nodes: readonly Node[] = [];
  #reading?: Reading;
  #walletInUse?: string;

  constructor({ address, kmsAppId, rpcUrl = HELIOS_URL, caFile, trustsPublic }: RegistryOptions) {
    this.#address = readAddress('address', address);
    this.#appId = readUnsigned('kmsAppId', kmsAppId);
    this.#url = readUrl('rpcUrl', rpcUrl);
    this.#http = new Http(caFile, { isExtra: trustsPublic });
    this.#provider = new ChainProvider(this.#http, this.#url);
  }

  nodes(deadline: Deadline, maxAgeMs: number): Promise<readonly Node[]> {
    return this.#reader.use(async (slot) => {
      // One call reads the chain for a whole burst.
      if (this.#nodes.length === 0 && !(await slot.take(deadline)))
        throw this.#failure(new TimeUp());
      // Such a caller gives up if the list is the same, so it waits for a reading in progress.
      if (maxAgeMs === 0) await slot.take(deadline.atMost(deadline.remaining() / 4));
      const extent = this.#nodes.length === 0 ? 'full' : this.#schedule.take(maxAgeMs);
      if (extent) await this.#refresh(deadline, extent);
      return this.#nodes;
    });
  }

  answered({ wallet }: Node): void {
    this.#walletInUse = wallet;
    this.#schedule.endStreak();
  }

  /**
   * Returns the known nodes, or reads the chain once. The result is empty if the provider reports no
   * node or no registry, and an error if it does not answer.
   */
  async tryNodes(deadline: Deadline): Promise<readonly Node[] | Unavailable> {
    try {
      if (this.#nodes.length === 0) await this.#read(deadline, 'full');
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
      const members = [...membersOf(await this.#readAll(signal))];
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

  async #refresh(deadline: Deadline, extent: Extent): Promise<void> {
    for (let pause = FIRST_PAUSE_MS; ; pause = Math.min(2 * pause, LONGEST_PAUSE_MS)) {
      let failure = new Unavailable(`the registry has no node of the app ${this.#appId}`);
      let isPermanent = false;
      try {
        // A silent chain leaves time for the nodes that are already known.
        const shareMs = deadline.remaining() / (this.#nodes.length > 0 ? 4 : 1);
        await this.#read(deadline.atMost(shareMs), extent);
      } catch (error) {
        failure = this.#failure(error);
        isPermanent = error instanceof NoAnswer && error.isPermanent;
      }
      if (this.#nodes.length > 0) return;
      if (isPermanent || deadline.remaining() <= FIRST_PAUSE_MS) throw failure;
      const wait = (pause * (1 + Math.random())) / 2;
      // The pause leaves time for a last attempt.
      await deadline.sleep(Math.min(wait, deadline.remaining() / 2));
    }
  }

  async #read(deadline: Deadline, extent: Extent): Promise<void> {
    this.#schedule.started(extent);
    if (extent === 'check') {
      if (await deadline.run((signal) => this.#isUnchanged(signal).catch(ifReverted))) return;
      this.#schedule.started('full');
    }
    this.#reading = await deadline.run((signal) => this.#readAll(signal));
    const found = [...membersOf(this.#reading).values()].flatMap((node) => node ?? []);
    if (areSame(found, this.#nodes)) return;
    this.#nodes = rotated(found);
    this.#schedule.endStreak();
  }

  /** Compares the list, the versions and the record of the node in use with the kept ones. */
  async #isUnchanged(signal: AbortSignal): Promise<boolean> {
    const { list, instances = [], versions = [] } = this.#reading ?? {};
    const inUse =
      instances.find((one) => one.address(INSTANCE.wallet) === this.#walletInUse) ?? instances[0];
    if (!list || !inUse) return false;
    const wallet = inUse.number(INSTANCE.wallet);
    return (
      list.equals(await this.#list(signal)) &&
      (await this.#versions(instances, signal)).every((version, i) => version.equals(versions[i])) &&
      // The node may have been registered again, on a version that is revoked.
      inUse.equals(await this.#struct('getInstanceByWallet(address)', [wallet], signal))
    );
  }

  /** Names the provider by its origin only, because the rest of its URL may be an API key. */
  #failure(error: unknown): Unavailable {
    if (!(error instanceof NoAnswer || error instanceof TimeUp)) throw error;
    const late = this.#provider.isLimited ? RATE_LIMITED : error.message + wayTo(this.#url);
    const why = error instanceof TimeUp ? late : error.message;
    return new Unavailable(`the chain at ${this.#url.origin}: ${why}`);
  }

  async #readAll(signal: AbortSignal): Promise<Reading> {
    const list = await this.#list(signal);
    const instances = (await this.#instances(list, signal)).filter(
      (instance) =>
        instance.number(INSTANCE.appId) === this.#appId &&
        instance.number(INSTANCE.zkVerified) === 1n &&
        instance.number(INSTANCE.status) === ACTIVE,
    );
    return { list, instances, versions: await this.#versions(instances, signal) };
  }

  #list(signal: AbortSignal): Promise<Abi | undefined> {
    return this.#call('getActiveInstances(uint256)', [this.#appId], signal).catch(ifReverted);
  }

  #versions(instances: Abi[], signal: AbortSignal): Promise<Abi[]> {
    const ids = [...new Set(instances.map((instance) => instance.number(INSTANCE.versionId)))];
    return mapLimited(ids, (id) =>
      this.#struct('getVersion(uint256,uint256)', [this.#appId, id], signal),
    );
  }

  async #struct(signature: string, values: bigint[], signal: AbortSignal): Promise<Abi> {
    return (await this.#call(signature, values, signal)).at(0);
  }

  async #instances(active: Abi | undefined, signal: AbortSignal): Promise<Abi[]> {
    const struct = (signature: string, id: bigint) => this.#struct(signature, [id], signal);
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

/** Returns each member's wallet once, without a node if the member can't be called. */
function membersOf({ instances, versions }: Reading): Map<string, Node | undefined> {
  const usable = versions
    .filter((version) => version.number(VERSION_STATUS) !== REVOKED)
    .map((version) => version.number(0));
  const members = new Map<string, Node | undefined>();
  for (const instance of instances.filter((i) => usable.includes(i.number(INSTANCE.versionId)))) {
    const wallet = instance.address(INSTANCE.wallet);
    members.set(wallet, nodeOf(instance) ?? members.get(wallet));
  }
  return members;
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
