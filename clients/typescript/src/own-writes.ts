// Lets a plain read see the client's own writes, although calls move between nodes.
import { isObject, type Json } from './json.js';
import { asConsistent, isList, isPlainGet, isWrite, type Request } from './request.js';

// Members agree within two sync intervals, which are a minute each by default.
const KEPT_MS = 120_000;
const MAX_KEYS = 10_000;
const PUSH_MS = 1000;

interface Write<N> {
  node: N;
  until: number;
  hasMajority: boolean;
}

/** The node that acknowledged each recent write. */
export class OwnWrites<N> {
  readonly #writes = new Map<unknown, Write<N>>();
  #latest?: Write<N>;
  #pushedAt = -Infinity;

  /** Remembers the writes that `node` has acknowledged in `response`. */
  record(request: Request, response: Json | undefined, node: N, members: number): void {
    const results: unknown = request.entries ? response?.results : [response ?? { status: 404 }];
    if (!isWrite(request) || !Array.isArray(results)) return;
    if (this.#latest && this.#latest.node !== node) {
      this.#pushedAt = this.#latest.until - KEPT_MS + PUSH_MS;
    }
    (request.entries ?? [request]).forEach((operation, position) => {
      const result: unknown = results[position];
      if (!isWrite(operation) || !isObject(result)) return;
      const { status = 200, replicas } = result;
      if (status !== 200 && status !== 404) return;
      // Only a majority confirms an absence. Native nodes report no replicas.
      const hasMajority = status === 404 || 2 * Number(replicas) > members;
      this.#latest = { node, until: performance.now() + KEPT_MS, hasMajority };
      this.#writes.delete(operation.fields.key);
      this.#writes.set(operation.fields.key, this.#latest);
    });
    while (this.#writes.size > MAX_KEYS) this.#writes.delete(this.#writes.keys().next().value);
  }

  /** Forgets the writes at nodes that have failed, so that reads need no majority. */
  forget(nodes: readonly N[]): void {
    if (nodes.length === 0) return;
    this.#latest = undefined;
    for (const [key, write] of this.#writes) {
      if (nodes.includes(write.node)) this.#writes.delete(key);
      else this.#latest = write;
    }
  }

  /** Returns how long a list waits, so that the former node can push its last write. */
  delayMs(request: Request): number {
    return isList(request) ? Math.max(this.#pushedAt - performance.now(), 0) : 0;
  }

  /** Returns the node that must be asked first, if no consistent read can replace it. */
  holder(request: Request): N | undefined {
    if (isList(request)) return unlessOld(this.#latest)?.node;
    const counts = new Map<N, number>();
    for (const operation of request.entries ?? [request]) {
      const write = this.#readBy(operation);
      // The node that took most of a batch's writes needs the fewest consistent reads.
      if (write && (request.entries || !write.hasMajority)) {
        counts.set(write.node, (counts.get(write.node) ?? 0) + 1);
      }
    }
    return [...counts].sort(([, a], [, b]) => b - a)[0]?.[0];
  }

  /** Makes the reads of written keys consistent, unless they were written at `exempt`. */
  adapt(request: Request, exempt: readonly N[]): Request {
    if (request.entries) {
      const entries = request.entries.map((entry) => this.adapt(entry, exempt));
      const isSame = request.entries.every((entry, position) => entry === entries[position]);
      return isSame ? request : { ...request, entries };
    }
    const write = this.#readBy(request);
    if (!write || exempt.includes(write.node)) return request;
    return asConsistent(request);
  }

  #readBy(request: Request): Write<N> | undefined {
    return isPlainGet(request) ? unlessOld(this.#writes.get(request.fields.key)) : undefined;
  }
}

function unlessOld<N>(write: Write<N> | undefined): Write<N> | undefined {
  return write && performance.now() < write.until ? write : undefined;
}
