import {
  ATTESTATION_REQUIRED,
  errorOf,
  isFinal,
  isOutage,
  UNKNOWN_GENERATION,
  type Answer,
} from './answer.js';
import { Call, type Failure, type Outcome } from './call.js';
import { Choice, PROBE_MS } from './choice.js';
import { Deadline, DefaultDeadline, Session, TimeUp } from './deadline.js';
import { areSame, identity, type Directory, type Node } from './directory.js';
import type { PostQuantum } from './environment.js';
import { Refused, Undecided } from './errors.js';
import type { Hex } from './ethereum.js';
import { NodeClient } from './exchange.js';
import { Fallback } from './fallback.js';
import { signed } from './grants.js';
import type { HeldGrant } from './held-grant.js';
import { NoAnswer, type Http } from './http.js';
import type { Json } from './json.js';
import type { Keys } from './keys.js';
import { newQueues } from './lanes.js';
import { OwnWrites } from './own-writes.js';
import { NoChannels } from './passes.js';
import { NOT_CERTIFIED, NotCertified } from './pin.js';
import { Race, type Attempt } from './race.js';
import { Registry } from './registry.js';
import {
  asConsistent,
  BATCH,
  ignored,
  isPlainGet,
  isPlainRead,
  ISSUE,
  mayBeAbsent,
  NoBatches,
  writesOf,
  type Request,
  type Way,
} from './request.js';
import type { Slot } from './slots.js';

const FIRST_PAUSE_MS = 100;
const LONGEST_PAUSE_MS = 2000;
const AGE_AFTER_FAILURE_MS = 5000;

/**
 * Asks the nodes in turn, starting with the nearest healthy one. Each gets an even share of the
 * remaining time, so a silent node never uses all of it. Pauses between rounds grow.
 */
export class Cluster implements Way {
  readonly #directory: Directory;
  readonly #keys: Keys;
  readonly #http: Http;
  readonly #clusterKey?: Hex;
  readonly #postQuantum: PostQuantum;
  readonly #queues = newQueues();
  readonly #choice: Choice<NodeClient>;
  readonly #writes = new OwnWrites<NodeClient>();
  #clients = new Map<string, NodeClient>();
  #probes = new Session();

  constructor(
    directory: Directory,
    keys: Keys,
    http: Http,
    clusterKey: Hex | undefined,
    postQuantum: PostQuantum = 'require',
    private readonly held?: HeldGrant,
  ) {
    this.#postQuantum = postQuantum;
    this.#directory = directory;
    this.#keys = keys;
    this.#http = http;
    this.#clusterKey = clusterKey;
    this.#choice = new Choice(!(directory instanceof Registry || directory instanceof Fallback));
  }

  get isHolder(): boolean {
    return this.held !== undefined;
  }

  ask(request: Request, deadline: Deadline): Promise<Json | undefined> {
    const call = new Call(request);
    if (deadline instanceof DefaultDeadline) deadline.extend(call.transferMs);
    const limit = deadline.atMost(
      Math.min(...writesOf(request).map((write) => write.remainingMs())),
    );
    return this.#queues[call.lane].use((slot) => this.#rounds(call, limit, slot));
  }

