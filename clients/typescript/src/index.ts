// A client of Nova KMS: keys, secrets, values and signatures for apps that run in TEEs.
export type { SweepingAccount } from './account.js';
export {
  NovaKms,
  type AccountOptions,
  type BatchResults,
  type CallOptions,
  type CapsuleOptions,
  type DecryptOptions,
  type EncryptOptions,
  type NodesOptions,
  type ReencryptOptions,
  type RowsOptions,
  type SecretOptions,
} from './client.js';
export type { Deadline } from './deadline.js';
export type { Directory, Node } from './directory.js';
export { ciphertextGeneration, type CiphertextFormat } from './encryption.js';
export type { Envelope } from './envelope.js';
export type { Environment, PostQuantum } from './environment.js';
export * from './errors.js';
export type { Hex } from './ethereum.js';
export { Grant, type GrantTerms } from './grants.js';
export type { GrantSource } from './held-grant.js';
export type { Jwk, JwtOptions, JwtSigner, MlDsaJwk } from './jwt.js';
export { AppKeys, CapsuleKeys, type Identity, type Keys } from './keys.js';
export type { KeyIterator, ListOptions } from './listing.js';
export * from './operations.js';
export { Policy, type PolicyLike } from './policy.js';
export { verifyKeyProof, type VerifiedKey, type VerifyOptions } from './proofs.js';
export { eip1193Provider, type Eip1193Provider } from './provider.js';
export { Registry, type ClusterState, type RegistryOptions } from './registry.js';
export type { Row, RowResults, WithNulls } from './rows.js';
export { ProviderRpcError, type Rpc } from './rpc.js';
export type { FileSource } from './streams.js';
export type { SweepOptions, Swept } from './sweep.js';
export type { TypedData } from './typed-data.js';
export * from './values.js';
export type { KmsAccount, NonceManager } from './viem.js';
