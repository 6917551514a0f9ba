package io.novakms.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.acceptance.Launcher.Result;
import io.novakms.acceptance.Launcher.Running;
import io.novakms.cli.DevApps;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.model.SecretName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code nova-kms run} as a process, through the packaged launcher and the runnable jar. */
@Tag("ci")
@EnabledOnOs(OS.LINUX)
class RunCommandIT {
  private static final String SCRIPT = "nova-kms";
  private static final String JAR = "java -XX:TieredStopAtLevel=1 -jar $JAR";
  private static final String VALUE = "\ufeffcaf\u00e9 \ud83d\udd11\ufffd \\0101 %s $x '\"\r\n\n";
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  /** Leaves the build's terminal, and the signals that a build in the background ignores. */
  private static final String EXEC = "exec setsid env --default-signal ";

  private static final String REPORT_SIGNALS =
      """
      for name in HUP INT USR1 USR2; do trap "echo $name" $name; done
      trap 'echo TERM; exit 9' TERM
      echo $PPID > parent
      sleep 300 &
      echo ready
      while kill -0 $!; do wait; done
      """;

  @AutoClose private static final DevCluster CLUSTER = new DevSetup().start();
  private static Path jar;

  @TempDir private Path directory;
  private Launcher launcher;

  @BeforeAll
  static void prepare(@TempDir Path installation) throws IOException {
    jar = CommandJar.write(installation);
    DevApps.app(CLUSTER, 0).put(new SecretName("KEY").key(), VALUE.getBytes(UTF_8), 0);
  }

  @BeforeEach
  void setEnvironment() throws IOException {
    launcher = new Launcher(directory).with("JAR", jar);
    launcher.with("LC_ALL", "C");
    CLUSTER
        .description()
        .path("env")
        .forEachEntry((name, text) -> launcher.with(name, text.asString()));
    Files.writeString(directory.resolve("report"), REPORT_SIGNALS);
  }

  @ParameterizedTest
  @ValueSource(strings = {SCRIPT, JAR})
  void valueInputLocaleAndStatusPassUnchanged(String command) {
    Result result =
        launcher.run(
            "printf input | "
                + command
                + " run --secret KEY -- sh -c 'cat; printf \"|%s\" \"$LC_ALL\" \"$KEY\"; exit 7'");

    assertThat(result.out()).as(result.err()).isEqualTo("input|C|" + VALUE);
    assertThat(result.status()).isEqualTo(7);
  }

  @Test
  void anotherDefaultEncodingNeverChangesAValue() {
    launcher.with("NOVA_KMS_JAVA_OPTIONS", "-Dfile.encoding=ISO-8859-1");

    assertThat(launcher.run(SCRIPT + " run --secret KEY -- printenv KEY").out())
        .isEqualTo(VALUE + "\n");
  }

  @Test
  void programGetsEachSignalOnceDecidesTheStatusAndLeavesNoProcess() {
    try (Running run = launcher.start(EXEC + JAR + " run --secret KEY -- sh report")) {
      awaitLine(run, "ready");
      List<ProcessHandle> started = run.process().descendants().toList();
      assertThat(started).noneMatch(one -> one.info().commandLine().orElse("").contains("0101 %s"));

      for (String signal : List.of("HUP", "USR1", "USR2", "INT", "TERM")) {
        launcher.run("kill -s " + signal + " " + run.process().pid()).ok();
        awaitLine(run, signal);
      }

      assertThat(run.await().status()).isEqualTo(9);
      assertThat(run.out().lines()).containsExactly("ready", "HUP", "USR1", "USR2", "INT", "TERM");
      // A process that has ended has no command, even if nobody has collected its status.
      await()
          .atMost(PATIENCE)
          .until(() -> started.stream().allMatch(one -> one.info().command().isEmpty()));
    }
  }

  @Test
  void controlCAtATerminalReachesTheProgramOnce() {
    String atTerminal =
        "script -qec 'exec env LC_ALL=C.UTF-8 "
            + JAR
            + " run --secret KEY -- sh report < /dev/null'";
    try (Running run =
        launcher.start("mkfifo keys; " + EXEC + atTerminal + " /dev/null 0<> keys")) {
      awaitLine(run, "ready");

      launcher.run("printf '\\003' > keys").ok();
      awaitLine(run, "INT");
      launcher.run("kill -s USR1 $(cat parent)").ok();
      awaitLine(run, "USR1");
      launcher.run("kill $(cat parent)").ok();

      assertThat(run.await().status()).isEqualTo(9);
      assertThat(run.out()).containsOnlyOnce("INT");
    }
  }

  private static void awaitLine(Running run, String text) {
    await().atMost(PATIENCE).until(() -> run.out().contains(text) || !run.process().isAlive());
    assertThat(run.out()).as(() -> run.await().err()).contains(text);
  }
}
