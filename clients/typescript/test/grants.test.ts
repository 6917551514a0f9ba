// Issuing and holding grants, in the fake and with a real node.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { AppKeys, Grant, GrantRefused, NotGranted, NovaKms, op, Refused } from 'nova-kms';
import type { GrantSource, NodesOptions } from 'nova-kms';
import { FakeKms } from 'nova-kms/testing';
import { readResponse } from '../dist/envelope-form.js';
import { proofText } from '../dist/grants.js';
import { Rights } from '../dist/testing/grants.js';
import { startDev, vectors } from './programs.js';

const KNOWN = JSON.parse(vectors('grants.json'));
const KEYS = AppKeys.generate();
const HOUR_MS = 3_600_000;
const CALLERS = { policy: 1, callers: { min_version: 1 } };

const issue = (kms: NovaKms, allow: string[], keys = KEYS) =>
  kms.issueGrant('job', { holder: keys.identity, allow, validMs: HOUR_MS });
const changed = (grant: Grant, fields: object) => new Grant({ ...grant.toJSON(), ...fields });
const shown = (result: unknown) => (result instanceof Error ? result.name : Buffer.from(result as Uint8Array).toString());

async function contract(t: TestContext, app: NovaKms, hold: (grant: Grant) => NovaKms): Promise<void> {
  const holding = async (...allow: string[]) => hold(await issue(app, allow));

  await t.test('a holder gets only the listed rights', async () => {
    await app.putMany({ 'k/a': 'a', 'k/b': 'b' });
    const job = await holding('read:k/a', 'write:k/c', 'derive:d', 'sign:s');
    const results = await job.batch([op.get('k/a'), op.get('k/b'), op.derive('e')]);
    assert.deepEqual(results.map(shown), ['a', 'NotGranted', 'NotGranted']);
    assert.deepEqual(await job.derive('d', { context: '1' }), await app.derive('d:1'));
    assert.deepEqual([...(await job.keys())], ['k/a']);
    assert.deepEqual(await job.sign('s', { message: 'm' }), await app.sign('s', { message: 'm' }));
    await job.put('k/c', 'c');
    for (const call of [
      () => job.put('k/a', ''),
      () => job.get('k/c'),
      () => job.address('t'),
      () => job.secret('s'),
      () => job.encrypt(''),
      () => job.derive('d', { policy: CALLERS }),
      () => job.setAdmins([]),
      () => issue(job, ['derive:d']),
    ]) {
      await assert.rejects(call, NotGranted);
    }
  });

  await t.test("a holder and the app read each other's ciphertexts", async () => {
    const own = { erasableKey: KEYS.address + Math.random(), associatedData: 'place' };
    await app.createErasableKey(own.erasableKey);
    const [writer, reader] = [await holding('encrypt'), await holding('decrypt')];
    const [one, two, three] = await writer.encryptMany(['same', 'same', { data: 'own', ...own }]);
    const rows = [one!, two!, { data: three!, ...own }];
    for (const kms of [app, reader]) {
      assert.deepEqual((await kms.decryptMany(rows)).map(shown), ['same', 'same', 'own']);
    }
    assert.notDeepEqual(one, two);
    assert.equal((await reader.decrypt(await app.encrypt('app', own), own)).text(), 'app');
    await assert.rejects(writer.decrypt(one!), NotGranted);
    await assert.rejects(reader.decrypt(Buffer.from('NKE\x01'.padEnd(60, '\0'))), /format 1/);
    await app.eraseKey(own.erasableKey);
    const failed = [
      ...(await reader.decryptMany([rows[2]!, { data: one!, associatedData: '?' }], { returnErrors: true })),
      ...(await writer.encryptMany([{ data: '', erasableKey: '?' }], { returnErrors: true })),
    ];
    assert.deepEqual(failed.map(shown), ['KeyErased', 'InvalidCiphertext', 'KeyMissing']);
  });

  await t.test('a holder encrypts only in the latest generation, which is 1', async () => {
    const [old, job] = [await app.encrypt('old', { generation: 0 }), await holding('decrypt')];
    assert.equal((await app.decrypt(await job.encrypt('new'), { minGeneration: 1 })).text(), 'new');
    assert.equal((await app.decrypt(await job.reencrypt(old), { minGeneration: 1 })).text(), 'old');
    await assert.rejects(job.encrypt('', { generation: 0 }), NotGranted);
  });

  await t.test('invalid rights are refused', async () => {
    for (const right of KNOWN.invalid_rights) await assert.rejects(issue(app, [right]), Refused);
  });
}

test('the fake enforces grants', async (t) => {
  const fake = new FakeKms();
  fake.rotate();
  await contract(t, fake, (grant) => fake.holding(grant));

  for (const { right, kind, name, covered } of KNOWN.rights) {
    if (name) assert.equal(new Rights([right]).covers(kind, name), covered, `${right} ${name}`);
  }
  fake.setSecret('plain', '1');
  fake.setSecret('limited', '2', { policy: CALLERS });
  const revoked = fake.holding(await issue(fake, ['secret:*']));
  fake.revokeGrant('job');
  const job = fake.holding(await issue(fake, ['secret:*']));
  assert.equal((await job.secret('plain')).text(), '1');
  await assert.rejects(job.get('nova-kms/secrets/limited'), NotGranted);
  await assert.rejects(revoked.secret('plain'), GrantRefused);
  fake.advance(HOUR_MS);
  await assert.rejects(job.secret('plain'), GrantRefused);
});

