package io.novakms.crypto;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.novakms.diagnostics.CacheCounts;
import io.novakms.model.AppId;
import io.novakms.model.PolicyHash;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.crypto.SecretKey;

/**
 * Every key that comes from one generation of a master secret (protocol, section 3): HKDF-SHA256
 * with the app id in the salt and the path in the info. The same input gives the same key on every
 * node. What HKDF extracts per app, and the data keys, are kept in bounded caches; signing keys are
 * not kept. Safe for use by many threads.
 *
 * <p>It derives any key that it is asked for. Callers must refuse what {@link #isReserved} names to
 * apps, and must not treat 0 as the id of an app.
 */
public final class KeyDerivation {
  /** The longest key that may be derived, in bytes. */
  public static final int MAX_BYTES = 1024;

  /** The path of an app's data key. */
  static final String DATA_KEY_PATH = "data_key";

  private static final String APP_SALT = "nova-kms:app:";
  private static final String SIGNING_SALT = "nova-kms:signing:";
  private static final String POLICY_SALT = ":policy:";
  private static final String SEPARATOR = ":";
  private static final String GRANT_SALT = "nova-kms:grant:";
  private static final String SYNC_KEY_PATH = "sync_hmac_key";
  private static final String JOURNAL_KEY_PATH = "journal";
  private static final String DIGEST_KEY_PATH = "repair_digest";
  private static final String SALT_KEY_CONTEXT = "secret_salt";
  private static final int KEY_BYTES = 32;
  private static final int CACHED_APPS = 10_000;

  private final MasterSecret secret;
  private final int generation;
  private final CryptoProviders providers;
  // Its MACs remember their last key, so it is let go of with the secret.
  private volatile Hkdf hkdf;
  private final Cache<AppId, SecretKey> extracted =
      Caffeine.newBuilder().maximumSize(CACHED_APPS).recordStats().build();
  private final Cache<AppId, DataKey> dataKeys =
      Caffeine.newBuilder().maximumSize(CACHED_APPS).recordStats().build();

  KeyDerivation(MasterSecret secret, int generation, CryptoProviders providers) {
    this.secret = secret;
    this.generation = generation;
    this.providers = providers;
    this.hkdf = new Hkdf(providers);
  }

  /**
   * The key of {@code app} for {@code path} and {@code context}.
   *
   * @param context may be empty; {@code a} with the context {@code b} is the same as {@code a:b}
   *     without one
   * @param length from 1 to 1024 bytes
   * @throws IllegalArgumentException where the length is out of range, or a text is not valid
   *     Unicode
   * @throws io.novakms.model.KmsException of kind UNAVAILABLE where the secret was destroyed
   */
  public byte[] derive(AppId app, String path, String context, int length) {
    secret.requireIntact();
    return expand(extracted.get(app, owner -> extract(APP_SALT + owner)), path, context, length);
  }

  /** As {@link #derive(AppId, String, String, int)}, for the key that is bound to a policy. */
  public byte[] derive(AppId app, PolicyHash policy, String path, String context, int length) {
    return expand(extract(APP_SALT + app + POLICY_SALT + policy.hex()), path, context, length);
  }

  /**
   * Encrypts as a client's {@code encrypt} does with {@code policy}, so that only the policy's
   * callers can decrypt. The same arguments give the same ciphertext at every node.
   *
   * @param request makes the ciphertext differ from that of an equal plaintext
   */
  public byte[] encrypt(
      AppId app, PolicyHash policy, byte[] plaintext, byte[] associatedData, byte[] request) {
    ClientCiphertexts ciphertexts = ciphertexts();
    // No instance can derive this key, so none can check a guess of the plaintext against the salt.
    byte[] saltKey = derive(app, policy, DATA_KEY_PATH, SALT_KEY_CONTEXT, KEY_BYTES);
    byte[] salt =
        Wipe.after(
            saltKey, key -> ciphertexts.syntheticSalt(key, request, plaintext, associatedData));
    CiphertextHeader header = new CiphertextHeader(generation, false, salt);
    return Wipe.after(
        derive(app, policy, header.path(), "", KEY_BYTES),
        key -> ciphertexts.encrypt(key, "", header, plaintext, associatedData));
  }

  /** Returns the format of the clients' ciphertexts. */
  public ClientCiphertexts ciphertexts() {
    return new ClientCiphertexts(providers);
  }

  private byte[] expand(SecretKey extract, String path, String context, int length) {
    if (length < 1 || length > MAX_BYTES) {
      throw new IllegalArgumentException(
          "a derived key must have 1 to " + MAX_BYTES + " bytes, not " + length);
    }
    return hkdf.expand(extract, utf8(info(path, context)), length);
  }

  /**
   * Whether an app must not derive this key itself: it is its data key, however it is spelled, or
   * lies below it, which is kept free for keys of the cluster's own.
   */
  public static boolean isReserved(String path, String context) {
    String info = info(path, context);
    return info.equals(DATA_KEY_PATH) || info.startsWith(DATA_KEY_PATH + SEPARATOR);
  }

