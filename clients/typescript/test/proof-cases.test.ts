// The verifier decides the shared cases as the other clients, the command and the contracts do.
import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import { test, type TestContext } from 'node:test';
import { AbiCoder, id, toBeHex, ZeroAddress, ZeroHash } from 'ethers';
import { InvalidProof, Registry, Unavailable, verifyKeyProof } from 'nova-kms';
import { serve, vectors } from './programs.js';

interface Member {
  node: string;
  says?: string;
  url?: string;
  tee_pubkey?: string;
  verified?: boolean;
}

interface Case {
  name: string;
  expect: 'valid' | 'invalid' | 'unavailable';
  proof: string;
  change?: object;
  hash: string;
  members: Member[];
  redirected?: Member[];
  cluster_key?: string;
  min_generation?: number;
  offline?: boolean;
}

const FILE = JSON.parse(vectors('proofs.json'));
const TRUSTED = `0x${'aa'.repeat(20)}`;
const REDIRECTED = `0x${'bb'.repeat(20)}`;
const INSTANCE = '(uint256,uint256,uint256,address,string,bytes,address,bool,uint8,uint256)';
const VERSION = '(uint256,string,bytes32,string,string,string,string,uint8,uint256,address)';

/** Serves the provider and the members of a case. A member's path names its endorsement. */
async function arrange(t: TestContext, known: Case): Promise<Registry> {
  const results = new Map<string, string>();
  const url = await serve(t, (request, response) => {
    if (request.method === 'GET') {
      const said = FILE.endorsements[request.url?.slice(1).split('/.well-known')[0] ?? ''];
      response.writeHead(said ? 200 : 503).end(JSON.stringify(said));
      return;
    }
    void text(request).then((body) => {
      const [call] = JSON.parse(body).params;
      const result = call ? (results.get(call.to + call.data) ?? '0x') : toBeHex(FILE.chain_id);
      response.end(JSON.stringify({ result }));
    });
  });
  const answer = (to: string, call: string, words: string[], type: string, value: unknown) => {
    const data = id(call).slice(0, 10) + words.map((word) => toBeHex(word, 32).slice(2)).join('');
    results.set(to + data, AbiCoder.defaultAbiCoder().encode([type], [value]));
  };
  const register = (registry: string, members: Member[]) => {
    const wallets: string[] = members.map((member) => FILE.wallets[member.node]);
    const version = [1, 'v', ZeroHash, '', '', '', '', 0, 0, ZeroAddress];
    answer(registry, 'getActiveInstances(uint256)', ['1'], 'address[]', wallets);
    answer(registry, 'getVersion(uint256,uint256)', ['1', '1'], VERSION, version);
    members.forEach((member, i) => {
      const wallet = FILE.wallets[member.node];
      const at = member.url ?? `${url}/${member.says ?? 'silent'}`;
      const key = `0x${member.tee_pubkey ?? FILE.tee_pubkey}`;
      const record = [i + 1, 1, 1, ZeroAddress, at, key, wallet, member.verified ?? true, 0, 0];
      answer(registry, 'getInstanceByWallet(address)', [wallet], INSTANCE, record);
    });
  };
  const named = known.redirected ? REDIRECTED : TRUSTED;
  answer(FILE.kms_registry, 'masterSecretHash()', [], 'bytes32', FILE.hashes[known.hash]);
  answer(FILE.kms_registry, 'novaAppRegistry()', [], 'address', named);
  register(TRUSTED, known.members);
  register(REDIRECTED, known.redirected ?? []);
  return new Registry({ address: TRUSTED, kmsAppId: 1, rpcUrl: url });
}

for (const known of FILE.cases as Case[]) {
  test(`${known.name}: ${known.expect}`, async (t) => {
    const verifying = verifyKeyProof(
      JSON.stringify({ ...FILE.proofs[known.proof], ...known.change }),
      known.offline ? undefined : await arrange(t, known),
      { appId: 49, clusterKey: known.cluster_key, minGeneration: known.min_generation },
    );
    if (known.expect === 'valid') assert.equal((await verifying).name, 'trésor');
    else await assert.rejects(verifying, known.expect === 'invalid' ? InvalidProof : Unavailable);
  });
}

test('a verifier without a registry needs a pin and a minimum', async () => {
  for (const options of [{}, { minGeneration: 0 }, { clusterKey: TRUSTED }]) {
    await assert.rejects(
      verifyKeyProof(FILE.proofs.genuine, undefined, { ...options, appId: 49 }),
      /both clusterKey/,
    );
  }
});

test('a proof is accepted only for the named app', async () => {
  const proof = FILE.proofs.genuine;
  const pin = { clusterKey: proof.proof.signer, minGeneration: 0 };

  await assert.rejects(verifyKeyProof(proof, undefined, { ...pin, appId: 2 }), /app 49, not 2/);
  // @ts-expect-error The option is required.
  await assert.rejects(verifyKeyProof(proof, undefined, pin), /pass the option appId/);
});
