// Key policies: their normal form and hash, which are inputs of the key derivation.
import { keccak256, readAddress, readBytes, readUnsigned, toHex, type Hex } from './ethereum.js';
import { byUtf8, isObject, readText, type Json } from './json.js';
import { functionParameters, primaryMembers } from './signatures.js';
import { sized } from './typed-data.js';

const MAX_BYTES = 8192;
const MAX_RULES = 32;

type Reader = (path: string, value: unknown) => unknown;

/** A `Policy`, a policy as an object, or its JSON text. */
export type PolicyLike = Policy | object | string;

/** A restriction that is part of a key: a different policy gives a different key. */
export class Policy {
  /** The canonical JSON text, which is the same for all spellings of the policy. */
  readonly normalForm: string;
  /** The keccak256 hash of the normal form. */
  readonly hash: Hex;

  /** Checks and normalizes a policy. Throws a TypeError that names the invalid member. */
  constructor(policy: PolicyLike) {
    const given = policy instanceof Policy ? policy.normalForm : policy;
    this.normalForm = canonical(readPolicy(typeof given === 'string' ? parse(given) : given));
    if (Buffer.byteLength(this.normalForm) > MAX_BYTES) {
      throw new TypeError(`'policy' must have at most ${MAX_BYTES} bytes in normal form`);
    }
    this.hash = toHex(keccak256(this.normalForm));
    Object.freeze(this);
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
    throw new TypeError(`'policy' is not valid JSON: ${(error as Error).message}`);
  }
  const open: Set<unknown>[] = [];
  for (const [token, string, colon] of text.matchAll(
    /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|[{}]|-?\d[\d.eE+-]*/g,
  )) {
    if (token === '{') open.push(new Set());
    else if (token === '}') open.pop();
    else if (!string && /\D/.test(token))
      fail('policy', 'have only integers without a sign, fraction or exponent');
    else if (string && colon) {
      if (open.at(-1)?.has(JSON.parse(string))) fail('policy', 'not have duplicate members');
      open.at(-1)?.add(JSON.parse(string));
    }
  }
  return value;
}

