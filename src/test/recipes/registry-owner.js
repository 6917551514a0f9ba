// A Safe takes over the contracts, and sends the files of --safe-batch as its Transaction Builder does.
import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, it } from 'node:test';
import Safe from '@safe-global/protocol-kit';
import { parseAbi, parseEther, zeroHash } from 'viem';
import { generatePrivateKey, privateKeyToAccount, privateKeyToAddress } from 'viem/accounts';
import { createSafe, person, PERSON_KEY } from './funds.js';
import { SLOW } from './geth.js';
import { chain } from './lab.js';
import { IS_LONG, newDirectory, novaKms } from './programs.js';

const ONLY_LONG = { skip: !IS_LONG && 'needs --long' };
const KMS_REGISTRY = parseAbi([
  'function owner() view returns (address)',
  'function masterSecretHash() view returns (bytes32)',
  'function setMasterSecretHash(bytes32)',
]);

export default () =>
  describe('a Safe that owns the registry', SLOW, () => {
    let directory, safeAddress, kit, contract;
    const file = (name) => join(directory, name);
    const json = async (...args) => JSON.parse((await novaKms(...args, '--json')).stdout);
    const registry = (...args) => json('registry', ...args, '--settings', file('cluster.env'));
    const app = async (id) => (await registry('apps', '--app', id)).apps[0];

    async function bySafe(...args) {
      await registry(...args, '--safe-batch', file('batch.json'));
      const { chainId, transactions } = JSON.parse(readFileSync(file('batch.json'), 'utf8'));
      rmSync(file('batch.json'));
      assert.equal(chainId, `${chain.client.chain.id}`);
      const batch = await kit.createTransaction({ transactions, onlyCalls: true });
      await chain.mined((await kit.executeTransaction(batch)).hash);
    }

    before(async () => {
      directory = newDirectory();
      safeAddress = await createSafe('7001');
      kit = await Safe.init({ provider: chain.url, signer: PERSON_KEY, safeAddress });
      const key = generatePrivateKey();
      writeFileSync(file('owner.key'), key, { mode: 0o600 });
      for (const address of [privateKeyToAddress(key), safeAddress]) {
        await chain.sendEther(address, '10');
      }
      const withKey = ['--key', file('owner.key'), '--yes'];
      await registry('deploy', '--rpc', chain.url, ...withKey);
      const { contracts } = await registry('transfer', safeAddress, ...withKey);
      const { address } = contracts.find(({ name }) => name === 'KMSRegistry');
      contract = { address, abi: KMS_REGISTRY };
    });

    it('accepts both contracts in one batch', async () => {
      await bySafe('accept');
      assert.equal(await chain.read(contract, 'owner'), safeAddress);
    });

    it('leaves the former owner unable to take the contracts back', async () => {
      const withKey = ['--key', file('owner.key'), '--yes'];
      const attempt = registry('transfer', person, ...withKey);
      await assert.rejects(attempt, { stderr: /Use the owner's key/ });
    });

    it('adds an app with its first version', async () => {
      await bySafe('enroll', 'shop', '--new-app');
      await bySafe('enroll', 'shop', '--new-app');
      const added = await app('2');
      assert.equal(added.owner, safeAddress.toLowerCase());
      assert.equal(added.versions.length, 1);
    });

    it('registers, moves, funds and removes a node, and resets its hash', ONLY_LONG, async () => {
      const { wallet } = await json('init-app', file('node'));
      await bySafe('enroll', 'first');
      const url = 'https://node.example';
      await bySafe('register', '--app', '1', '--identity', file('node'), '--url', url);
      await bySafe('enroll', 'second');
      await bySafe('register', '--wallet', wallet, '--version', 'second');
      await bySafe('fund', 'all', '0.05');
      assert.equal(await chain.client.getBalance({ address: wallet }), parseEther('0.05'));

      const key = readFileSync(file('node/wallet.key'), 'utf8').trim();
      const node = privateKeyToAccount(`0x${key.slice(-64)}`);
      await chain.call(node, contract, 'setMasterSecretHash', `0x${'5a'.repeat(32)}`);
      await bySafe('reset-hash');
      assert.equal(await chain.read(contract, 'masterSecretHash'), zeroHash);

      await bySafe('remove', wallet);
      assert.deepEqual((await registry('list')).nodes, []);
    });

    it("changes an app's status and owner", ONLY_LONG, async () => {
      const statuses = { deprecate: 'INACTIVE', revoke: 'REVOKED', reinstate: 'ACTIVE' };
      for (const [command, status] of Object.entries(statuses)) {
        await bySafe(command, '--app', '2');
        assert.equal((await app('2')).status, status);
      }
      await bySafe('transfer', person, '--app', '2');
      assert.equal((await app('2')).owner, person.toLowerCase());
    });
  });
