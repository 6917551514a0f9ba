// The types of viem that this package matches by shape, so that it does not need viem.
import type { Hex } from './ethereum.js';
import type { TypedData } from './typed-data.js';
import type { SignedAuthorization } from './values.js';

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
  /** It exists only with the option `nonceManager`. */
  nonceManager?: NonceManager;
}

/** An account on a chain. */
export interface Sender {
  address: Hex;
  chainId: number;
}

/** The shape of viem's `NonceManager`. */
export interface NonceManager {
  consume(parameters: Sender & { client: unknown }): Promise<number>;
  get(parameters: Sender & { client: unknown }): Promise<number>;
  increment(parameters: Sender): void;
  reset(parameters: Sender & { nonce?: number }): void;
}
