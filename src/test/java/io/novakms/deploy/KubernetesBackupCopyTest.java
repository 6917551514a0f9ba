package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Accidents of {@code kubernetes/backup.sh}, with a kubectl whose volume is a directory. */
class KubernetesBackupCopyTest {
  private static final String KUBECTL =
      """
      case $* in
        *" -- find "*) find backups -type f -exec cksum {} + | sed 's, backups/, /backups/,' ;;
        *" -- cat "*) head -c "${BYTES:-100}" ".$9" ;;
        *.status.ready*) echo 1 ;;
        *.status.conditions*) echo "${JOB:-Complete}" ;;
        *" -f -"*) cat ;;
        *"delete job"*) touch deleted ;;
      esac
      """;

  @TempDir private Path directory;
  private Path copies;

  @BeforeEach
  void install() throws IOException {
    Tool.install(directory.resolve("kubectl"), KUBECTL);
    Files.writeString(
        Files.createDirectory(directory.resolve("backups")).resolve("custody.json"), "current");
    copies = Files.createDirectory(directory.resolve("my copies"));
    Files.writeString(copies.resolve("custody.json"), "earlier");
  }

  @Test
  void keepsTheFileThatItReplacesAndCopiesNothingTwice() throws Exception {
    assertThat(run("JOB=Complete").status()).isZero();

    assertThat(run("JOB=Complete").printed()).contains("every backup").doesNotContain("Copied");
    assertThat(copies.resolve("custody.json")).hasContent("current");
    assertThat(copies.toFile().listFiles((parent, name) -> !name.equals("custody.json")))
        .singleElement()
        .satisfies(former -> assertThat(former).hasContent("earlier"));
  }

  @Test
  void shortenedFileReplacesNothing() throws Exception {
    assertFails("BYTES=3", "did not arrive whole");
  }

  @Test
  void failedJobIsAFailure() throws Exception {
    assertFails("JOB=FailureTarget Failed", "--copy-only");
  }

  @Test
  void emptyVolumeIsAFailure() throws Exception {
    Files.delete(directory.resolve("backups/custody.json"));

    assertFails("JOB=Complete", "holds no backup");
  }

  private void assertFails(String variable, String message) throws Exception {
    Tool.Outcome outcome = run(variable);
    assertThat(outcome.status()).isEqualTo(1);
    assertThat(outcome.printed()).contains(message);
    assertThat(copies.toFile().list()).containsExactly("custody.json");
    assertThat(copies.resolve("custody.json")).hasContent("earlier");
    assertThat(directory.resolve("deleted")).as("the temporary pod is deleted").exists();
  }

  private Tool.Outcome run(String variable) throws Exception {
    String script = ServerConfig.ROOT.resolve("kubernetes/backup.sh").toAbsolutePath().toString();
    String path = "PATH=" + directory + ":" + System.getenv("PATH");
    return Tool.run(
        new ProcessBuilder("env", path, variable, script, "my copies")
            .directory(directory.toFile()));
  }
}
