package io.novakms.cli.audit;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.audit.AuditLog;
import io.novakms.cli.DevApps;
import io.novakms.cli.TestShell;
import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.Sha256;
import io.novakms.dev.DevApp;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.model.Wallet;
import io.novakms.testing.LogLines;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads prepared logs of release 1.7.0 and older. {@code AuditContract} reads those of the real
 * servers.
 */
class AuditCommandTest {
  private static final String MICRO = "2027-01-01T03:00:00.123+0000 INFO    [io.novakms.audit] ";
  private static final String PAYARA =
      "[2027-01-01T03:00:00.123+0000] [Payara 6] [INFO] [] [io.novakms.audit]"
          + " [tid: _ThreadID=7 _ThreadName=audit] [timeMillis: 1] [levelValue: 800] ";
  private static final Instant START = Instant.parse("2027-01-01T03:00:00Z");

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "%s",
        "INFO %s",
        MICRO + "%s",
        PAYARA + "%s",
        PAYARA + "[[\r\n  %s]]\n",
        "\033[0m03:00:00,123 INFO  [io.novakms.audit] (nova-kms-audit) %s",
        "2027-01-01 03:00:00,123 INFO  [io.novakms.audit] (nova-kms-audit) %s",
        "Jan 01 03:00:00 kms-1 nova-kms[71]: " + MICRO + "%s",
        "2027-01-01T03:00:00.123456789Z " + MICRO + "%s",
        " INFO  enclave         > " + MICRO + "%s",
        "2027-01-01T03:00:00.123+0100 INFORMATION [io.novakms.audit] %s",
        "2027-01-01T03:00:00.123+0900 \u60c5\u5831      [io.novakms.audit] %s",
        "2027-01-01T03:00:00.123456789Z stderr F " + MICRO + "%s",
        "[pod/nova-kms-0/nova-kms] " + MICRO + "%s",
        "[pod/nova-kms-0/nova-kms] 2027-01-01T03:00:00.123456789Z " + MICRO + "%s",
        "node-1  | " + MICRO + "%s",
        "Jan 01 03:00:00.123456 nova-kms[71]: " + MICRO + "%s",
        "janv. 01 03:00:00 kms-1 nova-kms[71]: " + MICRO + "%s",
        "Fri 2027-01-01 03:00:00 UTC kms-1 nova-kms.service[71]: " + MICRO + "%s",
        "2027-01-01T03:00:00+00:00 kms-1 nova-kms[71]: " + MICRO + "%s",
        "1798772400.123456 kms-1 nova-kms[71]: " + MICRO + "%s",
        "[  812.123456] kms-1 nova-kms[71]: " + MICRO + "%s",
        "[  812.123456 <    0.000100 >] kms-1 nova-kms[71]: " + MICRO + "%s",
        "    MESSAGE=" + MICRO + "%s",
        "2027-01-01T04:00:00.123456+01:00 kms-1 nova-kms: " + MICRO + "%s",
        "2027-01-01T04:00:00.123456+01:00 kms-1 cron[7]: ran\n"
            + "2027-01-01T04:00:00.123456+01:00 kms-1 audit %s",
        "Jan  1 03:00:00 kms-1 nova-kms: %s",
        "Jan  1 03:00:00 kms-1 sh[7]: #033[0m03:00:00,123 INFO  [io.novakms.audit] (audit) %s",
        "[pod/nova-kms-0/tail] %s"
      })
  void printsEventsWithoutTheirPrefix(String format) {
    String log =
        format.replace("%s", event(1, 0).strip())
            + "\n"
            + format.replace("%s", event(2, 0).strip());

    assertThat(audit(log).ok().out()).isEqualTo(events("1 2"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "\n",
        MICRO,
        "\r" + MICRO,
        "x[1]: " + MICRO,
        "| " + MICRO,
        "\u2028" + MICRO,
        "\njava.io.IOException: " + MICRO,
        PAYARA + "[[\n  "
      })
  void eventThatAnotherMessageQuotesIsNotPrinted(String before) {
    String quoting = MICRO.replace("audit", "http") + "bad name " + before + event(2, 0);

    Result result = audit(MICRO + event(1, 0) + quoting);

    assertThat(result.out()).isEqualTo(event(1, 0));
    assertThat(result.status()).isEqualTo(1);
  }

  /** A bar marks a restart, which takes a minute. */
  @ParameterizedTest
  @ValueSource(
      strings = {"1 3 2", "4 1 3 2", "1 2|1 2", "1 2|2 1 3", "50 51", "51 50", "50 51|1 2"})
  void reorderingRestartsAndARotatedStartAreNotGaps(String numbers) {
    assertThat(audit(events(numbers)).ok().out()).isEqualTo(events(numbers));
  }

  @ParameterizedTest
  @CsvSource({
    "1 4, 2 to 3",
    "1 3|1 2 3, 2 to 2",
    "1 2 3|2 3, 1 to 1",
    "50 52, 51 to 51",
    "52 50, 51 to 51",
    "50|3, 1 to 2"
  })
  void gapFailsButAllEventsArePrinted(String numbers, String missing) {
    Result result = audit(events(numbers));

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.err()).contains("seq " + missing + " is missing");
    assertThat(result.out()).isEqualTo(events(numbers));
    assertThat(audit(events(numbers), "--app=9").status()).isEqualTo(1);
  }

  @Test
  void failsIfTheRequestedTimeWasRotatedAway() {
    assertThat(audit(events("50"), "--since=2027-01-01").status()).isEqualTo(1);
    assertThat(audit(events("1"), "--since=2027-01-01").err()).contains("nothing proves");
    audit(events("50|51"), "--since=" + START.plusMillis(1)).ok();
  }

  @Test
  void readsRotatedFilesAsOneLogHoweverTheyWereSaved() throws IOException {
    Path oldest = directory.resolve("audit.log.10.gz");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(oldest))) {
      out.write(("\ufeff" + events("1 3")).getBytes(UTF_8));
    }
    Path middle =
        Files.writeString(
            directory.resolve("audit.log.2"), events("2 4").replace("\n", "\r\n"), UTF_16);
    Path newest =
        Files.writeString(directory.resolve("audit.log.0"), "\0".repeat(100_000) + events("5"));
    Path lock = Files.createFile(directory.resolve("audit.log.0.lck"));

    assertThat(audit(events("1"), newest, lock, oldest, middle).ok().out())
        .isEqualTo(events("1 1 3 2 4 5"));
    assertThat(audit(events("1"), newest, oldest).err()).contains("seq 4 to 4 is missing");
  }

  @Test
  void refusesUtf16WithoutAMarkInsteadOfSkippingEveryLine() throws IOException {
    Path file = Files.writeString(directory.resolve("audit.log"), events("1"), UTF_16LE);

    Result result = audit("", file);

    assertThat(result.err()).contains("is UTF-16 without a byte order mark");
    assertThat(result.status()).isNotZero();
  }

  @Test
  void datedFilesOfTwoNodesAreJoinedByTheirNumbers() throws IOException {
    Path[] files = {
      Files.writeString(directory.resolve("a.log"), events("||||5|6")),
      Files.writeString(directory.resolve("a.log-20261231"), events("||3|4")),
      Files.writeString(directory.resolve("a.log-20261230"), events("1|2")),
      Files.writeString(directory.resolve("b.log"), events("|||||3")),
      Files.writeString(directory.resolve("b.log-20261230"), events("1||||2"))
    };

    Result all =
        audit("", files[0], files[1], files[2], files[3], files[4], "--since=2027-01-01T03:01Z");

    assertThat(all.ok().err()).hasLineCount(2).contains("judged only roughly");
    assertThat(audit("", files[0], files[2]).err()).contains("seq 3 to 4 is missing");
  }

  @ParameterizedTest
  @CsvSource({"1||2, |7|8", "1|2, |||1|2"})
  void fileThatCannotContinueAnotherIsReportedSeparately(String first, String second)
      throws IOException {
    Path earlier = Files.writeString(directory.resolve("a.log"), events(first));
    Path later = Files.writeString(directory.resolve("b.log"), events(second));

    assertThat(audit("", earlier, later).ok().err()).hasLineCount(2);
  }

  @Test
  void fileWithoutEventsOrWithATornOneFails() throws IOException {
    Result result = audit(events("1"), Files.writeString(directory.resolve("server.log"), "ready"));

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.err()).contains("server.log: it has no audit events");
    assertThat(audit(events("1") + events("2").substring(0, 40)).err()).contains("skipped line 2");
    assertThat(audit(events("1"), directory.resolve("absent")).status()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2027-01-01T04:01:00.000+0100",
        "2027-01-01 04:01:00 +0100",
        "2027-01-01 03:01 UTC",
        "Fri 2027-01-01 03:01:00 UTC",
        "2027-01-01 04:01:00 +0100 CET",
        "2027-01-01T02:01:00,0-01"
      })
  void readsATimeWithItsZoneInOptionsAndInEvents(String time) {
    String second = event(2, 1).replace("2027-01-01T03:01:00Z", time);
    String log = event(1, 0) + second + event(3, 2);

    assertThat(audit(log, "--since", time, "--until=2027-01-01T03:01:01Z").ok().out())
        .isEqualTo(second);
  }

  @Test
  void readsEventsThatAShipperHasRewrittenButNotInAServersMessage() {
    String shipped =
        "{\"event\": \"derive\", \"path\": \"\u00fc\u009b\", \"seq\": 2, \"time\": \""
            + START
            + "\"}\n";

    assertThat(audit(event(1, 0) + shipped, "--name=\u00fc\u009b").ok().out()).matches("[ -~]+\n");
    String message = "[pod/a/b] " + MICRO.replace("audit", "http") + "bad name\n";
    assertThat(audit(MICRO + event(1, 0) + message + shipped).ok().out()).isEqualTo(event(1, 0));
  }

  @Test
  void nameFindsItsRestoredCopies() {
    String copy = "nova-kms/restored/monday/nova-kms/secrets/token";
    String plain = with(1, "key", copy);
    String hashed = with(2, "key_sha256", Sha256.hexOf(copy.getBytes(UTF_8)));
    String log =
        plain
            + hashed
            + with(3, "key", "nova-kms/restored/monday/other/token")
            + with(4, "detail", "app 2: 2 of 2 values copied to nova-kms/restored/monday/");

    Result found = audit(log, "--name=token").ok();

    assertThat(found.out()).isEqualTo(plain);
    assertThat(found.err()).contains("add --restored-as monday");
    assertThat(audit(log, "--name=token", "--restored-as=monday").ok().out())
        .isEqualTo(plain + hashed);
  }

  @Test
  void selectsByTime() {
    String log = events("1|2|3");

    assertThat(audit(log, "--since=2027-01-01 04:01+0100", "--until=2027-01-01T03:02Z").ok().out())
        .isEqualTo(event(2, 1));
    assertThat(audit(log, "--since=2027-01-01T03:01").err()).contains("with its zone");
    assertThat(audit(log, "--since=2027-01-01", "--until=2027-01-01").status()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "sha256"})
  void selectsANodesEventsByAppWalletAndShortenedOrHashedName(String names) {
    // The log cuts this name within a surrogate pair.
    String name = "x" + "🔑".repeat(200);
    DevSetup options = new DevSetup().withApps(2).withSetting("KMS_AUDIT_NAMES", names);
    try (LogLines lines = new LogLines(AuditLog.LOGGER);
        DevCluster cluster = options.start()) {
      for (DevApp app : cluster.apps()) {
        TestShell shell =
            DevApps.ownerShell(cluster).with("NOVA_KMS_APP_KEYS", app.files().directory());
        shell.run("derive", name).ok();
        shell.run("kv", "get", name);
        shell.run("derive", "x").ok();
        shell.run("kv", "get", "nova-kms/secrets/openai.key");
        shell.run("derive", "\n" + MICRO + event(1, 0)).ok();
      }
      String log = String.join("\n", lines.lines());
      Wallet wallet = cluster.apps().get(0).keys().walletKey().wallet();

      assertThat(audit(log).ok().out()).hasLineCount(lines.lines().size());
      assertThat(audit(log, "--name", name).ok().out()).hasLineCount(4);
      assertThat(audit(log, "--name=openai.key").ok().out()).hasLineCount(2);
      assertThat(audit(log, "--name=x", "--app=3").ok().out())
          .hasLineCount(1)
          .doesNotContain(wallet.address());
      assertThat(audit(log, "--name=x", "--wallet", wallet).ok().out())
          .hasLineCount(1)
          .contains(wallet.address());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"9f0c", " 9f0c ", "[request 9f0c]"})
  void selectsTheEventsOfOneRequest(String typed) {
    String wanted = with(2, "request", "9f0c");
    String log = event(1, 0) + wanted + with(3, "request", "9f0c1");

    assertThat(audit(log, "--request", typed).ok().out()).isEqualTo(wanted);
  }

  private static Result audit(String log, Object... options) {
    return new TestShell()
        .piping(log)
        .run(Stream.concat(Stream.of("audit", "-"), Stream.of(options)).toArray());
  }

  private static String with(int seq, String field, String value) {
    return event(seq, 0).replace("}", ",\"" + field + "\":\"" + value + "\"}");
  }

  private static String events(String numbers) {
    StringBuilder log = new StringBuilder();
    String[] minutes = numbers.split("\\|");
    for (int minute = 0; minute < minutes.length; minute++) {
      for (String seq : minutes[minute].split(" ")) {
        log.append(seq.isEmpty() ? "" : event(Integer.parseInt(seq), minute));
      }
    }
    return log.toString();
  }

  private static String event(int seq, int minute) {
    return "{\"time\":\""
        + START.plusSeconds(60L * minute)
        + "\",\"seq\":"
        + seq
        + ",\"event\":\"derive\"}\n";
  }
}
