// Writes the JSON of a token. `JSON.stringify` would silently change or drop several kinds of value.
import { types } from 'node:util';
import { readText } from './json.js';

const TIME_CLAIMS = ['exp', 'nbf', 'iat'];
const MAX_DEPTH = 200;
/** As seconds, these times are over 30,000 years away. As milliseconds, they are 2001 to 2286. */
const LIKELY_MILLISECONDS = { from: 1e12, below: 1e13 };

/** Returns the JSON of a token's claims. Throws a TypeError that names an unusable claim. */
export function claimsJson(claims: unknown): string {
  const members = membersOf('claims', claims);
  for (const name of TIME_CLAIMS) {
    const value = members.get(name);
    // An unset option may omit nbf or iat. For exp, that would silently give an endless token.
    if (name === 'exp' ? members.has(name) : value !== undefined) checkTime(`claims.${name}`, value);
  }
  return objectJson('claims', members, 0);
}

/** Returns the JSON of a token's header: `defaults`, replaced by `given`, with this `alg`. */
export function headerJson(defaults: object, given: unknown, alg: string): string {
  const members = new Map([...Object.entries(defaults), ...membersOf('header', given ?? {})]);
  return objectJson('header', members.set('alg', alg), 0);
}

function checkTime(path: string, value: unknown): void {
  if (types.isDate(value)) return;
  const seconds = typeof value === 'bigint' ? Number(value) : value;
  if (typeof seconds !== 'number' || !Number.isFinite(seconds)) {
    throw new TypeError(
      `'${path}' must be a finite number of seconds since 1970 or a date, not ${kindOf(value)}`,
    );
  }
  if (seconds >= LIKELY_MILLISECONDS.from && seconds < LIKELY_MILLISECONDS.below) {
    throw new TypeError(`'${path}' must be in seconds, but ${seconds} looks like milliseconds`);
  }
}

function json(path: string, given: unknown, depth: number): string {
  if (depth > MAX_DEPTH) {
    throw new TypeError(`claims must not contain themselves or be nested over ${MAX_DEPTH} deep`);
  }
  const value = converted(given);
  if (typeof value === 'string') return JSON.stringify(readText(path, value));
  if (typeof value === 'bigint') return String(value);
  if (value === null || typeof value === 'boolean' || Number.isFinite(value)) {
    return JSON.stringify(value);
  }
  if (Array.isArray(value) || types.isSet(value)) {
    const elements = Array.from(value, (one, i) => json(`${path}[${i}]`, one, depth + 1));
    return `[${elements.join(',')}]`;
  }
  if (types.isMap(value) || kindOf(value) === 'Object') {
    return objectJson(path, membersOf(path, value), depth + 1);
  }
  throw new TypeError(
    `'${path}' must be a string, boolean, finite number, Date, array, Set, Map or object, not ${kindOf(given)}`,
  );
}

/** A member that is undefined is left out, as everywhere in JavaScript. */
function objectJson(path: string, members: Map<string, unknown>, depth: number): string {
  const texts = [...members]
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${json(path, name, depth)}:${json(`${path}.${name}`, value, depth)}`);
  return `{${texts.join(',')}}`;
}

/** Returns a date as whole seconds, and an object that has `toJSON` as what that returns. */
function converted(value: unknown): unknown {
  if (types.isDate(value)) return Math.floor(value.getTime() / 1000);
  // Bytes have no single form in JSON, and the `toJSON` of a `Secret` gives only a fingerprint.
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value;
  const { toJSON } = value as { toJSON?: unknown };
  return typeof toJSON === 'function' ? (toJSON.call(value) as unknown) : value;
}

function membersOf(path: string, given: unknown): Map<string, unknown> {
  const value = converted(given);
  if (!types.isMap(value) && kindOf(value) !== 'Object') {
    throw new TypeError(`'${path}' must be an object or a Map, not ${kindOf(given)}`);
  }
  const members = new Map<string, unknown>();
  for (const [key, member] of types.isMap(value) ? value : Object.entries(value as object)) {
    const name = ['number', 'bigint'].includes(typeof key) ? String(key) : key;
    if (typeof name !== 'string' || members.has(name)) {
      throw new TypeError(`the keys of '${path}' must be distinct strings`);
    }
    members.set(name, member);
  }
  // JSON has only an object's own members, so an inherited expiry or a getter's would be lost.
  const lost = TIME_CLAIMS.find((name) => name in (value as object) && !members.has(name));
  if (lost) throw new TypeError(`'${path}.${lost}' must be an own, enumerable property`);
  return members;
}

/** Names the kind of a value without showing text, which may be secret. */
function kindOf(value: unknown): string {
  if (value === undefined || value === null || typeof value === 'number') return String(value);
  if (types.isDate(value) && Number.isNaN(value.getTime())) return 'an invalid Date';
  return typeof value === 'object'
    ? Object.prototype.toString.call(value).slice('[object '.length, -1)
    : `a ${typeof value}`;
}
