import {
  BudgetExceeded,
  Conflict,
  Expired,
  GenerationRetired,
  KeyDisabled,
  NotGranted,
  NotReplicated,
  PolicyDenied,
  Refused,
  StorageFull,
  Unavailable,
  Undecided,
  type NovaKmsError,
} from './errors.js';
import { optionalAmount, optionalNumber, optionalText, type Json } from './json.js';
import { requestLabel } from './request-ids.js';

/** The code of a refusal that holds for one node only, which may not have seen a rotation yet. */
export const UNKNOWN_GENERATION = 'unknown_generation';

/** The code with which a node asks for proof of the enclave that this instance runs in. */
export const ATTESTATION_REQUIRED = 'attestation_required';

/** These have the status of a failed condition, but are not about a write. */
const NO_CONFLICTS = ['key_erased', 'key_missing', 'upgrade_pending'];
const MAX_MESSAGE_LENGTH = 500;

/** What a node answered. */
export interface Answer {
  status: number;
  /**
   * The envelope's contents, or the plain body of a refusal that is not sealed. The client adds the
   * `request_id` to each refusal.
   */
  fields: Json;
  /** Whether the node sealed it for exactly this request. */
  isProven?: boolean;
  /** Whether the node signed that it received the request. */
  isSigned?: boolean;
  retryAfterMs?: number;
}

/** Returns what a refusal means if it is true. */
export function errorOf({ status, fields, isProven }: Answer): NovaKmsError {
  const code = printable(fields.code);
  const doubt = isProven ? '' : ' (nothing proves that the node said so)';
  const message = `${status} ${code}: ${printable(fields.message)}${doubt}${requestLabel(fields.request_id)}`;
  if (status === 409 && !NO_CONFLICTS.includes(code)) {
    const kind = code === 'expired' ? Expired : Conflict;
    return new kind(message, optionalText(fields.version), optionalNumber(fields.updated_at_ms));
  }
  if (status === 507) return new StorageFull(message);
  if (status === 503 && code === 'undecided') return new Undecided(message);
  if (status === 503 && code === 'not_replicated') return new NotReplicated(message);
  if (status === 429 || status >= 500) return new Unavailable(message);
  const remaining = optionalAmount(fields.remaining);
  if (code === 'budget_exceeded' && remaining !== undefined) {
    const seconds = optionalNumber(fields.retry_after_seconds);
    return new BudgetExceeded(
      message,
      printable(fields.budget),
      remaining,
      seconds && 1000 * seconds,
    );
  }
  if (code === 'not_granted') return new NotGranted(message);
  if (code === 'key_disabled') return new KeyDisabled(message);
  if (code === 'generation_retired') return new GenerationRetired(message);
  return code === 'policy_denied' ? new PolicyDenied(message) : new Refused(message, code);
}

/** Returns whether every node would refuse like this. Nodes can differ in whom they admit (403). */
export function isFinal(answer: Answer): boolean {
  if (answer.fields.code === UNKNOWN_GENERATION) return false;
  const kinds =
    answer.status === 403
      ? [PolicyDenied, KeyDisabled, GenerationRetired, NotGranted]
      : [Conflict, Refused, StorageFull];
  const error = errorOf(answer);
  return kinds.some((kind) => error instanceof kind);
}

/** Returns whether a node has sealed that it refuses because it can't read the chain. */
export function isOutage({ status, fields, isProven }: Answer): boolean {
  const isReason = fields.reason === 'chain_unreachable';
  return isProven === true && status === 503 && fields.code === 'service_unavailable' && isReason;
}

/** Returns whether the answer proves what the attempt did. Anyone can write one without a seal. */
export function provesOutcome(answer: Answer): boolean {
  const { status, fields, isProven } = answer;
  const isRefusal = status === 507 || fields.reason === 'stale_block' || isOutage(answer);
  return isProven === true && (status < 500 || isRefusal);
}

/** Returns the error for a response that lacks a field. */
export function malformed(name: string): Unavailable {
  return new Unavailable(`the node's response has no valid '${name}'`);
}

function printable(value: unknown): string {
  return (optionalText(value) ?? '')
    .slice(0, MAX_MESSAGE_LENGTH)
    .replace(/[\p{C}\p{Zl}\p{Zp}]/gu, ' ');
}
