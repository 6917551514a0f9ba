// A token holds the claims that the app meant, or is not issued.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runInNewContext } from 'node:vm';
import { FakeKms } from 'nova-kms/testing';

const issuer = await new FakeKms().jwtSigner('issuer');
const EXP = 1_800_000_000;

async function signed(claims: object, header?: object): Promise<string> {
  const parts = (await issuer.sign(claims, { header })).split('.');
  return Buffer.from(parts[header ? 0 : 1] ?? '', 'base64url').toString();
}

test('a time claim that is not seconds or a date is refused', async () => {
  const values = [NaN, Infinity, `${EXP}`, null, true, [EXP], new Date(NaN), EXP * 1000];
  for (const name of ['exp', 'nbf', 'iat']) {
    const refusal = { name: 'TypeError', message: new RegExp(`^'claims.${name}' must be`) };
    for (const value of values) {
      await assert.rejects(issuer.sign({ [name]: value }), refusal);
      await assert.rejects(issuer.sign(new Map([[name, value]])), refusal);
      await assert.rejects(issuer.sign({ toJSON: () => ({ [name]: value }) }), refusal);
    }
    await assert.rejects(issuer.sign(Object.create({ [name]: EXP })), refusal);
  }
});

test('an undefined nbf or iat is omitted, but an undefined exp is refused', async () => {
  assert.equal(await signed({ exp: EXP, nbf: undefined, iat: undefined }), `{"exp":${EXP}}`);
  await assert.rejects(issuer.sign({ exp: undefined }), { message: /^'claims.exp' must be/ });
});

test('dates, maps, sets and big integers are converted', async () => {
  const date = new Date(EXP * 1000 + 999);
  const claims = new Map<string, unknown>([
    ['exp', date],
    ['iat', BigInt(EXP)],
    ['nested', new Map([[7, new Set(['a', date])]])],
    ['id', 2n ** 64n],
    ['foreign', runInNewContext('({ at: new Date(1000), map: new Map([["a", 1]]) })')],
  ]);

  assert.equal(
    await signed(claims),
    `{"exp":${EXP},"iat":${EXP},"nested":{"7":["a",${EXP}]},"id":18446744073709551616,"foreign":{"at":1,"map":{"a":1}}}`,
  );
  assert.equal(JSON.parse(await signed({}, new Map([['kid', 'mine']]))).kid, 'mine');
});

test('claims that JSON holds are written as JSON.stringify writes them', async () => {
  class User {
    name = 'ü"\n';
  }
  const claims = {
    exp: EXP + 0.5,
    nbf: 0,
    iss: new URL('https://shop.example'),
    user: new User(),
    absent: undefined,
    list: [null, false, 1e21, { exp: 'any text' }],
    ['__proto__']: 1,
  };

  assert.equal(await signed(claims), JSON.stringify(claims));
});

test('a value that JSON would change is refused by its path', async () => {
  const secret = await new FakeKms().derive('k');
  const twice = new Map<unknown, number>([[1, 1]]).set('1', 2);
  const values = [NaN, undefined, () => 1, Symbol(), secret, Buffer.of(1), /a/, '\ud800', twice];
  for (const value of [...values, Promise.resolve(), new Date(NaN), new Map([[{}, 1]])]) {
    await assert.rejects(issuer.sign({ a: [value] }), { name: 'TypeError', message: /claims.a\[0]/ });
  }
  await assert.rejects(issuer.sign({}, { header: { a: NaN } }), /'header.a'/);
  for (const claims of [[], new Set(), Promise.resolve({}), new Date(), new URLSearchParams('a=1')]) {
    await assert.rejects(issuer.sign(claims), /'claims' must be an object or a Map/);
  }
  const circle: Record<string, unknown> = {};
  circle.self = circle;
  await assert.rejects(issuer.sign(circle), /must not contain themselves/);
});
