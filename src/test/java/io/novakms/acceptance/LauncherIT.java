package io.novakms.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.acceptance.Launcher.Result;
import io.novakms.cli.DevApps;
import io.novakms.cli.TestShell;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.diagnostics.BuildVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The packaged command under cron, in containers, on full disks and with users' Java options. */
@Tag("ci")
@EnabledOnOs(OS.LINUX)
class LauncherIT {
  private static final String SCRIPT = "nova-kms";
  private static final String JAR = "java -XX:TieredStopAtLevel=1 -jar $JAR";

  @TempDir private static Path installation;
  private static DevCluster cluster;
  private static Path jar;

  /** Runs commands in this process, where no locale is involved. */
  private final TestShell reference = new TestShell();

  @TempDir private Path directory;
  private Launcher launcher;

  @BeforeAll
  static void start() throws IOException {
    cluster = new DevSetup().start();
    jar = CommandJar.write(installation);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void setEnvironment() {
    launcher = new Launcher(directory).with("JAR", jar).with("LC_ALL", "C");
    cluster
        .description()
        .path("env")
        .forEachEntry(
            (name, value) -> {
              launcher.with(name, value.asString());
              reference.with(name, value.asString());
            });
  }

  @ParameterizedTest
  @ValueSource(strings = {SCRIPT, JAR})
  void argumentsVariablesAndFileNamesAreUtf8InTheCLocale(String command) {
    String message = "pay 5 \u20ac \\0101 %s\n";

    String signed =
        launcher
            .run(
                """
                mkdir b\u00fcro; cd b\u00fcro
                cp -R "$NOVA_KMS_APP_KEYS" cl\u00e9s
                cp "$NOVA_KMS_SETTINGS" r\u00e9glages
                export NOVA_KMS_APP_KEYS=cl\u00e9s
                %s sign caf\u00e9 --message '%s' --settings r\u00e9glages
                """
                    .formatted(command, message))
            .ok();

    assertThat(signed)
        .isEqualTo(reference.run("sign", "caf\u00e9", "--message", message).ok().out().strip());
  }

  @Test
  void outputIsUtf8IfTheLocaleIsNotInstalled() {
    reference.piping("1").run("kv", "put", "caf\u00e8").ok();

    assertThat(launcher.run("LC_ALL= LANG=xx_XX.UTF-8 nova-kms kv list --prefix caf\u00e8").ok())
        .contains("caf\u00e8");
  }

  @Test
  void jarStillReadsAPipeOfTheShell() {
    String script =
        "cat $NOVA_KMS_SETTINGS | " + JAR + " derive a --settings=/dev/fd/7 7<&0 < /dev/null";

    assertThat(launcher.run(script).ok())
        .isEqualTo(reference.run("derive", "a").ok().out().strip());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        SCRIPT + " derive \"$LATIN\"",
        JAR + " derive \"$LATIN\"",
        "KMS_CUSTODIAN_PASSWORD=long-enough-$LATIN nova-kms custodian new-key anna anna.pem"
      })
  void bytesThatAreNotUtf8AreRefused(String line) {
    Result result = launcher.run("LATIN=$(printf 'caf\\351')\n" + line);

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.out()).isEmpty();
    assertThat(result.err()).contains("is not valid UTF-8");
  }

  @Test
  void keyThatAnEarlierReleaseDerivedFromLostBytesCanStillBeNamed() {
    String lost = "caf\ufffd\ufffd";

    assertThat(launcher.run("nova-kms derive " + lost).ok())
        .isEqualTo(reference.run("derive", lost).ok().out().strip());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "nova-kms derive db",
        "nova-kms derive db --json",
        "nova-kms kv get full",
        "nova-kms custodian new-key anna anna.pem",
        "nova-kms dev --port 0"
      })
  void outputThatCannotBeWrittenIsAFailure(String line) {
    reference.piping("value").run("kv", "put", "full").ok();
    launcher.with("KMS_CUSTODIAN_PASSWORD", "correct horse battery");

    Result result = launcher.run(line + " > /dev/full");

    assertThat(result.status()).as(result.err()).isEqualTo(74);
    assertThat(result.err()).contains("Standard output can't be written");
  }

  @Test
  void closedPipeIsAFailureIfTheOutputIsTheProduct() throws IOException {
    // More than a pipe's buffer, so the write fails whenever the reader leaves.
    reference.piping("x".repeat(200_000)).run("kv", "put", "large").ok();

    Result result = launcher.run("{ nova-kms kv get large || echo $? > status; } | head -c 1");

    assertThat(result.ok()).isEqualTo("x");
    assertThat(result.err()).contains("reader left early");
    assertThat(Files.readString(directory.resolve("status"), UTF_8)).isEqualTo("74\n");
  }

  @Test
  void closedPipeStaysQuietForAReportInAnyLanguage() throws IOException {
    launcher.with("LC_ALL", "C.UTF-8").with("LANGUAGE", "de");

    Result result = launcher.run("{ nova-kms kv get --help; echo $? > status; } | true");

    assertThat(result.err()).isEmpty();
    assertThat(Files.readString(directory.resolve("status"), UTF_8)).isEqualTo("0\n");
  }

  @Test
  void pipedBackupCountsOnlyIfItsReaderTookEveryByte() throws IOException {
    // This backup fits into a pipe's buffer, so no write of it has to wait for the reader.
    try (DevCluster small = new DevSetup().start()) {
      DevApps.app(small, 0).put("key", new byte[3_000], 0);
      launcher.with("NOVA_KMS_KEY_FILE", small.description().at("/owner/key_file").asString());
      String backup =
          "set +e; { nova-kms node backup --download - --unregistered --node "
              + small.url()
              + "; echo $? >> status; } | ";

      launcher.run(backup + "head -c 1000 > part");
      launcher.run(backup + "cat > whole");

      assertThat(Files.readAllLines(directory.resolve("status"))).containsExactly("74", "0");
      DevApps.ownerShell(small)
          .run(
              "node",
              "restore",
              "--dry-run",
              "--upload",
              directory.resolve("whole"),
              "--node",
              small.url())
          .ok();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "NOVA_KMS_JAVA_OPTIONS"})
  void collectorOfTheUserWins(String variable) {
    launcher.with(variable, "-Xlog:gc:file=gc.log -XX:+UseG1GC");

    assertThat(launcher.run("nova-kms --version; cat gc.log").ok())
        .contains("Using G1", "nova-kms " + BuildVersion.VERSION);
  }

  @ParameterizedTest
  @CsvSource({
    "JAVA_TOOL_OPTIONS, -XX:+PrintGCDetails",
    "JDK_JAVA_OPTIONS, -verbose:gc",
    "NOVA_KMS_JAVA_OPTIONS, -Xlog:gc"
  })
  void logOfJavaStaysOutOfTheResult(String variable, String options) {
    launcher.with(variable, options);

    assertThat(launcher.run("nova-kms derive db").ok())
        .isEqualTo(reference.run("derive", "db").ok().out().strip());
  }

  @Test
  void warningOfJavaGoesToStandardError() {
    Result result = withLockedCounters("nova-kms derive db");

    assertThat(result.ok()).isEqualTo(reference.run("derive", "db").ok().out().strip());
    assertThat(result.err()).contains("locked by another process");
  }

  @ParameterizedTest
  @ValueSource(strings = {"C", "C.UTF-8"})
  void jarFailsIfAWarningOfJavaPrecedesItsResult(String locale) {
    launcher.with("LC_ALL", locale);

    Result result = withLockedCounters(JAR + " derive db");

    assertThat(result.out()).contains("locked by another process");
    assertThat(result.status()).isEqualTo(74);
    assertThat(result.err()).contains("java -Xlog:disable -Xlog:all=warning:stderr -jar");
    assertThat(
            withLockedCounters("java -Xlog:disable -Xlog:all=warning:stderr -jar $JAR derive db")
                .ok())
        .isEqualTo(reference.run("derive", "db").ok().out().strip());
  }

  /** Locks the file of the command's counters, as a JVM with its id in another container does. */
  private Result withLockedCounters(String command) {
    return launcher.run(
        """
        counters=/tmp/hsperfdata_$(id -un)
        [ -d "$counters" ] || mkdir -m 755 "$counters"
        export counters
        trap 'rm -f "$counters/$(cat pid)"' EXIT
        sh -c 'echo $$ > pid; exec 9> "$counters/$$"; flock 9; exec %s'
        """
            .formatted(command));
  }

  @Test
  void importStoresAnAmbiguousValueOnlyOnRequest() throws IOException {
    Files.writeString(directory.resolve(".env"), "PLAIN=1\nODD=hunter2#def\n");

    Result strict = launcher.run("nova-kms secret import .env --app 2");
    assertThat(strict.status()).isEqualTo(2);
    assertThat(reference.run("secret", "list", "--app", 2).ok().out()).doesNotContain("PLAIN");

    Result lenient = launcher.run("nova-kms secret import .env --app 2 --no-strict");
    assertThat(List.of(strict.err(), lenient.err()))
        .allSatisfy(
            err -> assertThat(err).contains("Line 2", "single quotes").doesNotContain("hunter2"));
    assertThat(reference.run("kv", "get", "nova-kms/secrets/ODD").ok().out())
        .isEqualTo("hunter2#def");
  }

  @Test
  void backupGoesToStandardOutputAndRestoreOfALocalFileSuggestsUpload() {
    launcher.with("NODE", cluster.url());

    launcher.run("nova-kms node backup --download - --node $NODE > kms.backup").ok();

    assertThat(directory.resolve("-")).doesNotExist();
    assertThat(launcher.run("nova-kms node restore kms.backup --node $NODE").err())
        .contains("use --upload FILE");
    assertThat(launcher.run("nova-kms node restore --upload kms.backup --node $NODE").ok())
        .startsWith("Restored");
  }

  @Test
  void providerWhoseNameDoesNotResolveIsReportedAsSuch() throws IOException {
    // With this file, Java asks no name server.
    Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n");
    launcher.with("NOVA_KMS_JAVA_OPTIONS", "-Djdk.net.hosts.file=hosts");

    assertThat(launcher.run("nova-kms registry list --rpc http://rpc.invalid").err())
        .contains("its host name does not resolve");
  }

  @Test
  void registeredNodeIsCalledRegistered() {
    assertThat(launcher.run("nova-kms registry register --node " + cluster.url()).err())
        .contains("is instance 1 already")
        .doesNotContain("does not prove");
  }

  @Test
  void jarLeavesNothingInTheTemporaryDirectory() throws IOException {
    Path temporary = Files.createDirectory(directory.resolve("tmp"));

    launcher.run("java -Djava.io.tmpdir=tmp -jar $JAR --version").ok();

    try (Stream<Path> left = Files.list(temporary)) {
      assertThat(left).isEmpty();
    }
  }
}