  async close(): Promise<void> {
    this.#probes.close();
    this.#probes = new Session();
    await Promise.all([this.#directory.close?.(), this.#keys.close?.(), this.#http.close()]);
  }

  async #rounds(call: Call, deadline: Deadline, slot: Slot): Promise<Json | undefined> {
    const delay = this.#writes.delayMs(call.request);
    if (delay > 0 && delay < deadline.remaining() / 2) await deadline.sleep(delay);
    let pause = FIRST_PAUSE_MS;
    for (let maxAge = Infinity; await slot.take(deadline); maxAge = AGE_AFTER_FAILURE_MS) {
      const grant = this.held && (await this.held.refresh(deadline));
      const nodes = await this.#directory.nodes(deadline, maxAge);
      const failures = await this.#round(call, nodes, deadline);
      if ('response' in failures) return failures.response;
      call.isFirstRound = call.isGuarded = false;
      if (call.isAdapted) {
        // The plain read may succeed although the consistent one did not.
        call.isAdapted = false;
        continue;
      }
      const proven = failures.filter((failure) => failure.isProven);
      if (proven.length > 0 && proven.every((failure) => failure.isOutage)) throw call.outage();
      if (failures.every((failure) => failure.status === 403)) {
        if (this.held && (await this.held.refresh(deadline, true)).id !== grant?.id) continue;
        // A restarted node has new keys, and refuses requests for its old ones.
        if (!areSame(nodes, await this.#directory.nodes(deadline, 0))) continue;
        throw call.forbidden(failures);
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

  /** Returns the first response that decides the call, or else each node's failure. */
  async #round(
    call: Call,
    nodes: readonly Node[],
    deadline: Deadline,
  ): Promise<Failure[] | { response: Json | undefined }> {
    const clients = this.#clientsOf(nodes);
    for (const due of call.isFirstRound ? this.#choice.takeSweeps() : []) {
      void this.#sweep(due.filter((node) => clients.includes(node)));
    }
    const holder = this.#writes.holder(call.request);
    const order = this.#choice.order(clients, isPlainRead(call.request));
    order.sort((a, b) => Number(b === holder) - Number(a === holder));
    const choice = call.mayOverlap && order[0] !== holder ? this.#choice : undefined;
    const race = new Race(order, call.lane, deadline, choice, (client, attempt) =>
      this.#attempt(call, order, client, attempt),
    );
    const failures: Failure[] = [];
    try {
      for (const client of order) {
        if (deadline.remaining() <= 0) throw call.error();
        const outcome = await race.outcome(client);
        if ('response' in outcome) {
          this.#choice.answered(client);
          this.#directory.answered?.(client.node);
          if (call.isGuarded && client !== order[0]) this.#choice.probed(client, true);
          this.#writes.forget([...call.failedNodes].filter((failed) => failed !== client));
          this.#writes.record(call.request, outcome.response, client, order.length);
          return outcome;
        }
        this.#choice.failed(client, outcome.isOvertaken);
        call.add(client, outcome);
        failures.push(outcome);
        if (call.lacksMajority(order.length)) throw call.outage();
        if (call.isGuarded && client === order[0] && !outcome.isOvertaken) {
          call.isGuarded = false;
          // The early attempts may wait for a majority, which the read no longer needs.
          if (race.started > 1) return this.#round(call, nodes, deadline);
        }
      }
    } finally {
      race.stop();
    }
    return failures;
  }

  #clientsOf(nodes: readonly Node[]): NodeClient[] {
    const measured = (client: NodeClient, ms: number) => this.#choice.measured(client, ms);
    this.#clients = new Map(
      nodes.map((node) => [
        identity(node),
        this.#clients.get(identity(node)) ??
          new NodeClient(node, this.#keys, this.#http, this.#clusterKey, measured, this.#postQuantum, this.held),
      ]),
    );
    return [...this.#clients.values()];
  }

  async #sweep(clients: NodeClient[]): Promise<void> {
    const session = this.#probes;
    for (const client of clients) await this.#probe(client, session);
    this.#choice.swept();
  }

  async #probe(client: NodeClient, session: Session): Promise<void> {
    const passes = async (signal: AbortSignal) => {
      // A node that is cut off from its peers still derives keys.
      if (!(await client.reachesMajority(signal))) return false;
      // The first request may have to open a connection.
      return (await client.serves(signal)) && client.serves(signal);
    };
    const hasPassed = await new Deadline(PROBE_MS, session).run(passes).catch(() => false);
    if (!session.isClosed) this.#choice.probed(client, hasPassed);
  }

  async #attempt(
    call: Call,
    order: NodeClient[],
    client: NodeClient,
    attempt: Attempt,
  ): Promise<Outcome> {
    let request = call.isFirstRound
      ? this.#writes.adapt(call.request, [client, ...call.failedNodes])
      : call.request;
    call.isAdapted ||= request !== call.request;
    try {
      return await attempt.run(async (signal) => {
        if (call.isGuarded && client !== order[0]) {
          if (isPlainGet(call.request)) request = asConsistent(request);
          else if (!(await client.reachesMajority(signal))) {
            return { error: new NoAnswer('it does not reach a majority') };
          }
        }
        if (call.transferMs > attempt.shareMs / 2 && client !== order.at(-1)) {
          // A silent node must not get the time that the other nodes would need.
          await client.serves(signal);
        }
        attempt.shareMs += call.transferMs;
        const answer = await client.ask(request, signal, (bytes) => attempt.received(bytes));
        if (request.path === ISSUE && answer.status === 200) {
          return { response: await signed(this.#keys, answer.fields, signal) };
        }
        const outcome = await outcomeOf(answer, client, call, order.length, signal);
        if ('response' in outcome) this.#choice.took(client, call.lane, attempt.elapsedMs);
        return outcome;
      });
    } catch (error) {
      if (error instanceof TimeUp) return { error, isLate: true, isOvertaken: attempt.isOvertaken };
      // As after a 403, the listed keys may be those of a node that has restarted since.
      if (error instanceof NotCertified) return { error, status: 403, code: NOT_CERTIFIED };
      if (error instanceof NoChannels) return { error, code: 'unsupported' };
      if (error instanceof NoAnswer) return { error, isPermanent: error.isPermanent };
      throw error;
    }
  }
}

async function outcomeOf(
  answer: Answer,
  client: NodeClient,
  call: Call,
  members: number,
  signal: AbortSignal,
): Promise<Outcome> {
  const { request } = call;
  const { status, isProven } = answer;
  if (status === 200) {
    const reason = ignored(request, answer.fields);
    return reason
      ? { error: new Refused(reason), code: 'unsupported' }
      : { response: answer.fields };
  }
  if (request.path === BATCH && [404, 405, 413].includes(status)) throw new NoBatches();
  if (request.path === ISSUE && status === 404 && !isProven) {
    return { error: new Refused('it issues no grants; upgrade all nodes to release 3.0.0'), code: 'unsupported' };
  }
  if (status === 404 && mayBeAbsent(request)) {
    if (isProven) return { response: undefined };
    if (answer.isSigned && (await client.isNative(signal))) {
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
  // A native node tries to return its whole list. Another one may have pages.
  if (status === 413 && 'limit' in request.fields) return { error, isPermanent: true };
  if (isProven && isFinal(answer)) throw call.refusal(error);
  return { error, status, waitMs: answer.retryAfterMs, isProven, isOutage: isOutage(answer) };
}
