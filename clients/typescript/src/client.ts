import { kmsAccount, type SweepingAccount } from './account.js';
import type { Algorithm, MlDsa } from './algorithms.js';
import { Batches } from './batches.js';
import { usage } from './budgets.js';
import { Deadline, DefaultDeadline, Session } from './deadline.js';
import type { Directory, Node } from './directory.js';
import type { Bytes, CiphertextFormat } from './encryption.js';
import { generationOf, pinOf, postQuantumOf, type Environment } from './environment.js';
import { ErasableKeys } from './erasable.js';
import { NovaKmsError, UnexpectedKey } from './errors.js';
import { checksummed, fromHex, prefixed, readAddress, type Hex } from './ethereum.js';
import { signFile } from './files.js';
import { readGeneration } from './generations.js';
import { Grant, issueRequest, type GrantTerms } from './grants.js';
import { HolderCipher } from './holder-messages.js';
import { readText } from './json.js';
import { jwtSigner, type Jwk, type JwtSigner, type MlDsaJwk } from './jwt.js';
import { CAPSULE_URL } from './keys.js';
import { LatestKeys } from './latest.js';
import { keyIterator, MAX_PAGE_SIZE, type KeyIterator, type ListOptions } from './listing.js';
import { MessageCipher, toDecrypt, toEncrypt, toReencrypt } from './messages.js';
import {
  op,
  type Content,
  type DeleteOptions,
  type DeriveOptions,
  type GetOptions,
  type KeyOptions,
  type Operation,
  type PolicyOptions,
  type PublicKeyOptions,
  type PutOptions,
} from './operations.js';
import { checkOptions, milliseconds } from './options.js';
import { asPolicy, type PolicyLike } from './policy.js';
import { withGeneration, type Way } from './request.js';
import { mapRows, only, rowOf, type Row, type RowResults, type WithNulls } from './rows.js';
import { ADMINS, awaitSecret, openSecret, plainSecret, secretKey } from './secrets.js';
import {
  capsuleWay,
  clusterWay,
  configuredWay,
  grantOf,
  type ClusterOptions,
} from './settings.js';
import { base58 } from './solana.js';
import { holdErrors, type FileSource } from './streams.js';
import type {
  BudgetUsage,
  KeyList,
  PublicKey,
  Secret,
  Signature,
  Value,
  Written,
} from './values.js';
import type { NonceManager } from './viem.js';

export interface TimeLimit {
  /**
   * The time limit of a call, including its wait in the client's queue. The default is 30 s, and
   * more for a large request.
   */
  timeoutMs?: number;
}

export interface CallOptions extends TimeLimit {
  /** Ends the call, which rejects with the signal's reason. A write may still take effect. */
  signal?: AbortSignal;
}

export interface NodesOptions extends ClusterOptions, TimeLimit {}

export interface CapsuleOptions extends TimeLimit {
  url?: string;
  /** Whether to believe the runtime when it finds no value. Otherwise that is `Undecided`. */
  trustsAbsence?: boolean;
}

export interface EncryptOptions extends CallOptions {
  /** What the data belongs to, such as a row's id. It is not stored, and `decrypt` needs it too. */
  associatedData?: Uint8Array | string;
  /** Limits the app versions that get the key. `decrypt` needs the same policy. */
  policy?: PolicyLike;
  /** The default is the latest generation. Capsule mode can't learn that, and requires 0. */
  generation?: number;
  /** Only 2, which is the default. */
  format?: CiphertextFormat;
  /** The name of a key from `createErasableKey`. `decrypt` needs it too. */
  erasableKey?: string;
}

export interface DecryptOptions extends Omit<EncryptOptions, 'generation' | 'format'> {
  /** The oldest generation to accept. A thief of a generation can forge its ciphertexts. */
  minGeneration?: number;
}

export type ReencryptOptions = DecryptOptions & Pick<EncryptOptions, 'generation'>;

/** The options of the calls for many rows. The time limit applies to each 1,000 rows. */
export interface RowsOptions<ReturnErrors extends boolean = false> extends CallOptions {
  /** The policy of all rows. */
  policy?: PolicyLike;
  /**
   * Whether a bad row's error takes its place in the list. Such an error is `InvalidCiphertext`,
   * `KeyErased`, `KeyMissing`, `GenerationRetired`, or `Refused` if the cluster lacks the row's
   * generation. Any other failure, such as an outage, always rejects the call.
   */
  returnErrors?: ReturnErrors;
}

