package io.novakms.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.DevApps;
import io.novakms.cli.Main;
import io.novakms.cli.TestShell;
import io.novakms.cli.TestShell.Result;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.testing.Unprivileged;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.StringNode;

/** Judges logs whose events name their node and run. One event follows another each minute. */
class CompletenessTest {
  private static final String MICRO = "2027-01-01T03:00:00.123+0000 INFO    [io.novakms.audit] ";
  private static final String MESSAGE = "2027-01-01T03:00:00.123+0000 WARNING [io.novakms.http] ";
  private static final String KUBELET = "2027-01-01T03:00:00.123456789Z ";
  private static final Instant START = Instant.parse("2027-01-01T03:00:00Z");

  /** A run that stops, one that is killed, a short one that is killed, and one that is going on. */
  private final List<String> history = new ArrayList<>();

  @TempDir private Path directory;

  CompletenessTest() {
    addRun("a", end("none"), 4, true);
    addRun("b", link("a", 4) + end("stopped"), 4, false);
    addRun("c", link("b", 4) + end("killed"), 1, false);
    addRun("d", link("c", 1) + end("killed"), 3, false);
  }

  @Test
  void completeLogSaysWhatItCoversAndHowItsRunsEnded() {
    assertThat(audit(history).ok().err().strip())
        .isEqualTo(
            "Node 0x01: 12 events in 4 runs from 2027-01-01T03:00:00Z to 2027-01-01T03:11:00Z;"
                + " no gap; 2 runs ended without a stop, most recently after 2027-01-01T03:08:00Z;"
                + " the last run is still going, or its end is unknown");
    assertThat(audit(history.subList(0, 4)).ok().err()).contains("the last run stopped in order");
  }

  @Test
  void removingAnyStretchBetweenTheFirstAndTheLastEventFails() {
    for (int from = 1; from < history.size() - 1; from++) {
      for (int to = from + 1; to < history.size(); to++) {
        Result result = audit(without(from, to));

        assertThat(result.status()).as("without %s to %s", from, to).isEqualTo(1);
        assertThat(result.err()).contains("is missing between");
      }
    }
  }

  @Test
  void logThatWasRotatedAtAnyPointFailsOnlyIfEarlierEventsAreRequested() {
    for (int from = 1; from < history.size() - 1; from++) {
      List<String> rest = without(0, from);

      assertThat(audit(rest).ok().err()).contains("older events are not in these logs");
      audit(rest, "--since=" + minute(from).plusMillis(1)).ok();
      assertThat(audit(rest, "--since=" + minute(from)).status()).isEqualTo(1);
    }
    audit(history, "--since=2020-01-01").ok();
  }

  @ParameterizedTest
  @CsvSource({"5, 4, 6", "7, 6, 8", "8, 7, 9", "9, 8, 10"})
  void gapFailsOnlyIfItMayLieInTheRequestedTime(int missing, int before, int after) {
    List<String> log = without(missing, missing + 1);

    assertThat(audit(log, "--since=" + minute(after).plusSeconds(1)).ok().err())
        .contains("1 gap outside the requested time");
    audit(log, "--until=" + minute(before)).ok();
    assertThat(audit(log, "--since=" + minute(after)).status()).isEqualTo(1);
    assertThat(audit(log, "--until=" + minute(before).plusSeconds(1)).status()).isEqualTo(1);
  }

  @Test
  void logOfRelease180IsReadCompletelyButProvesOnlyTimesWithinARun() {
    history.replaceAll(event -> event.replaceAll(",\"previous_end\":\"\\w+\"", ""));

    assertThat(audit(history).ok().out().lines()).isEqualTo(history);
    assertThat(audit(history).err()).contains("3 possible gaps").doesNotContain("no gap");
    audit(history, "--since=" + minute(5), "--until=" + minute(7)).ok();
    assertFails(audit(history, "--since=" + minute(5)), "nothing proves that the node was down");
    assertFails(audit(history.subList(0, 4), "--since=2020-01-01"), "did not run before");
  }

  @Test
  void timeOutsideTheLogIsNotCovered() {
    assertFails(audit(history, "--until=" + minute(12)), "no request after " + minute(11));
    assertFails(audit(history, "--since=" + minute(12)), "no request after " + minute(11));
    assertFails(audit(without(0, 5), "--until=" + minute(2)), "events before " + minute(5));
  }

  @Test
  void runFromARestoredDirectoryDoesNotProveTheEndOfTheRunThatItSkips() {
    addRun("e", link("a", 4) + end("stopped"), 1, false);

    assertFails(audit(history, "--since=" + minute(10)), "down between " + minute(11));
  }

