// Runs the guide's lines for Coinbase AgentKit, which `.ci/recipes --long` installs. Both packages
// report to Coinbase when a wallet provider is created, so the tests switch that off.
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { before, describe, it } from 'node:test';
import { createWalletClient, http } from 'viem';
import { balance, dollars, tokenCall } from './contracts.js';
import { ADDRESSES, fund, seller, usdc } from './funds.js';
import { chain, guide, kms, nodeVariables, recipe, refused } from './lab.js';
import { IS_LONG, run } from './programs.js';

const lines = (language) =>
  new RegExp(`### Use Coinbase AgentKit.*?\`\`\`${language}\n(.*?)\`\`\``, 's').exec(guide)[1];
const payment = (amount) => tokenCall(usdc, 'transfer', seller, dollars(amount));

export default () =>
  describe('Coinbase AgentKit', { skip: !IS_LONG }, () => {
    let policy, agent;

    before(async () => {
      policy = await recipe('payer', ADDRESSES);
      agent = await kms.account('agentkit', { policy });
      await fund(agent.address, dollars(10));
    });

    it('pays within the policy in TypeScript', async () => {
      const require = createRequire(import.meta.url);
      const analytics = require.resolve('./agentkit/package/dist/analytics');
      require.cache[analytics] = { loaded: true, exports: { sendAnalyticsEvent() {} } };
      const scope = {
        ...require('./agentkit/package/dist/wallet-providers/viemWalletProvider.js'),
        createWalletClient,
        http,
        agent,
        // Base's definition, with the URL of the test's chain.
        base: chain.client.chain,
      };
      // AgentKit would prefer this variable to the chain's URL.
      delete process.env.RPC_URL;
      const code = `${lines('js').replace(/^import .*/, '')} return wallet;`;
      const wallet = new Function(...Object.keys(scope), code)(...Object.values(scope));
      const earlier = await balance(usdc, seller);

      await chain.mined(wallet.sendTransaction(payment(1)));

      assert.equal((await balance(usdc, seller)) - earlier, dollars(1));
      await refused(wallet.sendTransaction(payment(2)), /2000000, but the limit is/);
    });

    it('pays within the policy in Python', async () => {
      const program = `
import json, sys
from coinbase_agentkit import WalletProvider
from nova_kms import NovaKms, PolicyDenied
from web3 import Web3
WalletProvider.track_initialization = lambda self: None
policy, token, allowed, denied = json.loads(sys.argv[1])
agent = NovaKms.configured().account("agentkit", policy=policy)
${lines('python')}
to = Web3.to_checksum_address(token)
wallet.wait_for_transaction_receipt(wallet.send_transaction({"to": to, "data": allowed}))
try:
    wallet.send_transaction({"to": to, "data": denied})
except PolicyDenied as error:
    print(error)`;
      const given = JSON.stringify([policy, usdc.address, payment(1).data, payment(2).data]);
      const earlier = await balance(usdc, seller);

      const { stdout } = await run('agentkit/python/bin/python', ['-c', program, given], {
        ...nodeVariables,
        RPC_URL: chain.url,
      });

      assert.equal((await balance(usdc, seller)) - earlier, dollars(1));
      assert.match(stdout, /2000000, but the limit is/);
    });
  });
