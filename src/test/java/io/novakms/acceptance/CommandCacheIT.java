package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.acceptance.Launcher.Result;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.testing.BuiltWar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The script's ahead-of-time cache, with a real Java and with one that prints its options. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class CommandCacheIT {
  /** The pipe ends when the work in the background has, which inherits a high descriptor. */
  private static final String NINE_USES =
      "bash -ec 'for i in $(seq 9); do nova-kms kv get key; done 20>&1' | cat";

  private static final String PRINTING_JAVA =
      """
      #!/bin/sh
      home=${0%/bin/java}
      echo "$*" >> "$home/calls"
      case $* in
        *-XshowSettings*) echo "    java.home = $home" >&2 ;;
        *AOTMode=record*) env > "$home/environment"; [ ! -p "$home/gate" ] || cat "$home/gate" ;;
        *AOTMode=create*) echo classes > cache; [ ! -e "$home/crash" ] ;;
      esac
      """;

  @TempDir private Path directory;
  private Launcher launcher;

  @BeforeEach
  void installCommandAndPrintingJava() throws IOException {
    Path java = Files.createDirectory(directory.resolve("bin")).resolve("java");
    assertThat(Files.writeString(java, PRINTING_JAVA).toFile().setExecutable(true)).isTrue();
    launcher = new Launcher(directory).with("HOME", directory).with("JAVA_HOME", directory);
    launcher
        .with("BUILT", BuiltWar.path().getParent())
        .run("cp \"$BUILT/bin/nova-kms\" bin; mkdir lib; echo jar > lib/nova-kms-command.jar")
        .ok();
    launcher.with("PATH", directory.resolve("bin") + ":" + System.getenv("PATH"));
  }

  @Test
  void realCacheIsUsedAndItsDamageIsHarmless() {
    try (DevCluster cluster = new DevSetup().start()) {
      cluster
          .description()
          .path("env")
          .forEachEntry((name, text) -> launcher.with(name, text.asString()));
      launcher.with("JAVA_HOME", Jdks.ofThisTest());
      launcher.run("cp \"$BUILT\"/lib/*.jar lib; nova-kms --prepare").ok();

      String isMapped =
          "mkfifo input; nova-kms kv put nova-kms/secrets/A < input & exec 3> input\n"
              + "until grep -q 'lib/.*aot$' /proc/$!/maps; do kill -0 $!; sleep 0.1; done\n"
              + "printf value >&3; exec 3>&-; wait $!";
      launcher.run(isMapped).ok();
      String read = "nova-kms run --secret A -- printenv A";
      assertThat(launcher.run(read)).isEqualTo(new Result(0, "value\n", ""));

      launcher.run("dd if=/dev/zero of=$(ls lib/*.aot) bs=1M seek=1 count=9 conv=notrunc").ok();
      assertThat(launcher.run(read)).isEqualTo(new Result(0, "value\n", ""));
    }
  }

  @Test
  void ninthUseCreatesTheCacheOnce() {
    launcher.run(NINE_USES + ";" + NINE_USES).ok();

    assertThat(callsWith("AOTMode=create")).isEqualTo(1);
    assertThat(callsWith("AOTCache=.*nova-kms-classes.* -jar")).isEqualTo(9);
    assertThat(callsWith("-XX:-UseBASE64Intrinsics")).isEqualTo(callsWith(""));
  }

  @Test
  void ninthUseDoesNotWaitForTheCache() {
    String uses = "mkfifo gate; for i in $(seq 9); do nova-kms kv get key 2>&1 3>&1 | cat; done";
    launcher.run("bash -ec '{ " + uses + "; echo > gate; } 20>&1' | cat").ok();

    assertThat(callsWith("AOTMode=create")).isEqualTo(1);
  }

  @Test
  void trainingGetsNoArgumentOrVariableOfTheUser() {
    launcher.with("KMS_OWNER_PASSWORD", "hidden").run(NINE_USES).ok();

    assertThat(directory.resolve("environment")).content().doesNotContain("hidden", "HOME");
    assertThat(callsWith("AOTMode.*kv get")).isZero();
  }

  @Test
  void failedCacheIsNeitherUsedNorRepeatedSoon() {
    launcher.run("touch crash;" + NINE_USES + ";" + NINE_USES).ok();

    assertThat(callsWith("AOTMode=create")).isEqualTo(1);
    assertThat(callsWith("AOTCache.*-jar")).isZero();
    assertThat(launcher.run("nova-kms --prepare").status()).isEqualTo(2);
    assertThat(launcher.run("ls lib").ok()).isEqualTo("nova-kms-command.jar");
  }

  @Test
  void preparedCacheServesTheFirstUseUntilTheJarChanges() {
    launcher.run("nova-kms --prepare; (unset HOME; nova-kms kv get key)").ok();
    assertThat(callsWith("AOTCache.*-jar")).isEqualTo(1);

    launcher.run("echo new > lib/nova-kms-command.jar; nova-kms kv get key").ok();
    assertThat(callsWith("AOTCache.*-jar")).isEqualTo(1);
  }

  @Test
  void runCreatesNoCache() {
    launcher.run(NINE_USES.replace("kv get key", "run --secret A -- true || :")).ok();

    assertThat(callsWith("-jar")).isEqualTo(9);
    assertThat(callsWith("AOTMode")).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "chown 4711 .cache/nova-kms-classes",
        "chown 4711 .cache",
        "chmod g+w .cache",
        "chmod o+w .cache/nova-kms-classes"
      })
  void cacheThatAnotherUserCanReplaceIsNotUsed(String change) {
    assumeTrue(isRoot() || change.startsWith("chmod"), "only root can give files away");
    launcher.run(NINE_USES + ";" + change + "; nova-kms kv get key").ok();

    assertThat(callsWith("AOTCache.*-jar")).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"other", "other/.cache"})
  void nothingIsCreatedInTheHomeOfAnotherUser(String existing) {
    assumeTrue(isRoot(), "only root can give files away");
    launcher.run("mkdir -p " + existing + "; chown 4711 other").ok();
    launcher.run("HOME=$PWD/other nova-kms kv get key").ok();

    assertThat(directory.resolve(existing)).isEmptyDirectory();
  }

  @Test
  void commandWorksWithoutACacheOrWithTheUsersOptions() {
    launcher.run("HOME=/proc/none nova-kms kv get key; (unset HOME; nova-kms kv get key)").ok();
    launcher.run("nova-kms --prepare; NOVA_KMS_JAVA_OPTIONS=-Xmx1g nova-kms kv get key").ok();

    assertThat(callsWith("-jar")).isEqualTo(3);
    assertThat(callsWith("AOTCache.*-jar")).isZero();
  }

  @Test
  void onlyFilesGetTheOptimizingCompiler() {
    launcher.run("nova-kms sign key --file f; nova-kms sign key --file=f").ok();
    assertThat(callsWith("TieredStopAtLevel=1")).isZero();

    launcher.run("nova-kms sign key --message m").ok();
    assertThat(callsWith("TieredStopAtLevel=1")).isEqualTo(1);
  }

  private static boolean isRoot() {
    return System.getProperty("user.name").equals("root");
  }

  private int callsWith(String pattern) {
    return Integer.parseInt(launcher.run("grep -c -e '" + pattern + "' calls || true").ok());
  }
}
