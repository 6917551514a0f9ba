package io.novakms.custodian;

import io.novakms.config.Pem;
import io.novakms.crypto.CryptoProviders;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.IllegalBlockSizeException;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.PBEParameterSpec;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.pkcs.EncryptedPrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;

/**
 * A custodian's private key in a file: PKCS#8, encrypted with a password (RFC 5958; PBES2 of RFC
 * 8018 with PBKDF2-HMAC-SHA256 and AES-256-CBC), in PEM (RFC 7468). {@link PrivateKeys} describes
 * the content. A P-384 key that OpenSSL wrote is read too.
 */
final class KeyFile {
  /** As little as a password may have. */
  static final int LEAST_PASSWORD = 12;

  private static final String ALGORITHM = "PBEWithHmacSHA256AndAES_256";
  private static final String LABEL = "ENCRYPTED PRIVATE KEY";
  private static final String BEGIN = "-----BEGIN " + LABEL + "-----";
  private static final String END = "-----END " + LABEL + "-----";
  private static final String CONVERSION =
      "`openssl pkcs8 -topk8 -v2 aes-256-cbc -in OLD -out NEW` converts a private key to this format";
  private static final int ITERATIONS = 600_000;
  private static final int SALT_BYTES = 16;
  private static final int LINE_CHARS = 64;

  private final Path path;
  private final CryptoProviders crypto;

  /** The file at {@code path}. */
  KeyFile(Path path, CryptoProviders providers) {
    this.path = path;
    this.crypto = providers;
  }

  /**
   * Writes {@code keys} to a new file, which only its owner may read where the file system knows
   * owners.
   *
   * @param password 12 characters of printable ASCII at least
   * @throws ToolException where the file is there already or can't be written, or the password is
   *     none
   */
  void create(PrivateKeys keys, char[] password) {
    requireGood(password);
    byte[] plain = new byte[0];
    try {
      plain = keys.pkcs8();
      write(encrypted(plain, password));
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("this Java can't encrypt a key", e);
    } finally {
      Arrays.fill(plain, (byte) 0);
    }
  }

  /**
   * Reads the key.
   *
   * @throws ToolException where there is none, or the password is another; it says which
   */
  PrivateKeys read(char[] password) {
    EncryptedPrivateKeyInfo info = encrypted();
    byte[] plain = new byte[0];
    try {
      plain = EncryptedKey.decrypt(info, password);
      return PrivateKeys.of(plain, crypto);
    } catch (NoSuchAlgorithmException e) {
      throw new ToolException(path + " uses an unsupported encryption; " + CONVERSION);
    } catch (IllegalBlockSizeException e) {
      throw damaged();
    } catch (IOException | GeneralSecurityException | RuntimeException e) {
      // Bouncy Castle's readers throw all kinds. Without the cause, whose text may quote what it
      // read.
      throw new ToolException(
          isKey(plain)
              ? path + " holds a key that is not a P-384 key; use the file that new-key created"
              : path + " can't be opened: the password is wrong");
    } finally {
      Arrays.fill(plain, (byte) 0);
    }
  }

  private static boolean isKey(byte[] plain) {
    try {
      return PrivateKeyInfo.getInstance(plain) != null;
    } catch (RuntimeException e) {
      return false;
    }
  }

  /** The key as it is in the file, whatever else is there. */
  private EncryptedPrivateKeyInfo encrypted() {
    byte[] file = ToolFiles.readKey(path);
    try {
      List<Pem> blocks = Pem.blocks(file);
      Optional<byte[]> found =
          blocks.stream().filter(b -> b.label().equals(LABEL)).map(Pem::der).findFirst();
      if (found.isEmpty() && !blocks.isEmpty()) {
        throw new ToolException(
            path + " holds " + blocks.get(0).label() + ", and no " + LABEL + "; " + CONVERSION);
      }
      return EncryptedPrivateKeyInfo.getInstance(found.orElse(file));
    } catch (ToolException e) {
      throw e;
    } catch (RuntimeException e) {
      throw damaged();
    }
  }

  private ToolException damaged() {
    return new ToolException(
        path + " is not a complete key in PEM; it is damaged, so use another copy");
  }

  private static void requireGood(char[] password) {
    for (char c : password) {
      if (c < ' ' || c > '~') {
        throw new ToolException("the password must be printable ASCII");
      }
    }
    if (password.length < LEAST_PASSWORD) {
      throw new ToolException("the password must have at least " + LEAST_PASSWORD + " characters");
    }
  }

  private static byte[] encrypted(byte[] plain, char[] password)
      throws GeneralSecurityException, IOException {
    byte[] salt = new byte[SALT_BYTES];
    byte[] iv = new byte[SALT_BYTES];
    SecureRandom random = new SecureRandom();
    random.nextBytes(salt);
    random.nextBytes(iv);
    Cipher cipher = Cipher.getInstance(ALGORITHM, EncryptedKey.PROVIDER);
    PBEParameterSpec how = new PBEParameterSpec(salt, ITERATIONS, new IvParameterSpec(iv));
    cipher.init(Cipher.ENCRYPT_MODE, secretKey(password), how);
    ASN1Primitive parameters = ASN1Primitive.fromByteArray(cipher.getParameters().getEncoded());
    return new EncryptedPrivateKeyInfo(
            new AlgorithmIdentifier(PKCSObjectIdentifiers.id_PBES2, parameters),
            cipher.doFinal(plain))
        .getEncoded();
  }

  private static SecretKey secretKey(char[] password) throws GeneralSecurityException {
    PBEKeySpec spec = new PBEKeySpec(password);
    try {
      return SecretKeyFactory.getInstance(ALGORITHM, EncryptedKey.PROVIDER).generateSecret(spec);
    } finally {
      spec.clearPassword();
    }
  }

  private void write(byte[] der) {
    String body = Base64.getMimeEncoder(LINE_CHARS, new byte[] {'\n'}).encodeToString(der);
    ToolFiles.createForOwner(path, BEGIN + "\n" + body + "\n" + END + "\n");
  }
}
