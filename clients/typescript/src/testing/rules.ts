// Evaluates a policy with normalized rules against a converted request, as a node does.
import { PolicyDenied } from '../errors.js';
import { toHex, type Hex } from '../ethereum.js';
import type { WireTransaction } from '../transactions.js';
import { DOMAIN, encodeType, type WireTypedData } from '../typed-data.js';
import {
  atMost,
  checkCall,
  checkFields,
  type Checks,
  type Constraint,
  type Context,
} from './constraints.js';

interface TransactionRule {
  chain_id: string;
  to: string[] | 'any';
  max_value: string;
  max_fee: string;
  charge?: string[];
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

/** A policy with normalized rules, in the order of its author. */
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

/**
 * Returns whether the content would charge a budget. Throws `PolicyDenied` unless a rule of `allow`
 * matches, or there is no `allow`.
 */
export function checkContent(
  { allow }: Rules,
  content: Matchable,
  self: Hex,
  now: bigint,
): boolean {
  if (!allow) return false;
  let closest: { position: number; failed: string[] } | undefined;
  let isAllowed = false;
  for (const [position, rule] of allow.entries()) {
    const context: Context = { self, now, charges: [] };
    const checks =
      (rule.message && content.message && message(rule.message.prefix, content.message)) ??
      (rule.transaction &&
        content.transaction &&
        transaction(rule.transaction, content.transaction, context)) ??
      (rule.typed_data &&
        content.typed_data &&
        typedData(rule.typed_data, content.typed_data, context));
    if (!checks) continue;
    const failed = [...checks].flatMap(([field, holds, numbers]) =>
      holds ? [] : [numbers ? `${field}: ${numbers}` : field],
    );
    if (failed.length === 0 && context.charges.every((amount) => amount === 0n)) return false;
    isAllowed ||= failed.length === 0;
    if (!closest || failed.length < closest.failed.length) closest = { position, failed };
  }
  if (isAllowed) return true;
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

function* transaction(rule: TransactionRule, tx: WireTransaction, context: Context): Checks {
  yield ["'type': an authorization list is never allowed", !tx.authorization_list];
  yield ["'chain_id'", rule.chain_id === 'any' || tx.chain_id === rule.chain_id];
  yield ["'to'", tx.to !== null && (rule.to === 'any' || rule.to.includes(tx.to))];
  yield* atMost('max_value', BigInt(tx.value), BigInt(rule.max_value));
  const fee = BigInt(tx.gas_limit) * BigInt(tx.gas_price ?? tx.max_fee_per_gas ?? 0);
  yield* atMost('max_fee', fee, BigInt(rule.max_fee));
  if (rule.charge) context.charges.push(BigInt(tx.value) + fee);
  if (rule.nonce_limit) {
    const { now } = context;
    const { base, since = now, every_seconds = 1 } = rule.nonce_limit;
    const earned = now > BigInt(since) ? (now - BigInt(since)) / BigInt(every_seconds) : 0n;
    yield* atMost('nonce_limit', BigInt(tx.nonce), BigInt(base) + earned);
  }
  if (rule.function) yield* checkCall('', { ...rule, function: rule.function }, tx.data, context);
  else yield ["'data', which must be empty without a 'function'", tx.data === '0x'];
}

function* typedData(
  rule: TypedDataRule,
  { types, primaryType, domain, message }: WireTypedData,
  context: Context,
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
  if (isSameType && rule.fields)
    yield* checkFields('fields', rule.fields, primaryType, message, { ...context, structs: types });
}
