// Parses the canonical function signatures and EIP-712 type strings that policies contain.
import { DOMAIN, DOMAIN_MEMBERS, encodeType, sized, type Types } from './typed-data.js';

/** The types of each struct's members, by name. */
export type Structs = ReadonlyMap<string, ReadonlyMap<string, string>>;

const FUNCTION = /^[A-Za-z_$][\w$]*\((.*)\)$/;
const STRUCT = /([A-Za-z_$][\w$:]{0,99})\(([^()]*)\)/g;
const MEMBER = /^([\w$:]+)((?:\[(?:[1-9]\d{0,5})?\])*) ([A-Za-z_$][\w$]*)$/;
const PARAMETER = /^(\(.+\)|[a-z\d]+)((?:\[(?:[1-9]\d*)?\])*)$/;
const FIXED = /^u?fixed([1-9]\d*)x([1-9]|[1-7]\d|80)$/;
const RESERVED = /^(address|bool|string|(bytes|u?int)\d*)$/;
const MAX_DEPTH = 32;
const MAX_STRUCTS = 100;
const MAX_NAME_LENGTH = 100;

function isAtomic(type: string): boolean {
  return ['address', 'bool', 'string', 'bytes'].includes(type) || sized(type) !== undefined;
}

/** Splits a list at the commas that are outside parentheses. */
function split(types: string): string[] {
  const parts = [];
  let depth = 0;
  let start = 0;
  for (let i = 0; i < types.length; i++) {
    depth += Number(types[i] === '(') - Number(types[i] === ')');
    if (types[i] === ',' && depth === 0) {
      parts.push(types.slice(start, i));
      start = i + 1;
    }
  }
  return types ? [...parts, types.slice(start)] : [];
}

/** Returns the element type and the fixed length of a valid array type. */
export function arrayOf(type: string): { element: string; length?: number } | undefined {
  if (!type.endsWith(']')) return undefined;
  const bracket = type.lastIndexOf('[');
  const digits = type.slice(bracket + 1, -1);
  return { element: type.slice(0, bracket), length: digits ? Number(digits) : undefined };
}

/** Returns the component types of a valid tuple type. */
export function components(type: string): string[] {
  return split(type.slice(1, -1));
}

/** Returns the encoded size of a static ABI type, and NaN for a dynamic one. */
function staticBytes(type: string, depth: number, problem: Error): number {
  const [, base, brackets = ''] = PARAMETER.exec(type) ?? [];
  if (!base || depth > MAX_DEPTH) throw problem;
  let size = base === 'string' || base === 'bytes' ? NaN : 32;
  if (base.startsWith('(')) {
    size = components(base).reduce((sum, t) => sum + staticBytes(t, depth + 1, problem), 0);
  } else if (!isAtomic(base) && base !== 'function' && !sized(`int${FIXED.exec(base)?.[1]}`)) {
    throw problem;
  }
  const lengths = brackets.match(/\[\d*\]/g) ?? [];
  return lengths.reduce((total, length) => total * parseInt(length.slice(1)), size);
}

/** Returns the encoded size of a valid ABI type, or NaN if it is dynamic. */
export function sizeOf(type: string): number {
  return staticBytes(type, 0, new TypeError(`${type} is not an ABI type`));
}

/** Returns each parameter's type and its offset in the call data, after the selector. */
export function functionParameters(
  name: string,
  signature: string,
): { type: string; offset: number }[] {
  const problem = new TypeError(
    `'${name}' must be a canonical ABI signature such as transfer(address,uint256)`,
  );
  const list = FUNCTION.exec(signature)?.[1];
  if (list === undefined) throw problem;
  let end = 0;
  return split(list).map((type) => {
    const offset = end;
    end += staticBytes(type, 0, problem) || 32;
    return { type, offset };
  });
}

/** Returns the structs of an `encodeType` string. The primary one is the first. */
export function structTypes(name: string, encoded: string): Structs {
  const problem = new TypeError(
    `'${name}' must be a complete, canonical EIP-712 encodeType string`,
  );
  const used: string[] = [];
  const structs = new Map(
    [...encoded.matchAll(STRUCT)].map(([, struct = '', list = '']) => {
      const members = split(list).map((text): [string, string] => {
        const [, base, brackets = '', member] = MEMBER.exec(text) ?? [];
        if (!base || !member || text.split(' ').some((word) => word.length > MAX_NAME_LENGTH))
          throw problem;
        used.push(base);
        return [member, base + brackets];
      });
      return [struct, new Map(members)];
    }),
  );
  const types: Types = Object.fromEntries(
    [...structs].map(([struct, members]) => [
      struct,
      [...members].map(([name, type]) => ({ name, type })),
    ]),
  );
  const [primary] = structs.keys();
  const domain = new Map(Object.entries(DOMAIN_MEMBERS));
  const isValid =
    primary !== undefined &&
    structs.size <= MAX_STRUCTS &&
    encodeType(types, primary) === encoded &&
    ![...structs.keys()].some((struct) => RESERVED.test(struct)) &&
    used.every((type) => structs.has(type) || isAtomic(type)) &&
    [...(structs.get(DOMAIN) ?? [])].every(([member, type]) => domain.get(member) === type);
  if (!isValid) throw problem;
  return structs;
}
