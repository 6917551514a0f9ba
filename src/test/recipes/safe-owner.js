import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import Safe from '@safe-global/protocol-kit';
import { eip1193Provider } from '../../../clients/typescript/dist/index.js';
import { balance, dollars, tokenCall } from './contracts.js';
import {
  addOwner,
  ADDRESSES,
  assertRecovers,
  assertSweeps,
  createSafe,
  fund,
  recovery,
  seller,
  stray,
  TOKENS,
  usdc,
} from './funds.js';
import { chain, kms, recipe, refused } from './lab.js';
import { emptySafe, inPython, NEEDS_PYTHON } from './readmes.js';

export default () =>
  describe('safe-owner', () => {
    let safeAddress, policy, agent, kit, relay;
    const payment = (amount) => tokenCall(usdc, 'transfer', seller, dollars(amount));
    const create = (calls, options) =>
      kit.createTransaction({
        transactions: calls.map((call) => ({ ...call, value: `${call.value}` })),
        options,
      });
    const submit = async (transaction) =>
      chain.mined(
        (await relay.executeTransaction(await kit.signTransaction(await transaction))).hash,
      );

    before(async () => {
      // The manual's order: create the Safe, write the policy, add the owner.
      safeAddress = await createSafe('2');
      policy = await recipe('safe-owner', { ...ADDRESSES, SAFE: safeAddress });
      agent = await kms.account('safe-owner', { policy });
      await addOwner(safeAddress, agent.address);

      kit = await Safe.init({
        provider: eip1193Provider(agent, chain.url),
        signer: agent.address,
        safeAddress,
      });
      relay = await Safe.init({ provider: chain.url, signer: chain.deployer, safeAddress });
      await fund(safeAddress, dollars(5000));
      await fund(agent.address, dollars(1));
    });

    it('pays from the Safe', async () => {
      const earlier = await balance(usdc, seller);

      await submit(create([payment(100)]));

      assert.equal((await balance(usdc, seller)) - earlier, dollars(100));
    });

    it('cancels a signed payment with a rejection', async () => {
      const signed = await kit.signTransaction(await create([payment(100)]));

      await submit(kit.createRejectionTransaction(signed.data.nonce));

      await assert.rejects(relay.executeTransaction(signed), /GS026/);
    });

    it('refuses every way to take more', async () => {
      const refund = {
        safeTxGas: '100000',
        gasPrice: '1',
        baseGas: '1000000',
        refundReceiver: chain.thief,
      };
      const wayOut = tokenCall(stray, 'transfer', recovery, 1n);

      await refused(submit(create([payment(101)])), /101000000, but the limit is 100000000/);
      await refused(submit(create([payment(1)], refund)), /gasPrice/);
      await refused(submit(create([{ ...wayOut, operation: 1 }])), /operation/);
      await refused(submit(create([{ ...wayOut, to: chain.thief, value: 1n }])), /fields.value/);
      await refused(submit(create([tokenCall(stray, 'transfer', chain.thief, 1n)])), /not listed/);
      await refused(submit(kit.createAddOwnerTx({ ownerAddress: chain.thief })), /does not allow/);
      await refused(kit.executeTransaction(await create([payment(1000)])), /does not allow/);
    });

    it('stops at the daily budget', async () => {
      for (let left = 3; left > 0; left--) await submit(create([payment(100)]));

      await refused(submit(create([payment(1)])), /budget 'daily'/);
    });

    it('empties the Safe', () =>
      assertRecovers(
        safeAddress,
        [usdc, stray],
        () => emptySafe(chain.client, agent, safeAddress, TOKENS, recovery, chain.deployer),
        0n,
      ));

    it("empties the Safe as the Python client's README says", NEEDS_PYTHON, async () => {
      await fund(safeAddress, dollars(5000));

      await assertRecovers(
        safeAddress,
        [usdc, stray],
        () =>
          inPython(
            'empty_safe',
            'safe-owner',
            policy,
            safeAddress,
            TOKENS,
            recovery,
            chain.deployer,
          ),
        0n,
      );
    });

    it("empties the key's own address", () => assertSweeps(agent, [usdc, stray]));
  });
