package io.novakms.tee;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.secret.TestSecrets;
import io.novakms.testing.ProviderOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A node's keys and secrets do not depend on the order of the JVM's security providers. */
class ProviderOrderTest {
  private static final Path RELEASED = Path.of("src/test/resources/released");
  private static final String PASSWORD = "correct horse";

  @TempDir private Path directory;

  /** Release 1.7.0 wrote the last three while Bouncy Castle was the first provider. */
  @ParameterizedTest
  @CsvSource({
    "keystore/with-password.p12, correct horse, 0x6c8519b1",
    "keystore/without-password.p12, '', 0x2c61f9d2",
    "keystore-bouncy-castle-first/init.p12, 3de9d35c009916ae46fe34db2a920de1, 0x9f6a5774",
    "keystore-bouncy-castle-first/umlauts-jdk17.p12, pässwörd €, 0x12bd4445",
    "keystore-bouncy-castle-first/umlauts-jdk25.p12, pässwörd €, 0xa37dc904"
  })
  void releasedFilesOpenInEveryOrder(String name, String password, String wallet) throws Throwable {
    for (String suffix : List.of("", ".secrets")) {
      Files.copy(RELEASED.resolve(name + suffix), directory.resolve("keys.p12" + suffix));
    }

    for (ProviderOrder order : ProviderOrder.values()) {
      order.during(
          () -> {
            assertThat(keys(password).walletKey().wallet().address()).startsWith(wallet);
            assertThat(new SealedSecretFile(file(), password).latest())
                .contains(TestSecrets.secret(1));
          });
    }
  }

  /** Earlier releases and {@code keytool} read the file with the JDK's key store. */
  @ParameterizedTest
  @CsvSource({
    "WITHOUT_BOUNCY_CASTLE, correct horse",
    "WITHOUT_BOUNCY_CASTLE, ''",
    "BOUNCY_CASTLE_FIRST, correct horse",
    "BOUNCY_CASTLE_SECOND, correct horse"
  })
  void newFileOpensWithAStockJdk(ProviderOrder order, String password) throws Throwable {
    order.during(() -> keys(password));

    KeyStore stock = KeyStore.getInstance(file().toFile(), password.toCharArray());

    assertThat(stock.getKey("wallet", password.toCharArray()).getEncoded())
        .isEqualTo(InsecureSecretAccess.bytes(keys(password).walletKey()));
  }

  @ParameterizedTest
  @EnumSource
  void wrongPasswordIsNamedInEveryOrder(ProviderOrder order) throws Throwable {
    keys(PASSWORD);

    order.during(
        () ->
            assertThatThrownBy(() -> keys("another"))
                .hasMessageContaining("KMS_KEYSTORE_PASSWORD is wrong"));
  }

  private TeeKeys keys(String password) {
    return new KeystoreFile(file(), password, CryptoProviders.available()).loadOrCreate();
  }

  private Path file() {
    return directory.resolve("keys.p12");
  }
}
