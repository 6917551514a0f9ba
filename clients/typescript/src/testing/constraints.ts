// Evaluates the constraints of a rule, as a node does.
import { fromHex, keccak256, toHex, type Hex } from '../ethereum.js';
import type { Json } from '../json.js';
import { arrayOf, components, functionParameters } from '../signatures.js';
import { membersOf, type Types } from '../typed-data.js';
import { decode } from './decoding.js';

/** A constraint in normal form. */
export interface Constraint {
  one_of?: unknown[];
  min?: string;
  max?: string;
  charge?: string[];
  max_seconds_ahead?: string;
  min_ratio?: { of: string; times: string; per: string };
  halves?: Constraint[];
  fields?: Record<string, Constraint>;
  items?: Constraint[];
  each?: Constraint;
  call?: Call;
}

export interface Call {
  function: string;
  arguments?: Constraint[];
}

/** What a constraint can refer to, besides its value. */
export interface Context {
  /** The key's address. */
  self: Hex;
  /** The block's time in Unix seconds. */
  now: bigint;
  structs?: Types;
  /** Receives each amount that the rule charges to a budget. */
  charges: bigint[];
}

/** For each condition, its field, whether it holds, and for a number how it fails. */
export type Checks = Generator<[field: string, holds: boolean, numbers?: string]>;

/** Checks that a number does not exceed its limit. */
export function* atMost(field: string, value: bigint, limit: bigint): Checks {
  yield [`'${field}'`, value <= limit, `the value is higher (${value}, but the limit is ${limit})`];
}

function* atLeast(field: string, value: bigint, limit: bigint): Checks {
  yield [`'${field}'`, value >= limit, `the value is lower (${value}, but the limit is ${limit})`];
}

/** Checks call data. `path` is empty for the call of a rule, and otherwise ends with a dot. */
export function* checkCall(path: string, call: Call, hex: string, context: Context): Checks {
  yield [`'${path}function'`, hex.startsWith(toHex(keccak256(call.function).subarray(0, 4)))];
  const data = fromHex('data', hex).subarray(4);
  const parameters = functionParameters('function', call.function);
  const types = parameters.map(({ type }) => type);
  const constraints = call.arguments ?? [];
  if (path || constraints.some((constraint, i) => needsDecoding(constraint, types[i]))) {
    const values = decode(types, data);
    yield [`'${path}arguments', which must be encoded canonically`, values !== undefined];
    if (values) yield* checkItems(`${path}arguments`, constraints, types, values, context);
    return;
  }
  for (const [i, { type, offset }] of parameters.entries()) {
    const constraint = constraints[i] ?? {};
    if (Object.keys(constraint).length === 0) continue;
    const values = decode([type], data.subarray(offset));
    if (values) yield* check(`arguments[${i}]`, constraint, type, values[0], context);
    else yield [`'arguments[${i}]'`, false];
  }
}

/** Checks the members of an EIP-712 struct. */
export function* checkFields(
  path: string,
  fields: Record<string, Constraint>,
  struct: string,
  value: Json,
  context: Context,
): Checks {
  const constraints = new Map(Object.entries(fields));
  for (const { name, type } of membersOf(context.structs ?? {}, struct) ?? [])
    yield* check(`${path}.${name}`, constraints.get(name) ?? {}, type, value[name], context);
}

function needsDecoding({ one_of, ...others }: Constraint, type = ''): boolean {
  if (one_of) return type === 'string' || type === 'bytes' || one_of.includes('self');
  return Object.keys(others).some((name) => name !== 'max');
}

function* checkItems(
  path: string,
  constraints: Constraint[],
  types: string[],
  values: unknown[],
  context: Context,
): Checks {
  for (const [i, constraint] of constraints.entries()) {
    yield* check(`${path}[${i}]`, constraint, types[i] ?? '', values[i], context);
    if (constraint.min_ratio) {
      const { of, times, per } = constraint.min_ratio;
      const product = BigInt(values[Number(of)] as string) * BigInt(times);
      const roundedUp = (product + BigInt(per) - 1n) / BigInt(per);
      yield* atLeast(`${path}[${i}]`, BigInt(values[i] as string), roundedUp);
    }
  }
}

function* check(
  path: string,
  { one_of, min, max, charge, max_seconds_ahead, halves, fields, items, each, call }: Constraint,
  type: string,
  value: unknown,
  context: Context,
): Checks {
  if (one_of) yield [`'${path}'`, one_of.some((entry) => isSame(type, entry, value, context))];
  if (charge) context.charges.push(BigInt(value as string));
  if (min) yield* atLeast(path, BigInt(value as string), BigInt(min));
  if (max) yield* atMost(path, BigInt(value as string), BigInt(max));
  if (max_seconds_ahead)
    yield* atMost(path, BigInt(value as string), context.now + BigInt(max_seconds_ahead));
  if (halves) {
    const whole = BigInt(value as string);
    const parts = [whole >> 128n, BigInt.asUintN(128, whole)].map(String);
    yield* checkItems(`${path}.halves`, halves, ['uint128', 'uint128'], parts, context);
  }
  if (fields) yield* checkFields(`${path}.fields`, fields, type, value as Json, context);
  if (call) yield* checkCall(`${path}.call.`, call, value as string, context);
  if (items || each) {
    const values = value as unknown[];
    const array = arrayOf(type);
    const types = array ? values.map(() => array.element) : components(type);
    const constraints = items ?? values.map(() => each ?? {});
    yield [`'${path}', which has another length`, constraints.length === values.length];
    if (constraints.length === values.length)
      yield* checkItems(`${path}.items`, constraints, types, values, context);
  }
}

function isSame(type: string, allowed: unknown, value: unknown, { self }: Context): boolean {
  if (type === 'string') return Buffer.from(allowed as string).equals(Buffer.from(value as string));
  return (allowed === 'self' ? self : allowed) === value;
}
