// A development node, a chain with Base's chain id, and the commands of the manual's recipes.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { base } from 'viem/chains';
import { NovaKms, Policy, PolicyDenied } from '../../../clients/typescript/dist/index.js';
import { BASE_CONTRACTS } from './genesis.js';
import { startChain } from './geth.js';
import { COMMAND, inRepository, novaKms, start } from './programs.js';

const [dev, started] = await Promise.all([
  start(/^(\{.*)/, COMMAND, 'dev', '--port', '0', '--json', '--exit-with-stdin'),
  startChain(base, { alloc: BASE_CONTRACTS }),
]);
export const chain = started;
/** The variables with which a client finds the node. */
export const { env: nodeVariables } = JSON.parse(dev);
export const kms = NovaKms.configured(nodeVariables);

export const guide = readFileSync(inRepository('docs/guide/policies.md'), 'utf8').replaceAll(
  '\\\n',
  '',
);

/** The arguments of each `nova-kms policy new` in the manual, by the recipe's name. */
export const MANUAL = new Map(
  [...guide.matchAll(/^ *nova-kms (policy new (\S+) .*) > \S+$/gm)].map(([, line, name]) => [
    name,
    line.split(/ +/),
  ]),
);

/** Runs the manual's command for a recipe, with `addresses` as its shell variables. */
export async function recipe(name, addresses, ...more) {
  const args = MANUAL.get(name).map((word) =>
    word.startsWith('$') ? addresses[word.slice(1)] : word,
  );
  return new Policy((await novaKms(...args, ...more)).stdout);
}

/** Expects the node to refuse `attempt`, with a message that matches `reason`. */
export async function refused(attempt, reason) {
  await assert.rejects(attempt, (error) => {
    let cause = error;
    while (cause && !(cause instanceof PolicyDenied)) cause = cause.cause;
    if (!cause) throw error;
    assert.match(cause.message, reason);
    return true;
  });
}
