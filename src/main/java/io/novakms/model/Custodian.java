package io.novakms.model;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A person who keeps a share of the master secret.
 *
 * @param name 1 to 64 letters, digits, dots, hyphens and underscores, the first a letter or a digit
 * @param publicKey the P-384 key of the custodian's envelopes
 * @param hybridKey the key that the share is sealed to. A <em>former key</em> has none, and its
 *     share is sealed to {@code publicKey}
 */
public record Custodian(String name, TeePublicKey publicKey, Optional<HybridPublicKey> hybridKey) {
  /** What a name is, in words. */
  public static final String NAMES =
      "1 to 64 letters, digits, dots, hyphens and underscores, the first a letter or a digit";

  /** The start of a key that has a hybrid part (protocol, section 21). */
  public static final String HYBRID_PREFIX = "pq1.";

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  /** Mail programs wrap and quote so long a line. */
  private static final Pattern LAYOUT = Pattern.compile("[\\s\\p{Z}\\p{Cf}>]+");

  private static final int KEYS_BYTES = TeePublicKey.SEC1_BYTES + HybridPublicKey.BYTES;
  private static final int CHECKSUM_BYTES = 4;
  private static final int FINGERPRINT_BYTES = 12;

  /** Checks the name. */
  public Custodian {
    Objects.requireNonNull(publicKey, "a custodian must have a key");
    Objects.requireNonNull(hybridKey, "hybridKey");
    Require.that(isName(name), "a custodian's name must be " + NAMES);
  }

  /** Creates a custodian with a former key. */
  public Custodian(String name, TeePublicKey publicKey) {
    this(name, publicKey, Optional.empty());
  }

  /** Whether {@code text} can be a custodian's name. */
  public static boolean isName(String text) {
    return text != null && NAME.matcher(text).matches();
  }

  /**
   * Reads {@code NAME=KEY}. A former key is the hex of its SubjectPublicKeyInfo or of its
   * uncompressed point.
   *
   * @throws IllegalArgumentException where it is anything else
   */
  public static Custodian parse(String text) {
    int equals = text.indexOf('=');
    Require.that(equals >= 0, "a custodian must be given as NAME=KEY");
    String name = text.substring(0, equals).strip();
    String key = LAYOUT.matcher(text.substring(equals + 1)).replaceAll("");
    return key.startsWith(HYBRID_PREFIX)
        ? hybrid(name, Base64Url.decode(key.substring(HYBRID_PREFIX.length())))
        : new Custodian(name, TeePublicKey.parse(key));
  }

  private static Custodian hybrid(String name, byte[] encoded) {
    byte[] keys = Arrays.copyOf(encoded, KEYS_BYTES);
    Require.that(
        Arrays.equals(encoded, withChecksum(keys)),
        "a custodian's key is incomplete or was changed");
    return new Custodian(
        name,
        TeePublicKey.of(Arrays.copyOf(keys, TeePublicKey.SEC1_BYTES)),
        Optional.of(
            HybridPublicKey.of(Arrays.copyOfRange(keys, TeePublicKey.SEC1_BYTES, KEYS_BYTES))));
  }

  /** Returns the encoding of all its public keys, for digests. */
  public byte[] keyBytes() {
    return hybridKey
        .map(key -> ByteBuffer.allocate(KEYS_BYTES).put(publicKey.sec1()).put(key.bytes()).array())
        .orElseGet(publicKey::spki);
  }

  /** Returns six groups of four hex digits, by which people compare keys. */
  public String fingerprint() {
    return Hex.encode(Arrays.copyOf(sha256(keyBytes()), FINGERPRINT_BYTES))
        .replaceAll("(.{4})(?!$)", "$1-");
  }

  /** Returns {@code NAME=KEY}, as {@code KMS_CUSTODIANS} has it. */
  @Override
  public String toString() {
    return name
        + "="
        + (hybridKey.isPresent()
            ? HYBRID_PREFIX + Base64Url.encode(withChecksum(keyBytes()))
            : publicKey.hex());
  }

  private static byte[] withChecksum(byte[] keys) {
    return ByteBuffer.allocate(KEYS_BYTES + CHECKSUM_BYTES)
        .put(keys)
        .put(sha256(keys), 0, CHECKSUM_BYTES)
        .array();
  }

  private static byte[] sha256(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(bytes);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
