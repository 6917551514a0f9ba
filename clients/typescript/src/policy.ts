// Key policies: their normal form and hash, which are inputs of the key derivation.
import { brand } from './brands.js';
import { budgetName, Constraints } from './constraints.js';
import { keccak256, readAddress, toHex, type Hex } from './ethereum.js';
import { defined, isObject, type Json } from './json.js';
import {
  canonical,
  fail,
  hexBytes,
  integer,
  later,
  list,
  object,
  positive,
  seconds,
  setOf,
  someOf,
  text,
  type Reader,
} from './policy-values.js';
import { structTypes } from './signatures.js';

const MAX_BYTES = 8192;
const MAX_RULES = 32;
const MAX_BUDGETS = 8;
const MIN_WINDOW_SECONDS = 60;
const ANY = 'any';

/** A `Policy`, a policy as an object, or its JSON text. */
export type PolicyLike = Policy | object | string;

/** A restriction that is part of a key: a different policy gives a different key. */
export class Policy {
  static {
    brand(this, 'Policy');
  }

  /** The canonical JSON text, which is the same for all spellings of the policy. */
  readonly normalForm: string;
  /** The keccak256 hash of the normal form. */
  readonly hash: Hex;
  readonly #extensions: readonly string[];
  readonly #asWritten: string;

  /** Checks and normalizes a policy. Throws a TypeError that names the invalid member. */
  constructor(policy: PolicyLike) {
    const given = policy instanceof Policy ? policy.asWritten() : policy;
    const constraints = new Constraints();
    const members = readPolicy(typeof given === 'string' ? parse(given) : given, constraints);
    const allow = members.allow && setOf(later)('policy.allow', members.allow);
    if (Array.isArray(allow) && allow.length > MAX_RULES) {
      fail('policy.allow', `have at most ${MAX_RULES} rules`);
    }
    this.#asWritten = canonical(members);
    this.normalForm = canonical(defined({ ...members, allow }));
    if (Buffer.byteLength(this.normalForm) > MAX_BYTES) {
      throw new TypeError(`'policy' must have at most ${MAX_BYTES} bytes in normal form`);
    }
    this.hash = toHex(keccak256(this.normalForm));
    this.#extensions = Object.entries({
      nested_policies: constraints.isNested,
      budgets: 'budgets' in members,
      attested_callers: isObject(members.callers) && 'attested' in members.callers,
      bounded_policies: constraints.isBounded,
    }).flatMap(([name, isNeeded]) => (isNeeded ? [name] : []));
    Object.freeze(this);
  }

  /** What a node must list in its status to accept the policy. Basic members need nothing. */
  get extensions(): readonly string[] {
    return this.#extensions;
  }

  /**
   * Returns the policy with normalized rules in the order in which they were given. Nodes get this
   * form, so that a denial numbers a rule as its author did.
   */
  asWritten(): Json {
    return JSON.parse(this.#asWritten) as Json;
  }

  /** Returns the normal form as a new object. */
  toJSON(): Json {
    return JSON.parse(this.normalForm) as Json;
  }
}

/** Converts an argument, without normalizing a `Policy` again. Null is refused like any non-policy. */
export function asPolicy(policy: PolicyLike | undefined): Policy | undefined {
  return policy === undefined || policy instanceof Policy ? policy : new Policy(policy);
}

/** Parses JSON, and refuses what `JSON.parse` would hide: duplicate members, `1.0` and `1e3`. */
function parse(given: string): unknown {
  const text = given.replace(/^\ufeff/, '');
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new TypeError(`'policy' is not valid JSON: ${(error as Error).message}`, { cause: error });
  }
  const open: Set<unknown>[] = [];
  for (const [token, string, colon] of text.matchAll(
    /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|[{}]|-?\d[\d.eE+-]*/g,
  )) {
    if (token === '{') open.push(new Set());
    else if (token === '}') open.pop();
    else if (!string && token !== '-0' && /\D/.test(token))
      fail('policy', 'have only integers without a sign, fraction or exponent');
    else if (string && colon) {
      if (open.at(-1)?.has(JSON.parse(string))) fail('policy', 'not have duplicate members');
      open.at(-1)?.add(JSON.parse(string));
    }
  }
  return value;
}

