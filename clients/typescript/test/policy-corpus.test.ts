// The client accepts exactly the policies that a node accepts, and gives them the same hash.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Policy, type Refused } from 'nova-kms';
import { FakeKms } from 'nova-kms/testing';
import { vectors } from './programs.js';

function verdict(text: string) {
  try {
    const { hash, extensions } = new Policy(text);
    return { valid: true, policy_hash: hash, extensions: [...extensions].sort() };
  } catch (error) {
    if (error instanceof TypeError) return { valid: false };
    throw error;
  }
}

for (const [file, least] of [
  ['policy-corpus.jsonl', 500],
  ['policy-corpus-bounded.jsonl', 200],
] as const) {
  test(`every policy of ${file} gets the verdict of the node`, () => {
    const lines = vectors(file).trim().split('\n');
    assert.ok(lines.length > least);
    for (const line of lines) {
      const { policy_json: text, ...expected } = JSON.parse(line);
      expected.extensions?.sort();
      assert.deepEqual(verdict(text), expected, text.slice(0, 500));
    }
  });
}

for (const file of ['agents.json', 'bounded.json']) {
  const { master_secret, app_id, key, policies, invalid } = JSON.parse(vectors(file));
  const fake = (seconds = 0) =>
    new FakeKms(Buffer.from(master_secret, 'hex'), {
      appId: BigInt(app_id),
      nowMs: 1000 * seconds,
    });

  test(`the policies of ${file} have the known hashes and addresses`, async () => {
    for (const known of policies) {
      const policy = new Policy(known.policy);
      assert.deepEqual([policy.normalForm, policy.hash], [known.normal_form, known.policy_hash]);
      assert.equal((await fake().address(key, { policy })).toLowerCase(), known.address);
    }
    for (const known of invalid)
      assert.throws(() => new Policy(known.policy), TypeError, known.name);
  });

  test(`the fake decides the requests of ${file} as a node does, unless they charge`, async () => {
    for (const { policy, requests, name: title } of policies) {
      for (const { name, request, allowed, charges = {}, block_time } of requests) {
        const { typed_data: typedData, ...content } = request;
        const outcome = await fake(Number(block_time ?? 0))
          .sign(key, { ...content, typedData }, { policy })
          .then(
            () => 'signed',
            (error: Refused) => error.code,
          );
        const ifAllowed = Object.keys(charges).length > 0 ? 'unsupported' : 'signed';
        assert.equal(outcome, allowed ? ifAllowed : 'policy_denied', `${title}: ${name}`);
      }
    }
  });
}
