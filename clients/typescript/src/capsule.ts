// The way to the cluster that the Capsule runtime has built in: `/v1/kms/*` on loopback.
import { errorOf, isFinal, type Answer } from './answer.js';
import { TimeUp, type Deadline } from './deadline.js';
import { Refused, Unavailable, Undecided } from './errors.js';
import { Http, NoAnswer, type Response } from './http.js';
import { defined, optionalText, parseObject, type Json } from './json.js';
import { newQueues, type Lane } from './lanes.js';
import { BATCH, NoBatches, withGeneration, type Request, type Way } from './request.js';
import { readUrl } from './urls.js';

const OPERATIONS = ['derive', 'get', 'put', 'delete'];
const FIELDS = ['path', 'context', 'length', 'key', 'value', 'ttl_ms'];
const PAUSE_MS = 1000;

// The runtime puts a get's key into a URL's path, with a plus for each space. It would read another
// key's value, and does not notice that.
const UNREADABLE_KEY = / |(^|\/)\.\.?(\/|$)/;

/** The way out of each limit of Capsule mode. */
export const USE_NODES =
  "To call the nodes directly, set NOVA_KMS_CLIENT_VIA=nodes, NOVA_KMS_CLIENT_RPC_URL, NOVA_KMS_CLIENT_REGISTRY and NOVA_KMS_CLIENT_KMS_APP_ID, or use NovaKms.nodes(). The enclave's manifest then needs 'api', and the hosts of the provider and the nodes in 'egress.allow'";

const NO_VALUE = `the Capsule runtime found no value, but only a node can prove that there is none. To believe the runtime, set NOVA_KMS_CLIENT_TRUSTS_ABSENCE=true or the option trustsAbsence. ${USE_NODES}`;
const NOT_CONFIRMED =
  "no node confirmed the request: a node or a proxy answered 404, and the runtime hides the other nodes' errors";

/** Asks the runtime, which asks the nodes. */
export class Capsule implements Way {
  readonly #url: URL;
  readonly #trustsAbsence: boolean;
  readonly #http = new Http();
  readonly #queues = newQueues();

  constructor(url: string, trustsAbsence: boolean) {
    this.#url = readUrl('url', url);
    this.#trustsAbsence = trustsAbsence;
  }

  async ask(request: Request, deadline: Deadline): Promise<Json | undefined> {
    // The runtime can't ask for a node's own copy, and a default read is at least as recent.
    const consistent = request.fields.consistent || undefined;
    const fields = defined({ ...withGeneration(request, 0).fields, consistent });
    const op = supported({ ...request, fields });
    const response = await this.#call(op, fields, deadline);
    // The runtime derives generation 0 only, and does not say whether there is a later one.
    if (response) return { ...response, generation: 0, latest_generation: null };
    // The runtime has asked all nodes three times, so there is nothing to wait for.
    if (op === 'get') {
      if (this.#trustsAbsence) return undefined;
      throw new Undecided(NO_VALUE);
    }
    if (op !== 'delete') throw new Unavailable(NOT_CONFIRMED);
    // A failed delete looks like one of a missing key, so a read must tell them apart.
    const canTell = this.#trustsAbsence && !isUnreadable(request);
    if (canTell && !(await this.#call('get', request.fields, deadline))) return undefined;
    throw new Undecided(NOT_CONFIRMED);
  }

  close(): Promise<void> {
    return this.#http.close();
  }

  /** Returns the runtime's response, or undefined if it reports a 404. */
  async #call(op: string, body: Json, deadline: Deadline): Promise<Json | undefined> {
    const route = op === 'derive' ? '/v1/kms/derive' : `/v1/kms/kv/${op}`;
    const lane = op === 'derive' ? 'key' : op === 'get' ? 'read' : 'change';
    for (;;) {
      let error, mayHaveActed;
      try {
        const response = await this.#send(route, body, lane, deadline);
        const answer = answerOf(route, response);
        if (answer.status === 200) return answer.fields;
        if (answer.status === 404) return undefined;
        error = errorOf(answer);
        if (isFinal(answer) || answer.status === 403) throw error;
        mayHaveActed = !isBeforeAnyNode(response);
      } catch (cause) {
        if (!(cause instanceof NoAnswer || cause instanceof TimeUp)) throw cause;
        error = new Unavailable(`the Capsule runtime at ${this.#url.origin}: ${cause.message}`);
        mayHaveActed = !(cause instanceof NoAnswer) || cause.mayHaveActed;
      }
      if (mayHaveActed && lane === 'change') {
        // The runtime gives writes no identity, so a repetition could take effect twice.
        error.message += '; the write may still take effect';
        throw error;
      }
      if (deadline.remaining() <= PAUSE_MS) throw error;
      await deadline.sleep(PAUSE_MS);
    }
  }

  #send(route: string, body: Json, lane: Lane, deadline: Deadline): Promise<Response> {
    return this.#queues[lane].use(async (slot) => {
      if (!(await slot.take(deadline)))
        throw new NoAnswer('the time-out passed in the queue', false);
      return deadline.run((signal) =>
        this.#http.send(this.#url, { method: 'POST', route, body, signal }),
      );
    });
  }
}

/** Returns whether the runtime failed at the registry. A node's time-out is a 503 as well. */
function isBeforeAnyNode({ status, text }: Response): boolean {
  return status === 503 && /registry/i.test(text) && !/KMS HTTP|sending request/i.test(text);
}

function isUnreadable({ fields }: Request): boolean {
  return UNREADABLE_KEY.test(optionalText(fields.key) ?? '');
}

/** Returns the operation's name, or throws if the runtime can't perform the request. */
function supported(request: Request): string {
  if (request.path === BATCH) throw new NoBatches();
  const { op = 'key list', fields } = request;
  const missing = OPERATIONS.includes(op)
    ? Object.keys(fields).find((f) => !FIELDS.includes(f))
    : op;
  if (missing) {
    const what = op === 'public_key' || op === 'sign' ? 'signing keys' : missing;
    throw new Refused(`the Capsule runtime has no ${what}. ${USE_NODES}`, 'unsupported');
  }
  if (op !== 'delete' && isUnreadable(request)) {
    const problem =
      "the Capsule runtime can't read a key that contains a space, or '.' or '..' between slashes";
    throw new Refused(`${problem}, so choose another key. ${USE_NODES}`, 'unsupported');
  }
  return op;
}

/** Translates the runtime's response. It quotes a node's refusal in the text of its own 400. */
function answerOf(route: string, { status, text, json }: Response): Answer {
  if ((status === 200 || status === 404) && json.found === false)
    return { status: 404, fields: {} };
  if (status === 200) {
    if (json.success === true || json.found === true || 'key' in json)
      return { status, fields: json };
    throw new NoAnswer(`its response to ${route} confirms nothing`);
  }
  const [, ofNode, body = ''] = /KMS HTTP ([3-5]\d\d): (.*)/s.exec(text) ?? [];
  if (ofNode) return { status: Number(ofNode), fields: parseObject(body) ?? { message: body } };
  if (status === 404)
    throw new Unavailable(`the Capsule runtime has no ${route}: check its URL and its manifest`);
  const isRefused = /reserved|(cannot|must not) be empty|not (configured|enabled)/.test(text);
  return { status: isRefused ? status : 503, fields: { message: text } };
}
