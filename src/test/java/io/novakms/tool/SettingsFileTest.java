package io.novakms.tool;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsFileTest {
  private final List<String> warnings = new ArrayList<>();
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "KMS_APP_RATE_LIMIT_PER_MINUTE: s3cret",
        "KMS_APP_STORAGE_EXCEPTIONS: 2=s3cret",
        "KMS_KEYSTORE_PASSWORD s3cret",
        "set KMS_KEYSTORE_PASSWORD=s3cret",
        "  0xs3cret",
        "  9=s3cret",
        "https://rpc.example/?key=s3cret",
        "=s3cret"
      })
  void malformedLineIsReportedByItsNumberWithoutItsText(String line) throws IOException {
    assertThat(read("# settings\r\n\r\nA=1,\r\n" + line + "\r\nB=2")).containsOnlyKeys("A", "B");

    assertThat(warnings)
        .singleElement()
        .asString()
        .contains("line 4 of ", "node.env", "NAME=value")
        .doesNotContain("s3cret");
  }

  @Test
  void wrappedEntriesThatLookLikeSettingsAreReported() throws IOException {
    read("KMS_CUSTODIANS=alice=01,\n  bob=02,\\\ncarol=03,\nKMS_CUSTODY_THRESHOLD=2\n");

    assertThat(warnings)
        .satisfiesExactly(
            first -> assertThat(first).contains("line 2 of", "part of the list"),
            second -> assertThat(second).contains("line 3 of"));
  }

  @Test
  void commentsAndInvisibleCharactersCauseNoWarning() throws IOException {
    assertThat(read("; note\n # A=0\n\u00a0\nexport\tA=1\n\ufeffB = '2'\nmp.config.profile=\n"))
        .isEqualTo(Map.of("A", "1", "B", "2", "mp.config.profile", ""));

    assertThat(warnings).isEmpty();
  }

  private Map<String, String> read(String text) throws IOException {
    return SettingsFile.read(Files.writeString(directory.resolve("node.env"), text), warnings::add);
  }
}
