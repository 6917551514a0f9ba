package io.novakms.custodian;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.SecretShare;
import io.novakms.crypto.SecretSharing;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.secret.custody.CustodyFileReader;
import io.novakms.testing.RotatedSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The custody file of a release, and its custodians' keys, still make the master secret. */
@Tag("ci")
class ReleasedCustodyTest {
  private static final Path RELEASED = Path.of("src/test/resources/released/custody");
  private static final CryptoProviders CRYPTO = CryptoProviders.available();

  @Test
  void custodiansBringTheSecretBack() throws IOException {
    assertThat(recovered("custody.json")).isEqualTo(TestSecrets.secret(1));
  }

  @Test
  void custodiansBringARotatedSecretBack() throws IOException {
    assertThat(recovered("custody-2.json")).isEqualTo(RotatedSecrets.of(1, 2, 3));
  }

  private static MasterSecret recovered(String fileName) throws IOException {
    byte[] bytes = Files.readAllBytes(RELEASED.resolve(fileName));
    CustodyFile file = new CustodyFileReader(CRYPTO).read(bytes);
    assertThat(file.bytes()).isEqualTo(bytes);

    List<SecretShare> shares = new ArrayList<>();
    for (String name : List.of("anna", "ben")) {
      PrivateKeys keys =
          new KeyFile(RELEASED.resolve(name + ".pem"), CRYPTO)
              .read("correct horse battery".toCharArray());
      shares.add(keys.custodian(CRYPTO).open(file));
    }

    return file.secretFrom(shares, new SecretSharing(CRYPTO)).orElseThrow();
  }
}
