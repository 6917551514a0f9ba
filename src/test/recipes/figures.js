// The amounts of gas that the command and the manual state for the chain's fork.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { IS_FORKED } from './geth.js';
import { inRepository } from './programs.js';

/** Gas varies slightly with the addresses and keys in a call. */
const TOLERANCE = 0.03;
const read = (path) => readFileSync(inRepository(path), 'utf8');
const forFork = (before, after) => BigInt((IS_FORKED ? after : before).replaceAll(/[,_ ]/g, ''));
const needs = read('src/command/java/io/novakms/cli/keys/GasNeeds.java');

/** The gas limits on which the command bases its warnings, by the names in GasNeeds. */
export const NEEDS = Object.fromEntries(
  [...needs.matchAll(/(\w+) =\s+new Need\((\w+), (\w+)\)/g)].map(([, name, ...gas]) => [
    name,
    forFork(...gas),
  ]),
);

/** Expects the page's table of gas to have exactly the rows of `measured`, with about its values. */
export function assertStates(page, measured) {
  const rows = read(page).matchAll(/^\| ([^|]+) \| ([\d,]+00) \| ([\d,]+00) \|$/gm);
  const stated = [...rows].map(([, action, ...cells]) => {
    const [gas, actual] = [forFork(...cells), measured[action]];
    return [action, Math.abs(Number(actual) / Number(gas) - 1) <= TOLERANCE ? actual : gas];
  });
  assert.deepEqual(measured, Object.fromEntries(stated));
}
