package io.novakms.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchException;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.novakms.devnet.CertificateAuthority;
import io.novakms.testing.EncryptionStrength;
import io.novakms.testing.ProviderOrder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.ContentInfo;
import org.bouncycastle.asn1.pkcs.MacData;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.Pfx;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** PKCS#12 files are strongly encrypted, and open only unaltered and with their password. */
class KeyStoreSafeguardsTest {
  private static final char[] PASSWORD = CertificateAuthority.PASSWORD.toCharArray();
  private static final byte[] KEY = {1, 2, 3};

  @TempDir private Path directory;

  @Test
  void equalKeysUnderOnePasswordShareNoSaltOrIv() throws Exception {
    EncryptionStrength strength = new EncryptionStrength();
    for (String name : List.of("first.p12", "second.p12")) {
      byte[] file = Pkcs12Format.ofSecretKeys(Map.of("one", KEY, "two", KEY), PASSWORD);

      strength.assertStrongKeyStore(
          Files.write(directory.resolve(name), file), CertificateAuthority.PASSWORD);
    }
  }

  /** Aliases are not encrypted, so only the MAC protects them. */
  @Test
  void renamedKeyIsRefused() throws IOException {
    byte[] file = Pkcs12Format.ofSecretKeys(Map.of("One", KEY), PASSWORD);
    assertThat(Pkcs12Format.secretKeys(file, PASSWORD).orElseThrow().get("one")).isEqualTo(KEY);

    file[new String(file, StandardCharsets.ISO_8859_1).indexOf("O\0n\0e")] = 'A';

    assertThat(Pkcs12Format.secretKeys(file, PASSWORD)).isEmpty();
  }

  /** Without the limit, this takes many minutes. */
  @Test
  void macWithAnExcessiveIterationCountIsRefused() {
    Pkcs12Encryption encryption = new Pkcs12Encryption(PASSWORD);
    MacData mac = encryption.authenticate(KEY);
    MacData damaged = new MacData(mac.getMac(), mac.getSalt(), Integer.MAX_VALUE);

    assertTimeoutPreemptively(
        Duration.ofSeconds(30),
        () ->
            assertThatThrownBy(() -> encryption.verify(KEY, damaged))
                .isInstanceOf(IOException.class));
  }

  @Test
  void plaintextIsWipedOnceItIsEncrypted() {
    byte[] plaintext = KEY.clone();

    new Pkcs12Encryption(PASSWORD).encrypt(plaintext);

    assertThat(plaintext).containsOnly(0);
  }

  @ParameterizedTest
  @EnumSource(names = {"WITHOUT_BOUNCY_CASTLE", "BOUNCY_CASTLE_FIRST"})
  void privateKeyAndItsChainOpenOnlyWithThePassword(ProviderOrder order) throws Throwable {
    Path issued = directory.resolve("issued.p12");
    CertificateAuthority.create(directory.resolve("ca.pem")).issue(issued);
    KeyStore source = KeyStore.getInstance(issued.toFile(), PASSWORD);
    PrivateKey key = (PrivateKey) source.getKey(CertificateAuthority.ALIAS, PASSWORD);
    List<X509Certificate> chain =
        Stream.of(source.getCertificateChain(CertificateAuthority.ALIAS))
            .map(X509Certificate.class::cast)
            .toList();

    byte[] file = Pkcs12Format.ofPrivateKey("tls", key, chain, PASSWORD);

    assertThat(Pkcs12Format.secretKeys(file, PASSWORD)).isEmpty();
    order.during(
        () -> {
          KeyStore read = KeyStores.read(file, PASSWORD);
          assertThat(read.getKey("tls", PASSWORD)).isInstanceOf(PrivateKey.class);
          assertThat(read.getCertificateChain("tls")).containsExactlyElementsOf(chain);
          assertThat(catchException(() -> KeyStores.read(file, "another".toCharArray())))
              .matches(KeyStores::isOfPassword);
          assertThat(KeyStores.isOfPassword(catchException(() -> KeyStores.read(KEY, PASSWORD))))
              .isFalse();
        });
  }

  /** Each file has a valid MAC, and differs from a readable one only in one identifier. */
  @ParameterizedTest
  @MethodSource("identifiers")
  void keyThatNamesAnotherTypeOrAlgorithmIsRefused(ASN1ObjectIdentifier identifier)
      throws IOException {
    byte[] file = Pkcs12Format.ofSecretKeys(Map.of("one", KEY), PASSWORD);
    byte[] content =
        ASN1OctetString.getInstance(Pfx.getInstance(file).getAuthSafe().getContent()).getOctets();
    byte[] encoded = identifier.getEncoded();
    int start =
        new String(content, StandardCharsets.ISO_8859_1)
            .indexOf(new String(encoded, StandardCharsets.ISO_8859_1));
    assertThat(start).isPositive();

    content[start + encoded.length - 1]++;

    assertThat(Pkcs12Format.secretKeys(withMac(content), PASSWORD)).isEmpty();
    content[start + encoded.length - 1]--;
    assertThat(Pkcs12Format.secretKeys(withMac(content), PASSWORD)).isPresent();
  }

  static List<ASN1ObjectIdentifier> identifiers() {
    return List.of(
        PKCSObjectIdentifiers.data,
        PKCSObjectIdentifiers.secretBag,
        PKCSObjectIdentifiers.id_PBES2,
        PKCSObjectIdentifiers.id_PBKDF2,
        PKCSObjectIdentifiers.id_hmacWithSHA256,
        NISTObjectIdentifiers.id_aes256_CBC);
  }

  private static byte[] withMac(byte[] content) throws IOException {
    ContentInfo info = new ContentInfo(PKCSObjectIdentifiers.data, new DEROctetString(content));
    return new Pfx(info, new Pkcs12Encryption(PASSWORD).authenticate(content)).getEncoded();
  }
}
