// Keys from the command lines of earlier releases. Each has an unused recovery address.
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Policy } from '../../../clients/typescript/dist/index.js';
import { balance, dollars, mint, tokenCall } from './contracts.js';
import { assertRecovers, assertSweeps, fund, stray, TOKENS, unusedAddress, usdc } from './funds.js';
import { IS_FORKED } from './geth.js';
import { commonOptions, JOBS } from './jobs.js';
import { chain, kms } from './lab.js';
import { accountOf, entryPoint, factory, submit } from './operations.js';
import { ROUTER, USDC, WETH, wordsOf } from './options.js';
import { novaKms } from './programs.js';
import { deploySmartAccount, emptySmartAccount, inPython, NEEDS_PYTHON } from './readmes.js';

const KEY = 'existing';
const HIGHEST = {
  verificationGasLimit: 500_000n,
  callGasLimit: 200_000n,
  preVerificationGas: 300_000n,
};
const FIRST_RECIPES = {
  pay: {},
  swap: {
    router: ROUTER,
    buy: WETH,
    'buy-decimals': '18',
    'per-swap': '20',
    'min-output': '0.006',
  },
  safe: {},
};

async function keyOf(recipe, own) {
  const options = { ...commonOptions(recipe), token: USDC, 'per-day': '20', ...own };
  const words = [...wordsOf(options), '--accept-warnings'];
  const { stdout, stderr } = await novaKms('policy', 'new', recipe, ...words);
  const policy = new Policy(stdout);
  return { options, policy, stderr, owner: await kms.account(KEY, { policy }) };
}

async function smartAccount() {
  const key = await keyOf('smart-account', { token: usdc.address, 'gas-per-day': '0.005' });
  const {
    owner,
    options: { recovery },
  } = key;
  const account = await accountOf(owner);
  await chain.sendEther(owner.address);
  const { address } = account;
  const deployment = [address, factory.address, entryPoint.address, recovery, chain.deployer];
  return {
    ...key,
    account,
    recovery,
    deployment,
    deploy: (options) => deploySmartAccount(chain.client, owner, ...deployment, options),
    empty: () => emptySmartAccount(chain.client, owner, address, TOKENS, recovery),
    assertEmptiedBy: (wayOut) => assertRecovers(address, [usdc, stray], wayOut, 0n, recovery),
  };
}

const payment = () => tokenCall(usdc, 'transfer', unusedAddress(), dollars(1));
const failsAfterFork = (attempt, reason) => (IS_FORKED ? assert.rejects(attempt, reason) : attempt);

export default () =>
  describe('existing keys', () => {
    for (const [recipe, own] of Object.entries(FIRST_RECIPES)) {
      it(`${recipe} does its job, and lets the funds out`, async () => {
        const { owner, options } = await keyOf(recipe, own);

        await JOBS[recipe](owner, options);
      });
    }

    it('smart-account fails after the fork as it warns, and is still emptied', async () => {
      const { stderr, owner, account, recovery, deploy, empty, assertEmptiedBy } =
        await smartAccount();
      const operate = (...calls) => submit(account, calls, HIGHEST);
      await fund(account.address, dollars(100));
      assert.match(stderr, /^Warning: After the Glamsterdam fork.*--gas-headroom/m);

      await failsAfterFork(operate(payment()), /AA13/);
      if (IS_FORKED) await deploy({ gas: 20_000_000n });
      await operate(payment());
      await failsAfterFork(operate(payment(), payment()), /call of the operation failed/);
      const toRecovery = { to: recovery, value: 1n, data: '0x' };
      await failsAfterFork(operate(toRecovery), /call of the operation failed/);

      await assertEmptiedBy(empty);
      await assertSweeps(owner, [], recovery);
    });

    it('rescues the tokens of an account that has no ether and was never deployed', async () => {
      const { account, recovery, deploy, empty } = await smartAccount();
      await mint(usdc, account.address, dollars(100));

      await deploy();
      await empty();

      assert.equal(await balance(usdc, recovery), dollars(100));
    });

    it('rescues an account that was never deployed in Python', NEEDS_PYTHON, async () => {
      const { policy, account, recovery, deployment, assertEmptiedBy } = await smartAccount();
      await fund(account.address, dollars(100));

      await assertEmptiedBy(async () => {
        await inPython('deploy_smart_account', KEY, policy, ...deployment);
        await inPython('empty_smart_account', KEY, policy, account.address, TOKENS, recovery);
      });
    });
  });
