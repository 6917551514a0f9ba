// Private chains on geth, with the rules from before or after the Glamsterdam fork.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  createWalletClient,
  http,
  parseEther,
  parseGwei,
  publicActions,
  toHex,
  withRetry,
} from 'viem';
import { IS_LONG, newDirectory, run, start, TIMEOUT_MS } from './programs.js';

/** geth's name of the newest active fork. Amsterdam is the execution layer of Glamsterdam. */
export const FORK = process.env.NOVA_KMS_FORK;
assert.ok(['osaka', 'amsterdam'].includes(FORK), 'NOVA_KMS_FORK must be osaka or amsterdam');
export const IS_FORKED = FORK === 'amsterdam';
/** The options of a slow test that the short form runs only with the higher costs. */
export const SLOW = { skip: !IS_FORKED && !IS_LONG && 'needs --long before the fork' };

/** The account that geth unlocks in its development mode. */
const deployer = '0x71562b71999873DB5b286dF957af199Ec94617F7';
const OFFLINE = '--ipcdisable --nodiscover --maxpeers=0 --nat=none --http.addr=127.0.0.1';

async function startGeth(chainId, options) {
  const { alloc, baseFee = parseGwei('0.001'), blockGas = 60_000_000, period = 0 } = options;
  const genesis = JSON.parse((await run('geth', ['--dev', 'dumpgenesis'])).stdout);
  // The development mode also enables forks that no network has scheduled.
  delete genesis.config.bogotaTime;
  if (!IS_FORKED) delete genesis.config.amsterdamTime;
  genesis.config.chainId = chainId;
  genesis.gasLimit = toHex(blockGas);
  genesis.baseFeePerGas = toHex(baseFee);
  Object.assign(genesis.alloc, alloc, { [deployer]: { balance: toHex(parseEther('1000000')) } });

  const directory = newDirectory();
  const file = join(directory, 'genesis.json');
  writeFileSync(file, JSON.stringify(genesis));
  const storage = [`--datadir=${directory}`, '--cache=64'];
  await run('geth', [...storage, 'init', file]);
  const mining = `--dev --dev.period=${period} --miner.gaslimit=${blockGas}`;
  const flags = `${mining} ${OFFLINE} --http --http.port=0 --http.api=eth,net,web3,txpool`.split(
    ' ',
  );
  return start(/HTTP server started +endpoint=(\S+) auth=false/, 'geth', ...storage, ...flags);
}

/**
 * Starts a chain that has the id of `definition`, and returns its clients. Without a `period`, each
 * transaction gets a block at once, and advances the chain's clock by at least a second.
 */
export async function startChain(definition, options = {}) {
  const url = `http://${await startGeth(definition.id, options)}`;
  const settings = {
    chain: { ...definition, rpcUrls: { default: { http: [url] } } },
    transport: http(url, { timeout: TIMEOUT_MS }),
    pollingInterval: 20,
  };
  const wallet = (account) => createWalletClient({ account, ...settings });
  const client = wallet().extend(publicActions).extend(withReceiptPolling);

  async function mined(sending) {
    const receipt = await client.waitForTransactionReceipt({ hash: await sending });
    assert.equal(receipt.status, 'success');
    return receipt;
  }

  // The modules that deploy contracts load at the same time, and must not take the same nonce.
  let previous = Promise.resolve();
  function minedInTurn(send) {
    const receipt = previous.then(() => mined(send()));
    previous = Promise.allSettled([receipt]);
    return receipt;
  }

  const send = (account, call) => minedInTurn(() => wallet(account).sendTransaction(call));

  return {
    url,
    client,
    wallet,
    deployer,
    thief: `0x${'7e'.repeat(20)}`,
    mined,
    send,
    sendEther: (to, ether = '1') => send(deployer, { to, value: parseEther(ether) }),
    call: (account, contract, functionName, ...args) =>
      minedInTurn(() => wallet(account).writeContract({ ...contract, functionName, args })),
    read: (contract, functionName, ...args) =>
      client.readContract({ ...contract, functionName, args }),
    async deploy({ abi, bytecode, from = deployer }, ...args) {
      const receipt = await minedInTurn(() => wallet(from).deployContract({ abi, bytecode, args }));
      return { abi, address: receipt.contractAddress };
    },
  };
}

/**
 * viem looks for a receipt once in each block, but these chains may make no further block. geth
 * also fails the call while it builds its index, and its pool sees new balances a moment later.
 */
function withReceiptPolling(client) {
  const delay = client.pollingInterval;
  async function settledReceipt(hash) {
    const receipt = await client.getTransactionReceipt({ hash });
    assert.equal((await client.request({ method: 'txpool_status' })).pending, '0x0');
    return receipt;
  }
  return {
    waitForTransactionReceipt: ({ hash }) =>
      withRetry(() => settledReceipt(hash), { delay, retryCount: TIMEOUT_MS / delay }),
  };
}
