package io.novakms.devnet;

import io.novakms.crypto.CryptoProviders;
import io.novakms.custodian.PrivateKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.spec.ECGenParameterSpec;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PKCS8Generator;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.OutputEncryptor;

/**
 * Creates P-384 keys without a hybrid part. Custodians still have them, but no command makes them.
 */
public final class FormerCustodianKey {
  private FormerCustodianKey() {}

  /** Writes a new key to {@code file}, and returns its entry for {@code KMS_CUSTODIANS}. */
  public static String create(String name, Path file, String password) {
    try (JcaPEMWriter writer = new JcaPEMWriter(Files.newBufferedWriter(file))) {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp384r1"));
      PrivateKey key = generator.generateKeyPair().getPrivate();
      OutputEncryptor encryptor =
          new JceOpenSSLPKCS8EncryptorBuilder(PKCS8Generator.AES_256_CBC)
              .setProvider(new BouncyCastleProvider())
              .setPRF(PKCS8Generator.PRF_HMACSHA256)
              .setPassword(password.toCharArray())
              .build();
      writer.writeObject(new JcaPKCS8Generator(key, encryptor));
      CryptoProviders crypto = CryptoProviders.available();
      return PrivateKeys.of(key.getEncoded(), crypto).custodian(crypto).named(name).toString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IllegalStateException(e);
    }
  }
}
