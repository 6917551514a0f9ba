// Evaluates a policy in normal form against a converted request, as a node does.
import { PolicyDenied } from '../errors.js';
import { fromHex, keccak256, toHex, toNumber } from '../ethereum.js';
import { functionParameters } from '../signatures.js';
import type { WireTransaction } from '../transactions.js';
import { DOMAIN, encodeType, encodeValue, type WireTypedData } from '../typed-data.js';

type Constraint = { max?: string; one_of?: unknown[] };
type Checks = Generator<[field: string, holds: boolean]>;

interface TransactionRule {
  chain_id: string;
  to: string[];
  max_value: string;
  max_fee: string;
  function?: string;
  arguments?: Constraint[];
  nonce_limit?: { base: string; since?: string; every_seconds?: string };
}

interface TypedDataRule {
  chain_id: string;
  verifying_contract: string;
  type: string;
  fields?: Record<string, Constraint>;
}

/** A policy in normal form. */
export interface Rules {
  callers?: { min_version?: string; min_version_age_seconds?: string; measurements?: string[] };
  allow?: {
    transaction?: TransactionRule;
    typed_data?: TypedDataRule;
    message?: { prefix: string };
  }[];
}

/** The registry's record of the calling version. */
export interface Caller {
  version: bigint;
  enrolledAt: bigint;
  measurement: string;
}

/** The kinds of content that a rule can match. */
export interface Matchable {
  message?: Uint8Array;
  transaction?: WireTransaction;
  typed_data?: WireTypedData;
}

/** Throws `PolicyDenied` unless the caller meets all of `callers`. */
export function checkCaller(
  { callers = {} }: Rules,
  { version, enrolledAt, measurement }: Caller,
  now: bigint,
): void {
  const age = callers.min_version_age_seconds;
  const failed = Object.entries({
    min_version: version >= BigInt(callers.min_version ?? 0),
    min_version_age_seconds:
      age === undefined || (enrolledAt !== 0n && now - enrolledAt >= BigInt(age)),
    measurements: callers.measurements?.includes(measurement) ?? true,
  }).find(([, holds]) => !holds);
  if (failed) throw new PolicyDenied(`the calling version does not meet 'callers.${failed[0]}'`);
}

/** Throws `PolicyDenied` unless a rule of `allow` matches, or there is no `allow`. */
export function checkContent({ allow }: Rules, content: Matchable, now: bigint): void {
  if (!allow) return;
  let closest: { position: number; failed: string[] } | undefined;
  for (const [position, rule] of allow.entries()) {
    const checks =
      (rule.message && content.message && message(rule.message.prefix, content.message)) ??
      (rule.transaction &&
        content.transaction &&
        transaction(rule.transaction, content.transaction, now)) ??
      (rule.typed_data && content.typed_data && typedData(rule.typed_data, content.typed_data));
    if (!checks) continue;
    const failed = [...checks].filter(([, holds]) => !holds).map(([field]) => field);
    if (failed.length === 0) return;
    if (!closest || failed.length < closest.failed.length) closest = { position, failed };
  }
  throw new PolicyDenied(
    closest
      ? `the closest rule, allow[${closest.position}], fails at ${closest.failed[0]}`
      : 'the policy has no rule for this kind of content',
  );
}

function* message(prefix: string, bytes: Uint8Array): Checks {
  yield ['its length: a message of 32 bytes could be a digest', bytes.length !== 32];
  yield ["'prefix'", toHex(bytes).startsWith(toHex(Buffer.from(prefix)))];
}

function* transaction(rule: TransactionRule, tx: WireTransaction, now: bigint): Checks {
  yield ["'type': an authorization list is never allowed", !tx.authorization_list];
  yield ["'chain_id'", tx.chain_id === rule.chain_id];
  yield ["'to'", tx.to !== null && rule.to.includes(tx.to)];
  yield ["'max_value'", BigInt(tx.value) <= BigInt(rule.max_value)];
  yield [
    "'max_fee'",
    BigInt(tx.gas_limit) * BigInt(tx.gas_price ?? tx.max_fee_per_gas ?? 0) <= BigInt(rule.max_fee),
  ];
  if (rule.nonce_limit) {
    const { base, since = now, every_seconds = 1 } = rule.nonce_limit;
    const earned = now > BigInt(since) ? (now - BigInt(since)) / BigInt(every_seconds) : 0n;
    yield ["'nonce_limit'", BigInt(tx.nonce) <= BigInt(base) + earned];
  }
  if (!rule.function) {
    yield ["'data', which must be empty without a 'function'", tx.data === '0x'];
    return;
  }
  yield ["'function'", tx.data.startsWith(toHex(keccak256(rule.function).subarray(0, 4)))];
  const data = fromHex('data', tx.data).subarray(4);
  for (const [i, { type, offset }] of functionParameters('function', rule.function).entries()) {
    yield [
      `'arguments[${i}]'`,
      meets(rule.arguments?.[i] ?? {}, type, data.subarray(offset, offset + 32)),
    ];
  }
}

function* typedData(
  rule: TypedDataRule,
  { types, primaryType, domain, message }: WireTypedData,
): Checks {
  const signed = (name: string, type: string) =>
    types[DOMAIN]?.some((m) => m.name === name && m.type === type) && domain[name];
  yield ["'chain_id'", signed('chainId', 'uint256') === rule.chain_id];
  yield [
    "'verifying_contract'",
    signed('verifyingContract', 'address') === rule.verifying_contract,
  ];
  const isSameType = encodeType(types, primaryType) === rule.type;
  yield ["'type'", isSameType];
  const constraints = new Map(Object.entries(rule.fields ?? {}));
  for (const { name, type } of isSameType ? (types[primaryType] ?? []) : []) {
    yield [
      `'fields.${name}'`,
      meets(constraints.get(name) ?? {}, type, encodeValue(types, type, message[name])),
    ];
  }
}

function meets({ max, one_of }: Constraint, type: string, value: Uint8Array): boolean {
  if (max !== undefined) return value.length === 32 && toNumber(value) <= BigInt(max);
  return (
    one_of?.some((allowed) => Buffer.compare(encodeValue({}, type, allowed), value) === 0) ?? true
  );
}
