package io.novakms.cli.app;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell;
import io.novakms.config.Pem;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.model.Hex;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code nova-kms sign --file} against a real node, verified by the JDK's own providers. */
class SignedFilesTest {
  private static DevCluster cluster;
  private static Path large;

  private final TestShell shell = new TestShell();

  SignedFilesTest() {
    cluster
        .description()
        .path("env")
        .properties()
        .forEach(one -> shell.with(one.getKey(), one.getValue().asString()));
  }

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    byte[] content = new byte[AppCommand.MAX_INPUT_BYTES + 1];
    new Random(204).nextBytes(content);
    large = Files.write(directory.resolve("release.tar"), content);
    cluster = new DevSetup().start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource({
    "p256, EC, SHA256withECDSA, SunEC",
    "p384, EC, SHA384withECDSA, SunEC",
    "ml-dsa-65, ML-DSA, ML-DSA-65, SUN",
    "ml-dsa-87, ML-DSA, ML-DSA-87, SUN"
  })
  void jdkVerifiesTheSignatureOfAFileThatExceedsARequest(
      String algorithm, String keyType, String scheme, String provider)
      throws GeneralSecurityException, IOException {
    String pem =
        shell.run("key", "show", "k", "--app", 2, "--algorithm", algorithm, "--pem").ok().out();

    byte[] signature = signature(algorithm, "--file", large);

    X509EncodedKeySpec key =
        new X509EncodedKeySpec(Pem.blocks(pem.getBytes(US_ASCII)).get(0).der());
    Signature verifier = Signature.getInstance(scheme, provider);
    verifier.initVerify(KeyFactory.getInstance(keyType, provider).generatePublic(key));
    verifier.update(Files.readAllBytes(large));
    assertThat(verifier.verify(signature)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"secp256k1", "p256", "p384", "ed25519", "ml-dsa-65", "ml-dsa-87"})
  void standardInputIsSignedLikeTheSameMessage(String algorithm) {
    shell.piping("hello");

    assertThat(signature(algorithm, "--file", "-"))
        .isEqualTo(signature(algorithm, "--message", "hello"));
  }

  @ParameterizedTest
  @CsvSource({"p384, --file=-", "ed25519, --file=-", "secp256k1, --message="})
  void emptyInputIsSignedOnlyOnRequest(String algorithm, String input) {
    TestShell.Result refused = shell.piping("").run("sign", "k", "--algorithm", algorithm, input);

    assertThat(refused.status()).isEqualTo(2);
    assertThat(refused.out()).isEmpty();
    assertThat(refused.err()).contains("--allow-empty");
    assertThat(signature(algorithm, input, "--allow-empty")).isNotEmpty();
  }

  @Test
  void missingFileIsNamed() {
    assertThat(shell.run("sign", "k", "--algorithm", "ml-dsa-87", "--file", "absent.tar").err())
        .contains("absent.tar does not exist");
  }

  private byte[] signature(String algorithm, String option, Object value) {
    TestShell.Result signed =
        shell.run("sign", "k", "--algorithm", algorithm, option, value, "--json");
    return Hex.decode(signed.json().get("signature").asString());
  }
}
