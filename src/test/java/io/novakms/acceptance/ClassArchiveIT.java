package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.acceptance.Launcher.Result;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The script's archive of classes, with a real Java and with one that prints its options. */
@Tag("ci")
@EnabledOnOs(OS.LINUX)
class ClassArchiveIT {
  private static final String NINE_USES = "for i in $(seq 9); do nova-kms kv get key; done";
  private static final String PRINTING_JAVA =
      """
      #!/bin/sh
      echo "$*" >> calls
      for option; do
        case $1$option in
          *-XX:DumpLoadedClassList=*) echo "$LOADED id: 1" > "${option#*=}" ;;
          -Xshare:dump-XX:SharedArchiveFile=*) echo classes > "${option#*=}"; exit ${DUMP_STATUS:-0} ;;
        esac
      done
      """;

  @TempDir private Path directory;
  private Launcher launcher;

  @BeforeEach
  void installPrintingJava() throws IOException {
    Path java = Files.createDirectory(directory.resolve("bin")).resolve("java");
    assertThat(Files.writeString(java, PRINTING_JAVA).toFile().setExecutable(true)).isTrue();
    launcher = new Launcher(directory).with("HOME", directory).with("JAVA_HOME", directory);
    launcher.with("LOADED", "io/novakms/caller/SignedRequest");
  }

  @Test
  void realArchiveIsUsedAndItsDamageIsHarmless() {
    try (DevCluster cluster = new DevSetup().start()) {
      cluster
          .description()
          .path("env")
          .forEachEntry((name, text) -> launcher.with(name, text.asString()));
      launcher.with("JAVA_HOME", Jdks.ofThisTest());
      launcher.run("printf value | nova-kms kv put key").ok();
      launcher
          .run(
              "cd .cache/nova-kms/classes-*; for i in $(seq 7); do cp $(ls | head -n 1) x$i.list; done")
          .ok();

      assertThat(launcher.run("nova-kms kv get key")).isEqualTo(new Result(0, "value", ""));
      String isMapped =
          "mkfifo input; nova-kms kv put other < input & exec 3> input\n"
              + "until grep -q 'classes-.*jsa' /proc/$!/maps; do kill -0 $!; sleep 0.1; done\n"
              + "echo x >&3; exec 3>&-; wait $!";
      launcher.run(isMapped).ok();

      launcher
          .run(
              "a=$(ls .cache/nova-kms/*/*.jsa); chmod u+w $a; dd if=/dev/zero of=$a bs=1M seek=1 count=9 conv=notrunc")
          .ok();
      assertThat(launcher.run("nova-kms kv get key")).isEqualTo(new Result(0, "value", ""));
    }
  }

  @Test
  void ninthUseCreatesTheArchiveOnce() {
    launcher.run(NINE_USES + "; nova-kms derive path").ok();

    assertThat(callsWith("DumpLoadedClassList")).isEqualTo(8);
    assertThat(callsWith("Xshare:dump")).isEqualTo(1);
    assertThat(callsWith("SharedArchiveFile.*-jar")).isEqualTo(2);
  }

  @Test
  void failedArchiveIsNeitherUsedNorRepeated() {
    launcher.with("DUMP_STATUS", 1).run(NINE_USES + ";" + NINE_USES).ok();

    assertThat(callsWith("Xshare:dump")).isEqualTo(1);
    assertThat(callsWith("SharedArchiveFile.*-jar")).isZero();
  }

  @Test
  void commandsThatReachedNoNodeCreateNoArchive() {
    launcher.with("LOADED", "io/novakms/cli/Main").run(NINE_USES).ok();

    assertThat(callsWith("Xshare:dump")).isZero();
  }

  @Test
  void archiveOfAnotherUserIsNotUsed() {
    assumeTrue(System.getProperty("user.name").equals("root"), "only root can give files away");
    launcher
        .run(NINE_USES + "; chown -R 4711 .cache/nova-kms; : > calls; nova-kms kv get key")
        .ok();

    assertThat(callsWith("classes-")).isZero();
  }

  @Test
  void commandWorksWithoutACacheOrWithTheUsersOptions() {
    launcher.run("HOME=/proc/none nova-kms kv get key; (unset HOME; nova-kms kv get key)").ok();
    launcher.run("NOVA_KMS_JAVA_OPTIONS=-Xmx1g nova-kms kv get key").ok();

    assertThat(callsWith("-jar")).isEqualTo(3);
    assertThat(callsWith("classes-")).isZero();
  }

  @Test
  void onlyFilesGetTheOptimizingCompiler() {
    launcher.run("nova-kms sign key --file f; nova-kms sign key --file=f").ok();
    assertThat(callsWith("TieredStopAtLevel=1")).isZero();

    launcher.run("nova-kms sign key --message m").ok();
    assertThat(callsWith("TieredStopAtLevel=1")).isEqualTo(1);
  }

  private int callsWith(String pattern) {
    return Integer.parseInt(launcher.run("grep -c -e '" + pattern + "' calls || true").ok());
  }
}
