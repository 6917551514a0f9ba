// The normal form of a policy's constraints, which depends on the types of their values.
import { readAddress } from './ethereum.js';
import { isObject, readText, type Json } from './json.js';
import {
  boolean,
  fail,
  hexBytes,
  integer,
  list,
  object,
  positive,
  seconds,
  setOf,
  someOf,
  text,
  type Reader,
} from './policy-values.js';
import { arrayOf, components, functionParameters, type Structs } from './signatures.js';
import { sized } from './typed-data.js';

const MAX_DEPTH = 16;
const RANGE = ['min', 'max', 'charge', 'max_seconds_ahead', 'min_ratio'];
const BOUNDED = ['max_seconds_ahead', 'min_ratio', 'halves'];
const NO_STRUCTS: Structs = new Map();

/** The parameters of a function or the components of a tuple, and which of them is constrained. */
interface Siblings {
  types: readonly string[];
  position: number;
}

/** Reads the name of a budget. */
export function budgetName(path: string, value: unknown): string {
  return typeof value === 'string' && /^[a-z][a-z\d_]{0,31}$/.test(value)
    ? value
    : fail(
        path,
        "be a budget's name: up to 32 lower-case letters, digits and underscores, starting with a letter",
      );
}

/** Reads the constraints of one policy. A top-level constraint has depth 1. */
export class Constraints {
  /** The names of the budgets that are charged so far. */
  readonly charged = new Set<string>();
  /** Whether a constraint so far needs the extension `nested_policies`. */
  isNested = false;
  /** Whether a rule so far needs the extension `bounded_policies`. */
  isBounded = false;
  /** How many names all members `charge` have had so far. */
  charges = 0;

  /** Reads the `charge` of a rule or a constraint. */
  readonly charge: Reader = setOf((path, value) => {
    this.charged.add(budgetName(path, value));
    this.charges++;
    return value;
  });

  /** Normalizes the `arguments` of an object that may have a `function`. */
  call(path: string, call: Json, depth: number): Json {
    const parameters =
      typeof call.function === 'string'
        ? functionParameters(`${path}.function`, call.function)
        : [];
    const given = call.arguments;
    if (!Array.isArray(given)) return call;
    if (given.length !== parameters.length)
      fail(`${path}.arguments`, "have one entry for each parameter of 'function'");
    const types = parameters.map(({ type }) => type);
    const normal = types.map((type, i) =>
      this.#constraint(type, NO_STRUCTS, depth, { types, position: i })(
        `${path}.arguments[${i}]`,
        given[i],
      ),
    );
    return { ...call, arguments: normal };
  }

  /** Returns a reader of the constraints on the members of a struct. */
  fields(struct: string, structs: Structs, depth: number): Reader {
    const readers = [...(structs.get(struct) ?? [])].map(([name, type]): [string, Reader] => [
      name,
      this.#constraint(type, structs, depth),
    ]);
    return someOf(Object.fromEntries(readers));
  }

  #constraint(type: string, structs: Structs, depth: number, siblings?: Siblings): Reader {
    return (path, value) => {
      if (depth > MAX_DEPTH) fail(path, `not be nested more than ${MAX_DEPTH} constraints deep`);
      const readers = this.#readers(type, structs, depth + 1, siblings);
      if (Object.keys(readers).length === 0 && isObject(value) && Object.keys(value).length > 0)
        fail(path, `be {}, because a ${type} can't be constrained`);
      const read = object(path, value, {}, readers);
      const names = Object.keys(read);
      if (names.length > 1 && !names.every((name) => RANGE.includes(name)))
        fail(
          path,
          `have one member; only ${RANGE.map((name) => `'${name}'`).join(', ')} can be combined`,
        );
      const { min, max, one_of } = read as { min?: string; max?: string; one_of?: unknown[] };
      if (min && max && BigInt(min) > BigInt(max))
        fail(path, "not have a 'min' that exceeds its 'max'");
      const isReleased = (name: string) =>
        name === 'max' ||
        (name === 'one_of' && type !== 'string' && type !== 'bytes' && !one_of?.includes('self'));
      this.isNested ||= !names.every((name) => isReleased(name) || BOUNDED.includes(name));
      this.isBounded ||= names.some((name) => BOUNDED.includes(name));
      return read;
    };
  }

  /** Returns the members that a type allows. `depth` is that of their inner constraints. */
  #readers(
    type: string,
    structs: Structs,
    depth: number,
    siblings?: Siblings,
  ): Record<string, Reader> {
    const array = arrayOf(type);
    const items: Reader = (path, value) => {
      const given = list(path, value);
      const types = array ? given.map(() => array.element) : components(type);
      if (given.length !== (array?.length ?? types.length))
        fail(path, `have one entry for each part of ${type}`);
      return types.map((part, i) =>
        this.#constraint(
          part,
          structs,
          depth,
          array ? undefined : { types, position: i },
        )(`${path}[${i}]`, given[i]),
      );
    };
    if (array) return { items, each: this.#constraint(array.element, structs, depth) };
    if (type.startsWith('(')) return { items };
    if (structs.has(type)) return { fields: this.fields(type, structs, depth) };
    const [family, size] = sized(type) ?? [];
    if (family === 'uint') {
      const number: Reader = (path, value) => integer(path, value, size);
      return {
        one_of: setOf(number),
        min: number,
        max: number,
        charge: this.charge,
        max_seconds_ahead: seconds(1),
        min_ratio: (path, value) => ratio(path, value, siblings),
      };
    }
    if (type === 'bytes32') {
      const half = this.#constraint('uint128', structs, depth);
      const halves: Reader = (path, value) =>
        list(path, value).length === 2
          ? list(path, value).map((given, i) => half(`${path}[${i}]`, given))
          : fail(path, 'have two constraints, for the first and the last 16 bytes');
      return { one_of: setOf(hexBytes(size)), halves };
    }
    if (family === 'bytes') return { one_of: setOf(hexBytes(size)) };
    switch (type) {
      case 'bytes':
        return {
          one_of: setOf(hexBytes()),
          call: (path, value) =>
            this.call(path, object(path, value, { function: text }, { arguments: list }), depth),
        };
      case 'address':
        return {
          one_of: setOf((path, value) => (value === 'self' ? value : readAddress(path, value))),
        };
      case 'bool':
        return { one_of: setOf(boolean) };
      case 'string':
        return { one_of: setOf(readText) };
      default:
        return {};
    }
  }
}

function ratio(path: string, value: unknown, siblings?: Siblings): Json {
  if (!siblings) fail(path, "be directly in 'arguments', or in the 'items' of a tuple");
  const read = object(path, value, { of: integer, times: positive, per: positive });
  const other = Number(read.of);
  return other !== siblings.position && sized(siblings.types[other] ?? '')?.[0] === 'uint'
    ? read
    : fail(
        `${path}.of`,
        'be the index of another unsigned integer in the same list, counted from 0',
      );
}
