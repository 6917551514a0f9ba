import { ATTESTATION_REQUIRED, errorOf, isFinal, isOutage, UNKNOWN_GENERATION } from './answer.js';
import { Call, type Failure } from './call.js';
import { TimeUp, type Deadline } from './deadline.js';
import { areSame, identity, type Directory, type Node } from './directory.js';
import { Refused, Undecided } from './errors.js';
import type { Hex } from './ethereum.js';
import { NodeClient } from './exchange.js';
import { NoAnswer, type Http } from './http.js';
import type { Json } from './json.js';
import type { Keys } from './keys.js';
import { NOT_CERTIFIED, NotCertified } from './pin.js';
import {
  BATCH,
  extensionsOf,
  ignored,
  mayBeAbsent,
  NoBatches,
  writesOf,
  type Request,
  type Way,
} from './request.js';
import { MAX_IN_FLIGHT, Slots, type Slot } from './slots.js';

const FIRST_PAUSE_MS = 100;
const LONGEST_PAUSE_MS = 2000;
const AGE_AFTER_FAILURE_MS = 5000;

type Outcome = Failure | { response: Json | undefined };

/**
 * Asks the nodes in turn, starting with the one that answered last. Each gets an even share of the
 * remaining time, so a silent node never uses all of it. Pauses between rounds grow.
 */
export class Cluster implements Way {
  readonly #directory: Directory;
  readonly #keys: Keys;
  readonly #http: Http;
  readonly #clusterKey?: Hex;
  readonly #slots = new Slots(MAX_IN_FLIGHT);
  #clients = new Map<string, NodeClient>();
  #preferred?: NodeClient;

  constructor(directory: Directory, keys: Keys, http: Http, clusterKey?: Hex) {
    this.#directory = directory;
    this.#keys = keys;
    this.#http = http;
    this.#clusterKey = clusterKey;
  }

  ask(request: Request, deadline: Deadline): Promise<Json | undefined> {
    const limit = deadline.atMost(
      Math.min(...writesOf(request).map((write) => write.remainingMs())),
    );
    return this.#slots.use((slot) => this.#rounds(new Call(request), limit, slot));
  }

  async close(): Promise<void> {
    await Promise.all([this.#directory.close?.(), this.#keys.close?.(), this.#http.close()]);
  }

  async #rounds(call: Call, deadline: Deadline, slot: Slot): Promise<Json | undefined> {
    let pause = FIRST_PAUSE_MS;
    for (let maxAge = Infinity; await slot.take(deadline); maxAge = AGE_AFTER_FAILURE_MS) {
      const nodes = await this.#directory.nodes(deadline, maxAge);
      const failures: Failure[] = [];
      for (const client of this.#inOrder(nodes)) {
        const share = deadline.remaining() / (nodes.length - failures.length);
        if (share <= 0) throw call.error();
        const outcome = await attempt(client, call, nodes.length, deadline.atMost(share));
        if ('response' in outcome) {
          this.#preferred = client;
          return outcome.response;
        }
        call.add(client.node.url, outcome);
        failures.push(outcome);
        if (call.lacksMajority(nodes.length)) throw call.outage();
      }
      const proven = failures.filter((failure) => failure.isProven);
      if (proven.length > 0 && proven.every((failure) => failure.isOutage)) throw call.outage();
      if (failures.every((failure) => failure.status === 403)) {
        // A restarted node has new keys, and refuses requests for its old ones.
        if (!areSame(nodes, await this.#directory.nodes(deadline, 0))) continue;
        const code = failures.every((failure) => failure.code) ? NOT_CERTIFIED : 'forbidden';
        throw call.refusal(new Refused(call.reasons(), code));
      }
      if (failures.every((failure) => failure.code)) {
        const codes = failures.map((failure) => failure.code);
        const code = codes.includes(UNKNOWN_GENERATION) ? UNKNOWN_GENERATION : codes.sort()[0];
        throw call.refusal(new Refused(call.reasons(), code));
      }
      const wait = Math.max(
        (pause * (1 + Math.random())) / 2,
        Math.min(...failures.map((f) => f.waitMs ?? 0)),
      );
      if (wait >= deadline.remaining() || failures.every((f) => f.isPermanent || f.code)) break;
      // After a 429 the slot stays taken, so that the queue slows down with this call.
      if (!failures.some((failure) => failure.status === 429)) slot.free();
      await deadline.sleep(wait);
      pause = Math.min(2 * pause, LONGEST_PAUSE_MS);
    }
    throw call.error();
  }

  #inOrder(nodes: readonly Node[]): NodeClient[] {
    const kept = this.#clients;
    this.#clients = new Map(
      nodes.map((node) => [
        identity(node),
        kept.get(identity(node)) ?? new NodeClient(node, this.#keys, this.#http, this.#clusterKey),
      ]),
    );
    const clients = [...this.#clients.values()];
    const first = Math.max(
      0,
      clients.findIndex((client) => client === this.#preferred),
    );
    return [...clients.slice(first), ...clients.slice(0, first)];
  }
}

async function attempt(
  client: NodeClient,
  call: Call,
  members: number,
  share: Deadline,
): Promise<Outcome> {
  try {
    return await share.run((signal) => ask(client, call, members, signal));
  } catch (error) {
    if (error instanceof TimeUp) return { error, isLate: true };
    // As after a 403, the listed keys may be those of a node that has restarted since.
    if (error instanceof NotCertified) return { error, status: 403, code: NOT_CERTIFIED };
    if (error instanceof NoAnswer) return { error, isPermanent: error.isPermanent };
    throw error;
  }
}

async function ask(
  client: NodeClient,
  call: Call,
  members: number,
  signal: AbortSignal,
): Promise<Outcome> {
  const { request } = call;
  const answer = await client.ask(request, signal);
  const { status, isProven } = answer;
  if (status === 200) {
    const reason = ignored(request, answer.fields);
    return reason
      ? { error: new Refused(reason), code: 'unsupported' }
      : { response: answer.fields };
  }
  const missing = status === 400 ? await client.lacks(extensionsOf(request), signal) : [];
  if (missing.length > 0) {
    const release = missing.includes('bounded_policies') ? '1.3.0' : '1.2.0';
    const reason = `the policy needs ${missing.join(' and ')}; upgrade the node to ${release} or later`;
    return { error: new Refused(reason), code: 'unsupported' };
  }
  if (request.path === BATCH && [404, 405, 413].includes(status)) throw new NoBatches();
  if (status === 404 && mayBeAbsent(request)) {
    if (isProven) return { response: undefined };
    if (answer.isSigned && (await client.isOlder(signal))) {
      if (2 * call.withoutValue.add(client.node.wallet).size > members)
        return { response: undefined };
      return { error: new Undecided('it has no value, but too few nodes confirm that') };
    }
  }
  const error = errorOf(answer);
  const { code } = answer.fields;
  if (isProven && (code === UNKNOWN_GENERATION || code === ATTESTATION_REQUIRED)) {
    return { error, code, isProven };
  }
  // An older node tries to return its whole list. Another one may have pages.
  if (status === 413 && 'limit' in request.fields) return { error, isPermanent: true };
  if (isProven && isFinal(answer)) throw call.refusal(error);
  return { error, status, waitMs: answer.retryAfterMs, isProven, isOutage: isOutage(answer) };
}