function readPolicy(value: unknown, constraints: Constraints): Json {
  const allow: Reader = (path, given) =>
    list(path, given).map((entry, i) => rule(`${path}[${i}]`, entry, constraints));
  const policy = object('policy', value, { policy: integer }, { callers, allow, budgets });
  if (policy.policy !== '1') fail('policy.policy', 'be 1');
  if (!policy.callers && !policy.allow) fail('policy', "have 'callers', 'allow' or both");
  const names = Object.keys(policy.budgets ?? {});
  for (const name of [...names, ...constraints.charged]) {
    if (!names.includes(name)) fail(`policy.budgets.${name}`, 'be defined, because it is charged');
    if (!constraints.charged.has(name)) fail(`policy.budgets.${name}`, "be named in a 'charge'");
  }
  return policy;
}

function callers(path: string, value: unknown): unknown {
  const measurements = setOf(hexBytes(32));
  return someOf({
    min_version: integer,
    min_version_age_seconds: integer,
    measurements,
    attested: someOf({ measurements, signers: setOf(hexBytes(48)) }),
  })(path, value);
}

function budgets(path: string, value: unknown): Json {
  const names = isObject(value) ? Object.keys(value) : [];
  if (names.length < 1 || names.length > MAX_BUDGETS)
    fail(path, `be an object with 1 to ${MAX_BUDGETS} members`);
  const readers = names.map((name): [string, Reader] => [
    budgetName(`${path}.${name}`, name),
    budget,
  ]);
  return object(path, value, Object.fromEntries(readers));
}

function budget(path: string, value: unknown): Json {
  return object(path, value, { max: positive, seconds: seconds(MIN_WINDOW_SECONDS) });
}

function rule(path: string, value: unknown, constraints: Constraints): Json {
  const kinds: Record<string, Reader> = {
    transaction: (where, given) => transaction(where, given, constraints),
    typed_data: (where, given) => typedData(where, given, constraints),
    message: (where, given) => object(where, given, { prefix: text }),
  };
  const read = object(path, value, {}, kinds);
  return Object.keys(read).length === 1
    ? read
    : fail(path, 'have exactly one of transaction, typed_data and message');
}

function transaction(path: string, value: unknown, constraints: Constraints): Json {
  const chargesBefore = constraints.charges;
  const read = object(
    path,
    value,
    {
      chain_id: orAny(positive),
      to: orAny(setOf(readAddress)),
      max_value: integer,
      max_fee: integer,
    },
    { function: text, arguments: list, nonce_limit: nonceLimit, charge: constraints.charge },
  );
  const normal = constraints.call(path, read, 1);
  if (read.to === ANY && (!read.function || read.max_value !== '0'))
    fail(path, `have a 'function' and a 'max_value' of 0, because its 'to' is "any"`);
  if (read.to === ANY || read.chain_id === ANY) {
    constraints.isBounded = true;
    if (constraints.charges > chargesBefore)
      fail(
        path,
        `not have both "any" and a 'charge', because amounts of different tokens or chains do not add up`,
      );
  }
  return normal;
}

function orAny(read: Reader): Reader {
  return (path, value) => (value === ANY ? value : read(path, value));
}

function nonceLimit(path: string, value: unknown): Json {
  const read = object(path, value, { base: integer }, { since: integer, every_seconds: positive });
  return 'since' in read === 'every_seconds' in read
    ? read
    : fail(path, "have both 'since' and 'every_seconds', or neither");
}

function typedData(path: string, value: unknown, constraints: Constraints): Json {
  const read = object(
    path,
    value,
    { chain_id: integer, verifying_contract: readAddress, type: text },
    { fields: later },
  );
  const structs = structTypes(`${path}.type`, read.type as string);
  const [primary = ''] = structs.keys();
  if ('fields' in read)
    read.fields = constraints.fields(primary, structs, 1)(`${path}.fields`, read.fields);
  return read;
}
