// Each recipe's job and way out, for any options, while gas costs 0.01 gwei.
import assert from 'node:assert/strict';
import Safe from '@safe-global/protocol-kit';
import { maxUint256, parseEther, parseGwei, parseUnits } from 'viem';
import { eip1193Provider } from '../../../clients/typescript/dist/index.js';
import { balance, dollars, mint, tokenCall } from './contracts.js';
import { NEEDS } from './figures.js';
import { addOwner, assertRecovers, assertSweeps, createSafe, unusedAddress } from './funds.js';
import { chain } from './lab.js';
import { dollar, ether, swapCall } from './market.js';
import { accountOf, entryPoint, submit } from './operations.js';
import { USDC } from './options.js';
import { emptySafe, emptySmartAccount } from './readmes.js';

const FEES = { maxFeePerGas: parseGwei('0.01'), maxPriorityFeePerGas: parseGwei('0.001') };
const safe = await createSafe('3');

/** Returns the options that name the chain, its contracts and an unused recovery address. */
export const commonOptions = (recipe) => ({
  chain: '8453',
  decimals: '6',
  recovery: unusedAddress(),
  ...(recipe.startsWith('safe') && { safe }),
  ...(recipe === 'smart-account' && { 'entry-point': entryPoint.address }),
});

async function fund(address) {
  await chain.sendEther(address);
  await mint(dollar, address, dollars(1000));
}

const largest = (options, own) =>
  parseUnits(options[own] ?? options['per-day'] ?? options['per-week'], 6);
const send = (agent, call) => chain.send(agent, { ...call, ...FEES });

/** Expects `pay` to deliver the largest payment that the options allow. */
async function assertPays(options, pay) {
  const [payee = unusedAddress()] = [options.payee].flat();
  const [amount, before] = [largest(options, 'per-payment'), await balance(dollar, payee)];
  await pay(tokenCall({ address: options.token }, 'transfer', payee, amount));
  assert.equal((await balance(dollar, payee)) - before, amount);
}

async function swap(agent, options, [sold, bought], amountIn, amountOutMinimum) {
  const [fee = 500] = [options['pool-fee']].flat();
  const terms = { fee: Number(fee), recipient: agent.address, amountIn, amountOutMinimum };
  const deadline = Math.floor(Date.now() / 1000) + Number(options['valid-for'] ?? 7200) - 60;
  const { data } = swapCall([sold, bought], terms, BigInt(deadline));
  const before = await balance(bought, agent.address);
  await send(agent, tokenCall(sold, 'approve', options.router, maxUint256));
  // The command assumes this gas limit. An estimate can be too low, because a pool's first swap in
  // each second also updates its oracle.
  await send(agent, { to: options.router, data, gas: NEEDS.SWAP });
  assert.ok((await balance(bought, agent.address)) - before >= amountOutMinimum);
}

export const JOBS = {
  pay: (agent, options) => JOBS.payer(agent, options),
  safe: (agent, options) => JOBS['safe-owner'](agent, options),

  async swap(agent, options) {
    await fund(agent.address);
    const least = parseEther(options['min-output']);
    await swap(agent, options, [dollar, ether], largest(options, 'per-swap'), least);
    await assertSweeps(agent, [dollar, ether], options.recovery);
  },

  async payer(agent, options) {
    await fund(agent.address);
    await assertPays(options, (call) => send(agent, call));
    await assertSweeps(agent, [dollar], options.recovery);
  },

  async trader(agent, options) {
    await fund(agent.address);
    await mint(ether, agent.address, parseEther('1'));
    const [highest, lowest] = ['max-price', 'min-price'].map((name) =>
      parseUnits(options[name], 6),
    );
    const [spent, sold] = [largest(options, 'per-swap'), parseEther(options['sell-per-day'])];
    await swap(agent, options, [dollar, ether], spent, (spent * parseEther('1')) / highest + 1n);
    await swap(agent, options, [ether, dollar], sold, (sold * lowest) / parseEther('1') + 1n);
    await assertSweeps(agent, [dollar, ether], options.recovery);
  },

  async 'safe-owner'(agent, options) {
    await addOwner(safe, agent.address);
    await fund(safe);
    const provider = eip1193Provider(agent, chain.url);
    const kit = await Safe.init({ provider, signer: agent.address, safeAddress: safe });
    await assertPays(options, async (call) => {
      const unsigned = await kit.createTransaction({ transactions: [{ ...call, value: '0' }] });
      const data = await kit.getEncodedTransaction(await kit.signTransaction(unsigned));
      await chain.mined(chain.wallet(chain.deployer).sendTransaction({ to: safe, data }));
    });
    const wayOut = () =>
      emptySafe(chain.client, agent, safe, [USDC], options.recovery, chain.deployer);
    await assertRecovers(safe, [dollar], wayOut, 0n, options.recovery);
  },

  async 'smart-account'(agent, options) {
    const account = await accountOf(agent);
    await fund(account.address);
    await fund(agent.address);
    // Generous limits would pay the bundler a penalty for unused gas, which hides its loss.
    const limit = (name, enough) => BigInt(Math.min(options[name] ?? Infinity, Number(enough)));
    await assertPays(options, async (call) => {
      const { used, repaid } = await submit(account, [call], {
        ...FEES,
        verificationGasLimit: limit('max-verification-gas', NEEDS.DEPLOYMENT),
        callGasLimit: limit('max-call-gas', NEEDS.OPERATION_CALL),
        preVerificationGas: limit('max-pre-verification-gas', NEEDS.BUNDLING),
      });
      assert.ok(repaid >= used, `the bundler lost ${used - repaid} gas`);
    });
    const wayOut = () =>
      emptySmartAccount(chain.client, agent, account.address, [USDC], options.recovery);
    await assertRecovers(account.address, [dollar], wayOut, 0n, options.recovery);
  },
};
