import type { Deadline } from './deadline.js';
import type { Doubt } from './doubt.js';
import { isObject, type Json } from './json.js';
import { Policy } from './policy.js';
import { freshBytes } from './random.js';

export const BATCH = '/kms/batch';
export const DATA = '/kms/data';
export const ISSUE = '/kms/grants/issue';
export const MESSAGE_KEY = '/kms/message-key';

/** A path that the client derives only to learn about the node. */
export const PROBE_PATH = 'nova-kms/version';

/** A request that changes nothing, and that every node answers without its peers. */
export const PROBE: Request = {
  method: 'POST',
  path: '/kms/derive',
  fields: { path: PROBE_PATH, context: '', length: 32 },
  echo: 'path',
};

/** A request that changes nothing, and that a node answers only if it reaches a majority. */
export const MAJORITY_PROBE: Request = {
  op: 'get',
  method: 'GET',
  path: DATA,
  fields: { key: PROBE_PATH, consistent: true },
  echo: 'key',
};

const REQUEST_BYTES_A_SECOND = 32_000;

/** How long a write may be repeated. Nodes remember it for twice as long. */
const MAX_RETRY_MS = 300_000;

/** The identity that all attempts of one write share, so that it takes effect at most once. */
export class Once {
  readonly id: string = freshBytes(16).toString('hex');
  #first?: { sentAtMs: number; started: number };
  #wasRetried = false;

