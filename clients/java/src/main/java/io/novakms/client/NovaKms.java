package io.novakms.client;

import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A cluster of Nova KMS, as one instance of an app sees it.
 *
 * <p>Each call ends within a deadline, {@link #DEADLINE} unless {@link #within} names another.
 * Until then it is repeated, at one node after the other, while an answer is still possible. That
 * does no harm: a write that is repeated ends as if it had been sent once. Each way to fail is an
 * exception of its own under {@link NovaKmsException}.
 *
 * <p>Safe for use by many threads. Make one, keep it, and {@link #close} it when the app stops.
 */
public interface NovaKms extends AutoCloseable {
  /** The default time limit of a call. A large request to the nodes gets more time. */
  Duration DEADLINE = Duration.ofSeconds(30);

  /**
   * Speaks to the Capsule runtime of the enclave that this runs in, which speaks to the cluster: at
   * {@code http://127.0.0.1:18000}. It derives, reads, writes and deletes, and can do nothing else.
   * It can't prove either that there is no value: {@link #get} is undecided then.
   */
  static NovaKms capsule() {
    return capsule(false);
  }

  /**
   * The same for apps that can live with a missing value that is there.
   *
   * @param trustsAbsence whether to believe the runtime that there is no value. It believes that of
   *     any one node, and of whoever answers in a node's place
   * @throws IllegalStateException if {@code NOVA_KMS_CLIENT_CLUSTER_KEY} is set, or {@code
   *     NOVA_KMS_CLIENT_POST_QUANTUM} is {@code require}, because the runtime can honour neither
   */
  static NovaKms capsule(boolean trustsAbsence) {
    return ClientSettings.ofProcess().capsule(CapsuleApi.LOCAL, trustsAbsence, DEADLINE);
  }

  /**
   * Speaks to the nodes, over the way out that the environment names ({@code https_proxy}). If
   * {@code nodes} has no pin or no fallback, those of {@code NOVA_KMS_CLIENT_CLUSTER_KEY} and
   * {@code NOVA_KMS_CLIENT_FALLBACK_NODES} apply, and likewise {@code
   * NOVA_KMS_CLIENT_POST_QUANTUM}.
   *
   * @param nodes where they are: {@link Nodes#listed} or {@link Nodes#registered}
   * @param keys those of this instance: {@link InstanceKeys#inEnclave} or {@link InstanceKeys#of}
   */
  static NovaKms nodes(Nodes nodes, InstanceKeys keys) {
    return ClientSettings.ofProcess().cluster(nodes, keys, new Http(Http.client()));
  }

  /**
   * The same with an HTTP client of your own, for instance one that trusts a private authority.
   *
   * @param http must follow no redirects; {@link #close} leaves it open
   */
  static NovaKms nodes(Nodes nodes, InstanceKeys keys, HttpClient http) {
    return ClientSettings.ofProcess().cluster(nodes, keys, new Http(http));
  }

  /**
   * The cluster that this process's settings describe: system properties such as {@code
   * nova-kms.client.via}, or environment variables such as {@code NOVA_KMS_CLIENT_VIA}.
   *
   * @throws IllegalStateException where one is missing or wrong; the message names it
   */
  static NovaKms configured() {
    return ClientSettings.ofProcess().connect();
  }

  /** As {@link #configured()}, for a holder whose grants come as for {@link Nodes#withGrant}. */
  static NovaKms configured(Supplier<Grant> grants) {
    return ClientSettings.ofProcess().connect(Optional.of(grants));
  }

  /**
   * Ends this client's threads and connections, so that a server can unload the app. It does not
   * wait, and requests that are running finish. It is safe to repeat. Later calls still work, but
   * each opens new connections and ends them again.
   *
   * <p>A client and its views, such as the results of {@link #within}, share their connections.
   * Closing a view leaves the client and its other views working, so a view can belong to one
   * request. The first view that is closed also ends the idle threads and connections once, in case
   * the app kept nothing else.
   */
  @Override
  default void close() {}

  /** The same cluster, with another deadline for each call. */
  NovaKms within(Duration deadline);

  /**
   * Returns the same cluster with another rule for {@link #get}, secrets, lists and batches. With
   * true, they are as {@link #getConsistent}. With false, they ask for one node's own copy, which
   * may be outdated, but needs no majority. Erasable keys are always read consistently.
   *
   * @throws NovaKmsException.Refused for true in Capsule mode
   */
  default NovaKms consistent(boolean isConsistent) {
    if (isConsistent) {
      throw unsupported("consistent reads");
    }
    return this;
  }

  /**
   * Returns the same cluster with the keys of another generation of the master secret. Each
   * rotation adds a generation. Without this call, derived keys and signing keys are those of
   * {@code NOVA_KMS_CLIENT_GENERATION}, or else of generation 0, which an app that is newer than a
   * rotation must name, and {@link #encrypt} uses the latest. Stored values, secrets and {@link
   * #decrypt} are not affected.
   *
   * <p>The response of a node that ignores the generation is discarded. Calls throw {@link
   * NovaKmsException.Refused} if no node has the generation.
   *
   * @param generation from 0 to 63
   * @throws NovaKmsException.Refused in Capsule mode, for a generation other than 0
   */
  default NovaKms inGeneration(int generation) {
    if (Generations.checked(generation) != 0) {
      throw unsupported("generations other than 0");
    }
    return this;
  }

  /**
   * Asks for the latest generation of the master secret. The result never decreases for one client.
   *
   * @throws NovaKmsException.Refused in Capsule mode, which does not report it
   */
  default int latestGeneration() {
    throw unsupported("generations");
  }

  /**
   * Returns a view that changes nothing, because {@link #encrypt} always writes format 2.
   *
   * @throws IllegalArgumentException for any other format
   */
  default NovaKms inFormat(int format) {
    if (format != 2) {
      throw new IllegalArgumentException(
          "only format 2 is written, because a removed instance can decrypt later data of format 1;"
              + " leave out inFormat");
    }
    return this;
  }

  /**
   * Returns the same cluster, whose {@link #encrypt} and {@link #decrypt} use a key from {@link
   * #createErasableKey}. They read the key at each call, and throw {@link
   * NovaKmsException.KeyErased} or {@link NovaKmsException.KeyMissing} if it is gone. No other call
   * is affected, so stored values and derived keys do not become erasable.
   *
   * @throws NovaKmsException.Refused in Capsule mode
   */
  default NovaKms withErasableKey(String name) {
    throw unsupported("erasable keys");
  }

  /**
   * Creates a key for {@link #withErasableKey}, and does nothing if it exists. The key is a stored
   * value, so custodians can't recover it without a backup.
   *
   * @param name stays visible to the nodes, so use an id and not personal data
   * @throws NovaKmsException.KeyErased if a key of this name was erased
   */
  default void createErasableKey(String name) {
    throw unsupported("erasable keys");
  }

  /**
   * Makes all ciphertexts of an erasable key unreadable. It is safe to repeat. The nodes' journals
   * and backups hold copies of the key until they are compacted or deleted.
   *
   * @throws NovaKmsException.KeyMissing if the key does not exist
   */
  default void eraseKey(String name) {
    throw unsupported("erasable keys");
  }

  /** Encrypts {@code plaintext} without associated data. */
  default byte[] encrypt(byte[] plaintext) {
    return encrypt(plaintext, new byte[0]);
  }

  /**
   * Encrypts {@code plaintext} so that only this app can decrypt it. It derives a key of the latest
   * generation, or of the one chosen with {@link #inGeneration}, and encrypts in this process. The
   * result is 54 bytes longer, and the Python and TypeScript clients can decrypt it too. The
   * plaintext may have up to 2,147,483,585 bytes, and must fit into memory twice.
   *
   * @param associatedData context that is authenticated but not stored, such as a row's id
   * @throws NovaKmsException.Refused in Capsule mode, unless you choose {@code inGeneration(0)}
   */
  default byte[] encrypt(byte[] plaintext, byte[] associatedData) {
    throw unsupported("encryption");
  }

  /** Encrypts for the versions of the app that the {@code callers} of {@code policy} allow. */
  default byte[] encrypt(byte[] plaintext, byte[] associatedData, Policy policy) {
    throw unsupported("policies");
  }

  /** Decrypts a result of {@link #encrypt(byte[])}. */
  default byte[] decrypt(byte[] ciphertext) {
    return decrypt(ciphertext, new byte[0]);
  }

  /**
   * Decrypts a result of {@code encrypt}, with the generation that it records.
   *
   * @throws NovaKmsException.InvalidCiphertext if it is malformed or was changed, or if the
   *     associated data, the app or the cluster differs
   */
  default byte[] decrypt(byte[] ciphertext, byte[] associatedData) {
    return decrypt(ciphertext, associatedData, 0);
  }

  /**
   * Decrypts a ciphertext of {@code minGeneration} or later. Use this after a compromise, because
   * the thief of a generation can forge its ciphertexts.
   */
  default byte[] decrypt(byte[] ciphertext, byte[] associatedData, int minGeneration) {
    return Ciphertexts.decrypt(this, ciphertext, associatedData, Optional.empty(), minGeneration);
  }

  /** Decrypts a ciphertext that was made with {@code policy}. */
  default byte[] decrypt(byte[] ciphertext, byte[] associatedData, Policy policy) {
    return decrypt(ciphertext, associatedData, policy, 0);
  }

  /** Decrypts a ciphertext of {@code minGeneration} or later that was made with {@code policy}. */
  default byte[] decrypt(
      byte[] ciphertext, byte[] associatedData, Policy policy, int minGeneration) {
    return Ciphertexts.decrypt(
        this, ciphertext, associatedData, Optional.of(policy), minGeneration);
  }

  /**
   * Encrypts rows with few requests, and reads each erasable key once. The deadline applies to each
   * 1,000 rows. In Capsule mode, each row is a call with its own deadline.
   *
   * @throws NovaKmsException for a failure that does not belong to one row, such as an outage
   */
  default RowResults encryptMany(List<Row> rows) {
    return RowResults.oneByOne(
        rows, row -> row.clientOf(this).encrypt(row.data(), row.associatedData()));
  }

  /** Encrypts rows for the versions of the app that {@code policy} allows. */
  default RowResults encryptMany(List<Row> rows, Policy policy) {
    throw unsupported("policies");
  }

  /**
   * Decrypts rows of any format and generation. Each row gets the checks of {@code decrypt}. The
   * requests, the deadline and the failures are those of {@link #encryptMany(List)}.
   */
  default RowResults decryptMany(List<Row> rows) {
    return decryptMany(rows, 0);
  }

  /** Decrypts rows of {@code minGeneration} or later. */
  default RowResults decryptMany(List<Row> rows, int minGeneration) {
    return RowResults.oneByOne(
        rows, row -> row.clientOf(this).decrypt(row.data(), row.associatedData(), minGeneration));
  }

  /** Decrypts rows that were encrypted with {@code policy}. */
  default RowResults decryptMany(List<Row> rows, Policy policy) {
    return decryptMany(rows, policy, 0);
  }

  /** Decrypts rows of {@code minGeneration} or later that were encrypted with {@code policy}. */
  default RowResults decryptMany(List<Row> rows, Policy policy, int minGeneration) {
    throw unsupported("policies");
  }

  /**
   * Returns a ciphertext of the latest generation, or of the one chosen with {@link #inGeneration},
   * with the same plaintext, associated data and erasable key. One that is already of that
   * generation or a later one, and of format 2, is returned as an equal copy, without being
   * decrypted. The failures are those of {@code decrypt}.
   */
  default byte[] reencrypt(byte[] ciphertext, byte[] associatedData) {
    return reencrypt(ciphertext, associatedData, 0);
  }

  /** Encrypts again a ciphertext of {@code minGeneration} or later. */
  default byte[] reencrypt(byte[] ciphertext, byte[] associatedData, int minGeneration) {
    throw unsupported("encryption");
  }

  /** Encrypts again a ciphertext that was made with {@code policy}, and keeps that policy. */
  default byte[] reencrypt(byte[] ciphertext, byte[] associatedData, Policy policy) {
    return reencrypt(ciphertext, associatedData, policy, 0);
  }

  /** Encrypts again a ciphertext of {@code minGeneration} or later, and keeps its policy. */
  default byte[] reencrypt(
      byte[] ciphertext, byte[] associatedData, Policy policy, int minGeneration) {
    throw unsupported("policies");
  }

  /** Does {@code reencrypt} for rows, with the deadline and the failures of {@code decryptMany}. */
  default RowResults reencryptMany(List<Row> rows) {
    return reencryptMany(rows, 0);
  }

  /** Encrypts again rows of {@code minGeneration} or later. */
  default RowResults reencryptMany(List<Row> rows, int minGeneration) {
    return RowResults.oneByOne(
        rows, row -> row.clientOf(this).reencrypt(row.data(), row.associatedData(), minGeneration));
  }

  /** Encrypts again rows that were made with {@code policy}, and keeps that policy. */
  default RowResults reencryptMany(List<Row> rows, Policy policy) {
    return reencryptMany(rows, policy, 0);
  }

  /** Encrypts again rows of {@code minGeneration} or later, and keeps their policy. */
  default RowResults reencryptMany(List<Row> rows, Policy policy, int minGeneration) {
    throw unsupported("policies");
  }

  /**
   * Returns the generation that a ciphertext records, without a request. Only a successful {@code
   * decrypt} authenticates it.
   *
   * @throws NovaKmsException.InvalidCiphertext if the header is malformed
   */
  static int ciphertextGeneration(byte[] ciphertext) {
    return Ciphertexts.generation(ciphertext);
  }

  /**
   * A key of the app that depends on {@code path} and {@code context} only: each node and each
   * instance of the app gets the same one. For text, use {@code HexFormat.of().formatHex(key)}: an
   * array's {@code toString()} is not its content, and is easy to guess.
   *
   * @param context may be empty
   * @param length in bytes, 1 to 1024
   */
  byte[] derive(String path, String context, int length);

  /** The key of 32 bytes for {@code path} without a context. */
  default byte[] derive(String path) {
    return derive(path, "", 32);
  }

  /**
   * Derives a key that is bound to {@code policy}, which may only restrict its {@code callers}. It
   * differs from the key without the policy.
   *
   * @throws NovaKmsException.PolicyDenied if this version of the app may not have it
   */
  default byte[] derive(String path, String context, int length, Policy policy) {
    throw unsupported("policies");
  }

  /** Derives the 32-byte key for {@code path} and {@code policy} without a context. */
  default byte[] derive(String path, Policy policy) {
    return derive(path, "", 32, policy);
  }

  /**
   * Reads a value. It sees every acknowledged write or fails, unless the cluster has nodes before
   * release 2.0.0 or a write concern below {@code majority}.
   *
   * @return empty only where the cluster proved that there is none
   * @throws NovaKmsException.Undecided if no majority confirms the value or its absence
   */
  Optional<Value> get(String key);

  /** Reads a value, and sees every acknowledged write or fails, in any cluster. */
  Optional<Value> getConsistent(String key);

  /**
   * Writes a value, for ever and whatever is there.
   *
   * @throws NovaKmsException.NotReplicated where too few nodes hold it: it may be lost, or survive
   */
  default Written put(String key, byte[] value) {
    return put(key, value, Write.always());
  }

  /**
   * Writes a value as {@code write} says.
   *
   * @throws NovaKmsException.Conflict where something else is there than {@code write} expects
   * @throws NovaKmsException.Undecided where no answer came in time to a write with a condition: it
   *     may still take effect
   */
  Written put(String key, byte[] value, Write write);

  /** Deletes a value; false where there was none. */
  default boolean delete(String key) {
    return delete(key, Write.always());
  }

  /**
   * Deletes a value as {@code write} says, of which {@link Write#ifVersion} and the write concern
   * count.
   *
   * @return false where there was none
   */
  boolean delete(String key, Write write);

  /**
   * Returns the keys of the app's values, as {@link #keys(String)} does. It leaves out those under
   * {@code nova-kms/}, which {@link PagedKeys#withReserved} lists.
   */
  Keys keys();

  /** The public half of the signing key with this name. There is one under each name. */
  PublicKey publicKey(String key, Algorithm algorithm);

  /** Returns the Ethereum address of the signing key with this name, with its EIP-55 checksum. */
  default String checksumAddress(String key) {
    return Wallets.checksummed(address(key));
  }

  /** Returns the checksummed Ethereum address of the signing key with this name and policy. */
  default String checksumAddress(String key, Policy policy) {
    return Wallets.checksummed(address(key, policy));
  }

  /** Returns the Ethereum address of the signing key with this name, in lower case. */
  default String address(String key) {
    return publicKey(key, Algorithm.SECP256K1).address().orElseThrow();
  }

  /** Signs with the signing key of this name, as wallets of Ethereum do. */
  default Signature sign(String key, ToSign what) {
    return sign(key, Algorithm.SECP256K1, what);
  }

  /** Signs with the signing key of this name, whose private half nobody is ever given. */
  Signature sign(String key, Algorithm algorithm, ToSign what);

  /** Returns the public half of the signing key with this name and policy. */
  default PublicKey publicKey(String key, Algorithm algorithm, Policy policy) {
    throw unsupported("policies");
  }

  /** Returns the Ethereum address of the signing key with this name and policy, in lower case. */
  default String address(String key, Policy policy) {
    return publicKey(key, Algorithm.SECP256K1, policy).address().orElseThrow();
  }

  /** Signs with the secp256k1 key of this name and policy. */
  default Signature sign(String key, ToSign what, Policy policy) {
    return sign(key, Algorithm.SECP256K1, what, policy);
  }

  /**
   * Signs with the signing key of this name and policy. The response of a node that ignores
   * policies is discarded.
   *
   * @throws NovaKmsException.PolicyDenied if the policy forbids it
   */
  default Signature sign(String key, Algorithm algorithm, ToSign what, Policy policy) {
    throw unsupported("policies");
  }

  /**
   * Returns the state of each budget of the signing key with this name and policy, by name, with
   * all charges so far.
   *
   * @throws IllegalArgumentException if the policy has no budgets
   */
  default Map<String, BudgetUsage> usage(String key, Policy policy) {
    throw unsupported("budgets");
  }

  /** Returns a proof for others that the signing key with this name belongs to this app. */
  default KeyProof keyProof(String key, Algorithm algorithm) {
    throw unsupported("key proofs");
  }

  /** Returns a proof for others that a signing key belongs to this app and has this policy. */
  default KeyProof keyProof(String key, Algorithm algorithm, Policy policy) {
    throw unsupported("key proofs");
  }

  /**
   * Reads a secret that the app's owner or an admin has set with {@code nova-kms secret set}.
   *
   * @throws NovaKmsException.SecretNotSet if the cluster proved that it is not set
   * @throws NovaKmsException.Undecided if the cluster could not say
   * @throws NovaKmsException.Refused if it has a policy; use {@link #secret(String, Policy)}
   */
  default Value secret(String name) {
    return Secrets.read(this, name);
  }

  /**
   * Reads a secret, and waits until it is set and the cluster is available. The wait replaces the
   * client's deadline, and the last attempt can exceed it by two seconds.
   *
   * @throws NovaKmsException the failure of the last attempt, as for {@link #secret(String)}
   */
  default Value secret(String name, Duration wait) {
    return Secrets.await(this, wait, kms -> Secrets.read(kms, name));
  }

  /**
   * Reads and decrypts a secret that was set with {@code nova-kms secret set --policy}.
   *
   * @throws NovaKmsException.PolicyDenied if the policy does not allow this instance
   * @throws NovaKmsException.InvalidCiphertext if the secret was not set with this policy
   */
  default Value secret(String name, Policy policy) {
    return Secrets.read(this, name, policy);
  }

  /** As {@link #secret(String, Policy)}, and waits as {@link #secret(String, Duration)} does. */
  default Value secret(String name, Policy policy, Duration wait) {
    return Secrets.await(this, wait, kms -> Secrets.read(kms, name, policy));
  }

  /**
   * Names the wallets that may set this app's secrets. They replace the app's owner and any earlier
   * admins. An empty collection admits nobody.
   *
   * @throws IllegalArgumentException if an address is malformed or has a wrong EIP-55 checksum
   */
  default Written setAdmins(Collection<String> wallets) {
    return put(Secrets.ADMINS_KEY, Secrets.admins(wallets));
  }

  /**
   * Issues a grant, with which {@code holder} acts for this app. It ends early if this instance is
   * no longer accepted, or by {@code nova-kms grant revoke}.
   *
   * @param name has the form of a secret's name
   * @param rights such as {@code secret:db.*}, {@code read:orders/*} or {@code decrypt}
   * @param valid from a second to 366 days
   * @throws NovaKmsException.Refused if a right is invalid, or this client is itself a holder
   */
  default Grant issueGrant(String name, Grant.Holder holder, List<String> rights, Duration valid) {
    throw unsupported("grants");
  }

  /**
   * Returns all keys that start with {@code prefix}, collected from as many pages as it takes. All
   * pages share one deadline, and they may come from different nodes.
   */
  default Keys keys(String prefix) {
    return iterateKeys(prefix).collect();
  }

  /** Iterates over the keys that start with {@code prefix}, fetching 1,000 at a time. */
  default PagedKeys iterateKeys(String prefix) {
    return iterateKeys(prefix, PagedKeys.DEFAULT_PAGE_SIZE);
  }

  /**
   * Iterates over the keys that start with {@code prefix}. A node without paging sends its whole
   * list, which is filtered here.
   *
   * @param pageSize the maximum number of keys per request, 1 to 10,000
   */
  default PagedKeys iterateKeys(String prefix, int pageSize) {
    return new PagedKeys(prefix, pageSize, after -> PagedKeys.Page.last(keys(), prefix, after));
  }

  /**
   * Reads many values in few requests.
   *
   * @return an entry for each key, in the order given; it is empty if the key has no value
   * @throws NovaKmsException the first failure, if any read failed
   */
  default Map<String, Optional<Value>> getMany(Collection<String> keys) {
    Map<String, Operation<Optional<Value>>> reads = new LinkedHashMap<>();
    keys.forEach(key -> reads.put(key, Operation.get(key)));
    return all(reads);
  }

  /** Writes many values in few requests, without a condition or a lifetime. */
  default Map<String, Written> putMany(Map<String, byte[]> values) {
    return putMany(values, Write.always());
  }

  /**
   * Writes many values in few requests, each as {@code write} says. This is not a transaction.
   *
   * @throws NovaKmsException the first failure; other values may have been written. Use {@link
   *     #batch} to learn the result of each write
   */
  default Map<String, Written> putMany(Map<String, byte[]> values, Write write) {
    Map<String, Operation<Written>> writes = new LinkedHashMap<>();
    values.forEach((key, value) -> writes.put(key, Operation.put(key, value, write)));
    return all(writes);
  }

  /**
   * Carries out any number of operations in few requests, within one deadline and in no particular
   * order. A batch is not a transaction: each operation succeeds or fails like its single call.
   * With native nodes and in Capsule mode the operations are sent one by one.
   *
   * @throws IllegalArgumentException if a write and another operation have the same stored key
   */
  default Results batch(List<? extends Operation<?>> operations) {
    Results results = new Results(operations);
    operations.forEach(operation -> results.call(operation, this));
    return results;
  }

  private <T> Map<String, T> all(Map<String, Operation<T>> operations) {
    Results results = batch(List.copyOf(operations.values()));
    Map<String, T> all = new LinkedHashMap<>();
    operations.forEach((key, operation) -> all.put(key, results.get(operation)));
    return all;
  }

  private static NovaKmsException unsupported(String what) {
    return new NovaKmsException.Refused(
        "this client does not support " + what + ". " + CapsuleKms.USE_NODES, null);
  }
}
