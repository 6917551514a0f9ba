package io.novakms.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.acceptance.Launcher.Result;
import io.novakms.acceptance.Launcher.Running;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The packaged command at a pseudo-terminal, which {@code script} provides, and without one. */
@Tag("ci")
@EnabledOnOs(OS.LINUX)
class PromptIT {
  private static final String MARK_PASTES = "\033[?2004h";
  private static final String STOP_MARKING = "\033[?2004l";

  /** Has a line that the terminal's own line editing would cut. */
  private static final String PEM = "BEGIN\n" + "s3cr3t".repeat(1_000) + "\ncaf\u00e9\nEND\n";

  @AutoClose private static final DevCluster CLUSTER = new DevSetup().start();

  @TempDir private Path directory;
  private Launcher launcher;
  @AutoClose private Running terminal;
  @AutoClose private RandomAccessFile keyboard;

  @BeforeEach
  void setEnvironment() {
    launcher = new Launcher(directory).with("TERM", "xterm").with("LC_ALL", "C.UTF-8");
    CLUSTER
        .description()
        .path("env")
        .forEachEntry((name, text) -> launcher.with(name, text.asString()));
  }

  @Test
  void markedPasteIsStoredWholeWhileAllOutputIsRedirected() throws IOException {
    start("nova-kms secret set pem --app 2 --json > out 2> err");
    answer(MARK_PASTES + "Value of pem: ", "\033[200~" + PEM + "\033[201~\n");

    assertEndsCleanly(0);
    assertThat(directory.resolve("out")).content().startsWith("{");
    assertThat(directory.resolve("err")).isEmptyFile();
    assertThat(launcher.run("nova-kms kv get nova-kms/secrets/pem").out()).isEqualTo(PEM);
  }

  @Test
  void unmarkedPasteIsRefusedAndWorksAsAFile() throws IOException {
    start("TERM=dumb nova-kms kv put key; nova-kms kv put key --if-absent --file -");
    answer("Value: ", PEM);
    answer("Ctrl-D: ", PEM + "\004");

    assertEndsCleanly(0);
    assertThat(terminal.out()).contains("several lines").doesNotContain(MARK_PASTES + "Value");
    assertThat(launcher.run("nova-kms kv get key").out()).isEqualTo(PEM);
  }

  /** JLine runs {@code stty} if it can't load its native library. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void secondPromptGetsEveryKey(boolean isNative) throws IOException {
    launcher.with("NOVA_KMS_JAVA_OPTIONS", "-Dorg.jline.terminal.jni=" + isNative);
    start("nova-kms custodian new-key anna anna.pem > line");
    answer("new key file: ", "a long s3cr3t password\n");
    answer("Repeat the password: ", "a long s3cr3t password\n");

    assertEndsCleanly(0);
    assertThat(directory.resolve("line")).content().contains("anna");
  }

  @Test
  void controlCRestoresTheTerminal() throws IOException {
    start("nova-kms kv put interrupted");
    answer("Value: ", "s3cr3t\003");

    assertEndsCleanly(130);
  }

  /** Without JLine's native library, other programs tell whether a stream is a terminal. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void backgroundJobThatAsksNothingIsNotStopped(boolean isNative) throws IOException {
    launcher.with("NOVA_KMS_JAVA_OPTIONS", "-Dorg.jline.terminal.jni=" + isNative);
    start(
        "bash -mc 'nova-kms node backup --download - --node %s > out 2> err & wait $!'"
            .formatted(CLUSTER.url()));
    answer("status ", "ls\n");

    assertThat(terminal.await().out()).contains("status 0.");
    assertThat(directory.resolve("out")).isNotEmptyFile();
  }

  @Test
  void closedStandardInputIsNotSigned() {
    Result result = launcher.run("nova-kms sign release --algorithm p384 --file - <&-");

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains("Standard input is closed");
  }

  /** Runs {@code commands}, and then reads a line, as the user's shell would. */
  private void start(String commands) throws IOException {
    Files.writeString(
        directory.resolve("session"),
        """
        trap : INT
        stty -g > before
        %s
        status=$?
        stty -g > after
        echo "status $status."
        head -n 1 > next
        """
            .formatted(commands));
    launcher.run("mkfifo keys").ok();
    keyboard = new RandomAccessFile(directory.resolve("keys").toFile(), "rw");
    terminal =
        launcher.start(
            "exec setsid env --default-signal script -qec 'exec sh session' /dev/null < keys");
  }

  private void answer(String prompt, String keys) throws IOException {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(terminal.out()).contains(prompt));
    keyboard.write(keys.replace('\n', '\r').getBytes(UTF_8));
  }

  private void assertEndsCleanly(int status) throws IOException {
    answer("status ", "ls\n");
    String screen = terminal.await().out();

    assertThat(screen).contains("status " + status + ".").doesNotContain("s3cr3t");
    assertThat(screen.lastIndexOf(STOP_MARKING)).isGreaterThan(screen.lastIndexOf(MARK_PASTES));
    assertThat(directory.resolve("next")).hasContent("ls");
    assertThat(directory.resolve("after")).hasSameTextualContentAs(directory.resolve("before"));
  }
}
