package io.novakms.secret.custody;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.CanonicalJson;
import io.novakms.crypto.DecryptionException;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.SecretShare;
import io.novakms.crypto.SecretSharing;
import io.novakms.crypto.Sha256;
import io.novakms.crypto.WalletSignature;
import io.novakms.model.Hex;
import io.novakms.model.Require;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.tee.Tee;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A custody file: the master secret in shares, one sealed to each custodian. It is public; only as
 * many custodians together as its threshold says can use it. The node that made it signs the whole
 * of it; {@link CustodyFileReader} reads none whose signature is not the signer's.
 *
 * @param cluster the cluster and the secret
 * @param threshold how many shares make the secret: 2 to the number of entries
 * @param createdAt when it was made, in whole milliseconds
 * @param entries the custodians, with the indices from 1 on, in that order, names and keys all
 *     different; at most 64
 * @param encryptedSecret for a secret with several generations: the {@linkplain
 *     SecretSharing.Encrypted ciphertext} in hex, of whose key the entries hold shares
 * @param signer the wallet of the node that made it
 * @param signature that wallet's, over {@link #signedText()}: {@code 0x} and r, s, v in hex
 */
public record CustodyFile(
    ClusterIdentity cluster,
    int threshold,
    Instant createdAt,
    List<CustodyEntry> entries,
    Optional<String> encryptedSecret,
    Wallet signer,
    String signature) {
  /** The most custodians of a file. */
  public static final int MAX_ENTRIES = 64;

  /** The longest file, in bytes. */
  public static final int MAX_BYTES = 384 * 1024;

  static final String FORMAT = "nova-kms-custody-1";
  static final String FORMAT_WITH_GENERATIONS = "nova-kms-custody-2";
  static final String FORMAT_HYBRID = "nova-kms-custody-3";
  static final String ENCRYPTED_SECRET = "encrypted_secret";
  static final String FORMAT_FIELD = "format";
  static final String CLUSTER = "cluster";
  static final String THRESHOLD = "threshold";
  static final String CREATED_AT = "created_at_ms";
  static final String CUSTODIANS = "custodians";
  static final String SIGNER = "signer";
  static final String SIGNATURE = "signature";

  private static final String NO_SIGNATURE = "00".repeat(WalletSignature.BYTES);
  private static final String SIGNED = "NovaKMS:Custody:";

  /** Checks all that can be checked without the signer's key, and copies the list. */
  public CustodyFile {
    entries = List.copyOf(entries);
    encryptedSecret = encryptedSecret.map(CustodyFile::checkedCiphertext);
    createdAt = Instant.ofEpochMilli(createdAt.toEpochMilli());
    signature = Hex.encodePrefixed(Hex.decode(signature, WalletSignature.BYTES));
    Require.that(
        threshold >= SecretSharing.LEAST_THRESHOLD
            && threshold <= entries.size()
            && entries.size() <= MAX_ENTRIES,
        "2 <= threshold <= custodians <= 64");
    for (int i = 0; i < entries.size(); i++) {
      Require.that(entries.get(i).index() == i + 1, "the indices must count from 1");
    }
    Require.that(
        KmsConfig.Custody.isGroup(entries.stream().map(CustodyEntry::custodian).toList()),
        "two custodians must not have the same name or key");
  }

  private static String checkedCiphertext(String hex) {
    byte[] ciphertext = Hex.decode(hex);
    int length = ciphertext.length - SecretSharing.Encrypted.OVERHEAD;
    Require.that(
        length > MasterSecret.BYTES && MasterSecret.isValidLength(length),
        "the encrypted secret must have 2 to 64 generations");
    return Hex.encode(ciphertext);
  }

  /** Returns the newest generation of the file's secret: 0 if it was never rotated. */
  public int generation() {
    return encryptedSecret
        .map(hex -> (hex.length() / 2 - SecretSharing.Encrypted.OVERHEAD) / MasterSecret.BYTES - 1)
        .orElse(0);
  }

  /**
   * Returns the secret that a threshold of this file's shares produces, or empty if they produce
   * none. The caller must compare its hash with the chain's.
   */
  public Optional<MasterSecret> secretFrom(List<SecretShare> shares, SecretSharing sharing) {
    try {
      return Optional.of(
          encryptedSecret.isEmpty()
              ? sharing.combine(shares)
              : sharing.combineAndDecrypt(shares, Hex.decode(encryptedSecret.get())));
    } catch (IllegalArgumentException | DecryptionException e) {
      return Optional.empty();
    }
  }

  /** Returns whether any share is sealed to a hybrid key, which makes it the third format. */
  public boolean isHybrid() {
    return entries.stream().anyMatch(entry -> entry.custodian().hybridKey().isPresent());
  }

  /** The entry of the custodian with {@code key}; empty where there is none. */
  public Optional<CustodyEntry> entryOf(TeePublicKey key) {
    return entries.stream().filter(entry -> entry.custodian().publicKey().equals(key)).findFirst();
  }

  /** Which file it is: the SHA-256, in hex, of all of it but the signature. */
  public String digest() {
    return Sha256.hexOf(CanonicalJson.encode(unsigned()));
  }

  /** What the signer signs with EIP-191. */
  public String signedText() {
    return SIGNED + digest();
  }

  /** The file: canonical JSON in UTF-8 (protocol, section 7), without a line end. */
  public byte[] bytes() {
    return CanonicalJson.encode(toJson());
  }

  /** The file as JSON. */
  public ObjectNode toJson() {
    return unsigned().put(SIGNATURE, signature);
  }

  /** What a share of the custodian called {@code name} is sealed with. */
  public static byte[] sealingContext(ClusterIdentity cluster, String name, int index) {
    ObjectNode context = JsonNodeFactory.instance.objectNode();
    context.put("name", name).put("index", index).set(CLUSTER, cluster.toJson());
    return CanonicalJson.encode(context);
  }

  /** Returns HPKE's info for the share of the custodian called {@code name}. */
  public static byte[] hybridInfo(ClusterIdentity cluster, String name, int index) {
    String context = new String(sealingContext(cluster, name, index), StandardCharsets.UTF_8);
    return ("NovaKMS:StoredShare:1:" + context).getBytes(StandardCharsets.UTF_8);
  }

  /** The file with these parts, signed by {@code signer}. */
  static CustodyFile signed(
      ClusterIdentity cluster,
      int threshold,
      Instant createdAt,
      List<CustodyEntry> entries,
      Optional<String> encryptedSecret,
      Tee signer) {
    Wallet wallet = signer.wallet();
    CustodyFile draft =
        new CustodyFile(
            cluster, threshold, createdAt, entries, encryptedSecret, wallet, NO_SIGNATURE);
    String signature = signer.sign(draft.signedText());
    return new CustodyFile(
        cluster, threshold, createdAt, entries, encryptedSecret, wallet, signature);
  }

  private ObjectNode unsigned() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    encryptedSecret.ifPresent(hex -> json.put(ENCRYPTED_SECRET, hex));
    String former = encryptedSecret.isEmpty() ? FORMAT : FORMAT_WITH_GENERATIONS;
    json.put(FORMAT_FIELD, isHybrid() ? FORMAT_HYBRID : former);
    json.put(THRESHOLD, threshold).put(SIGNER, signer.address());
    json.put(CREATED_AT, createdAt.toEpochMilli()).set(CLUSTER, cluster.toJson());
    ArrayNode custodians = json.putArray(CUSTODIANS);
    entries.forEach(entry -> entry.writeTo(custodians.addObject()));
    return json;
  }
}