  @Test
  void copyFromABusyMemberPassesUpToItsLastEvent() throws IOException {
    Path log = directory.resolve("audit.log");
    try (DevCluster cluster = new DevSetup().withSetting("AUDIT_LOG", log.toString()).start()) {
      TestShell shell =
          DevApps.ownerShell(cluster)
              .with("NOVA_KMS_APP_KEYS", cluster.apps().get(0).files().directory());
      String until = "--until=" + Instant.now();
      shell.run("derive", "before").ok();
      Path copy = Files.copy(directory.resolve("audit.log.0"), directory.resolve("copy"));
      shell.run("derive", "after").ok();

      shell.run("audit", "--all-members", until, copy).ok();
      assertFails(shell.run("audit", "--all-members", copy), "is missing after");
      assertThat(shell.run("audit", "--all-members", directory).ok().err())
          .contains("up to date according to the node");
      Files.writeString(copy, Files.readString(copy).replace("\"run\":\"", "\"run\":\"0"));
      assertFails(shell.run("audit", "--all-members", copy), "a run is missing after");
    }
  }

  @ParameterizedTest
  @CsvSource({"0x01, 4, 1", "0x02, 4, 0", "0x02, 3, 1"})
  void silentMemberIsUnprovenAndAFormerOneNeedsItsStop(String member, int events, long gaps) {
    Coverage coverage = new Coverage(new Period(Instant.MIN, Instant.MAX));
    history
        .subList(0, events)
        .forEach(line -> coverage.add(Event.parse(line).orElseThrow(), "log"));

    assertThat(coverage.reports(new Witnesses(Set.of(member), Set.of(), List.of())))
        .extracting(NodeReport::gaps)
        .containsExactly(gaps);
  }

  @Test
  void gapIsNamedWithTheTimesOfItsNeighbors() {
    assertThat(audit(without(1, 2)).err())
        .contains("seq 2 to 2 is missing between " + minute(0) + " and " + minute(2));
  }

  @Test
  void gapBeforeAStepOfTheClockStillCounts() {
    List<String> log = List.of(event("a", 1, 10, ""), event("a", 3, 12, ""), event("a", 4, 0, ""));

    assertThat(audit(log, "--since=" + minute(5)).status()).isEqualTo(1);
  }

  @Test
  void gapBetweenRunsStillCountsIfTheClockWasSetBack() {
    List<String> log = List.of(event("a", 1, 10, ""), event("b", 1, 0, link("a", 3)));

    assertThat(audit(log, "--since=" + minute(5)).status()).isEqualTo(1);
  }

  @Test
  void shuffledAndOverlappingLogsOfTwoNodesYieldEachEventOnce() {
    List<String> all = new ArrayList<>(history);
    IntStream.rangeClosed(1, 3000)
        .forEach(seq -> all.add(event("e", seq, 0, "").replace("0x01", "0x02")));
    List<String> merged = new ArrayList<>(all);
    merged.addAll(all.subList(2, 2000));
    Collections.shuffle(merged, new Random(1));

    Result result = audit(merged).ok();

    assertThat(result.out().lines().sorted()).isEqualTo(all.stream().sorted().toList());
    assertThat(result.err()).hasLineCount(2);
    merged.removeIf(line -> line.contains("\"seq\":1024,"));
    assertThat(audit(merged).err()).contains("seq 1024 to 1024 is missing");
  }

  @Test
  void nodesDirectoryIsReadOldestFirstWhateverItsFilesAreCalled() throws IOException {
    Files.writeString(directory.resolve("node.env"), "AUDIT_LOG=\"logs/events\"\r\n");
    Path logs = Files.createDirectory(directory.resolve("logs"));
    Files.write(logs.resolve("events.0"), history.subList(8, 12));
    Files.write(logs.resolve("events.1"), history.subList(3, 9));
    Files.write(logs.resolve("events-20261231"), history.subList(0, 3));
    Files.createFile(logs.resolve("events.0.lck"));

    for (Path argument : List.of(directory, logs)) {
      Result result = new TestShell().run("audit", argument, "--since=2020-01-01").ok();

      assertThat(result.out().lines()).isEqualTo(history);
      assertThat(result.err()).hasLineCount(1);
    }
  }

  @Test
  void directoryOfANodeWithoutAuditFilesNamesTheSetting() throws IOException {
    Files.writeString(directory.resolve("node.env"), "IN_ENCLAVE=false\n");

    Result result = new TestShell().run("audit", directory);

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains("does not set AUDIT_LOG");
  }

