package io.novakms.custodian;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell;
import io.novakms.model.Custodian;
import io.novakms.testing.TestCustodians;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FingerprintsTest {
  private final List<Custodian> all = new TestCustodians(2).all();
  private final List<String> lines = all.stream().map(Custodian::toString).toList();
  @TempDir private Path directory;

  @Test
  void listIsReadHoweverItWasSaved() throws IOException {
    String list = String.join("\n", lines);
    for (String saved :
        List.of(
            list,
            "\ufeff# Custodians\r\n" + String.join(",\r\n\r\n", lines),
            "KMS_CUSTODIANS=\"" + String.join(",", lines) + "\"\n",
            list.replaceAll(".{72}", "$0\n").replaceAll("(?m)^", "> "))) {
      assertThat(show(saved).ok().out().lines())
          .containsExactly(
              "key 1      anna " + all.get(0).fingerprint(),
              "key 2      ben " + all.get(1).fingerprint(),
              "key 3      carla " + all.get(2).fingerprint() + " (P-384 only)");
    }
  }

  @Test
  void incompleteEntryIsNamed() throws IOException {
    TestShell.Result result = show(lines.get(0) + "\n" + lines.get(1).substring(0, 2000));

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains("entry 2 of");
  }

  private TestShell.Result show(String text) throws IOException {
    Path file = Files.writeString(directory.resolve("custodians.txt"), text);
    return new TestShell().run("custodian", "fingerprint", file);
  }
}
