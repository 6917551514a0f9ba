// Readers for the values of a policy. Each returns the normal form, or throws a TypeError.
import { readBytes, readUnsigned, toHex } from './ethereum.js';
import { byUtf8, isObject, readText, type Json } from './json.js';

/** Takes a member's path, for messages, and its value. */
export type Reader = (path: string, value: unknown) => unknown;

/** Returns canonical JSON. */
export function canonical(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonical).join(',')}]`;
  if (!isObject(value)) return JSON.stringify(value);
  const names = Object.keys(value).sort(byUtf8);
  return `{${names.map((name) => `${JSON.stringify(name)}:${canonical(value[name])}`).join(',')}}`;
}

/** Refuses the member at `path`. */
export function fail(path: string, requirement: string): never {
  throw new TypeError(`'${path}' must ${requirement}`);
}

/** Reads an object that has no other members than the given ones. */
export function object(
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

/** Returns a reader of objects that have at least one of the given members. */
export function someOf(optional: Record<string, Reader>): Reader {
  return (path, value) => {
    const read = object(path, value, {}, optional);
    return Object.keys(read).length > 0
      ? read
      : fail(path, `have at least one of ${Object.keys(optional).join(', ')}`);
  };
}

/** Reads an array that is not empty, and leaves its elements as they are. */
export function list(path: string, value: unknown): unknown[] {
  if (!Array.isArray(value) || value.length === 0) fail(path, 'be an array that is not empty');
  return Array.from<unknown>(value);
}

/** Returns a reader of sets, which drops duplicates and sorts the rest. */
export function setOf(read: Reader): Reader {
  return (path, value) => {
    const texts = list(path, value).map((element, i) => canonical(read(`${path}[${i}]`, element)));
    return [...new Set(texts)].sort(byUtf8).map((element): unknown => JSON.parse(element));
  };
}

/** Reads an integer that fits `uint<bits>`. Text may have any number of leading zeros. */
export function integer(path: string, value: unknown, bits = 256): string {
  if (typeof value === 'string' && /^(-|0X)/.test(value))
    fail(path, 'be decimal or 0x text without a sign');
  const isDigits = typeof value === 'string' && /^(\d+|0x[\da-fA-F]+)$/.test(value);
  const short = isDigits ? value.replace(/^(0x)?0+(?=[^x])/, '$1') : value;
  return readUnsigned(path, short, bits).toString();
}

/** The longest time that a policy can name: 366 days. */
const MAX_SECONDS = 31_622_400;

/** Returns a reader of a number of seconds. */
export function seconds(min: number): Reader {
  return (path, value) => {
    const read = integer(path, value);
    return Number(read) >= min && Number(read) <= MAX_SECONDS
      ? read
      : fail(path, `be from ${min} to ${MAX_SECONDS}`);
  };
}

export const positive: Reader = (path, value) =>
  integer(path, value) === '0' ? fail(path, 'be at least 1') : integer(path, value);
export const text: Reader = (path, value) => readText(path, value) || fail(path, 'not be empty');
export const boolean: Reader = (path, value) =>
  typeof value === 'boolean' ? value : fail(path, 'be true or false');
/** Keeps a member whose meaning depends on another one. */
export const later: Reader = (_path, value) => value;

/** Returns a reader of `length` bytes, or of any number of them. */
export function hexBytes(length?: number): Reader {
  return (path, value) =>
    value === '' ? fail(path, 'start with 0x') : toHex(readBytes(path, value, length));
}
