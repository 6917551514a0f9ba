package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the guide's recipe for ML-DSA with the packaged command and OpenSSL 3.5 or newer. */
@Tag("long")
class MlDsaGuideIT {
  private static final String PATH =
      System.getProperty("kms.openssl.directory", "").isEmpty()
          ? ""
          : "PATH='" + System.getProperty("kms.openssl.directory") + "':$PATH\n";

  @ParameterizedTest
  @ValueSource(strings = {"ml-dsa-65", "ml-dsa-87"})
  void opensslAcceptsALargeSignedFileUntilItIsAltered(String algorithm, @TempDir Path directory)
      throws IOException {
    Launcher shell = new Launcher(directory);
    assumeTrue(
        "required".equals(System.getProperty("kms.openssl"))
            || shell.run(PATH + "openssl list -signature-algorithms").out().contains("ML-DSA"),
        "OpenSSL must be 3.5 or newer");
    String page = Files.readString(Path.of("docs/guide/signing.md"));
    String recipe = page.split("```bash\n")[1].split("```")[0].replace("ml-dsa-87", algorithm);
    String verification = recipe.substring(recipe.indexOf("shake()"));

    try (DevCluster cluster = new DevSetup().start()) {
      cluster
          .description()
          .get("env")
          .properties()
          .forEach(variable -> shell.with(variable.getKey(), variable.getValue().asString()));
      assertThat(shell.run(PATH + "head -c 20000000 /dev/urandom > release.tar\n" + recipe).ok())
          .isEqualTo("Signature Verified Successfully");
    }

    assertThat(shell.run(PATH + "echo >> release.tar\n" + verification).out())
        .contains("Signature Verification Failure");
  }
}