  @Test
  void otherFilesAndDirectoriesAreNotTakenForAuditFiles() throws IOException {
    Files.writeString(directory.resolve("node.env"), "AUDIT_LOG=audit.log\n");
    Files.createDirectory(directory.resolve("audit.log.old"));

    Result result = new TestShell().run("audit", directory);

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains("has no audit files. Has the node been started?");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void userWhoCannotReadAFileIsToldWhoCan() throws IOException {
    Path file = Files.createFile(directory.resolve("private.log"));
    Files.setPosixFilePermissions(file, Set.of());

    assertThat(Unprivileged.output(Main.class, "audit", file))
        .contains(file + " is private. Run this command as the node's user");
  }

  @ParameterizedTest
  @CsvSource({"BZh9, Unpack it first", "LPKSHHRH, journalctl --file"})
  void binaryFileIsRefusedWithItsRemedy(String start, String remedy) throws IOException {
    Result result = audit(history, Files.writeString(directory.resolve("binary"), start));

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains(remedy);
  }

  @Test
  void gapsAfterTheThirdAreCounted() {
    List<String> log = IntStream.range(0, 6).mapToObj(i -> event("a", 2 * i + 1, i, "")).toList();

    assertThat(audit(log).err()).contains("seq 6 to 6", "2 more gaps").doesNotContain("seq 8");
  }

  @Test
  void numbersThatWouldExhaustTheMemoryAreRefused() {
    List<String> log =
        IntStream.rangeClosed(1, 200_001).mapToObj(i -> event("a", 1024 * i, 0, "")).toList();

    Result result = audit(log, "--name=x");

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains("too many events or runs");
  }

  @Test
  void tornLinesAndFilesWithoutEventsAreOnlyRemarks() throws IOException {
    Path quiet = Files.writeString(directory.resolve("quiet.log"), MESSAGE + "a message\n");
    history.set(8, event("b", 5, 8, "").substring(0, 50) + history.get(8));

    Result result = audit(history, quiet).ok();

    assertThat(result.out()).hasLineCount(12);
    assertThat(result.err()).contains("skipped line 9", "quiet.log: it has no audit events");
    assertThat(audit(List.of(), quiet).status()).isEqualTo(1);
  }

  @Test
  void emptyResultSaysHowManyEventsWereSearched() {
    assertThat(audit(history, "--name=x").ok().err()).contains("No match among 12 events");
  }

  @Test
  void eventsBeforeTheWalletIsKnownBelongToTheirRunsNode() {
    history.set(0, history.get(0).replace("\"node\":\"0x01\",", ""));

    assertThat(audit(history).ok().err()).hasLineCount(1).contains("Node 0x01: 12 events");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"log\":%s,\"stream\":\"stderr\",\"time\":\"2027-01-01T03:00:00Z\"}",
        "{\"_PID\":\"7\",\"MESSAGE\":%s}",
        "\036{\"MESSAGE\":%s}",
        "data: {\"MESSAGE\":%s}\n",
        "{\n\t\"MESSAGE\" : %s,\n\t\"_PID\" : \"7\"\n}"
      })
  void readsJsonOfDockerAndJournalctl(String format) {
    List<String> log =
        Stream.concat(Stream.of(MESSAGE), history.stream().map(event -> MICRO + event))
            .map(line -> format.replace("%s", new StringNode(line + "\n").toString()))
            .toList();

    assertThat(audit(log).ok().out().lines()).isEqualTo(history);
  }

  @Test
  void unknownFormatBesideAKnownOneFails() {
    history.add("{\"msg\":" + new StringNode(event("e", 1, 0, "")) + "}");

    assertThat(audit(history).status()).isEqualTo(1);
  }

  @Test
  void garbledOrReformattedEventFailsEvenAtAnEndOfTheLog() {
    String first = history.get(0);
    for (String changed :
        List.of(
            first.replace("event", "kind"),
            first.replace("}", ",}"),
            first.replace("\"time", "\"at"),
            (first + "\r").repeat(3))) {
      history.set(0, changed);

      assertThat(audit(history).status()).as(changed).isEqualTo(1);
    }
  }

  @Test
  void kubeletsPartialLinesAreJoinedForEachStream() {
    String line = MICRO + history.get(0);
    List<String> log =
        List.of(
            KUBELET + "stderr P " + line.substring(0, 70),
            KUBELET + "stdout F other output",
            KUBELET + "stderr F " + line.substring(70),
            KUBELET + "stderr P " + MESSAGE + "bad name ",
            KUBELET + "stderr F " + MICRO + history.get(1));

    assertThat(audit(log).out().lines()).containsExactly(history.get(0));
  }

