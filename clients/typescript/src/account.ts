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
import { NonceTurns } from './nonces.js';
import type { Content } from './operations.js';
import type { Policy } from './policy.js';
import { snapshot } from './snapshot.js';
import { sweep, type SweepOptions, type Swept } from './sweep.js';
import { libraryFields } from './transactions.js';
import type { Signature, SignedAuthorization } from './values.js';
import type { KmsAccount, NonceManager } from './viem.js';

/** What `NovaKms.account` returns. */
export interface SweepingAccount extends KmsAccount {
  /**
   * Sends the whole balance of a token, or all ether less the fee, to the recovery address, and waits
   * until that is mined. Send the tokens first, because they need ether for their fees. A contract as
   * the recipient or a rollup's L1 fee leaves the fee's safety margin in the account. Funds in a Safe or
   * a smart account that the key controls do not move.
   *
   * @returns undefined if there is nothing to send, or less ether than its fee
   * @throws Refused instead, if the key controls such an account and `ownAddressOnly` is not set
   */
  sweep: (options: SweepOptions) => Promise<Swept | undefined>;
}

/** What an account does beyond signing. */
interface Extras {
  signsHashes: boolean;
  policy?: Policy;
  nonceManager?: NonceManager;
}

type Serializer = (transaction: object, signature: object) => Hex | Promise<Hex>;

/** Returns the account of a secp256k1 key. */
export function kmsAccount(
  address: Hex,
  publicKey: Hex,
  requestSignature: (content: Content) => Promise<Signature>,
  { signsHashes, policy, nonceManager }: Extras,
): SweepingAccount {
  const sign = async (content: Content) => checkSigner(address, await requestSignature(content));
  const turns = nonceManager === undefined ? undefined : new NonceTurns(nonceManager);
  const account: SweepingAccount = {
    type: 'local',
    source: 'novaKms',
    address,
    publicKey,
    ...(signsHashes && { sign: async ({ hash }) => (await sign({ digest: hash })).signature }),
    ...(turns && { nonceManager: turns }),
    sweep: (options) => sweep(account, policy, options),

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

    signTransaction(transaction, options) {
      const signed = () => signTransaction(address, sign, transaction, options?.serializer);
      return turns ? turns.signing(transaction, signed) : signed();
    },

    async signAuthorization(authorization) {
      return (await sign({ authorization })).authorization as SignedAuthorization;
    },
  };
  return account;
}

async function signTransaction(
  address: Hex,
  sign: (content: Content) => Promise<Signature>,
  transaction: object,
  serializer: unknown,
): Promise<Hex> {
  const { from, ...fields }: Json = { ...libraryFields(transaction), account: address };
  if (from != null && readAddress('from', prefixed(from)) !== address.toLowerCase()) {
    throw new Refused(`'from' must be this account's address, ${address}`);
  }
  const given = typeof serializer === 'function' ? snapshot(transaction) : transaction;
  const signed = await sign({ transaction: fields });
  const raw = signed.rawTransaction as Hex;
  if (typeof serializer === 'function') {
    // A chain's own serializer may use fields that the node has not seen, such as a fee token.
    const { r, s, yParity } = splitSignature(signed.signature);
    const signature = {
      r: toHex(word(r)),
      s: toHex(word(s)),
      v: BigInt(27 + yParity),
      yParity,
    };
    if ((await (serializer as Serializer)(given, signature)).toLowerCase() !== raw) {
      throw new Refused(
        'only Ethereum transactions of types 0, 1, 2 and 4 can be signed',
        'unsupported',
      );
    }
  }
  return raw;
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