  /**
   * The key of {@code app} that signs under {@code name}: made anew each time, and for the caller
   * to close. Its salt is another than that of {@link #derive}, so no path and no context gives it.
   *
   * @param name any text
   * @throws IllegalArgumentException where {@code name} is not valid Unicode
   * @throws io.novakms.model.KmsException of kind UNAVAILABLE where the secret was destroyed
   */
  public SigningKey signingKey(AppId app, SigningAlgorithm algorithm, String name) {
    return signingKey(SIGNING_SALT + app, algorithm.word() + SEPARATOR + name, algorithm);
  }

  /** As {@link #signingKey(AppId, SigningAlgorithm, String)}, for the key bound to a policy. */
  public SigningKey signingKey(
      AppId app, PolicyHash policy, SigningAlgorithm algorithm, String name) {
    String salt = SIGNING_SALT + app + POLICY_SALT + policy.hex();
    return signingKey(salt, algorithm.word() + SEPARATOR + name, algorithm);
  }

  /** Returns the key that signs key proofs, for the caller to close. No app can derive it. */
  public SigningKey clusterKey() {
    return signingKey("nova-kms:cluster", "proofs", SigningAlgorithm.SECP256K1);
  }

  private SigningKey signingKey(String salt, String info, SigningAlgorithm algorithm) {
    SigningScheme scheme = algorithm.scheme(providers);
    byte[] material = hkdf.expand(extract(salt), utf8(info), scheme.materialBytes());
    return Wipe.after(material, bytes -> new SigningKey(scheme, bytes));
  }

  /**
   * Returns the key under which the values of {@code app} are stored. It also opens values that
   * were stored in earlier generations.
   */
  public DataKey dataKey(AppId app) {
    secret.requireIntact();
    return dataKeys.get(app, this::newDataKey);
  }

  private DataKey newDataKey(AppId app) {
    Supplier<Optional<DataKey>> previous = () -> previous().map(keys -> keys.dataKey(app));
    return from(app, DATA_KEY_PATH, key -> new DataKey(key, previous));
  }

  /** Returns the key that seals the grants of {@code app}. It also opens earlier generations'. */
  public DataKey grantKey(AppId app) {
    Supplier<Optional<DataKey>> previous = () -> previous().map(keys -> keys.grantKey(app));
    byte[] bytes = hkdf.expand(extract(GRANT_SALT + app), utf8("tokens"), KEY_BYTES);
    return Wipe.after(bytes, key -> new DataKey(key, previous));
  }

  private Optional<KeyDerivation> previous() {
    return generation == 0 ? Optional.empty() : Optional.of(secret.keys(generation - 1));
  }

  /** A new signer of requests between nodes; keep it, as it keeps its own key. */
  public SyncMac syncMac() {
    return from(AppId.CLUSTER, SYNC_KEY_PATH, key -> new SyncMac(providers, Hkdf.hmacKey(key)));
  }

  /** The key of what nodes write to disk; its files have keys of their own. */
  public JournalKey journalKey() {
    return from(AppId.CLUSTER, JOURNAL_KEY_PATH, key -> new JournalKey(providers, key));
  }

  /** The hash by which nodes compare what they store. */
  public KeyedHash digestHash() {
    return from(AppId.CLUSTER, DIGEST_KEY_PATH, key -> new KeyedHash(providers, key));
  }

  /** How often what is extracted once for each app was at hand. */
  public CacheCounts extractions() {
    return CacheCounts.of(extracted);
  }

  /** How often the data key of an app was at hand. */
  public CacheCounts dataKeys() {
    return CacheCounts.of(dataKeys);
  }

  /** Drops every cached key. */
  void forget() {
    hkdf = new Hkdf(providers);
    extracted.invalidateAll();
    dataKeys.invalidateAll();
  }

  @Override
  public String toString() {
    return "(hidden)";
  }

  /** Returns the one text that selects the key of {@code path} and {@code context}. */
  public static String info(String path, String context) {
    return context.isEmpty() ? path : path + SEPARATOR + context;
  }

  /** Without replacement characters, so that no two texts give the same bytes. */
  private static byte[] utf8(String text) {
    try {
      ByteBuffer bytes = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
      return Arrays.copyOf(bytes.array(), bytes.limit());
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("a string contains an unpaired surrogate");
    }
  }

  /** What {@code type} makes of the key for {@code path}, whose bytes it has to copy. */
  private <T> T from(AppId app, String path, Function<byte[], T> type) {
    return Wipe.after(derive(app, path, "", KEY_BYTES), type);
  }

  private SecretKey extract(String salt) {
    return Wipe.after(
        secret.copy(generation), ikm -> hkdf.extract(salt.getBytes(StandardCharsets.UTF_8), ikm));
  }
}
