package io.novakms.custodian;

import io.novakms.config.Pem;
import io.novakms.crypto.CryptoProviders;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.Provider;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.EncryptedPrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.crypto.util.PBKDF2Config;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfoBuilder;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEInputDecryptorProviderBuilder;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEOutputEncryptorBuilder;

/**
 * A custodian's private key in a file: PKCS#8, encrypted with a password (RFC 5958; PBES2 of RFC
 * 8018 with PBKDF2-HMAC-SHA256 and AES-256-CBC), in PEM (RFC 7468). {@link PrivateKeys} describes
 * the content. A P-384 key that OpenSSL wrote is read too.
 */
public record KeyFile(Path path, CryptoProviders crypto) {
  /** As little as a password may have. */
  static final int LEAST_PASSWORD = 12;

  private static final String LABEL = "ENCRYPTED PRIVATE KEY";
  private static final String CONVERSION =
      "`openssl pkcs8 -topk8 -v2 aes-256-cbc -in OLD -out NEW` converts a private key to this format";
  private static final int ITERATIONS = 600_000;
  private static final int SALT_BYTES = 16;

  /** Providers encode a password differently, so the result must not depend on their order. */
  private static final Provider PROVIDER = new BouncyCastleProvider();

  /**
   * Writes {@code keys} to a new file, which only its owner may read where the file system knows
   * owners.
   *
   * @param password 12 characters of printable ASCII at least
   * @throws ToolException where the file is there already or can't be written, or the password is
   *     none
   */
  public void create(PrivateKeys keys, char[] password) {
    requireGood(password);
    byte[] plain = new byte[0];
    try {
      plain = keys.pkcs8();
      ToolFiles.createForOwner(path, new Pem(LABEL, encrypted(plain, password)).text());
    } catch (IOException | OperatorCreationException e) {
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
  public PrivateKeys read(char[] password) {
    PrivateKeyInfo info = decrypted(encrypted(), password);
    byte[] plain = new byte[0];
    try {
      plain = info.getEncoded();
      return PrivateKeys.of(plain, crypto);
    } catch (IOException | RuntimeException e) {
      // Bouncy Castle's readers throw all kinds. Without the cause, whose text may quote what it
      // read.
      throw new ToolException(
          path + " holds a key that is not a P-384 key; use the file that new-key created");
    } finally {
      Arrays.fill(plain, (byte) 0);
    }
  }

  private PrivateKeyInfo decrypted(EncryptedPrivateKeyInfo info, char[] password) {
    // Bouncy Castle refuses the empty password that OpenSSL allows. HMAC pads its key with zeros
    // (RFC 2104, section 2), so one NUL character derives the same key.
    char[] nonEmpty = password.length == 0 ? new char[1] : password;
    try {
      return new PKCS8EncryptedPrivateKeyInfo(info)
          .decryptPrivateKeyInfo(
              new JcePKCSPBEInputDecryptorProviderBuilder().setProvider(PROVIDER).build(nonEmpty));
    } catch (PKCSException e) {
      // That substitute does not work for the ciphers of PBES1, which use no HMAC.
      String hint = password.length == 0 ? ". If it is really empty, " + CONVERSION : "";
      throw new ToolException(
          e.getCause() instanceof OperatorCreationException
              ? path + " uses an unsupported encryption; " + CONVERSION
              : path + " can't be opened: the password is wrong" + hint);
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
      throw new ToolException(
          path + " is not a complete key in PEM; it is damaged, so use another copy");
    }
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
      throws OperatorCreationException, IOException {
    PBKDF2Config derivation =
        new PBKDF2Config.Builder()
            .withPRF(PBKDF2Config.PRF_SHA256)
            .withIterationCount(ITERATIONS)
            .withSaltLength(SALT_BYTES)
            .build();
    return new PKCS8EncryptedPrivateKeyInfoBuilder(plain)
        .build(
            new JcePKCSPBEOutputEncryptorBuilder(derivation, NISTObjectIdentifiers.id_aes256_CBC)
                .setProvider(PROVIDER)
                .build(password))
        .getEncoded();
  }
}
