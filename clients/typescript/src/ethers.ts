// An ethers signer. Import it from `nova-kms/ethers`; it needs ethers 6.14 or later.
import {
  AbstractSigner,
  copyRequest,
  resolveAddress,
  Signature,
  Transaction,
  TypedDataEncoder,
  type Authorization,
  type AuthorizationRequest,
  type JsonRpcProvider,
  type Provider,
  type TransactionRequest,
  type TransactionResponse,
  type TypedDataDomain,
  type TypedDataField,
} from 'ethers';
import { snapshot } from './snapshot.js';
import { libraryFields } from './transactions.js';
import { inTurn } from './turns.js';
import type { KmsAccount } from './viem.js';

/** A signer whose key stays in the cluster: `new KmsSigner(await kms.account(name), provider)`. */
export class KmsSigner extends AbstractSigner {
  /** The checksummed address. */
  readonly address: string;
  readonly #account: KmsAccount;

  constructor(account: KmsAccount, provider: Provider | null = null) {
    super(provider);
    this.address = account.address;
    this.#account = account;
  }

  override getAddress(): Promise<string> {
    return Promise.resolve(this.address);
  }

  override connect(provider: Provider | null): KmsSigner {
    return new KmsSigner(this.#account, provider);
  }

  /**
   * Concurrent calls take their nonces in turn, so a denial delays no other transaction. Do not add
   * ethers' `NonceManager`, which leaves a gap after each denial.
   */
  override async sendTransaction(request: TransactionRequest): Promise<TransactionResponse> {
    const copy = snapshot(copyRequest(request));
    if (copy.nonce != null || !this.provider) return super.sendTransaction(copy);
    const { chainId } = await this.provider.getNetwork();
    return inTurn(
      this.address,
      chainId,
      () => this.#pendingCount(),
      (nonce) => super.sendTransaction({ ...copy, nonce }),
    );
  }

  override async signTransaction(request: TransactionRequest): Promise<string> {
    const resolve = (name: TransactionRequest['to']) =>
      name ? resolveAddress(name, this.provider) : null;
    const copy = snapshot(copyRequest(request));
    const transaction = Transaction.from({ ...copy, to: await resolve(copy.to), from: null });
    const type = transaction.inferType();
    const fees =
      type < 2
        ? { gasPrice: transaction.gasPrice ?? 0n }
        : {
            maxFeePerGas: transaction.maxFeePerGas ?? 0n,
            maxPriorityFeePerGas: transaction.maxPriorityFeePerGas ?? 0n,
          };
    return this.#account.signTransaction({
      ...libraryFields(transaction),
      ...fees,
      type,
      from: await resolve(copy.from),
    });
  }

  override signMessage(message: string | Uint8Array): Promise<string> {
    return this.#account.signMessage({
      message: typeof message === 'string' ? message : { raw: message },
    });
  }

  override async signTypedData(
    domain: TypedDataDomain,
    types: Record<string, TypedDataField[]>,
    value: Record<string, unknown>,
  ): Promise<string> {
    const copy = snapshot({ domain, types, value });
    const resolved = await TypedDataEncoder.resolveNames(
      copy.domain,
      copy.types,
      copy.value,
      (name) => Promise.resolve(resolveAddress(name, this.provider)),
    );
    const payload: unknown = TypedDataEncoder.getPayload(
      resolved.domain,
      copy.types,
      resolved.value as Record<string, unknown>,
    );
    return this.#account.signTypedData(payload as object);
  }

  override async authorize(request: AuthorizationRequest): Promise<Authorization> {
    const { address: delegate, chainId, nonce } = await this.populateAuthorization({ ...request });
    const address = await resolveAddress(delegate, this.provider);
    const signed = await this.#account.signAuthorization({ address, chainId, nonce });
    const signature = Signature.from({ r: signed.r, s: signed.s, yParity: signed.yParity ? 1 : 0 });
    return {
      address: signed.address,
      chainId: BigInt(signed.chainId),
      nonce: BigInt(signed.nonce),
      signature,
    };
  }

  /** ethers caches the count for 250 ms, which is longer than a transaction can take. */
  async #pendingCount(): Promise<number> {
    const provider = this.provider as Partial<JsonRpcProvider>;
    const counts: unknown[] = await Promise.all([
      this.getNonce('pending'),
      provider.send?.('eth_getTransactionCount', [this.address, 'pending']) ?? 0,
    ]);
    return Math.max(...counts.map(Number));
  }
}
