// The EntryPoint, and a bundler that submits one user operation at a time.
import assert from 'node:assert/strict';
import { toSimpleSmartAccount } from 'permissionless/accounts';
import { parseEventLogs, parseGwei } from 'viem';
import { toPackedUserOperation } from 'viem/account-abstraction';
import { deployEntryPoint } from './contracts.js';
import { IS_FORKED } from './geth.js';
import { chain } from './lab.js';

export const BUNDLER = `0x${'b0'.repeat(20)}`;
/** Below 2^24, so that the EntryPoint sees all gas, and the account repays it. */
const BUNDLE_GAS = 10_000_000n;
const ESTIMATE = {
  verificationGasLimit: IS_FORKED ? 1_012_345n : 312_345n,
  callGasLimit: IS_FORKED ? 323_456n : 123_456n,
  preVerificationGas: 54_321n,
  maxFeePerGas: parseGwei('0.0123'),
  maxPriorityFeePerGas: parseGwei('0.001'),
};

export const { entryPoint, factory, accountAbi } = await deployEntryPoint();
// Paying an unused address costs more gas, and no real bundler's address is unused.
await chain.sendEther(BUNDLER);

export const accountOf = (owner) =>
  toSimpleSmartAccount({
    client: chain.client,
    owner,
    factoryAddress: factory.address,
    entryPoint: { address: entryPoint.address, version: '0.8' },
  });

export async function sign(account, calls, changes = {}) {
  const operation = {
    sender: account.address,
    nonce: await account.getNonce({ key: 0n }),
    ...(await account.getFactoryArgs()),
    callData: await account.encodeCalls(calls),
    ...ESTIMATE,
    ...changes,
  };
  return toPackedUserOperation({
    ...operation,
    signature: await account.signUserOperation(operation),
  });
}

/** Expects the operation to succeed, and returns the gas that the bundler used and was repaid. */
export async function submit(account, calls, changes) {
  const operations = [await sign(account, calls, changes)];
  // As a bundler does. This names the EntryPoint's reason for a refusal.
  await chain.client.simulateContract({
    ...entryPoint,
    account: chain.deployer,
    functionName: 'handleOps',
    args: [operations, BUNDLER],
  });
  const { logs, gasUsed } = await chain.call(
    chain.deployer,
    { ...entryPoint, gas: BUNDLE_GAS },
    'handleOps',
    operations,
    BUNDLER,
  );
  const [{ args }] = parseEventLogs({ abi: entryPoint.abi, logs, eventName: 'UserOperationEvent' });
  assert.ok(args.success, 'the call of the operation failed');
  return { used: gasUsed, repaid: args.actualGasUsed };
}
