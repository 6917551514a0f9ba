// Runs the manual's recipes against real contracts. Each suite tells one key's story in order: its
// job, a thief's attempts, and the way out. They share one node and one chain, which start slowly.
import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import agentKit from './agentkit.js';
import { deployDollar } from './contracts.js';
import existingKeys from './existing-keys.js';
import gas from './gas.js';
import generated from './generated.js';
import { FORK } from './geth.js';
import { MANUAL } from './lab.js';
import payer from './payer.js';
import { stopPrograms } from './programs.js';
import registryOwner from './registry-owner.js';
import safeOwner from './safe-owner.js';
import smartAccount from './smart-account.js';
import trader from './trader.js';

const SUITES = { payer, trader, 'smart-account': smartAccount, 'safe-owner': safeOwner };

describe(`the recipes of the manual, on ${FORK}`, () => {
  after(stopPrograms);

  it('all have a suite', () => assert.deepEqual([...MANUAL.keys()], Object.keys(SUITES)));

  it('can deploy their contracts at the same time', async () => {
    const tokens = await Promise.all(Array.from({ length: 10 }, () => deployDollar()));
    assert.equal(new Set(tokens.map((token) => token.address)).size, 10);
  });

  Object.values(SUITES).forEach((suite) => suite());
  gas();
  existingKeys();
  agentKit();
  generated();
  registryOwner();
});
