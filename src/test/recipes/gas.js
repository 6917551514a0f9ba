// Runs the most expensive form of each action with exactly the gas that the command assumes.
import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import { maxUint256 } from 'viem';
import { generatePrivateKey, privateKeyToAccount } from 'viem/accounts';
import { dollars, mint, tokenCall } from './contracts.js';
import { assertStates, NEEDS } from './figures.js';
import { unusedAddress } from './funds.js';
import { chain } from './lab.js';
import { dollar, ether, swapCall } from './market.js';
import { accountOf, submit } from './operations.js';
import { ROUTER } from './options.js';

export default () =>
  describe('the gas that the command assumes', () => {
    const key = privateKeyToAccount(generatePrivateKey());
    const measured = {};
    const payment = () => ({ to: unusedAddress(), value: 1n, data: '0x' });
    const transfer = () => tokenCall(dollar, 'transfer', unusedAddress(), 1n);
    const send = async (call, gas) => (await chain.send(key, { ...call, gas })).gasUsed;
    let account;

    async function operate(call, changes) {
      const limits = { callGasLimit: NEEDS.OPERATION_CALL, preVerificationGas: NEEDS.BUNDLING };
      const { used, repaid } = await submit(account, [call], { ...limits, ...changes });
      assert.ok(repaid >= used, `the bundler lost ${used - repaid} gas`);
      return used;
    }

    before(async () => {
      account = await accountOf(key);
      for (const { address } of [key, account]) {
        await chain.sendEther(address);
        await mint(dollar, address, dollars(1000));
      }
    });

    it('pays new recipients', async () => {
      measured['Send ether to an unused address'] = await send(payment(), NEEDS.PAYMENT);
      measured['Send a token to a new holder'] = await send(transfer(), NEEDS.TRANSFER);
    });

    it('swaps for a token that the key does not hold yet', async () => {
      const swap = swapCall([dollar, ether], { recipient: key.address, amountIn: dollars(100) });
      await send(tokenCall(dollar, 'approve', ROUTER, maxUint256), NEEDS.TRANSFER);

      measured['Swap in a new Uniswap pool, for a new token'] = await send(swap, NEEDS.SWAP);
      measured['Swap again'] = await send(swap, NEEDS.SWAP);
    });

    it('deploys a smart account, pays new recipients, and repays the bundler', async () => {
      measured['Deploy a `SimpleAccount`, and pay a new holder'] = await operate(transfer(), {
        verificationGasLimit: NEEDS.DEPLOYMENT,
      });
      await operate(payment(), { verificationGasLimit: NEEDS.VERIFICATION, nonce: 1n << 64n });
    });

    it('is what the guide states', () => assertStates('docs/guide/gas.md', measured));
  });