  /** Returns the `once` field for the attempt that is about to be sent. */
  nextAttempt(): Json {
    const retry = this.#first && { retry: true };
    if (retry) this.#wasRetried = true;
    this.#first ??= { sentAtMs: Date.now(), started: performance.now() };
    return { id: this.id, sent_at_ms: this.#first.sentAtMs, ...retry };
  }

  /**
   * Records a sealed 429 or `channel_expired`, which proves that the latest attempt had no effect. If
   * that was the only attempt, the next one is a first attempt again. A retry costs two more rounds.
   */
  hadNoEffect(): void {
    if (!this.#wasRetried) this.#first = undefined;
  }

  /** Returns for how long further attempts may be sent. */
  remainingMs(): number {
    return MAX_RETRY_MS - (this.#first ? performance.now() - this.#first.started : 0);
  }
}

/** A request before it is sealed. */
export interface Request {
  /** The name of the operation in a batch. */
  op?: string;
  method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  path: string;
  /** The fields of the body, or of the query of a GET. */
  fields: Json;
  /** The field that a response repeats. */
  echo?: string;
  policyHash?: string;
  /** The identity of a write, unless the caller gave it an `id`. */
  once?: Once;
  /** Present if the request may change a value or charge a budget. */
  doubt?: Doubt;
  /** The operations of a batch. */
  entries?: Request[];
}

/** A way to the cluster. */
export interface Way {
  /** Whether the client acts under a grant. */
  readonly isHolder?: boolean;
  /** Returns the response, or undefined if it is proven that the key has no value. */
  ask(request: Request, deadline: Deadline): Promise<Json | undefined>;
  close(): Promise<void>;
}

/** Returns the query's field for the option `consistent` of a read. */
export function consistency(consistent: unknown): Json {
  if (consistent == null) return {};
  if (typeof consistent !== 'boolean') throw new TypeError("'consistent' must be true or false");
  return { consistent };
}

/**
 * Returns the fields that select a generation. A request without one says so, because the nodes
 * refuse it for an app that is newer than a rotation. The Capsule runtime has no field for 0.
 */
export function generationFields(generation: number | undefined): Json {
  if (generation === undefined) return { default_generation: true };
  return generation === 0 ? {} : { generation };
}

/** Returns the request with the client's generation, if it is about a key and names none. */
export function withGeneration(request: Request, generation: number | undefined): Request {
  const { default_generation: namesNone, ...fields } = request.fields;
  if (!namesNone) return request;
  return { ...request, fields: { ...fields, ...generationFields(generation) } };
}

/** The batch must be sent as single requests. */
export class NoBatches extends Error {}

/**
 * Returns the path and query of one attempt exactly as they are sent, and as the response must name
 * them. The random `r` tells attempts apart even if a repeated nonce gives them the same signature.
 */
export function routeOf(request: Request): string {
  const query = request.method === 'GET' ? queryOf(request) : [];
  return `${request.path}?${[...query, `r=${freshBytes(16).toString('hex')}`].join('&')}`;
}

/** Returns the path and query of a GET, which a channel carries in the body. */
export function readRouteOf(request: Request): string {
  const query = queryOf(request);
  return query.length > 0 ? `${request.path}?${query.join('&')}` : request.path;
}

function queryOf({ fields }: Request): string[] {
  const escape = (value: unknown) =>
    encodeURIComponent(String(value)).replace(
      /[!'()*]/g,
      (c) => `%${c.charCodeAt(0).toString(16).toUpperCase()}`,
    );
  return Object.entries(fields).map(([name, value]) => `${name}=${escape(value)}`);
}

/** Returns the body of the attempt that is about to be sent. */
export function nextAttempt({ fields, once, entries }: Request): Json {
  const operations = entries?.map((entry) => ({ op: entry.op, ...nextAttempt(entry) }));
  // In a batch, nodes take `consistent: false` for the default.
  const ownCopy = fields.consistent === false && { consistent: undefined, local: true };
  return { ...fields, ...ownCopy, once: once?.nextAttempt(), operations };
}

/** Returns whether the request, or an operation in it, changes a value. */
export function isWrite(request: Request): boolean {
  return request.op === 'put' || request.op === 'delete' || (request.entries ?? []).some(isWrite);
}

/** Returns whether the request reads a value, and a node may answer from its own copy. */
export function isPlainGet({ op, fields }: Request): boolean {
  return op === 'get' && !fields.consistent;
}

/** Returns whether the request lists keys. */
export function isList({ method, op }: Request): boolean {
  return method === 'GET' && op !== 'get';
}

/** Returns whether it is a list or has a plain get, which a cut-off node may answer too. */
export function isPlainRead(request: Request): boolean {
  return isList(request) || (request.entries ?? [request]).some(isPlainGet);
}

/** Returns a get as one that sees every acknowledged write. */
export function asConsistent(get: Request): Request {
  return { ...get, fields: { ...get.fields, consistent: true } };
}

/** Returns whether the request is one operation that a node has carried out without its peers. */
export function isLocal(request: Request, response: Json): boolean {
  const { method, entries, doubt, fields } = request;
  if (method === 'POST') return !(entries || doubt || readsOthers(fields));
  return isPlainGet(request) && !response.fresh;
}

/** Returns whether a request for a key also reads a value that a majority must confirm. */
export function readsOthers(fields: Json): boolean {
  return 'usage' in fields || 'erasable_key' in fields;
}

/** Returns the extra time that a request needs on slow links, which is 0 unless it is large. */
export function transferMs(request: Request): number {
  const text = JSON.stringify((request.entries ?? [request]).map(({ fields }) => fields));
  return 1000 * Math.floor(text.length / REQUEST_BYTES_A_SECOND);
}

/** Returns whether the response may be that the key has no value. */
export function mayBeAbsent({ op }: Request): boolean {
  return op === 'get' || op === 'delete';
}

/** Returns the identities of the writes in a request. */
export function writesOf(request: Request): Once[] {
  return [request, ...(request.entries ?? [])].flatMap((entry) => entry.once ?? []);
}

/** Returns the doubts of the writes and charges in a request. */
export function doubtsOf(request: Request): Doubt[] {
  return [request, ...(request.entries ?? [])].flatMap((entry) => entry.doubt ?? []);
}

/** Returns whether an attempt of a write or a charge in the request has an unknown outcome. */
export function isInDoubt(request: Request): boolean {
  return doubtsOf(request).some((doubt) => doubt.exists);
}

/** Returns what a node must list in its status to accept the policies in a request. */
export function extensionsOf(request: Request): string[] {
  const policies = [request, ...(request.entries ?? [])].map(({ fields }) => fields.policy);
  return [...new Set(policies.flatMap((policy) => (policy ? new Policy(policy).extensions : [])))];
}

/** Returns whether a successful response names the request's key or path. */
export function isEchoed({ fields, echo }: Request, response: Json): boolean {
  return !echo || response[echo] === fields[echo];
}

/** Returns what a node has ignored, if anything. Native nodes skip unknown fields. */
export function ignored(request: Request, response: Json): string | undefined {
  const { fields, policyHash } = request;
  if ((response.policy_hash ?? undefined) !== policyHash) {
    return "it ignored the key's policy, as a native node does; use other nodes";
  }
  const [generation, asked] = [response.generation ?? 0, fields.generation ?? 0];
  const isChosenByNode = request.path === MESSAGE_KEY && !('salt' in fields);
  if (generation !== asked && !(isChosenByNode && Number(generation) > Number(asked))) {
    return "it ignored the key's generation, as a native node does; use other nodes";
  }
  if (fields.proof && !isObject(response.proof)) {
    return 'it ignored the request for a proof, as a native node does; use other nodes';
  }
  if (isList(request) && fields.consistent && !response.fresh) {
    return 'it did not confirm the list; consistent lists need nodes of release 2.0.0 or later';
  }
  return undefined;
}