function canonical(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonical).join(',')}]`;
  if (!isObject(value)) return JSON.stringify(value);
  const names = Object.keys(value).sort(byUtf8);
  return `{${names.map((name) => `${JSON.stringify(name)}:${canonical(value[name])}`).join(',')}}`;
}

function fail(path: string, requirement: string): never {
  throw new TypeError(`'${path}' must ${requirement}`);
}

function object(
  path: string,
  value: unknown,
  required: Record<string, Reader>,
  optional: Record<string, Reader> = {},
): Json {
  // A Map has no members, so it would be read as {}, which allows anything.
  if (!isObject(value) || Symbol.iterator in value) fail(path, 'be a plain object');
  const readers = new Map(Object.entries({ ...required, ...optional }));
  const names = new Set([...Object.keys(value), ...Object.keys(required)]);
  return Object.fromEntries(
    [...names].map((name) => {
      const read = readers.get(name);
      const where = `${path}.${name}`;
      if (!read)
        throw new TypeError(
          `'${where}' is unknown; expected one of ${[...readers.keys()].join(', ')}`,
        );
      // An undefined limit is refused too: dropping it would silently loosen the policy.
      if (value[name] == null) fail(where, 'have a value');
      return [name, read(where, value[name])];
    }),
  );
}

function list(path: string, value: unknown): unknown[] {
  if (!Array.isArray(value) || value.length === 0) fail(path, 'be an array that is not empty');
  return Array.from<unknown>(value);
}

function setOf(read: Reader): Reader {
  return (path, value) => {
    const texts = list(path, value).map((element, i) => canonical(read(`${path}[${i}]`, element)));
    return [...new Set(texts)].sort(byUtf8).map((element): unknown => JSON.parse(element));
  };
}

function integer(path: string, value: unknown, bits = 256): string {
  if (typeof value === 'string' && /^(-|0X)/.test(value))
    fail(path, 'be decimal or 0x text without a sign');
  return readUnsigned(path, value, bits).toString();
}

const positive: Reader = (path, value) =>
  integer(path, value) === '0' ? fail(path, 'be at least 1') : integer(path, value);
const text: Reader = (path, value) => readText(path, value) || fail(path, 'not be empty');
const boolean: Reader = (path, value) =>
  typeof value === 'boolean' ? value : fail(path, 'be true or false');
const later: Reader = (_path, value) => value;

function fixedBytes(length: number): Reader {
  return (path, value) => toHex(readBytes(path, value, length));
}

function readPolicy(value: unknown): Json {
  const policy = object('policy', value, { policy: integer }, { callers, allow: setOf(rule) });
  if (policy.policy !== '1') fail('policy.policy', 'be 1');
  if (!policy.callers && !policy.allow) fail('policy', "have 'callers', 'allow' or both");
  if (Array.isArray(policy.allow) && policy.allow.length > MAX_RULES) {
    fail('policy.allow', `have at most ${MAX_RULES} rules`);
  }
  return policy;
}

function callers(path: string, value: unknown): Json {
  const measurements = setOf(fixedBytes(32));
  const read = object(
    path,
    value,
    {},
    { min_version: integer, min_version_age_seconds: integer, measurements },
  );
  return Object.keys(read).length > 0 ? read : fail(path, 'have at least one condition');
}

function rule(path: string, value: unknown): Json {
  const message: Reader = (where, given) => object(where, given, { prefix: text });
  const read = object(path, value, {}, { transaction, typed_data: typedData, message });
  return Object.keys(read).length === 1
    ? read
    : fail(path, 'have exactly one of transaction, typed_data and message');
}

function transaction(path: string, value: unknown): Json {
  const read = object(
    path,
    value,
    { chain_id: positive, to: setOf(readAddress), max_value: integer, max_fee: integer },
    { function: text, arguments: list, nonce_limit: nonceLimit },
  );
  const parameters =
    typeof read.function === 'string' ? functionParameters(`${path}.function`, read.function) : [];
  const given = read.arguments;
  if (Array.isArray(given)) {
    if (given.length !== parameters.length)
      fail(`${path}.arguments`, "have one entry for each parameter of 'function'");
    read.arguments = parameters.map(({ type }, i) =>
      constraint(`${path}.arguments[${i}]`, type, given[i]),
    );
  }
  return read;
}

function nonceLimit(path: string, value: unknown): Json {
  const read = object(path, value, { base: integer }, { since: integer, every_seconds: positive });
  return 'since' in read === 'every_seconds' in read
    ? read
    : fail(path, "have both 'since' and 'every_seconds', or neither");
}

function typedData(path: string, value: unknown): Json {
  const read = object(
    path,
    value,
    { chain_id: integer, verifying_contract: readAddress, type: text },
    { fields: later },
  );
  const readers = [...primaryMembers(`${path}.type`, read.type as string)].map(
    ([name, type]): [string, Reader] => [name, (where, given) => constraint(where, type, given)],
  );
  if ('fields' in read) {
    const fields = object(`${path}.fields`, read.fields, {}, Object.fromEntries(readers));
    read.fields = Object.keys(fields).length > 0 ? fields : fail(`${path}.fields`, 'not be empty');
  }
  return read;
}

function constraint(path: string, type: string, value: unknown): Json {
  const [family, size = 0] = sized(type) ?? [];
  const readers: Record<string, Reader> = {};
  if (family === 'uint') {
    readers.max = (where, number) => integer(where, number, size);
    readers.one_of = setOf(readers.max);
  } else if (family === 'bytes') {
    readers.one_of = setOf(fixedBytes(size));
  } else if (type === 'address' || type === 'bool') {
    readers.one_of = setOf(type === 'address' ? readAddress : boolean);
  } else if (isObject(value) && Object.keys(value).length > 0) {
    fail(path, `be {}, because a ${type} can't be constrained`);
  }
  const read = object(path, value, {}, readers);
  return Object.keys(read).length <= 1 ? read : fail(path, "not have both 'max' and 'one_of'");
}
