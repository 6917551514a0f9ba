// Reads how much of its budgets a key has used.
import { malformed } from './answer.js';
import { isObject, optionalAmount } from './json.js';
import { op, type Operation, type PolicyOptions } from './operations.js';
import { checkOptions } from './options.js';
import { asPolicy } from './policy.js';
import type { BudgetUsage } from './values.js';

/** Returns the operation that reads a key's usage. Throws a TypeError if it has no budget. */
export function usage(key: string, options: PolicyOptions): Operation<Record<string, BudgetUsage>> {
  checkOptions(options, 'policy', 'generation');
  const policy = asPolicy(options.policy);
  const names = Object.keys(policy?.toJSON().budgets ?? {});
  if (names.length === 0)
    throw new TypeError("the policy has no 'budgets', so the key has no usage");
  const request = op.publicKey(key, { ...options, policy }).request();
  return {
    request: () => ({ ...request, fields: { ...request.fields, usage: true } }),
    result: ({ budgets } = {}) =>
      Object.fromEntries(names.map((name) => [name, usageOf(isObject(budgets) && budgets[name])])),
  };
}

function usageOf(budget: unknown): BudgetUsage {
  const amount = (name: string) => {
    const value = isObject(budget) ? optionalAmount(budget[name]) : undefined;
    if (value === undefined) throw malformed('budgets');
    return value;
  };
  return { max: amount('max'), used: amount('used'), remaining: amount('remaining') };
}
