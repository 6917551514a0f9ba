package io.novakms.crypto;

import io.novakms.model.HybridPublicKey;
import io.novakms.model.TeePublicKey;
import java.nio.charset.StandardCharsets;
import javax.crypto.SecretKey;

/**
 * Seals the master secret to a peer's fresh key (protocol, section 7), and a share of it to a
 * custodian's, so that only the holder of that key opens it. A hybrid key uses {@link Hpke}
 * (section 21). The former form is ECDH with a key pair made for this one sealing, HKDF-SHA256, and
 * AES-256-GCM under a random nonce. It proves nothing of who sealed it: the secret's hash has to be
 * compared with the chain's, and a share with its commitment. Safe for use by many threads.
 */
public final class SecretSealing {
  /** The salt and the info of HKDF for a master secret; for a share, the context is the info. */
  static final byte[] SECRET_SALT =
      "nova-kms:sealed-master-secret".getBytes(StandardCharsets.US_ASCII);

  static final byte[] SECRET_INFO = "aes-gcm-key".getBytes(StandardCharsets.US_ASCII);

  private static final byte[] SHARE_SALT =
      "nova-kms:custody-share:v1".getBytes(StandardCharsets.US_ASCII);

  private final CryptoProviders providers;
  private final P384 p384;
  private final Hpke hpke;
  private final Hkdf hkdf;
  private final Aes256Gcm aes;

  /** Sealing by the library in {@code providers}. */
  public SecretSealing(CryptoProviders providers) {
    this.providers = providers;
    this.p384 = new P384(providers);
    this.hpke = new Hpke(providers);
    this.hkdf = new Hkdf(providers);
    this.aes = new Aes256Gcm(providers);
  }

  /**
   * A fresh key pair for one request; its public half is the request's {@code ecdh_pubkey}. To be
   * destroyed once the answer is opened.
   */
  public P384KeyPair requestKeys() {
    return p384.generate();
  }

  /** Returns a fresh hybrid key pair, which the caller destroys. */
  public HybridKeyPair hybridKeys() {
    return hpke.generate();
  }

  /** Seals {@code secret} in the hybrid form. It opens only with the same {@code info}. */
  public HybridBox seal(HybridPublicKey receiver, byte[] info, MasterSecret secret) {
    return Wipe.after(
        InsecureSecretAccess.bytes(secret), bytes -> hpke.seal(receiver, info, bytes));
  }

  /** Seals {@code share} in the hybrid form. It opens only with the same {@code info}. */
  public HybridBox seal(HybridPublicKey receiver, byte[] info, SecretShare share) {
    return Wipe.after(InsecureSecretAccess.bytes(share), bytes -> hpke.seal(receiver, info, bytes));
  }

  /**
   * Seals {@code secret} for {@code requester}.
   *
   * @throws io.novakms.model.KmsException of kind UNAVAILABLE where the secret was destroyed
   */
  public SealedSecret seal(TeePublicKey requester, MasterSecret secret) {
    return Wipe.after(
        InsecureSecretAccess.bytes(secret),
        bytes -> seal(requester, SECRET_SALT, SECRET_INFO, bytes));
  }

  /**
   * Seals {@code share} to {@code custodian}.
   *
   * @param context what the share belongs to: it opens only where the same is named; it is not part
   *     of the result
   * @throws IllegalStateException where the share was destroyed
   */
  public SealedSecret seal(TeePublicKey custodian, byte[] context, SecretShare share) {
    return Wipe.after(
        InsecureSecretAccess.bytes(share), bytes -> seal(custodian, SHARE_SALT, context, bytes));
  }

  private SealedSecret seal(TeePublicKey receiver, byte[] salt, byte[] info, byte[] plaintext) {
    byte[] nonce = providers.randomBytes(Aes256Gcm.NONCE_BYTES);
    P384KeyPair ephemeral = p384.generate();
    try {
      return seal(ephemeral, nonce, receiver, salt, info, plaintext);
    } finally {
      ephemeral.destroy();
    }
  }

  /** As above, under a given key pair and nonce. */
  SealedSecret seal(
      P384KeyPair ephemeral,
      byte[] nonce,
      TeePublicKey receiver,
      byte[] salt,
      byte[] info,
      byte[] plaintext) {
    byte[] sealed = aes.seal(key(ephemeral, receiver, salt, info), nonce, plaintext);
    return new SealedSecret(ephemeral.publicKey(), nonce, sealed);
  }

  /**
   * Opens a master secret with the key pair of the request.
   *
   * @throws DecryptionException where it was altered, or was sealed for another key
   */
  public MasterSecret open(P384KeyPair requester, SealedSecret sealed) {
    return Wipe.after(
        open(requester, SECRET_SALT, SECRET_INFO, sealed),
        bytes -> MasterSecret.of(bytes, providers));
  }

  /**
   * Opens a share with the custodian's key pair.
   *
   * @param context as it was sealed with
   * @param index of the share
   * @throws DecryptionException where it was altered, or sealed for another key or context
   */
  public SecretShare open(P384KeyPair custodian, byte[] context, int index, SealedSecret sealed) {
    return Wipe.after(
        open(custodian, SHARE_SALT, context, sealed), bytes -> SecretShare.of(index, bytes));
  }

  /**
   * Opens a master secret in the hybrid form.
   *
   * @throws DecryptionException if it was altered, or sealed for another key or info
   */
  public MasterSecret open(HybridKeyPair receiver, byte[] info, HybridBox box) {
    return Wipe.after(hpke.open(receiver, info, box), bytes -> MasterSecret.of(bytes, providers));
  }

  /**
   * Opens the share with this {@code index} in the hybrid form.
   *
   * @throws DecryptionException if it was altered, or sealed for another key or info
   */
  public SecretShare open(HybridKeyPair receiver, byte[] info, int index, HybridBox box) {
    return Wipe.after(hpke.open(receiver, info, box), bytes -> SecretShare.of(index, bytes));
  }

  private byte[] open(P384KeyPair own, byte[] salt, byte[] info, SealedSecret sealed) {
    SecretKey key = key(own, sealed.ephemeralPublicKey(), salt, info);
    return aes.open(key, sealed.nonce(), sealed.ciphertext());
  }

  private SecretKey key(P384KeyPair own, TeePublicKey other, byte[] salt, byte[] info) {
    return Wipe.after(
        p384.agree(own, other), shared -> hkdf.aesKey(hkdf.extract(salt, shared), info));
  }
}
