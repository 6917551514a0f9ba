package io.novakms.tee;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.testing.TestParts;
import io.novakms.testing.TestSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node that ran without a password starts with one. */
class AddedPasswordTest {
  private static final CryptoProviders PROVIDERS = CryptoProviders.available();
  private static final String PASSWORD = "correct horse";

  private Path keystore;
  private Path secrets;

  @BeforeEach
  void nameTheFiles(@TempDir Path directory) {
    keystore = directory.resolve("keys.p12");
    secrets = SealedSecretFile.beside(keystore);
  }

  @ParameterizedTest
  @CsvSource({"'', correct horse", "none, correct horse", "none, none", "'', none"})
  void nodeKeepsItsKeysSecretAndCandidate(String former, String setting) {
    TeeKeys keys = createFiles(former);

    Tee tee = start(setting);

    assertThat(tee.wallet()).isEqualTo(keys.walletKey().wallet());
    assertThat(tee.publicKey()).isEqualTo(keys.envelopeKeys().publicKey());
    SealedSecrets kept = tee.sealedSecrets().orElseThrow();
    assertThat(kept.latest().orElseThrow().hash()).isEqualTo(secret(1).hash());
    assertThat(kept.candidates().getFirst().secret().hash()).isEqualTo(secret(2).hash());
  }

  @Test
  void noFileOpensWithoutThePasswordAfterTheStart() throws IOException, GeneralSecurityException {
    createFiles("");

    start(PASSWORD);

    try (var files = Files.list(keystore.getParent())) {
      List<Path> all = files.toList();
      assertThat(all).hasSize(3);
      for (Path file : all) {
        assertThat(KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray()).size()).isPositive();
        assertThatThrownBy(() -> KeyStore.getInstance(file.toFile(), new char[0]))
            .isInstanceOf(IOException.class);
      }
    }
  }

  @Test
  void targetOfALinkGetsThePassword(@TempDir Path volume) throws IOException {
    TeeKeys keys = createFiles("");
    Path target = Files.move(keystore, volume.resolve("keys.p12"));
    Files.createSymbolicLink(keystore, target);

    assertThat(start(PASSWORD).wallet()).isEqualTo(keys.walletKey().wallet());

    assertThat(keystore).isSymbolicLink();
    assertThatThrownBy(() -> KeyStore.getInstance(target.toFile(), new char[0]))
        .isInstanceOf(IOException.class);
  }

  @Test
  void interruptedChangeIsFinishedOnlyWithTheSamePassword() throws IOException {
    createFiles("");
    Path copy = Files.copy(secrets, secrets.resolveSibling("copy"));
    start(PASSWORD);
    Files.copy(copy, secrets, StandardCopyOption.REPLACE_EXISTING);

    for (String wrong : List.of("wrong horse", "none")) {
      assertThatThrownBy(() -> start(wrong)).hasMessageContaining("KMS_KEYSTORE_PASSWORD is wrong");
    }
    assertThat(secrets).hasSameBinaryContentAs(copy);

    assertThat(start(PASSWORD).sealedSecrets().orElseThrow().latest()).isPresent();
  }

  @Test
  void storeWithOtherKeysIsNotRewritten() throws IOException {
    new Pkcs12(keystore, "", "").write(new HashMap<>(Map.of("tls", new byte[] {1})));
    byte[] before = Files.readAllBytes(keystore);

    assertThatThrownBy(() -> start(PASSWORD)).isInstanceOf(TeeException.class);

    assertThat(keystore).hasBinaryContent(before);
  }

  private TeeKeys createFiles(String password) {
    TeeKeys keys = new KeystoreFile(keystore, password, PROVIDERS).loadOrCreate();
    SealedSecretFile files = new SealedSecretFile(keystore, password);
    files.keep(secret(1));
    files.keepCandidates(List.of(new SealedSecrets.Candidate(secret(2), new byte[] {3})));
    return keys;
  }

  private static MasterSecret secret(int filling) {
    byte[] bytes = new byte[MasterSecret.BYTES];
    Arrays.fill(bytes, (byte) filling);
    return MasterSecret.of(bytes);
  }

  private Tee start(String password) {
    Map<String, String> settings =
        Map.of("KMS_KEYSTORE_FILE", keystore.toString(), "KMS_KEYSTORE_PASSWORD", password);
    return TeeFactory.create(TestSettings.with(settings), PROVIDERS, TestParts::capsuleHttp);
  }
}
