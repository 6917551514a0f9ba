import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import { ExactEvmScheme } from '@x402/evm/exact/client';
import { UptoEvmScheme } from '@x402/evm/upto/client';
import {
  hashStruct,
  maxUint256,
  parseAbi,
  parseEther,
  parseGwei,
  parseSignature,
  toHex,
} from 'viem';
import { mainnet } from 'viem/chains';
import { balance, dollars, mint, tokenCall } from './contracts.js';
import { ADDRESSES, assertSweeps, fund, recovery, seller, stray, usdc } from './funds.js';
import { PERMIT2 as PERMIT2_ADDRESS } from './genesis.js';
import { IS_FORKED, startChain } from './geth.js';
import { chain, kms, recipe, refused } from './lab.js';

const TEN_YEARS = 3650 * 86_400;
const PERMIT2 = { assetTransferMethod: 'permit2' };
const PERMIT2_ABI = parseAbi([
  'function permitWitnessTransferFrom(((address token, uint256 amount) permitted, uint256 nonce, uint256 deadline), (address to, uint256 amount), address owner, bytes32 witness, string witnessType, bytes signature)',
]);
const UPTO = { facilitatorAddress: chain.deployer };

export default () =>
  describe('payer', () => {
    let policy, agent;
    const used = async () => (await kms.usage('payer', { policy })).daily.used;

    /** Pays an invoice with x402's own client, and returns the typed data that it signed. */
    async function pay(Scheme, amount, extra = {}, maxTimeoutSeconds = 3600) {
      let signed;
      const signTypedData = (data) => agent.signTypedData((signed = data));
      const { payload } = await new Scheme({
        address: agent.address,
        signTypedData,
      }).createPaymentPayload(2, {
        network: 'eip155:8453',
        asset: usdc.address,
        amount: `${amount}`,
        payTo: seller,
        maxTimeoutSeconds,
        extra: { name: 'Test Dollar', version: '1', ...extra },
      });
      return { ...signed, signature: payload.signature };
    }

    /** Makes the call to Permit2 that x402's proxies make, through their stand-ins. */
    async function settle({ types, message, signature }, amount) {
      const witness = hashStruct({ types, primaryType: 'Witness', data: message.witness });
      const members = types.Witness.map(({ type, name }) => `${type} ${name}`);
      const type = `Witness witness)TokenPermissions(address token,uint256 amount)Witness(${members})`;
      await chain.call(
        chain.deployer,
        { abi: PERMIT2_ABI, address: message.spender },
        'permitWitnessTransferFrom',
        message,
        { to: message.witness.to, amount },
        agent.address,
        witness,
        type,
        signature,
      );
    }

    async function authorize({
      message: { from, to, value, validAfter, validBefore, nonce },
      signature,
    }) {
      const { v, r, s } = parseSignature(signature);
      await chain.call(
        chain.deployer,
        usdc,
        'transferWithAuthorization',
        from,
        to,
        value,
        validAfter,
        validBefore,
        nonce,
        Number(v),
        r,
        s,
      );
    }

    before(async () => {
      policy = await recipe('payer', ADDRESSES);
      agent = await kms.account('payer', { policy });
      await fund(agent.address, dollars(1000));
    });

    it('pays by transfer, EIP-3009 and Permit2, and counts upto at its ceiling', async () => {
      const earlier = await balance(usdc, seller);

      await chain.call(agent, usdc, 'transfer', seller, dollars(1));
      await authorize(await pay(ExactEvmScheme, dollars(1)));
      await chain.call(agent, usdc, 'approve', PERMIT2_ADDRESS, maxUint256);
      await settle(await pay(ExactEvmScheme, dollars(1), PERMIT2), dollars(1));
      await settle(await pay(UptoEvmScheme, dollars(1), UPTO), dollars(0.25));

      assert.equal((await balance(usdc, seller)) - earlier, dollars(3.25));
      assert.equal(await used(), dollars(4));
    });

    it('names the rule of the file, the amount and the limit', () =>
      refused(pay(ExactEvmScheme, dollars(2.5)), /allow\[1\].*2500000, but the limit is 1000000/));

    it('refuses payments that stay valid for years', async () => {
      await refused(pay(ExactEvmScheme, 1n, {}, TEN_YEARS), /validBefore.*too far ahead/);
      await refused(pay(ExactEvmScheme, 1n, PERMIT2, TEN_YEARS), /deadline.*too far ahead/);
      await refused(pay(UptoEvmScheme, 1n, UPTO, TEN_YEARS), /deadline.*too far ahead/);
    });

    it('gives a thief no approval, no other token and no ether', async () => {
      const send = (call) => chain.wallet(agent).sendTransaction(call);
      const signed = await pay(ExactEvmScheme, 0n, PERMIT2);

      await refused(send(tokenCall(usdc, 'approve', chain.thief, 1n)), /not listed/);
      await refused(send(tokenCall(stray, 'transfer', chain.thief, 1n)), /not listed/);
      await refused(send({ to: chain.thief, value: 1n }), /does not allow/);
      await refused(
        agent.signTypedData({ ...signed, message: { ...signed.message, spender: chain.thief } }),
        /spender/,
      );
    });

    it('stops at the daily budget, although nobody collects the payments', async () => {
      for (let left = 16; left > 0; left--) await pay(ExactEvmScheme, dollars(1));

      await refused(pay(ExactEvmScheme, 1n), /budget 'daily'/);
    });

    it('reaches the recovery address without ether, by EIP-3009', async () => {
      const { types, domain, primaryType, message } = await pay(ExactEvmScheme, 0n);
      const data = {
        types,
        domain,
        primaryType,
        message: { ...message, to: recovery, value: dollars(500) },
      };
      const earlier = await balance(usdc, recovery);

      await authorize({ ...data, signature: await agent.signTypedData(data) });

      assert.equal((await balance(usdc, recovery)) - earlier, dollars(500));
    });

    it('empties the account', () => assertSweeps(agent, [usdc, stray]));

    it('recovers a token on another chain while gas costs 2,000 gwei', async () => {
      const token = usdc;
      const alloc = {
        [token.address]: { balance: '0x0', code: await chain.client.getCode(token) },
        [agent.address]: { balance: toHex(parseEther('2')) },
      };
      // The base fee falls by an eighth in each block.
      const other = await startChain(mainnet, { alloc, baseFee: parseGwei('3000') });
      await mint(token, agent.address, 9n, other);

      await agent.sweep({ rpc: other.url, token: token.address });
      await agent.sweep({ rpc: other.url });

      assert.equal(await balance(token, recovery, other), 9n);
      assert.ok((await other.client.getBlock()).baseFeePerGas > parseGwei('2000'));
      // After the fork, creating the recipient takes more than a plain transfer's exact gas. The
      // unused safety margin comes back, and a second sweep sends it.
      if (IS_FORKED) await agent.sweep({ rpc: other.url });
      assert.equal(await other.client.getBalance({ address: agent.address }), 0n);
    });
  });
