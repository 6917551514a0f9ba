// Finds nodes for an app that starts while the chain can't be read.
import { TimeUp, type Deadline } from './deadline.js';
import { readNode, rotated, type Directory, type Node } from './directory.js';
import { Unavailable } from './errors.js';
import type { Hex } from './ethereum.js';
import { NoAnswer, type Http } from './http.js';
import { isObject, type Json } from './json.js';
import { requireCertificate } from './pin.js';
import type { Registry } from './registry.js';
import { Slots } from './slots.js';

const FIRST_LIMIT_MS = 3000;
const MAX_AGE_MS = 30_000;
const PAUSE_MS = 1000;

/**
 * Returns the registry's nodes. If the registry can't be read and has never listed any, it returns
 * the certified nodes at fixed URLs, and one call tries the registry again every 30 seconds.
 */
export class Fallback implements Directory {
  readonly #registry: Registry;
  readonly #urls: readonly string[];
  readonly #http: Http;
  readonly #clusterKey: Hex;
  readonly #firstReader = new Slots(1);
  readonly #certified = new Map<string, Node>();
  #nodes: readonly Node[] = [];
  #isListed = false;
  #triedAt = 0;
  #reasons = 'the time-out passed before the registry or a fallback node answered';

  constructor(registry: Registry, urls: readonly string[], http: Http, clusterKey: Hex) {
    this.#registry = registry;
    this.#urls = [...new Set(urls)];
    this.#http = http;
    this.#clusterKey = clusterKey;
  }

  async nodes(deadline: Deadline, maxAgeMs: number): Promise<readonly Node[]> {
    const isDue = performance.now() - this.#triedAt >= Math.min(maxAgeMs, MAX_AGE_MS);
    if (!this.#isEmpty() && isDue) await this.#refresh(deadline, deadline.remaining() / 4);
    if (this.#isEmpty()) await this.#start(deadline);
    return this.#isListed ? this.#registry.nodes(deadline, maxAgeMs) : this.#nodes;
  }

  answered(node: Node): void {
    this.#registry.answered(node);
  }

  close(): Promise<void> {
    return this.#registry.close();
  }

  #isEmpty(): boolean {
    return !this.#isListed && this.#nodes.length === 0;
  }

  /** One call searches for a whole burst. The limit grows, because a provider may only be slow. */
  #start(deadline: Deadline): Promise<void> {
    return this.#firstReader.use(async (slot) => {
      if (!(await slot.take(deadline))) throw new Unavailable(this.#reasons);
      for (let limit = FIRST_LIMIT_MS; this.#isEmpty(); limit *= 2) {
        await this.#refresh(deadline, Math.min(limit, deadline.remaining() / 3));
        if (!this.#isEmpty()) return;
        if (deadline.remaining() <= PAUSE_MS) throw new Unavailable(this.#reasons);
        await deadline.sleep(PAUSE_MS);
      }
    });
  }

  async #refresh(deadline: Deadline, limitMs: number): Promise<void> {
    if (this.#isListed) return;
    this.#triedAt = performance.now();
    const listed = await this.#registry.tryNodes(deadline.atMost(limitMs));
    if (!(listed instanceof Unavailable)) {
      this.#isListed = listed.length > 0;
      this.#nodes = [];
      this.#reasons = "the registry lists no node; check its address and the cluster's app id";
      return;
    }
    const limit = deadline.atMost(this.#isEmpty() ? limitMs : Math.min(limitMs, FIRST_LIMIT_MS));
    const reasons = await Promise.all(this.#urls.map((url) => this.#look(url, limit)));
    this.#reasons = [listed.message, ...reasons.flat()].join('; ');
    this.#nodes = rotated([...this.#certified.values()]);
  }

  /** Records the node at `url`, or returns why it can't. A node that was found earlier stays. */
  async #look(url: string, deadline: Deadline): Promise<string[]> {
    try {
      this.#certified.set(url, await deadline.run((signal) => this.#identify(url, signal)));
      return [];
    } catch (error) {
      if (!(error instanceof NoAnswer || error instanceof TimeUp)) throw error;
      return [`${url}: ${error.message}`];
    }
  }

  /** The status is not signed, so its wallet and key count only with a certificate. */
  async #identify(url: string, signal: AbortSignal): Promise<Node> {
    const exchange = { method: 'GET', route: '/status', signal };
    const { status, json } = await this.#http.send(new URL(url), exchange);
    const { tee_wallet: wallet, tee_pubkey: teePubkey } = isObject(json.node)
      ? json.node
      : ({} as Json);
    let node;
    try {
      node = readNode({ url, wallet, teePubkey } as Node);
    } catch {
      throw new NoAnswer(`it answered /status with status ${status} and no valid wallet and key`);
    }
    await requireCertificate(this.#http, node, this.#clusterKey, signal);
    return node;
  }
}
