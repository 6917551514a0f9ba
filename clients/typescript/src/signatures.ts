// Parses the canonical function signatures and EIP-712 type strings that policies contain.
import { DOMAIN, encodeType, sized, type Types } from './typed-data.js';

const FUNCTION = /^[A-Za-z_$][\w$]*\((.*)\)$/;
const STRUCT = /([A-Za-z_$][\w$:]*)\(([^()]*)\)/g;
const MEMBER = /^([\w$:]+)((?:\[(?:[1-9]\d*)?\])*) ([A-Za-z_$][\w$]*)$/;
const PARAMETER = /^(\(.+\)|[a-z\d]+)((?:\[(?:[1-9]\d*)?\])*)$/;
const FIXED = /^u?fixed([1-9]\d*)x([1-9]|[1-7]\d|80)$/;
const MAX_DEPTH = 32;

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

/** Returns the encoded size of a static ABI type, and NaN for a dynamic one. */
function staticBytes(type: string, depth: number, problem: Error): number {
  const [, base, brackets = ''] = PARAMETER.exec(type) ?? [];
  if (!base || depth > MAX_DEPTH) throw problem;
  let size = base === 'string' || base === 'bytes' ? NaN : 32;
  if (base.startsWith('(')) {
    size = split(base.slice(1, -1)).reduce((sum, t) => sum + staticBytes(t, depth + 1, problem), 0);
  } else if (!isAtomic(base) && base !== 'function' && !sized(`int${FIXED.exec(base)?.[1]}`)) {
    throw problem;
  }
  const lengths = brackets.match(/\[\d*\]/g) ?? [];
  return lengths.reduce((total, length) => total * parseInt(length.slice(1)), size);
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

/** Returns the types of the primary struct's members in an `encodeType` string. */
export function primaryMembers(name: string, encoded: string): Map<string, string> {
  const problem = new TypeError(
    `'${name}' must be a complete, canonical EIP-712 encodeType string`,
  );
  const used: string[] = [];
  const structs = [...encoded.matchAll(STRUCT)].map(([, struct = '', list = '']) => {
    const members = split(list).map((text) => {
      const [, base, brackets = '', member] = MEMBER.exec(text) ?? [];
      if (!base || !member) throw problem;
      used.push(base);
      return { name: member, type: base + brackets };
    });
    if (isAtomic(struct) || new Set(members.map((m) => m.name)).size < members.length)
      throw problem;
    return [struct, members] as const;
  });
  const types: Types = Object.fromEntries(structs);
  const [primary, members] = structs[0] ?? [DOMAIN, []];
  const isComplete = used.every((type) => Object.hasOwn(types, type) || isAtomic(type));
  if (primary === DOMAIN || !isComplete || encodeType(types, primary) !== encoded) throw problem;
  return new Map(members.map((member) => [member.name, member.type]));
}
