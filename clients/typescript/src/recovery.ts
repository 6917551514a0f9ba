// Finds the recovery address in a policy: the recipient that any amount may reach at no charge.
import type { Hex } from './ethereum.js';
import type { Policy } from './policy.js';

export const TRANSFER = 'transfer(address,uint256)';
const UNLIMITED = (2n ** 256n - 1n).toString();
/**
 * Nobody has a key for a short pattern that repeats, the range of precompiles and 0x…dEaD, or an
 * address that starts with 0xdEaD and zeros.
 */
const PLACEHOLDER = /^0x((.{1,10})\2+|0{36}.*|dead0{16}.*)$/i;

interface Rule {
  to: Hex[] | 'any';
  max_value: string;
  function?: string;
  arguments?: { one_of?: Hex[] }[];
}

interface TypedDataRule {
  type: string;
  verifying_contract: Hex;
}

/** Returns the recovery address for a token or for ether, or throws unless there is exactly one. */
export function recoveryAddress(policy: Policy | undefined, token: Hex | undefined): Hex {
  const allow = (policy?.toJSON().allow ?? []) as { transaction?: Rule }[];
  const free = allow
    .flatMap((rule) => rule.transaction ?? [])
    .filter((rule) => !('charge' in rule || 'nonce_limit' in rule));
  const found = new Set(free.flatMap((rule) => (token ? ofToken(rule, token) : ofEther(rule))));
  const [only] = found;
  if (only && found.size === 1) return only;
  throw new TypeError(
    `the key's policy has ${only ? 'several recovery addresses' : 'no recovery address'} for ${token ?? 'ether'}; name the recipient with 'to'`,
  );
}

/** Throws if the address is a placeholder or a burn address. */
export function checkRecipient(address: Hex): void {
  if (PLACEHOLDER.test(address)) {
    throw new TypeError(
      `${address} is a placeholder or a burn address, so nothing was sent; name an address that you control with 'to', or send a transaction of your own to burn the funds`,
    );
  }
}

/** Names the Safe or smart account that the policy lets its key control, if there is one. */
export function otherFunds(policy: Policy | undefined): string | undefined {
  const allow = (policy?.toJSON().allow ?? []) as { typed_data?: TypedDataRule }[];
  for (const { type, verifying_contract } of allow.flatMap((rule) => rule.typed_data ?? [])) {
    if (type.startsWith('SafeTx(')) return `the Safe ${verifying_contract}`;
    if (type.startsWith('PackedUserOperation(')) return "the key's smart account";
  }
  return undefined;
}

function ofEther({ to, max_value, function: called }: Rule): Hex[] {
  return !called && max_value === UNLIMITED && to !== 'any' ? to : [];
}

function ofToken(rule: Rule, token: Hex): Hex[] {
  const [recipient, amount = {}] = rule.arguments ?? [];
  const covers = rule.function === TRANSFER && (rule.to === 'any' || rule.to.includes(token));
  const recipients = covers && Object.keys(amount).length === 0 ? (recipient?.one_of ?? []) : [];
  return recipients.filter((address) => address.startsWith('0x'));
}
