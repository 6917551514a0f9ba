// The client accepts exactly the policies that a node accepts, and gives them the same hash.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Policy } from 'nova-kms';
import { FakeKms } from 'nova-kms/testing';
import { vectors } from './programs.js';

const agents = JSON.parse(vectors('agents.json'));

function verdict(text: string) {
  try {
    const { hash, extensions } = new Policy(text);
    return { valid: true, policy_hash: hash, extensions: [...extensions].sort() };
  } catch (error) {
    if (error instanceof TypeError) return { valid: false };
    throw error;
  }
}

test('every policy of the corpus gets the verdict of the node', () => {
  const lines = vectors('policy-corpus.jsonl').trim().split('\n');
  assert.ok(lines.length > 500);
  for (const line of lines) {
    const { policy_json: text, ...expected } = JSON.parse(line);
    expected.extensions?.sort();
    assert.deepEqual(verdict(text), expected, text.slice(0, 500));
  }
});

test('the policies of agents have the known hashes and addresses', async () => {
  const fake = new FakeKms(Buffer.from(agents.master_secret, 'hex'), {
    appId: BigInt(agents.app_id),
  });
  for (const known of agents.policies) {
    const policy = new Policy(known.policy);
    assert.deepEqual([policy.normalForm, policy.hash], [known.normal_form, known.policy_hash]);
    assert.equal((await fake.address(agents.key, { policy })).toLowerCase(), known.address);
  }
  for (const known of agents.invalid)
    assert.throws(() => new Policy(known.policy), TypeError, known.name);
});
