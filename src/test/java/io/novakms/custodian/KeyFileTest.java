package io.novakms.custodian;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.config.Pem;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.P384;
import io.novakms.crypto.P384KeyPair;
import io.novakms.testing.EncryptionStrength;
import io.novakms.tool.ToolException;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.pkcs.EncryptedPrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PKCS8Generator;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Key files as other tools, editors and mail programs save them. */
class KeyFileTest {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();
  private static final String PASSWORD = "correct horse battery";

  private final P384KeyPair key = new P384(CRYPTO).generate();
  @TempDir private Path directory;
  private Path file;

  @BeforeEach
  void name() {
    file = directory.resolve("anna.pem");
  }

  @Test
  void keyOpensWhateverIsAroundIt() throws Exception {
    String pem = pem(PKCS8Generator.AES_256_CBC);
    for (String saved :
        List.of(
            pem,
            "\ufeff" + pem,
            pem.replace("\n", "\r\n"),
            "custodian anna, made 2026-01-02\n" + pem,
            "Bag Attributes\n    localKeyID: DB 4D \nKey Attributes: <No Attributes>\n" + pem,
            pem.replace("\n", "\n> "),
            pem.replace("\n", "\n  ") + "\n-- \nAnna")) {
      assertOpens(saved, StandardCharsets.UTF_8);
    }
    assertOpens("\ufeff" + pem, StandardCharsets.UTF_16LE);
    assertOpens("Schl\u00fcssel von Anna\n" + pem, StandardCharsets.ISO_8859_1);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void keyOpensHoweverItsLinesAreSaved(long seed) throws Exception {
    Random random = new Random(seed);
    List<String> ends = List.of("\n", "\r\n", " \n", "\n\n", "\n\t", "\r", "\n> ");
    String end = ends.get(random.nextInt(ends.size()));
    String before = random.nextBoolean() ? "\ufeff" : "Key of Anna" + end;
    String pem = pem(PKCS8Generator.AES_256_CBC).replace("\n", end);

    assertOpens(
        before + pem, random.nextBoolean() ? StandardCharsets.UTF_8 : StandardCharsets.UTF_16LE);
  }

  @Test
  void keyOpensWithEachCipherThatOpenSslWrites() throws Exception {
    for (ASN1ObjectIdentifier cipher :
        List.of(
            PKCS8Generator.AES_128_CBC,
            PKCS8Generator.AES_192_CBC,
            PKCS8Generator.DES3_CBC,
            PKCS8Generator.PBE_SHA1_3DES)) {
      assertOpens(pem(cipher), StandardCharsets.US_ASCII);
    }
  }

  @Test
  void keyInMd5AndDesWithAnEmptyPasswordNamesItsConversion() throws Exception {
    String algorithm = "PBEWithMD5AndDES";
    Cipher cipher = Cipher.getInstance(algorithm, "SunJCE");
    cipher.init(
        Cipher.ENCRYPT_MODE,
        SecretKeyFactory.getInstance(algorithm, "SunJCE").generateSecret(new PBEKeySpec(null)));
    byte[] encrypted = cipher.doFinal(InsecureSecretAccess.pkcs8(key));
    Files.write(
        file,
        new javax.crypto.EncryptedPrivateKeyInfo(cipher.getParameters(), encrypted).getEncoded());

    assertThatThrownBy(() -> keyFile().read(new char[0]))
        .hasMessageContaining("openssl pkcs8 -topk8 -v2 aes-256-cbc");
  }

  @ParameterizedTest
  @CsvSource({
    "SHA1,a",
    "SHA224,a",
    "SHA256,''",
    "SHA256,zw\u00f6lf \u20ac",
    "SHA384,a",
    "SHA512,a"
  })
  void keyThatJavaEncryptedOpens(String hash, String typed) throws Exception {
    char[] password = typed.toCharArray();
    String algorithm = "PBEWithHmac" + hash + "AndAES_256";
    Cipher cipher = Cipher.getInstance(algorithm, "SunJCE");
    cipher.init(
        Cipher.ENCRYPT_MODE,
        SecretKeyFactory.getInstance(algorithm, "SunJCE").generateSecret(new PBEKeySpec(password)));
    ASN1Primitive parameters = ASN1Primitive.fromByteArray(cipher.getParameters().getEncoded());
    Files.write(
        file,
        new EncryptedPrivateKeyInfo(
                new AlgorithmIdentifier(PKCSObjectIdentifiers.id_PBES2, parameters),
                cipher.doFinal(InsecureSecretAccess.pkcs8(key)))
            .getEncoded());

    assertThat(keyFile().read(password).envelope().publicKey()).isEqualTo(key.publicKey());
  }

  @Test
  void unknownEncryptionIsNotCalledAWrongPassword() throws IOException {
    AlgorithmIdentifier unknown = new AlgorithmIdentifier(new ASN1ObjectIdentifier("1.2.3.4"));
    byte[] der = new EncryptedPrivateKeyInfo(unknown, new byte[16]).getEncoded();

    assertRefused(new Pem("ENCRYPTED PRIVATE KEY", der).text(), PASSWORD, "unsupported encryption");
  }

  @Test
  void onlyAnotherPasswordIsCalledOne() throws Exception {
    String pem = pem(PKCS8Generator.AES_256_CBC);

    assertRefused(pem, "battery horse correct", "the password is wrong");
    assertRefused(pem.substring(0, 200), PASSWORD, "is not a complete key in PEM");
    assertRefused(pem.replaceFirst("\n.{64}\n", "\n"), PASSWORD, "is not a complete key in PEM");
    assertRefused(pem, "", "the password is wrong");
    assertRefused(pem.substring(0, 200) + "\n" + pem, PASSWORD, "is not a complete key in PEM");
    assertRefused("", PASSWORD, "is not a complete key in PEM");
    assertRefused(
        pem.replace("ENCRYPTED PRIVATE", "EC PRIVATE"), PASSWORD, "holds EC PRIVATE KEY, and no");
    assertRefused(other(), PASSWORD, "holds a key that is not a P-384 key");
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void newKeyHasASaltAnIvManyIterationsAndAPrivateFile() throws IOException {
    EncryptionStrength strength = new EncryptionStrength();
    for (int i = 0; i < 2; i++) {
      Files.deleteIfExists(file);
      keyFile().create(PrivateKeys.generate(CRYPTO).extended(CRYPTO), "twelve chars".toCharArray());

      byte[] der = Base64.getMimeDecoder().decode(Files.readString(file).replaceAll("-.*-", ""));
      strength.assertStrongKey(EncryptedPrivateKeyInfo.getInstance(der), 600_000);
    }
    assertThat(Files.getPosixFilePermissions(file))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"eleven char", "twelve\tchars", "twelve ch\u00e4rs"})
  void shortOrUnportablePasswordCreatesNoFile(String password) {
    assertThatThrownBy(() -> keyFile().create(PrivateKeys.generate(CRYPTO), password.toCharArray()))
        .isInstanceOf(ToolException.class)
        .hasMessageContaining("the password must");
    assertThat(file).doesNotExist();
  }

  private void assertOpens(String saved, Charset charset) throws IOException {
    Files.write(file, saved.getBytes(charset));
    assertThat(keyFile().read(PASSWORD.toCharArray()).envelope().publicKey())
        .as(saved)
        .isEqualTo(key.publicKey());
  }

  private void assertRefused(String saved, String password, String why) throws IOException {
    Files.writeString(file, saved);
    assertThatThrownBy(() -> keyFile().read(password.toCharArray()))
        .isInstanceOf(ToolException.class)
        .hasMessageContaining(why);
  }

  private KeyFile keyFile() {
    return new KeyFile(file, CRYPTO);
  }

  private String pem(ASN1ObjectIdentifier cipher) throws IOException, OperatorCreationException {
    return pem(InsecureSecretAccess.pkcs8(key), cipher);
  }

  private static String other()
      throws IOException, OperatorCreationException, NoSuchAlgorithmException {
    byte[] x25519 =
        KeyPairGenerator.getInstance("X25519").generateKeyPair().getPrivate().getEncoded();
    return pem(x25519, PKCS8Generator.AES_256_CBC);
  }

  private static String pem(byte[] pkcs8, ASN1ObjectIdentifier cipher)
      throws IOException, OperatorCreationException {
    StringWriter written = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(written)) {
      writer.writeObject(
          new PKCS8Generator(
              PrivateKeyInfo.getInstance(pkcs8),
              new JceOpenSSLPKCS8EncryptorBuilder(cipher)
                  .setProvider(new BouncyCastleProvider())
                  .setIterationCount(600)
                  .setPassword(PASSWORD.toCharArray())
                  .build()));
    }
    return written.toString();
  }
}
