package io.novakms.wiring.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.audit.RunWitness;
import io.novakms.cli.TestShell.Result;
import io.novakms.testing.Members;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** If {@code nova-kms audit} exits with 0, it has listed every answered request. */
@EnabledOnOs(OS.LINUX)
class AuditProofTest {
  private static final Instant EVER = Instant.parse("2020-01-01T00:00:00Z");

  @TempDir private Path home;
  private AuditedNode node;

  @BeforeEach
  void createNode() throws IOException {
    node = new AuditedNode(home);
  }

  @AfterEach
  void killNode() {
    node.kill();
  }

  @Test
  @Tag("ci")
  void completeVerdictListsEveryAnsweredRequest() throws IOException {
    checkHistories(0, 120);
  }

  @Test
  @Tag("long")
  void completeVerdictListsEveryAnsweredRequestInMoreHistories() throws IOException {
    checkHistories(120, 1500);
  }

  @Test
  void stopsKillsAndRotationsAloneAreComplete() {
    for (int i = 0; i < 3; i++) {
      node.answer();
      node.stop();
      auditAll().ok();
      node.answer();
      auditAll().ok();
      node.kill();
    }

    assertThat(auditAll().ok().out()).contains(node.answered.keySet());
  }

  @Test
  void runWithoutFilesIsMissedOnlyInItsOwnTime() {
    node.start(false);
    node.answer();
    node.stop();
    node.answer();

    assertFails("the events before");
    node.audit(node.time.instant(), node.time.instant().plusSeconds(1)).ok();
  }

  @Test
  void lossOnAFullDiskIsSeenAtOnceAndAfterAKill() {
    node.answer();
    node.setDiskFull(true);
    node.answer();
    assertFails("seq 3 to 3 is missing after");

    node.setDiskFull(false);
    node.start(true);
    assertFails("seq 3 to 3 is missing between");
  }

  @Test
  void newestFileOfAKilledRunIsMissed() throws IOException {
    IntStream.range(0, 6).forEach(i -> node.answer());
    node.kill();
    Files.delete(node.files.newest());
    node.start(true);

    assertFails("the end of a run may be missing");
  }

  @Test
  void powerCutLeavesTheEndUnknown() throws IOException {
    node.answer();
    node.cutPower();
    node.start(true);

    assertFails("the end of a run may be missing");
  }

  @Test
  void olderCopyOfTheNewestFileIsNoticedAfterATick() throws IOException {
    node.answer();
    node.tick();
    node.kill();
    node.removeLastLine();

    assertFails("seq 2 to 2 is missing");
  }

  @Test
  void keyStoreThatWasCopiedIntoANewDirectoryHasNoFirstRun() throws IOException {
    Files.write(node.note, RunNote.beforeFirstRun(Members.wallet(7)).bytes());
    node.answer();

    assertFails("nothing proves that the node did not run before");
  }

  @Test
  void runOfAnOlderReleaseMakesTheNoteStale() {
    node.answer();
    node.stop();
    node.start(true, RunWitness.ABSENT);
    node.start(true);

    assertThat(auditAll().out()).contains("\"previous_end\":\"unknown\"");
  }

  @Test
  void requestThatOutlastsARedeploymentLeavesTheNewRunsNote() {
    RunWitness former = witness(node.note);
    former.begin("a");
    witness(node.note).begin("b");

    former.stopped(9);

    assertThat(RunNote.read(node.note).map(RunNote::run)).contains("b");
  }

  @Test
  void noteThatCannotBeWrittenProvesNothingAndIsTriedAgain() throws IOException {
    Path file = home.resolve("absent/keys.p12.run");
    RunWitness witness = witness(file);
    assertThat(witness.begin("a").isProven()).isFalse();

    Files.createDirectory(file.getParent());
    witness.reached(0).getAsBoolean();

    assertThat(RunNote.read(file).map(RunNote::run)).contains("a");
  }

  private void checkHistories(int firstSeed, int count) throws IOException {
    int complete = 0;
    for (int seed = firstSeed; seed < firstSeed + count; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      node = new AuditedNode(home.resolve("seed-" + seed));
      for (int steps = random.nextInt(5, 40); steps > 0; steps--) {
        step(random);
      }
      List<Instant> times = new ArrayList<>(List.of(EVER));
      times.addAll(node.answered.values());
      times.add(node.time.instant().plusSeconds(1));
      for (int question = 0; question < 3; question++) {
        int from = random.nextInt(times.size() - 1);
        int to = question == 0 ? times.size() - 1 : random.nextInt(from + 1, times.size());
        complete += isComplete(times.get(from), times.get(to), seed) ? 1 : 0;
      }
      node.kill();
    }
    assertThat(complete).as("both verdicts are common").isBetween(count / 2, 5 * count / 2);
  }

  private void step(SplittableRandom random) throws IOException {
    switch (random.nextInt(28)) {
      case 0, 1 -> node.stop();
      case 2, 3, 4 -> node.kill();
      case 5 -> node.start(false);
      case 6 -> node.cutPower();
      case 7 -> node.setDiskFull(true);
      case 8, 9, 10 -> node.setDiskFull(false);
      case 11 -> Files.deleteIfExists(node.files.newest());
      case 12 ->
          node.files.existing().stream()
              .filter(any -> random.nextBoolean())
              .forEach(file -> file.toFile().delete());
      case 13 -> Files.deleteIfExists(node.note);
      case 14 -> node.tick();
      default -> node.answer();
    }
  }

  private boolean isComplete(Instant since, Instant until, int seed) {
    Result result = node.audit(since, until);
    if (result.status() != 0) {
      return false;
    }
    node.answered.forEach(
        (request, time) -> {
          if (!time.isBefore(since) && time.isBefore(until)) {
            assertThat(result.out()).as("seed %s: %s", seed, result.err()).contains(request);
          }
        });
    return true;
  }

  private static RunWitness witness(Path file) {
    return new FileRunWitness(
        file,
        Members.wallet(1),
        true,
        Optional.empty(),
        "boot",
        new BoundedLogOutput("test", Duration.ofMinutes(1)));
  }

  private Result auditAll() {
    return node.audit(EVER, node.time.instant().plusSeconds(1));
  }

  private void assertFails(String cause) {
    Result result = auditAll();
    assertThat(result.err()).contains(cause);
    assertThat(result.status()).isEqualTo(1);
  }
}
