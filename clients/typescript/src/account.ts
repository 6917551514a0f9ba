// A viem account. It matches viem's LocalAccount by shape, so this package does not need viem.
import { Refused, Unavailable, UnexpectedKey } from './errors.js';
import {
  checksummed,
  prefixed,
  readAddress,
  readBytes,
  recover,
  splitSignature,
  toHex,
  word,
  type Hex,
} from './ethereum.js';
import { isObject, type Json } from './json.js';
import type { Content } from './operations.js';
import { libraryFields } from './transactions.js';
import type { TypedData } from './typed-data.js';
import type { Signature, SignedAuthorization } from './values.js';

/**
 * An account for viem's `createWalletClient` and its other functions. It sends the whole
 * transaction or message to the node, so policies and the audit log see what is signed. It rejects
 * with `UnexpectedKey` rather than return a signature of another address.
 */
export interface KmsAccount {
  readonly type: 'local';
  readonly source: 'novaKms';
  readonly address: Hex;
  readonly publicKey: Hex;
  signMessage: (parameters: { message: string | { raw: Hex | Uint8Array } }) => Promise<Hex>;
  signTypedData: (parameters: TypedData) => Promise<Hex>;
  signTransaction: (transaction: object, options?: { serializer?: unknown }) => Promise<Hex>;
  signAuthorization: (authorization: object) => Promise<SignedAuthorization>;
  /** Signs a bare hash. It exists only with the option `unsafeSignHash`. */
  sign?: (parameters: { hash: Hex }) => Promise<Hex>;
}

type Serializer = (transaction: object, signature: object) => Hex | Promise<Hex>;

/** Returns the account of a secp256k1 key. */
export function kmsAccount(
  address: Hex,
  publicKey: Hex,
  requestSignature: (content: Content) => Promise<Signature>,
  signsHashes: boolean,
): KmsAccount {
  const sign = async (content: Content) => checkSigner(address, await requestSignature(content));
  return {
    type: 'local',
    source: 'novaKms',
    address,
    publicKey,
    ...(signsHashes && { sign: async ({ hash }) => (await sign({ digest: hash })).signature }),

    async signMessage({ message }) {
      const content = typeof message === 'string' ? message : readBytes('message.raw', message.raw);
      return (await sign({ message: content })).signature;
    },

    async signTypedData(typedData) {
      const { domain, types } = typedData;
      // viem leaves an empty version out of the domain's type, unless that type is given.
      const dropsVersion =
        isObject(domain) && domain.version === '' && isObject(types) && !types.EIP712Domain;
      const given = dropsVersion
        ? { ...typedData, domain: { ...domain, version: undefined } }
        : typedData;
      return (await sign({ typedData: given })).signature;
    },

    async signTransaction(transaction, options) {
      const { from, ...fields }: Json = { ...libraryFields(transaction), account: address };
      if (from != null && readAddress('from', prefixed(from)) !== address.toLowerCase()) {
        throw new Refused(`'from' must be this account's address, ${address}`);
      }
      const signed = await sign({ transaction: fields });
      const raw = signed.rawTransaction as Hex;
      if (typeof options?.serializer === 'function') {
        // A chain's own serializer may use fields that the node has not seen, such as a fee token.
        const { r, s, yParity } = splitSignature(signed.signature);
        const signature = {
          r: toHex(word(r)),
          s: toHex(word(s)),
          v: BigInt(27 + yParity),
          yParity,
        };
        if (
          (await (options.serializer as Serializer)(transaction, signature)).toLowerCase() !== raw
        ) {
          throw new Refused(
            'only Ethereum transactions of types 0, 1, 2 and 4 can be signed',
            'unsupported',
          );
        }
      }
      return raw;
    },

    async signAuthorization(authorization) {
      return (await sign({ authorization })).authorization as SignedAuthorization;
    },
  };
}

function checkSigner(address: Hex, signed: Signature): Signature {
  const signer = signed.digest && recover(readBytes('digest', signed.digest), signed.signature);
  if (!signer) throw new Unavailable("the node's response has no valid 'signature'");
  if (signer !== address.toLowerCase()) {
    throw new UnexpectedKey(
      `the cluster signed with ${checksummed(signer)}, but this account is ${address}; the cluster or the app has changed, as after a restart of 'nova-kms dev' without --seed or --data`,
    );
  }
  return signed;
}
