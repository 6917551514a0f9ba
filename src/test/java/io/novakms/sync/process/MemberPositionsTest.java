package io.novakms.sync.process;

import static io.novakms.registry.Structs.wallet;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.disk.TestFiles;
import io.novakms.journal.FoundJournals;
import io.novakms.journal.JournalPosition;
import io.novakms.model.Wallet;
import io.novakms.peer.ProcessProbe;
import io.novakms.peer.UrlPolicy;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Incarnations;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.testing.ManualTime;
import io.novakms.testing.MemoryTrust;
import io.novakms.testing.TestParts;
import io.novakms.trust.Directory;
import io.novakms.trust.TrustEvent;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The position that a node remembers of a member whose statements arrive out of order. */
class MemberPositionsTest {
  private static final Wallet MEMBER = wallet(2);
  private static final JournalPosition COPY = new JournalPosition(10, 0, 1, 0);
  private static final JournalPosition OWED = new JournalPosition(10, 0, 2, 0);
  private static final JournalPosition LATER = new JournalPosition(100, 0, 3, 0);

  private final ManualTime time = new ManualTime();
  private final KnownIncarnations incarnations =
      new KnownIncarnations(
          () -> wallet(1),
          () -> new UUID(0, 0),
          MEMBER::equals,
          time,
          Optional.empty(),
          Optional.empty());
  private final MemberPositions positions =
      new MemberPositions(incarnations, TestFiles.of(Optional.empty()));
  private final MemoryTrust trust = new MemoryTrust();
  private final OwnProcess sender =
      new OwnProcess(
          new OwnProcess.Parts(
              () -> MEMBER,
              false,
              new ProcessProbe(null, new SecureRandom(), Duration.ZERO),
              wallet -> Optional.empty(),
              new UrlPolicy(true, false),
              Optional::empty,
              Optional.empty(),
              incarnations,
              trust,
              () -> 0,
              TestParts.scheduler(Runnable::run),
              time));

  @BeforeEach
  void senderStartsFromAnOldCopy() {
    read(COPY);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void delayedOwedPositionDoesNotReplaceALaterStatement(boolean knewOfDebt) {
    report(OWED);
    ProcessStatement delayed = statement();
    if (knewOfDebt) {
      positions.accept(MEMBER, statement());
    }
    trust.apply(TrustEvent.Simple.LOSS_ACCEPTED);
    positions.accept(MEMBER, statement());

    positions.accept(MEMBER, delayed);

    assertThat(objectsToAStartFrom(OWED)).isTrue();
    assertThat(objectsToAStartFrom(LATER)).isFalse();
  }

  @Test
  void owedPositionReplacesOneFromBeforeTheDebtWheneverThatArrives() {
    ProcessStatement early = statement();
    report(OWED);

    for (int round = 0; round < 2; round++) {
      positions.accept(MEMBER, early);
      positions.accept(MEMBER, statement());

      assertThat(objectsToAStartFrom(OWED)).isFalse();
      assertThat(objectsToAStartFrom(COPY)).isTrue();
    }
  }

  @Test
  void secondDebtOfAProcessLowersThePositionAgain() {
    JournalPosition second = new JournalPosition(10, 0, 3, 0);
    report(OWED);
    positions.accept(MEMBER, statement());
    read(OWED);
    positions.accept(MEMBER, statement());
    assertThat(objectsToAStartFrom(second)).isTrue();

    report(second);
    positions.accept(MEMBER, statement());

    assertThat(objectsToAStartFrom(second)).isFalse();
  }

  @Test
  void objectionPassesToTheNextProcessUntilItIsRead() {
    positions.accept(MEMBER, statement());
    String old = "1".repeat(32);
    positions.accept(
        MEMBER,
        new ProcessStatement(old, true, Optional.of(COPY), Optional.of(COPY), false, 0, false, 0));
    assertThat(objectsToAStartFrom(COPY)).isTrue();
    assertThat(objectsToAStartFrom(LATER)).isFalse();

    positions.objected(MEMBER, old);

    assertThat(objectsToAStartFrom(COPY)).isFalse();
  }

  @Test
  void statesNoPositionOfAMemberThatHasRunWithoutItsJournalSince() {
    positions.accept(MEMBER, statement());
    incarnations.learn(new IncarnationView(MEMBER, LATER.incarnation(), Incarnations.NONE));
    assertThat(positions.latest(MEMBER)).contains(LATER);

    incarnations.learn(new IncarnationView(MEMBER, LATER.incarnation() + 1, Incarnations.NONE));

    assertThat(positions.latest(MEMBER)).isEmpty();
  }

  private void read(JournalPosition position) {
    FoundJournals.Found journal =
        new FoundJournals.Found(trust.current().subject().self(), position, false);
    FoundJournals found =
        new FoundJournals(FoundJournals.Reading.COMPLETE, 0, List.of(journal), Map.of());
    trust.apply(new TrustEvent.Read(new Directory(found, Set.of(), LATER.incarnation())));
  }

  private void report(JournalPosition position) {
    trust.apply(new TrustEvent.Reported(wallet(3), position));
  }

  /** Returns the sender's statement as it arrives if its journal has reached {@link #LATER}. */
  private ProcessStatement statement() {
    ObjectNode message = JsonNodeFactory.instance.objectNode();
    sender.statement().addTo(message).put("position", trust.current().announced(LATER).toString());
    return ProcessStatement.of(message).orElseThrow();
  }

  private boolean objectsToAStartFrom(JournalPosition base) {
    ObjectNode message = JsonNodeFactory.instance.objectNode();
    message.putObject("process").put("id", "0".repeat(32)).put("base", base.toString());
    return positions.objectionTo(MEMBER, ProcessStatement.of(message).orElseThrow()).isPresent();
  }
}
