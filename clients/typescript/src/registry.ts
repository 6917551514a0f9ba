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
import { FULL, ReadingSchedule, Results, ROUTINE, type Extent } from './readings.js';
import { mapLimited, Slots, type Slot } from './slots.js';
import { readUrl } from './urls.js';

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
  /** A chain provider that you trust. The constructor throws if it is undefined. */
  rpcUrl: string | undefined;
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

/** The structs of the members and of their versions, by the data of the calls that returned them. */
interface Reading {
  instances: [call: string, struct: Abi][];
  versions: [call: string, struct: Abi][];
}

/** Returns the contract's result for a call's data. `check` throws if a new result is malformed. */
type Get = (call: string, check: Check) => Promise<Abi>;
type Check = (result: Abi) => unknown;

const checkList: Check = (result) => result.numbers(0);
const checkApp: Check = (result) => result.at(0).number(APP_LATEST_VERSION);
const checkVersion: Check = (result) => result.at(0).number(VERSION_STATUS);
const checkInstance: Check = (result) => [result.at(0).number(INSTANCE.status), nodeOf(result.at(0))];

/** The contract refused the call, or does not exist. */
class Reverted extends NoAnswer {}

/** Finds the nodes on the chain. It reads them every five minutes, or if none answers. */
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
  readonly #results = new Results();
  readonly #listCall: string;
  #nodes: readonly Node[] = [];
  #reading: Reading = { instances: [], versions: [] };

  constructor({ address, kmsAppId, rpcUrl, caFile, trustsPublic }: RegistryOptions) {
    this.#address = readAddress('address', address);
    this.#appId = readUnsigned('kmsAppId', kmsAppId);
    this.#listCall = callData('getActiveInstances(uint256)', this.#appId);
    this.#url = readUrl('rpcUrl', rpcUrl ?? '');
    this.#http = new Http(caFile, { isExtra: trustsPublic });
    this.#provider = new ChainProvider(this.#http, this.#url);
  }

  nodes(deadline: Deadline, maxAgeMs: number): Promise<readonly Node[]> {
    return this.#reader.use(async (slot) => {
      await this.#confirm(slot, deadline);
      // Such a caller gives up if the list is the same, so it waits for a reading in progress.
      if (maxAgeMs === 0) await slot.take(quarterOf(deadline));
      const extent = this.#nodes.length > 0 && this.#schedule.take(maxAgeMs);
      if (extent) {
        const seen = this.#results.count;
        await this.#tryReading(deadline, extent);
        if (extent === ROUTINE && this.#results.count === seen) this.#schedule.unreadable();
      }
      if (this.#nodes.length > 0) return this.#nodes;
      // One call reads the chain for a whole burst.
      if (!(await slot.take(deadline))) throw this.#failure(new TimeUp());
      if (this.#nodes.length === 0) await this.#find(deadline);
      return this.#nodes;
    });
  }

  // eslint-disable-next-line @typescript-eslint/no-unused-vars -- directories that wrap this one pass it
  answered(node: Node): void {
    this.#schedule.endStreak();
  }

  /**
   * Returns the known nodes, or reads the chain once. The result is empty if the provider reports no
   * node or no registry, and an error if it does not answer.
   */
  async tryNodes(deadline: Deadline): Promise<readonly Node[] | Unavailable> {
    try {
      if (this.#nodes.length === 0) await this.#read(deadline, FULL);
    } catch (error) {
      if (!(error instanceof Reverted)) return this.#failure(error);
    }
    return this.#nodes;
  }

  /** Reads what a key proof is checked against. Nothing comes from a cache. */
  async clusterState(kmsRegistry: Hex, deadline: Deadline): Promise<ClusterState> {
    const read = async (signal: AbortSignal) => {
      const chainId = await this.#rpc('eth_chainId', [], signal);
      const hash = await this.#call(callData('masterSecretHash()'), signal, kmsRegistry).catch(
        ifReverted,
      );
      if (!hash) {
        throw new InvalidProof(
          `the proof names ${kmsRegistry}, which is not a KMSRegistry on this chain`,
        );
      }
      const masterSecretHash = toHex(word(hash.number(0)));
      const members = [...membersOf(await this.#readAll((call) => this.#call(call, signal)))];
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

  /** Waits for an overdue reading for as long as the provider delivers results. */
  async #confirm(slot: Slot, deadline: Deadline): Promise<void> {
    const first = this.#results.count;
    while (this.#nodes.length > 0 && this.#schedule.isOverdue()) {
      const seen = this.#results.count;
      if ((await slot.take(quarterOf(deadline))) && this.#schedule.isOverdue()) {
        await this.#tryReading(deadline, ROUTINE);
        if (this.#results.count === first && this.#schedule.isOverdue()) this.#schedule.unreadable();
      }
      if (this.#results.count === seen) return;
    }
  }

  async #tryReading(deadline: Deadline, extent: Extent): Promise<void> {
    await this.#read(quarterOf(deadline), extent).catch((error: unknown) => this.#failure(error));
  }

  /** Reads the registry until it lists a node. */
  async #find(deadline: Deadline): Promise<void> {
    for (let pause = FIRST_PAUSE_MS; ; pause = Math.min(2 * pause, LONGEST_PAUSE_MS)) {
      let failure = new Unavailable(`the registry has no node of the app ${this.#appId}`);
      let isPermanent = false;
      try {
        await this.#read(deadline, FULL);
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
    const times = new Map<string, number>();
    const get = async (call: string, check: Check, signal: AbortSignal) => {
      const maxAgeMs = call === this.#listCall ? extent.listAgeMs : extent.recordAgeMs;
      const result = await this.#results.get(call, maxAgeMs, async () => {
        const fetched = await this.#call(call, signal);
        check(fetched);
        return fetched;
      });
      times.set(call, result.requestedAt);
      return result.value;
    };
    this.#schedule.started();
    try {
      this.#reading = await deadline.run((signal) =>
        this.#readAll((call, check) => get(call, check, signal)),
      );
    } finally {
      this.#publish();
    }
    this.#results.retain(times);
    this.#schedule.completed(Math.min(...times.values()));
  }

  /** Takes the nodes from the last complete reading, without those that later results contradict. */
  #publish(): void {
    const latest = (call: string, struct: Abi) => this.#results.latest(call)?.at(0) ?? struct;
    const listed = this.#results.latest(this.#listCall)?.numbers(0);
    const members = membersOf({
      instances: this.#reading.instances.filter(
        ([call, struct]) =>
          latest(call, struct).equals(struct) &&
          (listed?.includes(struct.number(INSTANCE.wallet)) ?? true),
      ),
      versions: this.#reading.versions.map(([call, struct]) => [call, latest(call, struct)]),
    });
    const found = [...members.values()].flatMap((node) => node ?? []);
    if (areSame(found, this.#nodes)) return;
    this.#nodes = rotated(found);
    this.#schedule.endStreak();
  }

  /** Names the provider by its origin only, because the rest of its URL may be an API key. */
  #failure(error: unknown): Unavailable {
    if (!(error instanceof NoAnswer || error instanceof TimeUp)) throw error;
    const late = this.#provider.isLimited ? RATE_LIMITED : error.message + wayTo(this.#url);
    const why = error instanceof TimeUp ? late : error.message;
    return new Unavailable(`the chain at ${this.#url.origin}: ${why}`);
  }

  async #readAll(get: Get): Promise<Reading> {
    const structs = (calls: string[], check: Check) =>
      mapLimited(calls, async (call) => [call, (await get(call, check)).at(0)] as [string, Abi]);
    const instances = (await structs(await this.#instanceCalls(get), checkInstance)).filter(
      ([, instance]) =>
        instance.number(INSTANCE.appId) === this.#appId &&
        instance.number(INSTANCE.zkVerified) === 1n &&
        instance.number(INSTANCE.status) === ACTIVE,
    );
    const ids = [...new Set(instances.map(([, instance]) => instance.number(INSTANCE.versionId)))];
    const versions = ids.map((id) => callData('getVersion(uint256,uint256)', this.#appId, id));
    return { instances, versions: await structs(versions, checkVersion) };
  }

  async #instanceCalls(get: Get): Promise<string[]> {
    const active = await get(this.#listCall, checkList).catch(ifReverted);
    if (active) {
      return active.numbers(0).map((wallet) => callData('getInstanceByWallet(address)', wallet));
    }
    // An older registry lists instances by version only.
    const app = await get(callData('getApp(uint256)', this.#appId), checkApp);
    const latest = app.at(0).number(APP_LATEST_VERSION);
    if (latest > MAX_VERSIONS) throw new NoAnswer("its response is not the registry's");
    const versions = Array.from({ length: Number(latest) }, (_, i) => BigInt(i + 1));
    const lists = await mapLimited(versions, (id) =>
      get(callData('getInstancesForVersion(uint256,uint256)', this.#appId, id), checkList),
    );
    return lists.flatMap((list) => list.numbers(0)).map((id) => callData('getInstance(uint256)', id));
  }

  async #call(data: string, signal: AbortSignal, to = this.#address): Promise<Abi> {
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
    .map(([, version]) => version)
    .filter((version) => version.number(VERSION_STATUS) !== REVOKED)
    .map((version) => version.number(0));
  const members = new Map<string, Node | undefined>();
  for (const [, instance] of instances) {
    if (!usable.includes(instance.number(INSTANCE.versionId))) continue;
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

/** Returns the time that a reading may take, so that a silent provider leaves some for the nodes. */
function quarterOf(deadline: Deadline): Deadline {
  return deadline.atMost(deadline.remaining() / 4);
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
