// The list of nodes while the chain's provider is away.
import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { AbiCoder, id, ZeroAddress, ZeroHash } from 'ethers';
import { AppKeys, Registry } from 'nova-kms';
import { Deadline } from '../dist/deadline.js';
import { serve, vectors } from './programs.js';

const keys = new AppKeys(
  '01'.repeat(32),
  JSON.parse(vectors('protocol.json')).envelope[0].sender_private_pkcs8,
);
const RESULTS: Record<string, [string, unknown]> = {
  [id('getActiveInstances(uint256)').slice(0, 10)]: ['address[]', [keys.address]],
  [id('getInstanceByWallet(address)').slice(0, 10)]: [
    '(uint,uint,uint,address,string,bytes,address,bool,uint8,uint)',
    [1, 1, 1, ZeroAddress, 'https://node', keys.publicKey, keys.address, true, 0, 0],
  ],
  [id('getVersion(uint256,uint256)').slice(0, 10)]: [
    '(uint,string,bytes32,string,string,string,string,uint8)',
    [1, '', ZeroHash, '', '', '', '', 0],
  ],
};

for (const outage of ['refuses', 'is silent']) {
  test(`known nodes are used in time while the provider ${outage}`, async (t) => {
    let isAway = false;
    const rpcUrl = await serve(t, async (request, response) => {
      const data: string = JSON.parse(await text(request)).params[0].data;
      const [type, value] = RESULTS[data.slice(0, 10)] ?? assert.fail(data);
      if (!isAway) {
        const result = AbiCoder.defaultAbiCoder().encode([type], [value]);
        response.end(JSON.stringify({ result }));
      } else if (outage === 'refuses') {
        response.writeHead(503).end();
      }
    });
    const registry = new Registry({ address: ZeroAddress, kmsAppId: 1, rpcUrl });
    t.after(() => registry.close());
    const before = await registry.nodes(new Deadline(60_000), 0);
    isAway = true;
    const call = new Deadline(6000);

    assert.deepEqual(await registry.nodes(call, 0), before);
    assert.equal(before.length, 1);
    assert.ok(call.remaining() > 0);
  });
}
