// The tokens and the recovery address that all recipes share, and the check of the way out.
import assert from 'node:assert/strict';
import Safe from '@safe-global/protocol-kit';
import { parseEther } from 'viem';
import { balance, deployDollar, deployToken, installSafe, mint } from './contracts.js';
import { chain } from './lab.js';

/** A sweep to a contract leaves the unused part of its fee behind. */
const DUST = parseEther('0.0001');

await installSafe();

/** Creates a Safe whose only owner is a person. */
export async function createSafe(saltNonce) {
  const kit = await Safe.init({
    provider: chain.url,
    signer: chain.person,
    predictedSafe: {
      safeAccountConfig: { owners: [chain.person], threshold: 1 },
      safeDeploymentConfig: { safeVersion: '1.4.1', saltNonce },
    },
  });
  const { to, data } = await kit.createSafeDeploymentTransaction();
  await chain.mined(chain.wallet(chain.person).sendTransaction({ to, data }));
  return kit.getAddress();
}

/** Lets the person add an owner, who can then sign alone. */
export async function addOwner(safeAddress, ownerAddress) {
  const person = await Safe.init({ provider: chain.url, signer: chain.person, safeAddress });
  const adding = await person.createAddOwnerTx({ ownerAddress, threshold: 1 });
  await chain.mined((await person.executeTransaction(adding)).hash);
}

export const usdc = await deployDollar();
/** A token that no policy names. */
export const stray = await deployToken();
export const TOKENS = [usdc.address, stray.address];
export const recovery = await createSafe('1');
export const seller = `0x${'5e'.repeat(20)}`;
export const ADDRESSES = { USDC: usdc.address, MULTISIG: recovery };

export async function fund(address, amount) {
  await chain.client.setBalance({ address, value: parseEther('1') });
  await mint(usdc, address, amount);
  await mint(stray, address, 7n);
}

/** Expects `wayOut` to move all of `tokens`, and all ether but `fees`, to the recovery address. */
export async function assertRecovers(address, tokens, wayOut, fees = 10n * DUST) {
  const holdings = (owner) =>
    Promise.all([
      chain.client.getBalance({ address: owner }),
      ...tokens.map((token) => balance(token, owner)),
    ]);
  const [held, before] = [await holdings(address), await holdings(recovery)];
  assert.ok(held.every((amount) => amount > 0n));

  await wayOut();

  const [etherLeft, ...tokensLeft] = await holdings(address);
  const [etherGained, ...tokensGained] = (await holdings(recovery)).map(
    (amount, i) => amount - before[i],
  );
  assert.deepEqual(
    tokensLeft,
    tokens.map(() => 0n),
  );
  assert.deepEqual(tokensGained, held.slice(1));
  assert.ok(etherLeft < DUST, `${etherLeft} wei are left`);
  assert.ok(etherGained >= held[0] - fees, `${etherGained} of ${held[0]} wei arrived`);
}

/** Expects the client's call for the way out to empty the key's own address. */
export const assertSweeps = (account, tokens) =>
  assertRecovers(account.address, tokens, async () => {
    for (const token of tokens) await account.sweep({ rpc: chain.url, token: token.address });
    await account.sweep({ rpc: chain.url });
  });
