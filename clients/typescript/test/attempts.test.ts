import assert from 'node:assert/strict';
import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { json } from 'node:stream/consumers';
import { test } from 'node:test';
import { Conflict, NovaKms, type Keys } from 'nova-kms';
import { serve } from './programs.js';

/** Keys whose envelopes are plain text, so that the test can play the node. */
const keys: Keys = {
  sign: async () => `0x${randomBytes(65).toString('hex')}`,
  open: async ({ ciphertext }) => Buffer.from(ciphertext).toString(),
  seal: async (sender, text) => ({ sender, nonce: randomBytes(12), ciphertext: Buffer.from(text) }),
};

test('only a sealed 429 of a first attempt makes the next one a first attempt', async (t) => {
  const refusals = [
    { status: 429, isSealed: true },
    { status: 429, isSealed: false },
    { status: 429, isSealed: true },
  ];
  const retries: unknown[] = [];
  const url = await serve(t, async (request, response) => {
    if (request.method === 'GET')
      return void response.end(JSON.stringify({ nonce: randomBytes(16).toString('base64') }));
    const envelope = (await json(request)) as { encrypted_data: string };
    const { once, bound } = JSON.parse(Buffer.from(envelope.encrypted_data, 'hex').toString());
    if (once) retries.push(once.retry);
    const { status, isSealed } = (once && refusals.shift()) ?? { status: 409, isSealed: true };
    const text = JSON.stringify({ bound: { ...bound, status } });
    const sealed = { ...envelope, encrypted_data: Buffer.from(text).toString('hex') };
    response.writeHead(status).end(JSON.stringify(isSealed ? { sealed } : {}));
  });
  const teePubkey = generateKeyPairSync('ec', { namedCurve: 'P-384' })
    .publicKey.export({ type: 'spki', format: 'der' })
    .toString('hex');
  const node = { url, wallet: `0x${'11'.repeat(20)}`, teePubkey };

  const kms = NovaKms.nodes([node], { keys, postQuantum: 'prefer', timeoutMs: 120_000 });
  await assert.rejects(kms.put('k', 'v'), Conflict);

  assert.deepEqual(retries, [undefined, undefined, true, true]);
});
