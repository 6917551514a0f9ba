// A viem account. It matches viem's LocalAccount by shape, so this package does not need viem.
import { Refused } from './errors.js';
import {
  prefixed,
  readAddress,
  readBytes,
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
 * transaction or message to the node and has no `sign({ hash })`, so policies and the audit log
 * see what is signed.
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
}

type Serializer = (transaction: object, signature: object) => Hex | Promise<Hex>;

/** Returns the account of a secp256k1 key. */
export function kmsAccount(
  address: Hex,
  publicKey: Hex,
  sign: (content: Content) => Promise<Signature>,
): KmsAccount {
  return {
    type: 'local',
    source: 'novaKms',
    address,
    publicKey,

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
