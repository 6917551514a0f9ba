// Typed data (EIP-712): conversion to JSON by the declared types, and hashing.
import {
  keccak256,
  prefixed,
  readAddress,
  readBytes,
  readInteger,
  toHex,
  word,
} from './ethereum.js';
import { defined, isObject, readText, type Json } from './json.js';

/** Struct types by name. */
export type Types = Record<string, { name: string; type: string }[]>;

/** Typed data as viem and `eth_signTypedData_v4` take it. */
export interface TypedData {
  types?: unknown;
  /** If it is left out, it is the one type that no other type uses, as in ethers. */
  primaryType?: unknown;
  domain?: unknown;
  message?: unknown;
}

/** Typed data as nodes take it: integers are decimal text, and bytes are lower-case hex. */
export interface WireTypedData {
  types: Types;
  primaryType: string;
  domain: Json;
  message: Json;
}

export const DOMAIN = 'EIP712Domain';
export const DOMAIN_MEMBERS = {
  name: 'string',
  version: 'string',
  chainId: 'uint256',
  verifyingContract: 'address',
  salt: 'bytes32',
};
const ARRAY = /^(.+)\[([1-9]\d*)?\]$/;
const MAX_DEPTH = 64;

/** Splits a valid `bytesN`, `uintN` or `intN` into its family and size. */
export function sized(type: string): [string, number] | undefined {
  const [, family, digits] = /^(bytes|uint|int)([1-9]\d{0,2})$/.exec(type) ?? [];
  const size = Number(digits);
  const isValid = family === 'bytes' ? size <= 32 : size % 8 === 0 && size <= 256;
  return family && isValid ? [family, size] : undefined;
}

/** Returns a struct's members, or undefined if `type` is not a struct. */
export function membersOf(types: Types, type: string): Types[string] | undefined {
  return Object.hasOwn(types, type) ? types[type] : undefined;
}

/** Converts typed data, or throws a TypeError. Members that a type does not list are dropped. */
export function wireTypedData(data: TypedData): WireTypedData {
  const types = readTypes(data.types);
  const given = data.domain ?? {};
  if (!isObject(given)) throw new TypeError("'typedData.domain' must be an object");
  const domain = defined(given);
  const signed = (types[DOMAIN] ??= Object.entries(DOMAIN_MEMBERS)
    .filter(([name]) => name in domain)
    .map(([name, type]) => ({ name, type })));
  const unsigned = Object.keys(domain).find((name) => !signed.some((m) => m.name === name));
  if (unsigned !== undefined) {
    throw new TypeError(`'typedData.domain.${unsigned}' is not a member of ${DOMAIN}`);
  }
  const primaryType = data.primaryType ?? onlyRoot(types);
  if (typeof primaryType !== 'string' || primaryType === DOMAIN || !membersOf(types, primaryType)) {
    throw new TypeError("'typedData.primaryType' must name a message type in 'types'");
  }
  return {
    types,
    primaryType,
    domain: convert(types, 'typedData.domain', DOMAIN, domain, 0) as Json,
    message: convert(types, 'typedData.message', primaryType, data.message, 0) as Json,
  };
}

function readTypes(types: unknown): Types {
  const problem = "'typedData.types' must map each struct's name to an array of {name, type}";
  if (!isObject(types)) throw new TypeError(problem);
  const member = (given: unknown) => {
    if (!isObject(given) || typeof given.name !== 'string' || typeof given.type !== 'string') {
      throw new TypeError(problem);
    }
    return { name: given.name, type: given.type };
  };
  return Object.fromEntries(
    Object.entries(types).map(([name, members]) => {
      if (!Array.isArray(members)) throw new TypeError(problem);
      return [name, members.map(member)];
    }),
  );
}

