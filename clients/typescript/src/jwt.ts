// JSON Web Tokens (RFC 7519), signed by a key that stays in the cluster.
import { createHash, createPublicKey, verify } from 'node:crypto';
import { p256 } from '@noble/curves/nist';
import { UnexpectedKey } from './errors.js';
import { fromHex, type Hex } from './ethereum.js';
import { isObject } from './json.js';
import type { Algorithm, Content } from './operations.js';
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

export interface JwtOptions {
  /** Further members of the protected header, or another `typ` or `kid`. */
  header?: object;
  timeoutMs?: number;
  signal?: AbortSignal;
}

/** Issues tokens that any JWT library verifies with `jwk`. */
export interface JwtSigner {
  /** The public key, to publish in a key set. */
  readonly jwk: Jwk;
  /** Returns a token with exactly these claims, so give it an `exp`. */
  sign: (claims: object, options?: JwtOptions) => Promise<string>;
}

/** Returns the signer of a P-256 or Ed25519 key. */
export function jwtSigner(
  algorithm: Algorithm,
  publicKey: Hex,
  requestSignature: (content: Content, options: Omit<JwtOptions, 'header'>) => Promise<Signature>,
): JwtSigner {
  const jwk = Object.freeze(jwkOf(algorithm, Buffer.from(fromHex('public_key', publicKey))));
  const key = createPublicKey({ key: jwk, format: 'jwk' });
  return {
    jwk,
    async sign(claims, options) {
      checkOptions(options, 'header');
      const { header, ...limits } = options ?? {};
      if (!isObject(claims)) throw new TypeError("'claims' must be an object");
      const message = [{ typ: 'JWT', kid: jwk.kid, ...header, alg: jwk.alg }, claims]
        .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
        .join('.');
      const signed = fromHex('signature', (await requestSignature({ message }, limits)).signature);
      const isEcdsa = algorithm === 'p256';
      if (!verify(isEcdsa ? 'sha256' : null, Buffer.from(message), key, signed))
        throw new UnexpectedKey(
          `the cluster did not sign with the key ${jwk.kid}; the cluster or the app has changed`,
        );
      // A token has r and s side by side, and not in DER (RFC 7518, section 3.4).
      const signature = isEcdsa ? p256.Signature.fromDER(signed).toCompactRawBytes() : signed;
      return `${message}.${Buffer.from(signature).toString('base64url')}`;
    },
  };
}

function jwkOf(algorithm: Algorithm, point: Buffer): Jwk {
  if (algorithm === 'secp256k1') throw new TypeError("a JWT's 'algorithm' must be p256 or ed25519");
  const part = (start: number) => point.toString('base64url', start, start + 32);
  // The thumbprint needs the members in this order.
  const [alg, members] =
    algorithm === 'p256'
      ? ['ES256', { crv: 'P-256', kty: 'EC', x: part(1), y: part(33) }]
      : ['EdDSA', { crv: 'Ed25519', kty: 'OKP', x: part(0) }];
  const kid = createHash('sha256').update(JSON.stringify(members)).digest('base64url');
  return { ...members, alg, kid, use: 'sig' };
}
