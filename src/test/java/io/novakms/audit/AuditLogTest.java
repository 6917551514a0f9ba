package io.novakms.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.audit.AuditEvent.Outcome;
import io.novakms.audit.AuditEvent.Target;
import io.novakms.diagnostics.LogOutput;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.testing.AuditLines;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.testing.TestParts;
import io.novakms.testing.TestSettings;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class AuditLogTest {
  private static final Actor UNREGISTERED = Actor.unproven(Actor.Kind.APP, "192.0.2.7");
  private static final Actor APP =
      UNREGISTERED.proven(Members.wallet(9)).known(Optional.of(AppId.of(5)));

  @AutoClose private final AuditLines written = new AuditLines();
  private final ManualTime time = new ManualTime();
  private final AuditLog log = TestParts.auditLog(true, time, time);

  @Test
  void lineSaysWhoDidWhatToWhichKeyAndWhatCameOfIt() {
    log.write(
        new AuditEvent(
            "data.write",
            APP,
            Optional.of(Target.key("greeting")),
            Outcome.REFUSED,
            Optional.of("storage_full"),
            Optional.of("00ab")));

    assertThat(written.lines())
        .containsExactly(
            "{\"time\":\"2026-01-01T00:00:00Z\",\"seq\":1,\"node\":\""
                + Members.wallet(1)
                + "\",\"run\":\"1f\",\"event\":\"data.write\",\"outcome\":\"refused\","
                + "\"detail\":\"storage_full\",\"by\":\"app\",\"wallet\":\""
                + Members.wallet(9)
                + "\",\"app_id\":5,\"address\":\"192.0.2.7\",\"key\":\"greeting\",\"request\":\"00ab\"}");
  }

  @Test
  void lineHasTheWholeMillisecondsOfItsCall() {
    Supplier<Duration> elapsed = log.stopwatch();
    time.advance(Duration.ofNanos(1_234_900_000));

    log.write(event("derive", APP).taking(elapsed.get()));

    assertThat(written.lines()).singleElement().asString().endsWith(",\"duration_ms\":1234}");
  }

  @Test
  void whatIsNotKnownIsLeftOut() {
    log.write(event("derive", UNREGISTERED));

    assertThat(written.last().propertyNames())
        .containsExactly("time", "seq", "node", "run", "event", "outcome", "by", "address");
  }

  @Test
  void operatorHasANameWhereTheServerTellsIt() {
    log.write(event("admin.drain", Actor.operator(Optional.of("ops"), Optional.empty())));

    assertThat(written.last().path("by").stringValue(null)).isEqualTo("operator");
    assertThat(written.last().path("user").stringValue(null)).isEqualTo("ops");
  }

  @Test
  void namesOfKeysAreHashesWhereTheyAreNotToBeRead() {
    TestParts.auditLog(false, time, time).write(about(Target.key("abc")));

    // The first known answer of FIPS 180-2.
    assertThat(written.last().path("key_sha256").stringValue(null))
        .isEqualTo("ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
    assertThat(written.lines().get(0)).doesNotContain("\"abc\"");
  }

  @Test
  void peersAreNamedInAnyCase() {
    TestParts.auditLog(false, time, time).write(about(Target.peer("0x01")));

    assertThat(written.last().path("peer").stringValue(null)).isEqualTo("0x01");
  }

  @Test
  void longNamesAreCut() {
    log.write(about(Target.key("k".repeat(2048))));

    assertThat(written.last().path("key").stringValue(null))
        .isEqualTo("k".repeat(AuditLog.MOST_CHARS) + "...");
  }

  @Test
  void lineThatACallerMadeUpIsPartOfAName() {
    log.write(about(Target.key("a\n{\"event\":\"admin.drain\"}\u001b[2J\u2028\u009b")));

    assertThat(written.lines()).hasSize(1);
    assertThat(written.lines().get(0)).matches("[ -~]*");
    assertThat(written.last().path("event").stringValue(null)).isEqualTo("data.read");
  }

  @Test
  void unknownCallersCanNotFloodTheAuditLog() {
    for (int i = 0; i < 1000; i++) {
      log.write(event("derive", UNREGISTERED.proven(Members.wallet(i))));
    }
    assertThat(written.lines()).hasSize(RefusalAllowance.PER_SECOND);

    log.write(event("derive", APP));
    assertThat(written.last().path("left_out").asInt())
        .isEqualTo(1000 - RefusalAllowance.PER_SECOND);
    time.advance(Duration.ofSeconds(1));
    log.write(event("derive", UNREGISTERED));
    assertThat(written.last().has("left_out")).isFalse();
    assertThat(written.lines()).hasSize(RefusalAllowance.PER_SECOND + 2);
  }

  @Test
  void steadyFloodIsCountedAndDoesNotHideARemovedInstance() {
    int seconds = 3600;
    for (int i = 0; i < seconds; i++) {
      time.advance(Duration.ofSeconds(1));
      log.writeAll(Collections.nCopies(25, event("derive", UNREGISTERED)));
    }
    assertThat(written.lines())
        .hasSizeBetween(RefusalAllowance.PER_HOUR, 2 * RefusalAllowance.PER_HOUR);
    assertThat(log.describe().leftOut()).isEqualTo(25 * seconds - written.lines().size());

    log.write(event("derive", UNREGISTERED.proven(Members.wallet(4))));

    assertThat(written.last().path("wallet").asString()).isEqualTo(Members.wallet(4).address());
  }

  @Test
  void knownCallersAreAlwaysInTheAuditLogAndNoLineIsMissing() {
    for (int i = 0; i < 1000; i++) {
      log.write(event("derive", APP));
    }

    assertThat(written.events())
        .extracting(line -> line.path("seq").asInt())
        .containsExactlyElementsOf(IntStream.rangeClosed(1, 1000).boxed().toList());
  }

  @Test
  void loggerThatIsOffGetsNothing() {
    written.level(Level.OFF);

    log.write(event("derive", APP));

    assertThat(log.isOn()).isFalse();
    assertThat(written.lines()).isEmpty();
  }

  @Test
  void eventsWhileTheLoggerIsOffLeaveAGap() {
    written.level(Level.OFF);
    log.write(event("derive", APP));
    written.level(Level.INFO);
    log.write(event("derive", APP));

    assertThat(written.last().path("seq").asInt()).isEqualTo(2);
  }

  @Test
  void concurrentEventsAreWrittenInTheOrderOfTheirNumbers() {
    IntStream.range(0, 4)
        .mapToObj(
            i -> CompletableFuture.runAsync(this::writeMany, task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);

    assertThat(written.events())
        .extracting(line -> line.path("seq").asInt())
        .hasSize(4000)
        .isSorted();
  }

  @Test
  void stopIsTheLastEventEvenIfARequestOutlastsIt() {
    log.start();
    log.stop();
    log.write(event("derive", APP));
    log.write(event("derive", UNREGISTERED));

    assertThat(written.events())
        .extracting(line -> line.path("event").asString())
        .containsExactly("node.start", "node.stop", "derive", "node.stop");
  }

  @Test
  void startWaitsUntilAnEnclaveKnowsItsWallet() {
    AtomicReference<Optional<Wallet>> wallet = new AtomicReference<>(Optional.empty());
    AuditRun run =
        new AuditRun(
            "2e", wallet::get, new LoggerOutput(LogOutput.DIRECT), RunWitness.ABSENT, time);
    AuditLog early = new AuditLog(TestSettings.with(Map.of()).auth(), run, time);

    early.start();
    early.write(event("derive", UNREGISTERED));
    wallet.set(Optional.of(Members.wallet(3)));
    early.maintain();
    early.maintain();

    assertThat(written.events())
        .extracting(
            line -> line.get("run").asString() + line.get("event") + line.path("node").asString())
        .containsExactly("2e\"derive\"", "2e\"node.start\"" + Members.wallet(3));
  }

  private void writeMany() {
    IntStream.range(0, 1000).forEach(i -> log.write(event("derive", APP)));
  }

  private static AuditEvent event(String action, Actor actor) {
    return new AuditEvent(
        action, actor, Optional.empty(), Outcome.OK, Optional.empty(), Optional.empty());
  }

  private static AuditEvent about(Target target) {
    return new AuditEvent(
        "data.read", APP, Optional.of(target), Outcome.OK, Optional.empty(), Optional.empty());
  }
}