export interface SecretOptions extends GetOptions, CallOptions {
  /** How long to keep asking until the secret is set. */
  waitMs?: number;
  /** The policy of `nova-kms secret set --policy`. Without it, such a secret is `Refused`. */
  policy?: PolicyLike;
}

export interface AccountOptions extends PolicyOptions, CallOptions {
  /** The address that the key must have. Otherwise the call rejects with `UnexpectedKey`. */
  address?: string;
  /**
   * Adds `sign({ hash })`, which some smart accounts need from their owner. The audit log can't tell
   * what a hash stands for, and a key with rules refuses it.
   */
  unsafeSignHash?: boolean;
  /**
   * viem's `nonceManager`, for concurrent transactions. They are signed one at a time, and the nonce
   * of a denied one goes to the next.
   */
  nonceManager?: NonceManager;
}

/** For each operation of a batch, its result or its error. */
export type BatchResults<T extends readonly Operation<unknown>[]> = {
  -readonly [I in keyof T]: T[I] extends Operation<infer R> ? R | NovaKmsError : never;
};

/**
 * A client of Nova KMS. Share one in the whole app: it sends eight requests at once and queues the
 * rest. A call tries all nodes repeatedly until its time limit, and rejects with a `NovaKmsError`.
 * It copies its arguments before it returns its promise, so the caller may reuse them at once.
 */
export class NovaKms {
  readonly #way: Way;
  readonly #timeoutMs?: number;
  readonly #batches: Batches;
  readonly #generation?: number;
  readonly #latest: LatestKeys;
  readonly #erasable: ErasableKeys;
  #session = new Session();

  protected constructor(way: Way, timeoutMs?: number, generation?: number) {
    this.#way = way;
    if (timeoutMs !== undefined) this.#timeoutMs = milliseconds('timeoutMs', timeoutMs);
    this.#generation = generation;
    this.#batches = new Batches(way, generation);
    this.#latest = new LatestKeys(way);
    this.#erasable = new ErasableKeys(way);
  }

  /** Returns the client that the `NOVA_KMS_CLIENT_*` variables describe. */
  static configured(
    environment: Environment = process.env,
    options: Pick<ClusterOptions, 'grant'> = {},
  ): NovaKms {
    return new NovaKms(...configuredWay(environment, options));
  }

  /** Returns a client that calls the nodes directly and accepts only proven responses. */
  static nodes(nodes: readonly Node[] | Directory, options: NodesOptions = {}): NovaKms {
    return new NovaKms(clusterWay(nodes, options), options.timeoutMs, generationOf());
  }

  /**
   * Returns a client that calls the Capsule runtime, which has no conditions, lists or signing,
   * and no post-quantum channels.
   */
  static capsule(options: CapsuleOptions = {}): NovaKms {
    const { url = CAPSULE_URL, trustsAbsence = false, timeoutMs } = options;
    const [pin, postQuantum] = [pinOf(options as object), postQuantumOf(options as object)];
    const held = grantOf(options as object);
    return new NovaKms(capsuleWay(url, trustsAbsence, pin, postQuantum, held), timeoutMs);
  }

  /** Ends the calls in progress and closes all connections. Later calls open new ones. */
  async close(): Promise<void> {
    this.#session.close();
    this.#session = new Session();
    await this.#way.close();
  }

  /** Returns the app's key for `path`, which is the same on every instance. */
  async derive(path: string, options?: DeriveOptions & CallOptions): Promise<Secret> {
    return this.#perform(op.derive(path, options), this.#deadline(options));
  }

  /** Asks a node for the latest generation, which is the number of rotations so far. */
  async latestGeneration(options?: CallOptions): Promise<number> {
    checkOptions(options);
    return this.#latest.ask(this.#deadline(options));
  }

