package io.novakms.crypto;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.EncryptedPrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.EncryptionScheme;
import org.bouncycastle.asn1.pkcs.KeyDerivationFunc;
import org.bouncycastle.asn1.pkcs.MacData;
import org.bouncycastle.asn1.pkcs.PBES2Parameters;
import org.bouncycastle.asn1.pkcs.PBKDF2Params;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.DigestInfo;
import org.bouncycastle.crypto.BufferedBlockCipher;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.PBEParametersGenerator;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.engines.AESEngine;
import org.bouncycastle.crypto.generators.PKCS12ParametersGenerator;
import org.bouncycastle.crypto.generators.PKCS5S2ParametersGenerator;
import org.bouncycastle.crypto.macs.HMac;
import org.bouncycastle.crypto.modes.CBCBlockCipher;
import org.bouncycastle.crypto.paddings.PaddedBufferedBlockCipher;
import org.bouncycastle.crypto.params.ParametersWithIV;

/**
 * The password-based algorithms of a PKCS#12 file, as the JDK chooses them by default: PBES2 of RFC
 * 8018 with PBKDF2-HMAC-SHA256 and AES-256-CBC, and the MAC of RFC 7292 with SHA-256. It uses no
 * security provider.
 */
final class Pkcs12Encryption {
  private static final int ITERATIONS = 10_000;

  /** The JDK's limit. The count of the MAC is not authenticated, so damage can raise it. */
  private static final int MAX_ITERATIONS = 5_000_000;

  private static final int SALT_BYTES = 20;
  private static final int IV_BYTES = 16;
  private static final int KEY_BITS = 256;
  private static final int ASCII_MASK = 0x7f;
  private static final AlgorithmIdentifier SHA256 =
      new AlgorithmIdentifier(NISTObjectIdentifiers.id_sha256, DERNull.INSTANCE);
  private static final AlgorithmIdentifier HMAC_SHA256 =
      new AlgorithmIdentifier(PKCSObjectIdentifiers.id_hmacWithSHA256, DERNull.INSTANCE);

  private final byte[] utf8;

  /** The password as a BMPString with its terminator (RFC 7292, appendix B.1). */
  private final byte[] bmp;

  Pkcs12Encryption(char[] password) {
    String text = new String(password);
    this.utf8 = text.getBytes(StandardCharsets.UTF_8);
    this.bmp = (text + '\0').getBytes(StandardCharsets.UTF_16BE);
  }

  /**
   * Returns the inputs of PBKDF2 under which a key may have been encrypted, the standard one first.
   *
   * <p>If Bouncy Castle precedes SunJCE, the JDK's key store takes the bytes of the BMPString for
   * the password. Newer JDKs decode them as UTF-8, and older ones keep seven bits of each. Releases
   * up to 1.7.0 wrote such files.
   */
  List<byte[]> passwordEncodings() {
    byte[] decoded = new String(bmp, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8);
    byte[] masked = new byte[bmp.length];
    for (int i = 0; i < bmp.length; i++) {
      masked[i] = (byte) (bmp[i] & ASCII_MASK);
    }
    return Arrays.equals(decoded, masked) ? List.of(utf8, decoded) : List.of(utf8, decoded, masked);
  }

  /** Encrypts a key in PKCS#8, and wipes it. */
  EncryptedPrivateKeyInfo encrypt(byte[] pkcs8) {
    byte[] salt = CryptoProviders.available().randomBytes(SALT_BYTES);
    byte[] iv = CryptoProviders.available().randomBytes(IV_BYTES);
    PBKDF2Params derivation = new PBKDF2Params(salt, ITERATIONS, KEY_BITS / Byte.SIZE, HMAC_SHA256);
    PBES2Parameters scheme =
        new PBES2Parameters(
            new KeyDerivationFunc(PKCSObjectIdentifiers.id_PBKDF2, derivation),
            new EncryptionScheme(NISTObjectIdentifiers.id_aes256_CBC, new DEROctetString(iv)));
    try {
      return new EncryptedPrivateKeyInfo(
          new AlgorithmIdentifier(PKCSObjectIdentifiers.id_PBES2, scheme),
          process(cipher(true, scheme, utf8), pkcs8));
    } catch (IOException e) {
      throw new IllegalStateException("a key can't be encrypted", e);
    } finally {
      Arrays.fill(pkcs8, (byte) 0);
    }
  }