  /** A node breaks up an event's start in other messages. These texts would get around that. */
  @Test
  void messageThatImitatesACollectorYieldsNoEvent() {
    String forged = MICRO + history.get(1);
    int cut = MICRO.length() + 3;
    List<String> log =
        List.of(
            MICRO + history.get(0),
            MESSAGE + "bad name",
            "{\"log\":" + new StringNode(forged + "\n") + "}",
            KUBELET + "stderr P " + forged.substring(0, cut),
            KUBELET + "stderr F " + forged.substring(cut));

    assertThat(audit(log).out().lines()).containsExactly(history.get(0));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", KUBELET + "stderr F ", "[pod/kms-0/kms] ", "Jan 01 03:00:00 a b[1]: "})
  void eventOnALaterLineOfAnotherMessageIsNotPrinted(String collector) {
    List<String> log =
        Stream.of(MICRO + history.get(0), MESSAGE + "bad name", history.get(1), history.get(2))
            .map(line -> collector + line)
            .toList();

    Result result = audit(log);

    assertThat(result.out().lines()).containsExactly(history.get(0));
    assertThat(result.status()).isEqualTo(1);
  }

  @Test
  void serversLogAndAuditFilesMayShareAStream() {
    List<String> log = new ArrayList<>(List.of(MESSAGE, history.get(4), MICRO + history.get(0)));
    log.addAll(history.subList(5, 12));
    history.subList(1, 4).forEach(event -> log.add(MICRO + event));
    log.add(MESSAGE);
    log.addAll(history.subList(0, 4));

    assertThat(audit(log).ok().out().lines()).containsExactlyInAnyOrderElementsOf(history);
  }

  @Test
  void memberWithoutEventsIsNamedAndFailsOnRequest() {
    Path log = directory.resolve("audit.log");
    try (DevCluster cluster = new DevSetup().withSetting("AUDIT_LOG", log.toString()).start()) {
      TestShell shell = DevApps.ownerShell(cluster);

      assertThat(shell.run("audit", "--all-members", directory).ok().err()).hasLineCount(1);
      assertThat(shell.piping(text(history)).run("audit", "-").ok().err())
          .contains("the logs have nothing of this member, http");
      assertThat(shell.piping(text(history)).run("audit", "--all-members", "-").status())
          .isEqualTo(1);
    }
    Result withoutSettings = audit(history, "--all-members");
    assertThat(withoutSettings.status()).isEqualTo(2);
    assertThat(withoutSettings.err()).doesNotContain("lists no member");
    assertThat(audit(history, "--settings", directory.resolve("absent")).ok().err())
        .contains("The members are unknown");
  }

  @Test
  void mergedStreamMayBeLargerThanTheBufferForDoubtfulEvents() {
    history.clear();
    addRun("a", "", 900, true);
    history.replaceAll(event -> event.replace("}", ",\"detail\":\"" + "x".repeat(5000) + "\"}"));
    history.add(1, MESSAGE + "a message of the server");

    assertThat(audit(history).ok().err()).contains("900 events", "no gap");
  }

  private static void assertFails(Result result, String cause) {
    assertThat(result.err()).contains(cause);
    assertThat(result.status()).isEqualTo(1);
  }

  private void addRun(String run, String link, int events, boolean stops) {
    for (int seq = 1; seq <= events; seq++) {
      String event = event(run, seq, history.size(), seq == 1 ? link : "");
      history.add(stops && seq == events ? event.replace("derive", "node.stop") : event);
    }
  }

  private List<String> without(int from, int to) {
    List<String> rest = new ArrayList<>(history);
    rest.subList(from, to).clear();
    return rest;
  }

  private static String end(String how) {
    return ",\"previous_end\":\"" + how + "\"";
  }

  private static String link(String run, int seq) {
    return ",\"previous_run\":\"" + run + "\",\"previous_seq\":" + seq;
  }

  private static String event(String run, int seq, int minute, String link) {
    return "{\"time\":\"%s\",\"seq\":%s,\"node\":\"0x01\",\"run\":\"%s\"%s,\"event\":\"derive\"}"
        .formatted(minute(minute), seq, run, link);
  }

  private static Instant minute(int minute) {
    return START.plusSeconds(60L * minute);
  }

  private static String text(List<String> lines) {
    return lines.stream().map(line -> line + "\n").collect(Collectors.joining());
  }

  private static Result audit(List<String> lines, Object... options) {
    return new TestShell()
        .piping(text(lines))
        .run(Stream.concat(Stream.of("audit", "-"), Stream.of(options)).toArray());
  }
}
