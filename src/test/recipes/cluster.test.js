// The registry's commands and a real node's transactions, on a chain with the smallest blocks that
// the manual allows. The receipts must match the manual's table of costs.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join, resolve as absolute } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { toHex } from 'viem';
import { generatePrivateKey, privateKeyToAddress } from 'viem/accounts';
import { localhost } from 'viem/chains';
import { assertStates } from './figures.js';
import { FORK, SLOW, startChain } from './geth.js';
import {
  COMMAND,
  IS_LONG,
  inRepository,
  newDirectory,
  run,
  start,
  stopPrograms,
} from './programs.js';

async function freePorts(count) {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => server.address().port);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
}

describe(`a cluster, on ${FORK}`, SLOW, () => {
  const directory = newDirectory();
  const file = (name) => join(directory, name);
  const variables = {
    NOVA_KMS_KEY_FILE: file('owner.key'),
    NOVA_KMS_SETTINGS: file('cluster.env'),
  };
  const command = async (...args) =>
    JSON.parse((await run(COMMAND, [...args, '--json'], variables)).stdout);
  const registry = (...args) => command('registry', ...args, '--yes');
  const measured = {};
  let chain, owner, url;

  async function newKey(name) {
    const key = generatePrivateKey();
    writeFileSync(file(name), key, { mode: 0o600 });
    await chain.sendEther(privateKeyToAddress(key));
    return privateKeyToAddress(key);
  }

  /** Expects every transaction during `action` to succeed, and returns the gas of each. */
  async function gasOf(action) {
    const newest = () => chain.client.getBlockNumber({ cacheTime: 0 });
    const first = (await newest()) + 1n;
    await action();
    const receipts = [];
    for (let block = first, last = await newest(); block <= last; block++) {
      const call = { method: 'eth_getBlockReceipts', params: [toHex(block)] };
      receipts.push(...(await chain.client.request(call)));
    }
    assert.ok(receipts.length > 0 && receipts.every(({ status }) => status === '0x1'));
    return receipts.map(({ gasUsed }) => BigInt(gasUsed));
  }

  const costOf = async (...args) =>
    (await gasOf(() => registry(...args))).reduce((sum, gas) => sum + gas);

  before(async () => {
    chain = await startChain(localhost, { period: 1, blockGas: 20_000_000 });
    owner = await newKey('owner.key');
  });

  after(stopPrograms);

  it('deploys the contracts, and registers and funds a node', async () => {
    measured['Deploy and bind the contracts'] = await costOf('deploy', '--rpc', chain.url);
    measured['Enroll a version'] = await costOf('enroll', 'first');
    const [port, healthPort] = await freePorts(2);
    url = `https://localhost:${port}`;
    await command(
      ...['init', file('node'), '--dev-ca', file('ca'), '--set=KMS_CUSTODIANS=none'],
      ...[`--port=${port}`, `--health-port=${healthPort}`],
      ...[`--set=KMS_OPERATORS=${owner}`, '--set=KMS_WARM_UP_SECONDS=0'],
    );
    variables.KMS_CA_FILE = file('ca/ca.pem');
    measured['Register the first node'] = await costOf('register', '--identity', file('node'));
    measured['Fund a new node'] = await costOf('fund', 'all', '0.05');
  });

  it('opens after the node has published its hash', async () => {
    [measured['Publish the hash']] = await gasOf(async () => {
      const quick = ['--heap=384m', '--java-option=-XX:TieredStopAtLevel=1'];
      await start(/(ready in)/, COMMAND, 'server', file('node'), ...quick);
      await command('cluster', 'status', '--wait');
    });
  });

  it('rotates the master secret', async () => {
    const node = ['--node', url, '--key', file('owner.key')];
    const commit = ['--generation=1', '--owner-key', file('owner.key'), '--yes'];
    await command('rotate', 'prepare', ...node);

    const gas = await gasOf(() => command('rotate', 'commit', ...node, ...commit));

    assert.equal(gas.length, 2);
    measured['Reset the hash for a rotation'] = gas[0];
  });

  it('shows with cast which node has set the hash', { skip: !IS_LONG }, async () => {
    const guide = readFileSync(inRepository('docs/guide/rotate.md'), 'utf8');
    const [recipe] = /\. \.\/cluster\.env\s+cast logs .*/.exec(guide);
    const { wallet } = JSON.parse(readFileSync(file('node/identity.json'), 'utf8'));

    const { stdout } = await run('sh', ['-ec', `cd "$0"; ${recipe}`, directory], {
      PATH: `${absolute('node_modules/.bin')}:${process.env.PATH}`,
    });

    const topics = [...stdout.matchAll(/topics: \[([^\]]*)\]/g)].at(-1)[1].trim().split(/\s+/);
    assert.equal(`0x${topics[2].slice(-40)}`, wallet.toLowerCase());
  });

  it('adds an app, and registers and removes its instance', async () => {
    const { wallet } = await command('init-app', file('shop'));
    const instance = ['--app=2', '--identity', file('shop')];

    measured['Create an app with its first version'] = await costOf('enroll', 'shop', '--new-app');
    measured["Register an app's first instance"] = await costOf('register', ...instance);
    measured['Remove that instance'] = await costOf('remove', wallet);
  });

  it("changes an app's status, a node's record, the hash and the owner", async () => {
    for (const change of ['deprecate', 'revoke', 'reinstate']) await costOf(change, '--app=2');
    await costOf('update', '--node', url, '--url', url.replace('localhost', '127.0.0.1'));
    await costOf('reset-hash');
    await costOf('transfer', await newKey('successor.key'));
    await costOf('accept', '--key', file('successor.key'));
  });

  it('costs what the guide states', () => assertStates('docs/guide/operate.md', measured));
});
