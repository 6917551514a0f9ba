// A development node, an EVM with Base's chain id, and the commands of the manual's recipes.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { createTestClient, createWalletClient, http, publicActions, walletActions } from 'viem';
import { base } from 'viem/chains';
import { NovaKms, Policy, PolicyDenied } from '../../../clients/typescript/dist/index.js';

export const IS_LONG = process.env.NOVA_KMS_RECIPES === 'long';
const TIMEOUT_MS = 120_000;
const children = [];

export const inRepository = (path) => fileURLToPath(new URL(`../../../${path}`, import.meta.url));
const command = inRepository('target/bin/nova-kms');

/** Starts a program, and returns the first group of its first line that matches `ready`. */
function start(ready, program, ...args) {
  const child = spawn(program, args, { detached: true, stdio: ['pipe', 'pipe', 'ignore'] });
  children.push(child);
  return new Promise((resolve, reject) => {
    const fail = () => reject(new Error(`${program} did not start; run mvn package first`));
    child.on('error', fail).on('exit', fail);
    setTimeout(fail, TIMEOUT_MS).unref();
    createInterface(child.stdout).on('line', (line) => {
      const found = ready.exec(line);
      if (found) resolve(found[1]);
    });
  });
}

export function stopPrograms() {
  for (const child of children.splice(0)) {
    // The whole group, because npm's anvil is a script that starts the real program.
    if (child.pid && child.exitCode === null) process.kill(-child.pid);
  }
}
process.on('exit', stopPrograms);
process.on('SIGINT', () => process.exit(1)).on('SIGTERM', () => process.exit(1));

/** Starts an EVM that has the id of `definition`, and returns its clients. */
export async function startChain(definition) {
  const anvil = inRepository('target/npm/node_modules/.bin/anvil');
  const address = await start(
    /^Listening on (\S+)/,
    anvil,
    '--port',
    '0',
    '--chain-id',
    `${definition.id}`,
  );
  const url = `http://${address}`;
  const settings = {
    chain: { ...definition, rpcUrls: { default: { http: [url] } } },
    transport: http(url, { timeout: TIMEOUT_MS }),
    pollingInterval: 50,
  };
  const client = createTestClient({ mode: 'anvil', ...settings })
    .extend(publicActions)
    .extend(walletActions);
  const wallet = (account) => createWalletClient({ account, ...settings });
  const [deployer, thief, person] = await client.getAddresses();

  async function mined(sending) {
    const receipt = await client.waitForTransactionReceipt({
      hash: await sending,
      timeout: TIMEOUT_MS,
    });
    assert.equal(receipt.status, 'success');
    return receipt;
  }

  // Anvil can give two simultaneous transactions of one account the same nonce, and the modules that
  // deploy contracts load at the same time.
  let previous = Promise.resolve();
  function minedInTurn(send) {
    const receipt = previous.then(() => mined(send()));
    previous = Promise.allSettled([receipt]);
    return receipt;
  }

  return {
    url,
    client,
    wallet,
    deployer,
    thief,
    person,
    mined,
    call: (account, contract, functionName, ...args) =>
      minedInTurn(() => wallet(account).writeContract({ ...contract, functionName, args })),
    read: (contract, functionName, ...args) =>
      client.readContract({ ...contract, functionName, args }),
    async deploy({ abi, bytecode }, ...args) {
      const receipt = await minedInTurn(() =>
        wallet(deployer).deployContract({ abi, bytecode, args }),
      );
      return { abi, address: receipt.contractAddress };
    },
  };
}

const [dev, started] = await Promise.all([
  start(/^(\{.*)/, command, 'dev', '--port', '0', '--json', '--exit-with-stdin'),
  startChain(base),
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

/** Runs a program to its end, and rejects unless it succeeds. */
export const run = (program, args, variables = {}) =>
  promisify(execFile)(program, args, {
    env: { ...process.env, ...variables },
    timeout: TIMEOUT_MS,
  });

export const novaKms = (...args) => run(command, args);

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
