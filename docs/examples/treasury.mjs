// Sends a transaction from a signing key. Start the devnet with `mvn -Pdevnet`, save this file beside
// client.mjs (see "Try it" in docs/design/protocol.md), and run:
//
//   node treasury.mjs …/target/devnet/devnet.json
import { readFileSync } from 'node:fs';
import { NovaKms } from './client.mjs';

const devnet = JSON.parse(readFileSync(process.argv[2], 'utf8'));
const kms = new NovaKms(devnet.nodes[0], devnet.apps[0]);

async function chain(method, ...params) {
  const response = await fetch(devnet.rpcUrl, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }),
  });
  const { result, error } = await response.json();
  if (error) throw new Error(error.message);
  return result;
}

async function mined(hash) {
  for (;;) {
    const receipt = await chain('eth_getTransactionReceipt', hash);
    if (receipt) return receipt;
    await new Promise((resolve) => setTimeout(resolve, 500));
  }
}

// The address is there as soon as it has a name. One of the devnet's rich accounts gives it an ether.
const treasury = await kms.address('treasury');
const [rich] = await chain('eth_accounts');
await mined(await chain('eth_sendTransaction', { from: rich, to: treasury, value: '0xde0b6b3a7640000' }));

const payment = { to: '0x3535353535353535353535353535353535353535', value: '0x38d7ea4c68000', data: '0x' };
const { raw_transaction } = await kms.sign('treasury', {
  transaction: {
    chain_id: await chain('eth_chainId'),
    nonce: await chain('eth_getTransactionCount', treasury, 'pending'),
    max_fee_per_gas: '20000000000',
    max_priority_fee_per_gas: '1000000000',
    gas_limit: await chain('eth_estimateGas', { from: treasury, ...payment }),
    ...payment,
  },
});
const { from, status } = await mined(await chain('eth_sendRawTransaction', raw_transaction));
console.log(`sent by ${from}, status ${status}`);
