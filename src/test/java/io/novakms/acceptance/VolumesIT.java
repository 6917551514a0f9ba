package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.acceptance.Launcher.Result;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Watches the command's system calls with strace, and makes them fail as network shares do. */
@Tag("ci")
@EnabledOnOs(OS.LINUX)
class VolumesIT {
  private static final String TRACE = "strace -f --seccomp-bpf -qq -y -o trace -e signal=none ";

  @AutoClose private static final DevCluster CLUSTER = new DevSetup().start();

  @TempDir private Path directory;
  private Launcher launcher;

  @BeforeEach
  void prepare() {
    launcher = new Launcher(directory);
    assumeTrue(launcher.run("mkdir share; " + TRACE + "true").status() == 0, "needs strace");
    CLUSTER
        .description()
        .path("env")
        .forEachEntry((name, text) -> launcher.with(name, text.asString()));
  }

  @Test
  void newKeysAreSyncedBeforeTheirNames() throws IOException {
    launcher.run(TRACE + "-e trace=fsync,/^link nova-kms init-app share/new/app").ok();

    assertThat(Files.readString(directory.resolve("trace")))
        .contains("/share>", "/share/new>")
        .containsSubsequence(".part>", "wallet.key", "/app>", ".part>", "tee.key", "/app>");
  }

  @Test
  void backupIsSavedOnAShareThatCannotSyncADirectory() throws IOException {
    failing(
            "fsync",
            "EINVAL",
            "share",
            "node backup --download share/kms.backup --node " + CLUSTER.url())
        .ok();

    assertThat(Files.readString(directory.resolve("trace"))).contains("INJECTED");
    assertThat(directory.resolve("share/kms.backup")).isNotEmptyFile();
  }

  @Test
  void faultOfTheDiskIsNotTakenForSuchAShare() {
    Result result = failing("fsync", "EIO", "share", "init-app share");

    assertThat(result.err()).contains("fsync of a directory failed (Input/output error)");
    assertThat(result.status()).isEqualTo(2);
  }

  @Test
  @Tag("long")
  void initNamesWhatTheVolumeLacksAndWritesNothingThere() {
    Result result = failing("fsync", "EINVAL", "share", "init share --dev-ca ca");

    assertThat(result.err()).contains("refuses fsync of a directory (Invalid argument)");
    assertThat(directory.resolve("share")).isEmptyDirectory();
  }

  @Test
  @Tag("long")
  void nodeNamesTheMissingLocks() {
    Result result =
        failing("fcntl", "ENOLCK", "share/node/lock", "dev --port 0 --data share -- true");

    assertThat(result.err()).contains("refuses a file lock (No locks available)");
  }

  private Result failing(String call, String error, String path, String arguments) {
    return launcher.run(
        TRACE
            + "-e trace=%s -e inject=%s:error=%s -P \"$(pwd -P)/%s\" nova-kms %s"
                .formatted(call, call, error, path, arguments));
  }
}
