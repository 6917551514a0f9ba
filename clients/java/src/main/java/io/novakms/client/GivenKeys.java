package io.novakms.client;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.Cipher;
import javax.crypto.KeyAgreement;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.params.HKDFParameters;

/** Keys in this process. They are in no message and no {@code toString}. */
final class GivenKeys implements InstanceKeys {
  private static final int NONCE_BYTES = 12;
  private static final int KEY_BYTES = 32;
  private static final int TAG_BITS = 128;
  private static final byte[] INFO =
      "capsule-ecdh-aes256gcm-v1".getBytes(StandardCharsets.US_ASCII);

  private final BigInteger walletKey;
  private final String wallet;
  private final PrivateKey teeKey;
  private final byte[] teePubkey;

  /** The same for all envelopes to and from one node. */
  private final Map<String, byte[]> sharedSecrets = new ConcurrentHashMap<>();

  private final SecureRandom random = new SecureRandom();

  GivenKeys(String walletPrivateKey, String teePrivateKeyPkcs8) {
    walletKey = Wallets.privateKey(walletPrivateKey);
    wallet = Wallets.address(walletKey);
    teeKey = privateKey(Hex.decode(teePrivateKeyPkcs8));
    teePubkey = TeeKeys.of((ECPrivateKey) teeKey);
  }

  static GivenKeys generate() {
    byte[] wallet = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(wallet);
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp384r1"));
      byte[] pkcs8 = generator.generateKeyPair().getPrivate().getEncoded();
      return new GivenKeys(Hex.encode(wallet), Hex.encode(pkcs8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java has no P-384", e);
    }
  }

  private static PrivateKey privateKey(byte[] pkcs8) {
    try {
      return KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("the key is not a P-384 private key in PKCS#8");
    }
  }

  @Override
  public String wallet() {
    return wallet;
  }

  @Override
  public String teePubkey() {
    return Hex.encode(teePubkey);
  }

  @Override
  public String sign(String text) {
    return Wallets.sign(text, walletKey);
  }

  @Override
  public Envelope seal(String receiver, String text) {
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    try {
      byte[] sealed =
          cipher(Cipher.ENCRYPT_MODE, receiver, nonce)
              .doFinal(text.getBytes(StandardCharsets.UTF_8));
      return new Envelope(teePubkey(), Hex.encode(nonce), Hex.encode(sealed));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("nothing could be sealed", e);
    }
  }

  @Override
  public String open(String sender, Envelope envelope) {
    byte[] nonce = Hex.decode(envelope.nonce());
    try {
      byte[] text =
          cipher(Cipher.DECRYPT_MODE, sender, nonce).doFinal(Hex.decode(envelope.encryptedData()));
      return new String(text, StandardCharsets.UTF_8);
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("the envelope is not from the node that was asked", e);
    }
  }

  private Cipher cipher(int mode, String other, byte[] nonce) throws GeneralSecurityException {
    if (nonce.length != NONCE_BYTES) {
      throw new IllegalArgumentException("the nonce of an envelope must have 12 bytes");
    }
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode,
        new SecretKeySpec(envelopeKey(other, nonce), "AES"),
        new GCMParameterSpec(TAG_BITS, nonce));
    return cipher;
  }

  private byte[] envelopeKey(String other, byte[] nonce) {
    byte[] own = TeeKeys.point(teePubkey);
    byte[] theirs = TeeKeys.point(Hex.decode(other));
    boolean isOwnFirst = Arrays.compareUnsigned(own, theirs) < 0;
    byte[] salt = TeeKeys.concat(isOwnFirst ? own : theirs, isOwnFirst ? theirs : own, nonce);
    HKDFBytesGenerator generator = new HKDFBytesGenerator(new SHA256Digest());
    byte[] shared = sharedSecrets.computeIfAbsent(other, this::sharedSecret);
    generator.init(new HKDFParameters(shared, salt, INFO));
    byte[] key = new byte[KEY_BYTES];
    generator.generateBytes(key, 0, KEY_BYTES);
    return key;
  }

  private byte[] sharedSecret(String other) {
    try {
      KeyAgreement agreement = KeyAgreement.getInstance("ECDH");
      agreement.init(teeKey);
      agreement.doPhase(TeeKeys.parse(Hex.decode(other)), true);
      return agreement.generateSecret();
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("no envelope can be made for that public key", e);
    }
  }

  /** The wallet. */
  @Override
  public String toString() {
    return wallet;
  }
}
