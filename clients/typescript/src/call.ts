import { IN_DOUBT, unlessInDoubt } from './doubt.js';
import { GrantRefused, NotReplicated, Refused, Unavailable, Undecided, type NovaKmsError } from './errors.js';
import type { NodeClient } from './exchange.js';
import { wayTo } from './http.js';
import type { Json } from './json.js';
import { laneOf, type Lane } from './lanes.js';
import { NOT_CERTIFIED } from './pin.js';
import { isInDoubt, isPlainGet, isPlainRead, transferMs, type Request } from './request.js';

/** Why one node did not help, although another one may. */
export interface Failure {
  error: Error;
  status?: number;
  waitMs?: number;
  /** Whether the node sealed its refusal. */
  isProven?: boolean;
  /** Whether the node sealed that it can't read the chain. */
  isOutage?: boolean;
  isLate?: boolean;
  isOvertaken?: boolean;
  isPermanent?: boolean;
  /** If this node can't do the request at all: the code of the refusal if no node can. */
  code?: string;
}

/** The end of one attempt. A missing response proves that the key has no value. */
export type Outcome = Failure | { response: Json | undefined };

/** One call of the app, over all nodes and rounds. */
export class Call {
  /** The native nodes that have signed, but not sealed, that the key has no value. */
  readonly withoutValue = new Set<string>();
  /** The nodes that have failed, and were not just slower than another one. */
  readonly failedNodes = new Set<NodeClient>();
  readonly lane: Lane;
  readonly transferMs: number;
  isFirstRound = true;
  /** Whether an attempt of this round has made a plain read consistent. */
  isAdapted = false;
  /** Until the first node fails, the other nodes must show that they reach a majority. */
  isGuarded: boolean;
  readonly #errors: Error[] = [];
  readonly #reasons = new Map<string, string>();
  readonly #withoutChain = new Set<string>();

  constructor(readonly request: Request) {
    this.lane = laneOf(request);
    this.transferMs = transferMs(request);
    this.isGuarded = isPlainRead(request);
  }

  /** Whether the next round may have several attempts at once. */
  get mayOverlap(): boolean {
    return this.isFirstRound && this.transferMs === 0 && this.lane !== 'change';
  }

  add(client: NodeClient, { error, isLate, isOvertaken, isOutage }: Failure): void {
    const { url } = client.node;
    if (!isOvertaken) this.failedNodes.add(client);
    this.#errors.push(error);
    // The last attempt has little time, so its time-out says less than the earlier reason.
    if (!isLate || !this.#reasons.has(url)) {
      this.#reasons.set(url, error.message + (isLate ? wayTo(url) : ''));
    }
    if (isOutage) this.#withoutChain.add(url);
  }

  /** Returns whether so many nodes can't read the chain that the others can't form a majority. */
  lacksMajority(members: number): boolean {
    // One node that holds the value is enough for a plain read.
    return !isPlainGet(this.request) && 2 * this.#withoutChain.size > members;
  }

  /** Returns each node's last reason. */
  reasons(): string {
    return [...this.#reasons].map(([url, reason]) => `${url}: ${reason}`).join('; ');
  }

  /** Returns `error`, unless its promise that nothing has changed may be false. */
  refusal(error: NovaKmsError): NovaKmsError {
    return unlessInDoubt(isInDoubt(this.request), error);
  }

  /** Returns the error for a caller that every node turns away. */
  forbidden(failures: Failure[]): NovaKmsError {
    const codes = failures.map(({ error }) => error instanceof Refused && error.code);
    const ofGrant = ['grant_ended', 'grant_invalid'].find((code) => codes.includes(code));
    const code = failures.every((failure) => failure.code) ? NOT_CERTIFIED : 'forbidden';
    return this.refusal(new (ofGrant ? GrantRefused : Refused)(this.reasons(), ofGrant ?? code));
  }

  /** Returns the error for a call that has to wait until the nodes can read the chain again. */
  outage(): NovaKmsError {
    return this.refusal(new Unavailable(`the cluster can't read the chain: ${this.reasons()}`));
  }

  /** Returns the error for a call that no node has answered. */
  error(): NovaKmsError {
    const isOpen = isInDoubt(this.request);
    const reasons = this.reasons() || 'the time-out passed before a node was asked';
    const message = isOpen ? `${reasons}; ${IN_DOUBT}` : reasons;
    const kind = [NotReplicated, Undecided].find((k) => this.#errors.some((e) => e instanceof k));
    const isConditional = 'id' in this.request.fields;
    return new (kind ?? (isConditional && isOpen ? Undecided : Unavailable))(message);
  }
}
