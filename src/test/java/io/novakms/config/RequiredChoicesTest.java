package io.novakms.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.testing.TestCustodians;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RequiredChoicesTest {
  /** Nothing is written to either place. */
  private static final String IN_MEMORY = "/dev/shm/absent/nova-kms";

  private static final String NOT_IN_MEMORY = "/proc/absent/nova-kms";

  private final Map<String, String> settings =
      TestConfigs.with(
          "IN_ENCLAVE", "false",
          "KMS_KEYSTORE_FILE", NOT_IN_MEMORY,
          "KMS_KEYSTORE_PASSWORD", "none",
          "KMS_CUSTODIANS", "none");

  @Test
  void serverNamesBothMissingChoicesAndHowToDoWithout() {
    settings.put("KMS_KEYSTORE_PASSWORD", "");
    settings.remove("KMS_CUSTODIANS");

    assertThatThrownBy(this::start)
        .hasMessageContainingAll(
            "2 faults", "KMS_KEYSTORE_PASSWORD is not set", "KMS_CUSTODIANS is not set", "`none`");
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "NONE", "\"none\"", "none "})
  void noneIsNotTakenForAPassword(String typed) {
    settings.put("KMS_KEYSTORE_PASSWORD", typed);

    assertThat(start().tee().keystorePassword()).isEmpty();
  }

  @Test
  void serverStartsWithAPasswordAndCustodians() {
    settings.put("KMS_KEYSTORE_PASSWORD", "correct horse");
    settings.putAll(new TestCustodians(3).asSettings());

    assertThat(start().secret().custody().isOn()).isTrue();
  }

  @Test
  void invalidValueIsNotAlsoReportedAsMissing() {
    settings.put("KMS_CUSTODIANS", "anna");

    assertThatThrownBy(this::start).hasMessageContainingAll("one fault", "KMS_CUSTODIANS is '");
  }

  @ParameterizedTest
  @CsvSource({"KMS_KEYSTORE_FILE, false", "KMS_DATA_DIR, false", "KMS_DATA_DIR, true"})
  void pathInMemoryIsRefusedUnlessStated(String name, boolean isLinked, @TempDir Path directory)
      throws IOException {
    Path memory = Path.of("/dev/shm");
    assumeTrue(Files.exists(memory) && Files.getFileStore(memory).type().equals("tmpfs"));
    String path =
        isLinked ? Files.createSymbolicLink(directory.resolve("link"), memory) + "/d" : IN_MEMORY;
    settings.put(name, path);

    assertThatThrownBy(this::start)
        .hasMessageContainingAll("one fault", name + " is '" + path, "KMS_ALLOW_TMPFS");

    settings.put("KMS_ALLOW_TMPFS", "true");
    assertThat(start().inEnclave()).isFalse();
  }

  @Test
  void enclaveNeedsNoneOfTheseChoices() {
    settings.clear();
    settings.putAll(TestConfigs.with("KMS_DATA_DIR", IN_MEMORY));

    assertThat(start().inEnclave()).isTrue();
  }

  private KmsConfig start() {
    return KmsConfigLoader.loadForServer(TestConfigs.of(settings), EmptyValues.HIDE).config();
  }
}
