// The tokens and the recovery address that all recipes share, and the check of the way out.
import assert from 'node:assert/strict';
import Safe from '@safe-global/protocol-kit';
import { parseEther } from 'viem';
import { generatePrivateKey, privateKeyToAddress } from 'viem/accounts';
import { balance, deployDollar, deployToken, mint } from './contracts.js';
import { chain } from './lab.js';

/** A sweep to a contract leaves the unused part of its fee behind. */
const DUST = parseEther('0.0001');

/** The owner of every Safe. */
export const PERSON_KEY = generatePrivateKey();
export const person = privateKeyToAddress(PERSON_KEY);
await chain.sendEther(person);

/** Returns an address that the chain has never seen, which is the most expensive to pay. */
export const unusedAddress = () => privateKeyToAddress(generatePrivateKey());

/** Creates a Safe whose only owner is a person. */
export async function createSafe(saltNonce) {
  const kit = await Safe.init({
    provider: chain.url,
    signer: PERSON_KEY,
    predictedSafe: {
      safeAccountConfig: { owners: [person], threshold: 1 },
      safeDeploymentConfig: { safeVersion: '1.4.1', saltNonce },
    },
  });
  const { to, data } = await kit.createSafeDeploymentTransaction();
  await chain.send(chain.deployer, { to, data });
  return kit.getAddress();
}

/** Lets the person add an owner, who can then sign alone. */
export async function addOwner(safeAddress, ownerAddress) {
  const kit = await Safe.init({ provider: chain.url, signer: PERSON_KEY, safeAddress });
  const adding = await kit.createAddOwnerTx({ ownerAddress, threshold: 1 });
  await chain.mined((await kit.executeTransaction(adding)).hash);
}

export const usdc = await deployDollar();
/** A token that no policy names. */
export const stray = await deployToken();
export const TOKENS = [usdc.address, stray.address];
export const recovery = await createSafe('1');
export const seller = `0x${'5e'.repeat(20)}`;
export const ADDRESSES = { USDC: usdc.address, RECOVERY: recovery };

export async function fund(address, amount) {
  await chain.sendEther(address);
  await mint(usdc, address, amount);
  await mint(stray, address, 7n);
}

/** Expects `wayOut` to move all of `tokens`, and all ether but `fees`, to the recovery address. */
export async function assertRecovers(address, tokens, wayOut, fees = 10n * DUST, to = recovery) {
  const holdings = (owner) =>
    Promise.all([
      chain.client.getBalance({ address: owner }),
      ...tokens.map((token) => balance(token, owner)),
    ]);
  const [held, before] = [await holdings(address), await holdings(to)];
  assert.ok(held.every((amount) => amount > 0n));

  await wayOut();

  const [etherLeft, ...tokensLeft] = await holdings(address);
  const [etherGained, ...tokensGained] = (await holdings(to)).map(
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
export function assertSweeps(account, tokens, to = recovery) {
  async function sweep() {
    const options = { rpc: chain.url, ownAddressOnly: true };
    for (const token of tokens) await account.sweep({ ...options, token: token.address });
    await account.sweep(options);
  }
  return assertRecovers(account.address, tokens, sweep, 10n * DUST, to);
}