  /**
   * Decrypts a key. A wrong password yields random bytes about once in 256 times.
   *
   * @param password one of the {@link #passwordEncodings}
   * @throws IOException if the key has other algorithms or another password
   */
  static byte[] decrypt(EncryptedPrivateKeyInfo key, byte[] password) throws IOException {
    AlgorithmIdentifier algorithm = key.getEncryptionAlgorithm();
    require(algorithm.getAlgorithm().equals(PKCSObjectIdentifiers.id_PBES2));
    PBES2Parameters scheme = PBES2Parameters.getInstance(algorithm.getParameters());
    return process(cipher(false, scheme, password), key.getEncryptedData());
  }

  /** Returns the MAC of a file's content, under a new salt. */
  MacData authenticate(byte[] content) {
    byte[] salt = CryptoProviders.available().randomBytes(SALT_BYTES);
    return new MacData(new DigestInfo(SHA256, mac(content, salt, ITERATIONS)), salt, ITERATIONS);
  }

  /** Throws unless {@code expected} is the MAC of {@code content} under this password. */
  void verify(byte[] content, MacData expected) throws IOException {
    byte[] actual = mac(content, expected.getSalt(), iterations(expected.getIterationCount()));
    require(MessageDigest.isEqual(actual, expected.getMac().getDigest()));
  }

  private byte[] mac(byte[] content, byte[] salt, int iterations) {
    PBEParametersGenerator keys = new PKCS12ParametersGenerator(new SHA256Digest());
    keys.init(bmp, salt, iterations);
    HMac hmac = new HMac(new SHA256Digest());
    hmac.init(keys.generateDerivedMacParameters(KEY_BITS));
    hmac.update(content, 0, content.length);
    byte[] result = new byte[hmac.getMacSize()];
    hmac.doFinal(result, 0);
    return result;
  }

  private static BufferedBlockCipher cipher(
      boolean encrypts, PBES2Parameters scheme, byte[] password) throws IOException {
    KeyDerivationFunc function = scheme.getKeyDerivationFunc();
    EncryptionScheme encryption = scheme.getEncryptionScheme();
    require(function.getAlgorithm().equals(PKCSObjectIdentifiers.id_PBKDF2));
    require(encryption.getAlgorithm().equals(NISTObjectIdentifiers.id_aes256_CBC));
    PBKDF2Params derivation = PBKDF2Params.getInstance(function.getParameters());
    require(derivation.getPrf().getAlgorithm().equals(HMAC_SHA256.getAlgorithm()));
    PBEParametersGenerator keys = new PKCS5S2ParametersGenerator(new SHA256Digest());
    keys.init(password, derivation.getSalt(), iterations(derivation.getIterationCount()));
    byte[] iv = ASN1OctetString.getInstance(encryption.getParameters()).getOctets();
    BufferedBlockCipher cipher =
        new PaddedBufferedBlockCipher(CBCBlockCipher.newInstance(AESEngine.newInstance()));
    cipher.init(encrypts, new ParametersWithIV(keys.generateDerivedParameters(KEY_BITS), iv));
    return cipher;
  }

  private static byte[] process(BufferedBlockCipher cipher, byte[] input) throws IOException {
    byte[] output = new byte[cipher.getOutputSize(input.length)];
    try {
      int length = cipher.processBytes(input, 0, input.length, output, 0);
      return Arrays.copyOf(output, length + cipher.doFinal(output, length));
    } catch (InvalidCipherTextException e) {
      throw new IOException("the key has another password", e);
    } finally {
      Arrays.fill(output, (byte) 0);
    }
  }

  private static int iterations(BigInteger count) throws IOException {
    require(count.signum() > 0 && count.compareTo(BigInteger.valueOf(MAX_ITERATIONS)) <= 0);
    return count.intValue();
  }

  private static void require(boolean isAsExpected) throws IOException {
    if (!isAsExpected) {
      throw new IOException("the key store has other algorithms or another password");
    }
  }
}