test('a real node', async (t) => {
  const dev = await startDev(t, '--generations', '2');
  const app = NovaKms.configured(dev.env);
  const connect = (grant: GrantSource, options?: NodesOptions) => {
    const job = NovaKms.nodes(dev.nodes, { keys: KEYS, grant, ...options });
    t.after(() => job.close());
    return job;
  };
  const warnings: string[] = [];
  t.mock.method(process, 'emitWarning', (_: string, { code }: { code: string }) => warnings.push(code));
  const [a, b] = [await issue(app, ['derive:a']), await issue(app, ['derive:b'])];

  for (const postQuantum of ['require', 'off'] as const) {
    await t.test(postQuantum, (t) => contract(t, app, (grant) => connect(grant, { postQuantum })));
  }

  await t.test('a client follows a replaced file of the same app and holder', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'grant-'));
    t.after(() => rmSync(folder, { recursive: true }));
    const file = join(folder, 'grant.json');
    const keys = new AppKeys(dev.apps[0].wallet_private_key, dev.apps[0].tee_private_key);
    const [first, second] = [await issue(app, ['derive:a'], keys), await issue(app, ['derive:b'], keys)];
    writeFileSync(file, JSON.stringify(first));
    const job = NovaKms.configured({ ...dev.env, NOVA_KMS_CLIENT_GRANT_FILE: file });
    for (const content of ['', changed(second, { token: `9${second.token}` }), b]) {
      writeFileSync(file, content && JSON.stringify(content));
      await job.derive('a');
    }
    assert.deepEqual(warnings.splice(0), ['NOVA_KMS_GRANT_KEPT']);
    writeFileSync(file, JSON.stringify(second));
    await job.derive('b');
    await assert.rejects(job.derive('a'), NotGranted);
    assert.throws(() => NovaKms.configured({ NOVA_KMS_CLIENT_VIA: 'capsule' }, { grant: file }), /VIA=nodes/);
  });

  await t.test('a function is called once for a burst, at half time and after a refusal', async (t) => {
    const damaged = changed(b, { token: b.token.replace('.', '.AAAA') });
    const old = (grant: Grant) => changed(grant, { issued_at: grant.issuedAtMs / 1000 - 7200 });
    const grants = [old(a), damaged, old(b)];
    const job = connect(() => grants.shift() ?? assert.fail('no grant is left'));
    await Promise.all([job.derive('a'), job.derive('a')]);
    // From here on, each reading of the clock ends the pause between two calls of the function.
    const now = performance.now.bind(performance);
    let ahead = 0;
    t.mock.method(performance, 'now', () => now() + (ahead += 1000));
    await job.derive('b', { timeoutMs: HOUR_MS });
    assert.deepEqual(warnings.splice(0), ['NOVA_KMS_GRANT_KEPT']);
    t.mock.restoreAll();
    await assert.rejects(connect(damaged).derive('b'), { name: 'GrantRefused', code: 'grant_invalid' });
    const hanging = connect(() => new Promise(() => {}));
    await assert.rejects(hanging.derive('a', { timeoutMs: 20 }), /did not return in time/);
  });

  await t.test('the grant is the pin unless one is configured', async () => {
    const elsewhere = changed(a, { cluster_key: KEYS.address });
    await assert.rejects(connect(elsewhere).derive('a'), { code: 'not_certified' });
    const fallback = { NOVA_KMS_CLIENT_FALLBACK_NODES: dev.url };
    assert.ok(NovaKms.configured({ ...dev.env, ...fallback }, { grant: a }));
    await connect(elsewhere, { clusterKey: a.clusterKey }).derive('a');
  });

  await t.test('a client warns once before a long grant expires', async () => {
    const job = connect(changed(a, { issued_at: a.issuedAtMs / 1000 - 48 * 3600 }));
    for (const kms of [connect(a), job, job]) await kms.derive('a');
    assert.deepEqual(warnings, ['NOVA_KMS_GRANT_EXPIRES']);
  });
});

test('a proof covers the grant, and a response must name it', async () => {
  const file = { format: 'nova-kms-grant-1', token: KNOWN.token, cluster_key: KEYS.address };
  const grant = new Grant({ ...KNOWN.terms, ...file });
  const response = { status: 200, headers: {}, json: {}, label: '' } as Parameters<typeof readResponse>[1];
  const read = (status: number, bound: object) =>
    readResponse(
      { method: '', route: '', headers: {}, grant, read: () => ({ status, fields: { bound }, isProven: true }) },
      response,
    );

  assert.equal(proofText(KNOWN.usual_text, grant), KNOWN.proof_text);
  assert.equal((await read(200, { grant: KNOWN.id })).isProven, true);
  await assert.rejects(read(200, {}), /does not name this client's grant/);
  assert.equal((await read(404, { grant: '0'.repeat(64) })).isProven, false);
});

test('no misspelled option or empty variable makes the client act for its own app', () => {
  assert.throws(() => NovaKms.configured({ NOVA_KMS_CLIENT_GRANT_FILE: '' }), /GRANT_FILE is empty/);
  for (const name of ['grantFile', 'grnt']) {
    assert.throws(() => NovaKms.nodes([], { [name]: 'grant.json' }), /rename it to 'grant'/);
  }
});
