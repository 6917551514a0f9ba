// Each recipe's job and way out, for any options, while gas costs 0.01 gwei. The tokens and the router
// are at their addresses on Base, because the command recognizes those.
import assert from 'node:assert/strict';
import Safe from '@safe-global/protocol-kit';
import { encodeFunctionData, maxUint256, parseEther, parseGwei, parseUnits } from 'viem';
import { eip1193Provider } from '../../../clients/typescript/dist/index.js';
import { balance, deployUniswap, dollars, mint, tokenCall } from './contracts.js';
import {
  addOwner,
  assertRecovers,
  assertSweeps,
  createSafe,
  recovery,
  seller,
  usdc,
} from './funds.js';
import { chain } from './lab.js';
import { accountOf, BUNDLER, entryPoint, submit } from './operations.js';
import { ROUTER, USDC, WETH } from './options.js';
import { emptySafe, emptySmartAccount } from './readmes.js';

const FEES = { maxFeePerGas: parseGwei('0.01'), maxPriorityFeePerGas: parseGwei('0.001') };
const [dollar, ether] = [USDC, WETH].map((address) => ({ ...usdc, address }));
let router, safe;

async function copy({ abi, address }, to) {
  await chain.client.setCode({ address: to, bytecode: await chain.client.getCode({ address }) });
  return { abi, address: to };
}

/** Deploys the contracts, and returns the options of each recipe that name them. */
export async function prepare() {
  await chain.client.setNextBlockBaseFeePerGas({ baseFeePerGas: parseGwei('0.001') });
  for (const address of [USDC, WETH]) await copy(usdc, address);
  const uniswap = await deployUniswap(dollar, ether);
  for (const fee of [500, 3000]) await uniswap.openPool(fee, 3000);
  router = await copy(uniswap.router, ROUTER);
  safe = await createSafe('3');
  // Paying an empty address costs 25,000 gas more, and no real bundler's address is empty.
  await chain.client.setBalance({ address: BUNDLER, value: parseEther('1') });
  const common = { chain: '8453', decimals: '6', recovery };
  return {
    payer: common,
    trader: common,
    'safe-owner': { ...common, safe },
    'smart-account': { ...common, 'entry-point': entryPoint.address },
  };
}

async function fund(address) {
  await chain.client.setBalance({ address, value: parseEther('1') });
  await mint(dollar, address, dollars(1000));
}

const largest = (options, own) =>
  parseUnits(options[own] ?? options['per-day'] ?? options['per-week'], 6);
const send = (agent, call) =>
  chain.mined(chain.wallet(agent).sendTransaction({ ...call, ...FEES }));

/** Expects `pay` to deliver the largest payment that the options allow. */
async function assertPays(options, pay) {
  const [payee = seller] = [options.payee].flat();
  const [amount, before] = [largest(options, 'per-payment'), await balance(dollar, payee)];
  await pay(tokenCall({ address: options.token }, 'transfer', payee, amount));
  assert.equal((await balance(dollar, payee)) - before, amount);
}

async function swap(agent, options, [sold, bought], amountIn, amountOutMinimum) {
  const order = {
    tokenIn: sold.address,
    tokenOut: bought.address,
    fee: Number([options['pool-fee']].flat()[0]),
    recipient: agent.address,
    amountIn,
    amountOutMinimum,
    sqrtPriceLimitX96: 0n,
  };
  const encode = (functionName, ...args) => encodeFunctionData({ ...router, functionName, args });
  const deadline = Math.floor(Date.now() / 1000) + Number(options['valid-for'] ?? 7200) - 60;
  const data = encode('multicall', BigInt(deadline), [encode('exactInputSingle', order)]);
  const before = await balance(bought, agent.address);
  await send(agent, tokenCall(sold, 'approve', options.router, maxUint256));
  // The command assumes this gas limit. An estimate can be too low, because a pool's first swap in
  // each second also updates its oracle.
  await send(agent, { to: options.router, data, gas: 200_000n });
  assert.ok((await balance(bought, agent.address)) - before >= amountOutMinimum);
}

export const JOBS = {
  async payer(agent, options) {
    await fund(agent.address);
    await assertPays(options, (call) => send(agent, call));
    await assertSweeps(agent, [dollar]);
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
    await assertSweeps(agent, [dollar, ether]);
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
    const wayOut = () => emptySafe(chain.client, agent, safe, [USDC], recovery, chain.deployer);
    await assertRecovers(safe, [dollar], wayOut, 0n);
  },

  async 'smart-account'(agent, options) {
    const account = await accountOf(agent);
    await fund(account.address);
    await fund(agent.address);
    // Generous limits would pay the bundler a penalty for unused gas, which hides its loss.
    const limit = (name, enough) => BigInt(Math.min(Number(options[name] ?? enough), enough));
    await assertPays(options, async (call) => {
      const surplus = await submit(account, [call], {
        ...FEES,
        verificationGasLimit: limit('max-verification-gas', 300_000),
        callGasLimit: limit('max-call-gas', 70_000),
        preVerificationGas: limit('max-pre-verification-gas', 60_000),
      });
      assert.ok(surplus >= 0n, `the bundler lost ${-surplus} gas`);
    });
    const wayOut = () => emptySmartAccount(chain.client, agent, account.address, [USDC], recovery);
    await assertRecovers(account.address, [dollar], wayOut, 0n);
  },
};