function usedBy(types: Types, struct: string): string[] {
  const bases = (membersOf(types, struct) ?? []).map((member) => member.type.replace(/\[.*/, ''));
  return bases.filter((base) => base !== struct && membersOf(types, base));
}

function onlyRoot(types: Types): string | undefined {
  const used = Object.keys(types).flatMap((struct) => usedBy(types, struct));
  const roots = Object.keys(types).filter((name) => name !== DOMAIN && !used.includes(name));
  return roots.length === 1 ? roots[0] : undefined;
}

function convert(types: Types, path: string, type: string, value: unknown, depth: number): unknown {
  if (value == null) throw new TypeError(`'${path}' is missing`);
  if (depth > MAX_DEPTH)
    throw new TypeError(`'typedData' must not be nested more than ${MAX_DEPTH} levels deep`);
  const [, element, length] = ARRAY.exec(type) ?? [];
  if (element) {
    if (!Array.isArray(value) || (length && value.length !== Number(length))) {
      throw new TypeError(`'${path}' must be an array that fits ${type}`);
    }
    return Array.from(value, (item, i) =>
      convert(types, `${path}[${i}]`, element, item, depth + 1),
    );
  }
  const members = membersOf(types, type);
  if (!members) return atom(path, type, value);
  if (!isObject(value)) throw new TypeError(`'${path}' must be an object`);
  return Object.fromEntries(
    members.map((m) => [
      m.name,
      convert(types, `${path}.${m.name}`, m.type, value[m.name], depth + 1),
    ]),
  );
}

function atom(path: string, type: string, value: unknown): unknown {
  if (type === 'string' && (typeof value === 'number' || typeof value === 'bigint')) {
    // viem hashes the number's bytes and contracts hash its digits, so either guess could be wrong.
    throw new TypeError(`'${path}' is a number, but its type is string; put it in quotes`);
  }
  if (type === 'string') return readText(path, value);
  if (type === 'address') return readAddress(path, prefixed(value));
  if (type === 'bytes') {
    // Wallets do not read text without 0x as hex here, so they would sign another digest.
    return toHex(readBytes(path, typeof value === 'string' ? value.replace(/^0X/, '0x') : value));
  }
  if (type === 'bool') {
    if (typeof value !== 'boolean') throw new TypeError(`'${path}' must be true or false`);
    return value;
  }
  const [family, size = 0] = sized(type) ?? [];
  if (!family) throw new TypeError(`'${path}' has the unknown type '${type}'`);
  if (family === 'bytes') return toHex(readBytes(path, prefixed(value), size));
  const number = readInteger(path, value);
  if ((family === 'int' ? BigInt.asIntN(size, number) : BigInt.asUintN(size, number)) !== number) {
    throw new TypeError(`'${path}' does not fit ${type}`);
  }
  return number.toString();
}

/** Returns `encodeType`: the primary type, then the types that it uses, sorted by name. */
export function encodeType(types: Types, primary: string): string {
  const found = new Set([primary]);
  for (const struct of found) usedBy(types, struct).forEach((used) => found.add(used));
  const list = (struct: string) =>
    (types[struct] ?? []).map((m) => `${m.type} ${m.name}`).join(',');
  return [primary, ...[...found].slice(1).sort()].map((name) => `${name}(${list(name)})`).join('');
}

/** Returns the 32 bytes that stand for a converted value. */
export function encodeValue(types: Types, type: string, value: unknown): Uint8Array {
  const element = ARRAY.exec(type)?.[1];
  if (element) {
    return keccak256(
      Buffer.concat((value as unknown[]).map((v) => encodeValue(types, element, v))),
    );
  }
  const words = membersOf(types, type)?.map((m) =>
    encodeValue(types, m.type, (value as Json)[m.name]),
  );
  if (words) return keccak256(keccak256(encodeType(types, type)), ...words);
  if (type === 'string') return keccak256(value as string);
  if (type === 'bytes') return keccak256(readBytes(type, value));
  if (type.startsWith('bytes')) return Buffer.concat([readBytes(type, value)], 32);
  return word(BigInt(value as string | boolean));
}

/** Returns the digest that is signed. */
export function typedDataDigest({
  types,
  primaryType,
  domain,
  message,
}: WireTypedData): Uint8Array {
  return keccak256(
    '\x19\x01',
    encodeValue(types, DOMAIN, domain),
    encodeValue(types, primaryType, message),
  );
}
