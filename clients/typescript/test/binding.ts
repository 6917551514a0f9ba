// Whoever terminates TLS can't make a call return another call's result or a false refusal.
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { AppKeys, NovaKms, op, Undecided, type PostQuantum } from 'nova-kms';
import { payment, policy } from './budgets.js';
import { front, keysOf, plain, type Asked, type Conduct, type Told } from './front.js';
import type { Dev } from './programs.js';

const isSigned = ({ headers }: Asked) => 'x-app-signature' in headers;
const isCall = (asked: Asked) => isSigned(asked) && !asked.url.startsWith('/kms/channel');
const mayAct = (asked: Asked) => isCall(asked) && !asked.url.startsWith('/kms/derive');

/** @param postQuantum `require` for channels, and `off` for envelopes */
export async function binding(
  t: TestContext,
  direct: NovaKms,
  dev: Dev,
  postQuantum: PostQuantum,
): Promise<void> {
  const isInChannel = postQuantum === 'require';
  const behind = async (t: TestContext, conduct: Conduct, keys = keysOf(dev)) => {
    const url = await front(t, dev.url, conduct);
    return NovaKms.nodes([{ ...dev.nodes[0], url }], { keys, postQuantum, timeoutMs: 120_000 });
  };
  const derivesItsOwnKeys = async (kms: NovaKms) => {
    for (const context of ['first', 'second'])
      assert.deepEqual(await kms.derive('p', { context }), await direct.derive('p', { context }));
  };

  await t.test('a withheld body does not fit the headers of another call', async (t) => {
    const seen: Asked[] = [];
    const statuses: number[] = [];
    const kms = await behind(t, async (asked, pass) => {
      if (!isCall(asked)) return pass(asked);
      const [withheld = asked] = seen;
      if (seen.push(asked) === 1) return plain(503, 'service_unavailable');
      if (seen.length !== 3) return pass(asked);
      const told = await pass({ ...withheld, headers: asked.headers });
      statuses.push(told.status);
      return told;
    });
    await derivesItsOwnKeys(kms);
    assert.deepEqual(statuses, [403]);
  });

  await t.test('a response does not fit another call with the same nonce', async (t) => {
    const now = Date.now();
    t.mock.method(Date, 'now', () => now);
    let first: { asked: Asked; told: Told } | undefined;
    let replays = 0;
    const kms = await behind(t, async (asked, pass) => {
      if (replays > 0) return pass(asked);
      if (!isCall(asked)) {
        const told = await pass(asked);
        const old = first?.asked.headers['x-app-nonce'];
        return old ? { ...told, body: JSON.stringify({ ...JSON.parse(told.body), nonce: old }) } : told;
      }
      if (first) replays += Number(asked.headers['x-app-nonce'] === first.asked.headers['x-app-nonce']);
      first ??= { asked, told: await pass(asked) };
      return { ...first.told, headers: { ...first.told.headers, 'x-kms-next-nonce': '' } };
    });
    await derivesItsOwnKeys(kms);
    assert.equal(replays, 1);
  });

  await t.test('a delivered write or charge is never reported as refused', async (t) => {
    for (const code of ['forbidden', 'unauthorized', 'policy_denied', 'budget_exceeded']) {
      const key = `${code}/${postQuantum}`;
      const kms = await behind(t, async (asked, pass) => {
        const told = await pass(asked);
        return mayAct(asked) ? plain(403, code) : told;
      });
      const inDoubt = { name: 'Undecided', message: new RegExp(`403 ${code}.*outcome is unknown`) };
      await assert.rejects(kms.put(key, 'v'), inDoubt);
      await assert.rejects(kms.put(`${key}/id`, 'v', { id: 'mine' }), inDoubt);
      await assert.rejects(kms.sign(key, payment(0, 1n), { policy }), inDoubt);
      for (const batch of [
        [op.delete(`${key}/id`), op.get(key)],
        [1, 2].map((nonce) => op.sign(key, payment(nonce, 1n), { policy })),
      ]) {
        assert.ok((await kms.batch(batch))[0] instanceof Undecided);
      }
      assert.equal((await direct.get(key))?.text(), 'v');
      assert.equal((await direct.usage(key, { policy })).ether?.used, 3n);
      await assert.rejects(kms.sign(key, { message: 'free' }), { name: 'Refused' });
    }
  });

  await t.test(
    'a sealed refusal of a damaged retry does not clear the first attempt',
    async (t) => {
      let attempts = 0;
      const kms = await behind(t, async (asked, pass) => {
        if (!mayAct(asked)) return pass(asked);
        if (++attempts > 1) return pass({ ...asked, body: '{}' });
        await pass(asked);
        return plain(503, 'service_unavailable');
      });
      await assert.rejects(kms.put(`damaged/${postQuantum}`, 'v'), Undecided);
      assert.equal((await direct.get(`damaged/${postQuantum}`))?.text(), 'v');
    },
  );

  await t.test('an unregistered app is refused before it sends a write', async (t) => {
    const sent: Asked[] = [];
    const stranger = new AppKeys('01'.repeat(32), dev.apps[0].tee_private_key);
    const kms = await behind(t, (asked, pass) => (sent.push(asked), pass(asked)), stranger);
    const refused = { name: 'Refused', code: 'forbidden' };
    await assert.rejects(kms.put('k', 'v'), refused);
    await assert.rejects(kms.putMany({ a: '1', b: '2' }), refused);
    await assert.rejects(kms.sign('k', payment(0, 1n), { policy }), refused);
    assert.deepEqual(sent.filter(mayAct), []);
  });

  await t.test('only the first write after a revocation is in doubt', async (t) => {
    let isRevoked = false;
    const routes: string[] = [];
    const kms = await behind(t, (asked, pass) => {
      if (isSigned(asked)) routes.push(asked.url.replace(/\?(r=[\da-f]{32}|digest=.*)$/, ''));
      return isRevoked && isSigned(asked) ? plain(403, 'forbidden') : pass(asked);
    });
    await kms.put('revoked', '1');
    await kms.put('revoked', '2');
    assert.deepEqual(routes, [isInChannel ? '/kms/channel' : '/kms/derive', '/kms/data', '/kms/data']);
    isRevoked = true;
    await assert.rejects(kms.put('revoked', '3'), Undecided);
    await assert.rejects(kms.put('revoked', '4'), { name: 'Refused' });
  });
}