  /**
   * Encrypts data so that any instance of this app can decrypt it, also after rotations. Text is
   * encoded as UTF-8. The plaintext stays in this process, and the ciphertext is 54 bytes longer.
   * The plaintext must be shorter than 2 GiB. The result is a `Buffer`, as database drivers need.
   */
  async encrypt(plaintext: Uint8Array | string, options: EncryptOptions = {}): Promise<Bytes> {
    checkOptions(options, 'associatedData', 'policy', 'generation', 'format', 'erasableKey');
    const { associatedData, generation, erasableKey } = options;
    if ((options.format ?? 2) !== 2) {
      throw new TypeError(
        "only format 2 is written, because a removed instance can decrypt later data of format 1; leave out 'format'",
      );
    }
    const message = toEncrypt({ data: plaintext, associatedData, erasableKey });
    return only(await this.#cipher(options).encrypt(generation, [message]));
  }

  /**
   * Decrypts a result of `encrypt` with the format and generation that it names. It rejects with
   * `InvalidCiphertext` if the ciphertext is not authentic, or its generation is too old, and with
   * `KeyErased` or `KeyMissing` if its erasable key is gone.
   */
  async decrypt(ciphertext: Uint8Array, options: WithNulls<DecryptOptions> = {}): Promise<Secret> {
    checkOptions(options, 'associatedData', 'policy', 'minGeneration', 'erasableKey');
    const { minGeneration = 0 } = options;
    const oldest = readGeneration('minGeneration', minGeneration);
    const message = toDecrypt(oldest, rowOf(ciphertext, options));
    return only(await this.#cipher(options).decrypt([message]));
  }

  /**
   * Encrypts rows with few requests, and returns the ciphertexts in order. It reads each
   * erasable key once, and rejects with the error of the first bad row, which has its `index`.
   */
  async encryptMany<E extends boolean = false>(
    rows: Iterable<Uint8Array | string | WithNulls<Row<Uint8Array | string>>>,
    options: RowsOptions<E> & Pick<EncryptOptions, 'generation'> = {},
  ): Promise<RowResults<Bytes, E>> {
    checkOptions(options, 'policy', 'generation', 'returnErrors');
    const { generation, returnErrors } = options;
    const cipher = this.#cipher(options);
    return mapRows(rows, toEncrypt, (page) => cipher.encrypt(generation, page), returnErrors);
  }

  /**
   * Decrypts rows of any format and generation with few requests, and keeps their order. Each row
   * gets the checks of `decrypt`. Errors are reported as by `encryptMany`.
   */
  async decryptMany<E extends boolean = false>(
    rows: Iterable<Uint8Array | WithNulls<Row>>,
    options: RowsOptions<E> & Pick<DecryptOptions, 'minGeneration'> = {},
  ): Promise<RowResults<Secret, E>> {
    checkOptions(options, 'policy', 'minGeneration', 'returnErrors');
    const { minGeneration = 0, returnErrors } = options;
    const oldest = readGeneration('minGeneration', minGeneration);
    const cipher = this.#cipher(options);
    const check = (row: Row) => toDecrypt(oldest, row);
    return mapRows(rows, check, (page) => cipher.decrypt(page), returnErrors);
  }

  /**
   * Returns a ciphertext of the latest generation, or of `generation`, with the same plaintext,
   * associated data, policy and erasable key. One that is already of that generation or a later
   * one, and of format 2, is returned as an equal copy, without being decrypted.
   */
  async reencrypt(ciphertext: Uint8Array, options: WithNulls<ReencryptOptions> = {}): Promise<Bytes> {
    checkOptions(options, 'associatedData', 'policy', 'minGeneration', 'generation', 'erasableKey');
    const [oldest, chosen] = generationsToRenew(options);
    const renewal = toReencrypt(oldest, rowOf(ciphertext, options));
    return only(await this.#cipher(options).reencrypt(chosen, [renewal]));
  }

  /** Does `reencrypt` for rows with few requests. Errors are reported as by `encryptMany`. */
  async reencryptMany<E extends boolean = false>(
    rows: Iterable<Uint8Array | WithNulls<Row>>,
    options: RowsOptions<E> & Pick<ReencryptOptions, 'minGeneration' | 'generation'> = {},
  ): Promise<RowResults<Bytes, E>> {
    checkOptions(options, 'policy', 'minGeneration', 'generation', 'returnErrors');
    const [oldest, chosen] = generationsToRenew(options);
    const cipher = this.#cipher(options);
    const check = (row: Row) => toReencrypt(oldest, row);
    return mapRows(rows, check, (page) => cipher.reencrypt(chosen, page), options.returnErrors);
  }

  /**
   * Creates a key for `encrypt` that can be erased. It does nothing if the key exists, and rejects
   * with `KeyErased` if it was erased. The key is a stored value, so custodians can't recover it
   * without a backup. Its name stays visible to the nodes, so use an id and not personal data.
   */
  async createErasableKey(name: string, options?: CallOptions): Promise<void> {
    checkOptions(options);
    await this.#erasable.create(name, this.#deadline(options));
  }

  /**
   * Makes all ciphertexts of an erasable key unreadable. It is safe to repeat, and rejects with
   * `KeyMissing` if the key does not exist. The nodes' journals and backups hold copies of the key
   * until they are compacted or deleted.
   */
  async eraseKey(name: string, options?: CallOptions): Promise<void> {
    checkOptions(options);
    await this.#erasable.erase(name, this.#deadline(options));
  }

  /** Returns a key's value, or undefined if it is proven that there is none. */
  async get(key: string, options?: GetOptions & CallOptions): Promise<Value | undefined> {
    return this.#perform(op.get(key, options), this.#deadline(options));
  }

  /** Writes a value. Text is stored as UTF-8. A failed condition is a `Conflict`. */
  async put(
    key: string,
    value: Uint8Array | string,
    options?: PutOptions & CallOptions,
  ): Promise<Written> {
    return this.#perform(op.put(key, value, options), this.#deadline(options));
  }

  /** Deletes a value, and returns whether there was one. */
  async delete(key: string, options?: DeleteOptions & CallOptions): Promise<boolean> {
    return this.#perform(op.delete(key, options), this.#deadline(options));
  }

  /** Returns all keys with `prefix`, sorted by their UTF-8 bytes. See `includeReserved`. */
  async keys(prefix = '', options?: ListOptions & CallOptions): Promise<KeyList> {
    checkOptions(options, 'includeReserved', 'consistent');
    const deadline = this.#deadline(options);
    const pages = keyIterator(
      (request) => this.#way.ask(request, deadline),
      prefix,
      MAX_PAGE_SIZE,
      options,
    );
    const keys: string[] = [];
    for await (const key of pages) keys.push(key);
    return Object.defineProperty(keys, 'isComplete', { value: pages.isComplete }) as KeyList;
  }

  /** Iterates over the keys with `prefix`. The time limit applies to each page. See `includeReserved`. */
  iterKeys(prefix = '', options?: { pageSize?: number } & ListOptions & CallOptions): KeyIterator {
    checkOptions(options, 'pageSize', 'includeReserved', 'consistent');
    const limits = limitsOf(options);
    return keyIterator(
      (request) => this.#way.ask(request, this.#deadline(limits)),
      prefix,
      options?.pageSize ?? 1000,
      options,
    );
  }

  /**
   * Performs any number of operations in few requests. A batch is not a transaction, and a key that
   * it writes must not appear in it twice.
   */
  async batch<const T extends readonly Operation<unknown>[]>(
    operations: T,
    options?: CallOptions,
  ): Promise<BatchResults<T>> {
    checkOptions(options);
    return (await this.#batches.run(operations, this.#deadline(options))) as BatchResults<T>;
  }

  /** Reads values in few requests. It rejects with the first error. */
  async getMany(
    keys: readonly string[],
    options?: GetOptions & CallOptions,
  ): Promise<Map<string, Value | undefined>> {
    return this.#byKey(new Map(keys.map((key) => [key, op.get(key, options)])), options);
  }

  /** Writes values in few requests. After an error, the other values may have been written. */
  async putMany(
    values:
      ReadonlyMap<string, Uint8Array | string> | Readonly<Record<string, Uint8Array | string>>,
    options?: { ttlMs?: number } & CallOptions,
  ): Promise<Map<string, Written>> {
    const entries = Symbol.iterator in values ? values : Object.entries(values);
    const puts = new Map<string, Operation<Written>>();
    for (const [key, value] of entries) puts.set(key, op.put(key, value, options));
    return this.#byKey(puts, options);
  }

  /**
   * Returns a secret that an admin set with `nova-kms secret set`. It keeps asking for `waitMs`,
   * and then rejects with `SecretNotSet`, or with `Undecided` if the absence is not proven. The
   * time limit applies to each read. With `policy`, it rejects with `PolicyDenied` if that does not
   * allow this instance, and with `InvalidCiphertext` if the secret was not set with it.
   */
  async secret(name: string, options?: SecretOptions): Promise<Value> {
    checkOptions(options, 'waitMs', 'policy', 'consistent');
    const get = op.get(secretKey(name), { consistent: options?.consistent });
    const policy = asPolicy(options?.policy);
    const waitMs = milliseconds('waitMs', options?.waitMs ?? 0);
    const limits = limitsOf(options);
    return awaitSecret(
      name,
      waitMs,
      () => this.#deadline(limits),
      async (deadline) => {
        const stored = await this.#perform(get, deadline);
        if (!stored || !policy) return stored && plainSecret(name, stored);
        return openSecret(name, stored, (path, generation) =>
          this.#perform(op.derive(path, { policy, generation }), deadline),
        );
      },
    );
  }

  /** Names the wallets that may manage the app's secrets, in place of the app's owner. */
  async setAdmins(addresses: readonly string[], options?: CallOptions): Promise<Written> {
    const admins = new Set(addresses.map((address) => readAddress('addresses', address)));
    return this.put(ADMINS, JSON.stringify([...admins]), options);
  }

  /** Lets a key pair act for this app with some rights. It ends if this instance is removed. */
  async issueGrant(name: string, terms: GrantTerms & CallOptions): Promise<Grant> {
    return new Grant((await this.#way.ask(issueRequest(name, terms), this.#deadline(terms))) ?? {});
  }

  /** Returns the public half of a signing key. Every name has one, and nothing is stored. */
  async publicKey(key: string, options?: PublicKeyOptions & CallOptions): Promise<PublicKey> {
    return this.#perform(op.publicKey(key, options), this.#deadline(options));
  }

  /** Returns the checksummed Ethereum address of a signing key. */
  async address(key: string, options?: PolicyOptions & CallOptions): Promise<Hex> {
    return (await this.publicKey(key, { ...options, algorithm: 'secp256k1' })).address as Hex;
  }

  /** Returns the state of each budget of a signing key, by name, with all charges so far. */
  async usage(
    key: string,
    options: PolicyOptions & { policy: PolicyLike } & CallOptions,
  ): Promise<Record<string, BudgetUsage>> {
    return this.#perform(usage(key, options), this.#deadline(options));
  }

  /** Returns the Solana address of an Ed25519 signing key. */
  async solanaAddress(key: string, options?: PolicyOptions & CallOptions): Promise<string> {
    const { publicKey } = await this.publicKey(key, { ...options, algorithm: 'ed25519' });
    return base58(fromHex('public_key', publicKey));
  }

  /** Signs one thing. A secp256k1 key signs a message as wallets do (EIP-191). */
  async sign(
    key: string,
    content: Content,
    options?: KeyOptions & CallOptions,
  ): Promise<Signature> {
    return this.#perform(op.sign(key, content, options), this.#deadline(options));
  }

  /**
   * Signs a file of any size, which stays in this process. The signature is that of the file as a
   * message, so any verifier accepts it. The time limit applies to each request, and not to reading.
   * A stream can be signed only once, so pass a path if you may retry.
   */
  async signFile(
    key: string,
    file: FileSource,
    options: KeyOptions & CallOptions & { algorithm: Exclude<Algorithm, 'secp256k1' | 'ed25519'> },
  ): Promise<Signature> {
    holdErrors(file);
    checkOptions(options, 'algorithm', 'policy', 'generation');
    const fixed = { ...options, policy: asPolicy(options?.policy) };
    const publicKey = () => this.publicKey(key, fixed);
    const sign = (digest: Uint8Array) => this.sign(key, { digest }, fixed);
    const reading = new Deadline(Infinity, this.#session, fixed.signal);
    return signFile(file, { algorithm: fixed.algorithm, publicKey, sign }, reading);
  }

  /** Returns a viem account. `KmsSigner` from `nova-kms/ethers` turns it into an ethers signer. */
  async account(key: string, options?: AccountOptions): Promise<SweepingAccount> {
    checkOptions(options, 'policy', 'generation', 'address', 'unsafeSignHash', 'nonceManager');
    const { address: given, unsafeSignHash, nonceManager, signal, ...rest } = options ?? {};
    const pin =
      given === undefined
        ? undefined
        : checksummed(readAddress('address', prefixed(readText('address', given).trim())));
    const fixed = { ...rest, policy: asPolicy(rest.policy) };
    const { address, publicKey } = await this.publicKey(key, { ...fixed, signal });
    if (pin !== undefined && pin !== address) {
      throw new UnexpectedKey(
        `the key '${key}' has the address ${address}, but ${pin} is expected; check the key's name, policy and generation, the app and the cluster`,
      );
    }
    const sign = (content: Content) => this.sign(key, content, fixed);
    return kmsAccount(address as Hex, publicKey, sign, {
      signsHashes: unsafeSignHash === true,
      policy: fixed.policy,
      nonceManager,
    });
  }

  /** Returns a signer of post-quantum JSON Web Tokens (RFC 9964). */
  jwtSigner(
    key: string,
    options: KeyOptions & CallOptions & { algorithm: MlDsa },
  ): Promise<JwtSigner<MlDsaJwk>>;
  /** Returns a signer of JSON Web Tokens: ES256 by default, ES384 for `p384`, EdDSA for `ed25519`. */
  jwtSigner(key: string, options?: KeyOptions & CallOptions): Promise<JwtSigner>;
  async jwtSigner(
    key: string,
    options?: KeyOptions & CallOptions,
  ): Promise<JwtSigner<Jwk | MlDsaJwk>> {
    checkOptions(options, 'algorithm', 'policy', 'generation');
    const { algorithm = 'p256', policy, signal, ...rest } = options ?? {};
    const fixed = { ...rest, algorithm, policy: asPolicy(policy) };
    const { publicKey } = await this.publicKey(key, { ...fixed, signal });
    return jwtSigner(algorithm, publicKey, (content, given) =>
      this.sign(key, content, { ...fixed, ...given }),
    );
  }

  #deadline(options?: CallOptions, session = this.#session): Deadline {
    const chosen = options?.timeoutMs ?? this.#timeoutMs;
    return chosen === undefined
      ? new DefaultDeadline(30_000, session, options?.signal)
      : new Deadline(milliseconds('timeoutMs', chosen), session, options?.signal);
  }

  /** Starts a call that has a deadline for each page of rows. `close` also ends its later pages. */
  #cipher(options: CallOptions & { policy?: PolicyLike }): MessageCipher {
    const [limits, session] = [limitsOf(options), this.#session];
    const newDeadline = () => this.#deadline(limits, session);
    const policy = asPolicy(options.policy);
    const Cipher = this.#way.isHolder ? HolderCipher : MessageCipher;
    return new Cipher(this.#batches, this.#erasable, this.#latest, policy, newDeadline);
  }

  async #perform<T>(operation: Operation<T>, deadline: Deadline): Promise<T> {
    const request = withGeneration(operation.request(), this.#generation);
    return operation.result(await this.#way.ask(request, deadline));
  }

  async #byKey<T>(
    operations: Map<string, Operation<T>>,
    options?: CallOptions,
  ): Promise<Map<string, T>> {
    const results = await this.#batches.run([...operations.values()], this.#deadline(options));
    const error = results.find((result) => result instanceof NovaKmsError);
    if (error) throw error;
    return new Map([...operations.keys()].map((key, i) => [key, results[i] as T]));
  }
}

function generationsToRenew({
  minGeneration = 0,
  generation,
}: Pick<ReencryptOptions, 'minGeneration' | 'generation'>): [oldest: number, chosen?: number] {
  const chosen = generation === undefined ? undefined : readGeneration('generation', generation);
  return [readGeneration('minGeneration', minGeneration), chosen];
}

/** Copies the options that a call with several requests reads again for each of them. */
function limitsOf(options?: CallOptions): CallOptions {
  return { timeoutMs: options?.timeoutMs, signal: options?.signal };
}
