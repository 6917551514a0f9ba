package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** As whom {@code enclave/as-user.sh} runs the node, with stand-ins for what needs root. */
class EnclaveUserTest {
  private static final String SCRIPT =
      ServerConfig.ROOT.resolve("enclave/as-user.sh").toAbsolutePath().toString();

  @TempDir private Path directory;

  @Test
  void nodeRunsAsTheUserIfThatCanWriteTheJournal() throws Exception {
    assertThat(printed(0, 0))
        .contains("--reuid=10001", "--no-new-privs")
        .endsWith("printf [%s] a b c\n")
        .doesNotContain("runs as root");
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "0, 1"})
  void nodeWarnsAndStaysRootIfTheMountAdmitsNoOtherUser(int chown, int probe) throws Exception {
    assertThat(printed(chown, probe))
        .contains("runs as root", "expected on Capsule's mount")
        .endsWith("[a b][c]");
  }

  @Test
  void nodeWithoutAJournalGetsNoDirectoryAndNeverStaysRoot() throws Exception {
    assertThat(printed(0, 0, "none")).contains("--reuid=10001");
    assertThat(directory.resolve("none")).doesNotExist();
  }

  private String printed(int chownStatus, int setprivStatus) throws Exception {
    return printed(chownStatus, setprivStatus, directory.resolve("journal").toString());
  }

  private String printed(int chownStatus, int setprivStatus, String dataDir) throws Exception {
    Path bin = directory.resolve("bin");
    Tool.install(bin.resolve("id"), "echo 0");
    Tool.install(bin.resolve("chown"), "exit " + chownStatus);
    Tool.install(bin.resolve("setpriv"), "echo \"$*\"; exit " + setprivStatus);
    ProcessBuilder builder = new ProcessBuilder("sh", SCRIPT, "printf", "[%s]", "a b", "c");
    builder.environment().merge("PATH", "", (path, none) -> bin + ":" + path);
    builder.environment().put("KMS_DATA_DIR", dataDir);
    Tool.Outcome outcome = Tool.run(builder.directory(directory.toFile()));
    assertThat(outcome.status()).as(outcome.printed()).isZero();
    return outcome.printed();
  }
}
