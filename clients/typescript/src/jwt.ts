// JSON Web Tokens (RFC 7519), signed by a key that stays in the cluster.
import { createHash } from 'node:crypto';
import { isMlDsa, isNistCurve, verifierOf, type Algorithm } from './algorithms.js';
import { claimsJson, headerJson } from './claims.js';
import { UnexpectedKey } from './errors.js';
import { fromHex, type Hex } from './ethereum.js';
import { p256, p384 } from './noble.js';
import type { Content } from './operations.js';
import { checkOptions } from './options.js';
import type { Signature } from './values.js';

/** A public key as a JSON Web Key. Its `kid` is its thumbprint (RFC 7638). */
export type Jwk = {
  kty: string;
  crv: string;
  x: string;
  y?: string;
  alg: string;
  kid: string;
  use: 'sig';
};

/** An ML-DSA public key as a JSON Web Key (RFC 9964). Its `kid` is its thumbprint. */
export type MlDsaJwk = { kty: 'AKP'; alg: string; pub: string; kid: string; use: 'sig' };

export interface JwtOptions {
  /** Further members of the protected header, or another `typ` or `kid`. */
  header?: object;
  timeoutMs?: number;
  signal?: AbortSignal;
}

/** Issues tokens that a JWT library verifies with `jwk`. */
export interface JwtSigner<Key = Jwk> {
  /** The public key, to publish in a key set. */
  readonly jwk: Key;
  /**
   * Returns a token with exactly these claims, so give it an `exp`. That claim, `nbf` and `iat` must
   * be finite numbers of seconds, or dates. Any `Date` becomes whole seconds, a `Map` an object, and
   * a `Set` an array. It rejects with a TypeError for a value that JSON can't hold, such as `NaN`.
   */
  sign: (claims: object, options?: JwtOptions) => Promise<string>;
}

const CURVES = {
  p256: { curve: p256, crv: 'P-256', alg: 'ES256' },
  p384: { curve: p384, crv: 'P-384', alg: 'ES384' },
};

/** Returns the signer of a key of any algorithm but secp256k1. */
export function jwtSigner(
  algorithm: Algorithm,
  publicKey: Hex,
  requestSignature: (content: Content, options: Omit<JwtOptions, 'header'>) => Promise<Signature>,
): JwtSigner<Jwk | MlDsaJwk> {
  if (algorithm === 'secp256k1') {
    throw new TypeError("a JWT's 'algorithm' must be ml-dsa-65, ml-dsa-87, p384, p256 or ed25519");
  }
  const key = fromHex('public_key', publicKey);
  const jwk = Object.freeze(jwkOf(algorithm, Buffer.from(key)));
  const verifies = verifierOf(algorithm, key);
  return {
    jwk,
    async sign(claims, options) {
      checkOptions(options, 'header');
      const { header, ...limits } = options ?? {};
      const message = [headerJson({ typ: 'JWT', kid: jwk.kid }, header, jwk.alg), claimsJson(claims)]
        .map((part) => Buffer.from(part).toString('base64url'))
        .join('.');
      const signed = fromHex('signature', (await requestSignature({ message }, limits)).signature);
      if (!verifies(Buffer.from(message), signed))
        throw new UnexpectedKey(
          `the cluster did not sign with the key ${jwk.kid}; the cluster or the app has changed`,
        );
      // A token has r and s side by side, and not in DER (RFC 7518, section 3.4).
      const signature = isNistCurve(algorithm)
        ? CURVES[algorithm].curve.Signature.fromBytes(signed, 'der').toBytes('compact')
        : signed;
      return `${message}.${Buffer.from(signature).toString('base64url')}`;
    },
  };
}

function jwkOf(algorithm: Algorithm, key: Buffer): Jwk | MlDsaJwk {
  // The thumbprint needs the members in alphabetical order.
  const complete = <Members extends object>(alg: string, members: Members) => {
    const kid = createHash('sha256').update(JSON.stringify(members)).digest('base64url');
    return { ...members, alg, kid, use: 'sig' as const };
  };
  if (isMlDsa(algorithm)) {
    const alg = algorithm.toUpperCase();
    return complete(alg, { alg, kty: 'AKP' as const, pub: key.toString('base64url') });
  }
  if (!isNistCurve(algorithm)) {
    return complete('EdDSA', { crv: 'Ed25519', kty: 'OKP', x: key.toString('base64url') });
  }
  const { alg, crv } = CURVES[algorithm];
  const middle = (key.length + 1) / 2;
  const [x, y] = [key.toString('base64url', 1, middle), key.toString('base64url', middle)];
  return complete(alg, { crv, kty: 'EC', x, y });
}
