package io.novakms.sync.process;

import static io.novakms.testing.Members.wallet;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.disk.SmallFile;
import io.novakms.disk.TestFiles;
import io.novakms.journal.JournalPosition;
import io.novakms.journal.SimulatedDisk;
import io.novakms.model.Hex;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.testing.MemoryTrust;
import io.novakms.trust.Debt;
import io.novakms.trust.Trust;
import io.novakms.trust.TrustEvent;
import io.novakms.trust.TrustKeeper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** What a node tells a member about lost data, and which of the member's processes believe it. */
class LossReportsSafeguardsTest {
  private static final Wallet SELF = wallet(1);
  private static final Wallet MEMBER = wallet(2);
  private static final PeerSet MEMBERS =
      Members.peers(Members.peer(MEMBER, Members.KEY, "https://node.example"));
  private static final JournalPosition OLD = new JournalPosition(10, 0, 1, 0);
  private static final JournalPosition REACHED = new JournalPosition(10, 0, 2, 0);
  private static final String ORIGINAL = "1".repeat(32);
  private static final String COPY = "2".repeat(32);
  private static final String THIRD = "3".repeat(32);
  private static final TrustEvent BEHIND = new TrustEvent.Reported(SELF, REACHED);

  private final SimulatedDisk disk = new SimulatedDisk();
  private final KnownIncarnations incarnations =
      new KnownIncarnations(
          () -> SELF,
          () -> new UUID(0, 0),
          MEMBER::equals,
          new ManualTime(),
          Optional.empty(),
          Optional.empty());
  private MemberPositions positions;
  private LossReports reports;

  @BeforeEach
  void hearTheOriginal() {
    restart();
    positions.useSecret(secret("aa"));
    assertThat(positions.accept(MEMBER, startedAt(ORIGINAL, REACHED))).isTrue();
  }

  @Test
  void oldCopyLosesItsIncarnationAndOnlyItBelievesTheObjection() {
    assertThat(positions.accept(MEMBER, startedAt(COPY, OLD))).isFalse();

    assertThat(incarnations.own().known().of(MEMBER)).isEqualTo(OLD.incarnation() + 1);
    assertThat(eventsAt(COPY, message())).containsExactly(BEHIND);
    assertThat(eventsAt(THIRD, message())).isEmpty();
  }

  @Test
  void onlyTheResponseToAnObjectionWaitsForTheDisk() {
    List<String> steps = new ArrayList<>();
    TrustKeeper keeper =
        new TrustKeeper() {
          @Override
          public Trust current() {
            return Trust.NO_STORE;
          }

          @Override
          public void apply(TrustEvent event) {}

          @Override
          public void awaitStored() {
            steps.add("wait");
          }
        };
    LossReports receiver = new LossReports(COPY, positions, keeper);

    receiver.awaitStored(message());
    steps.add("objection");
    positions.accept(MEMBER, startedAt(COPY, OLD));
    receiver.awaitStored(message());

    assertThat(steps).containsExactly("objection", "wait");
  }

  @Test
  void objectionIsRepeatedUntilItsProcessAnswersAMessageThatHadIt() {
    ObjectNode earlier = message();
    positions.accept(MEMBER, startedAt(COPY, OLD));

    reports.objectionRead(MEMBER, earlier, response(COPY));
    reports.objectionRead(MEMBER, message(), response(THIRD));
    positions.objected(MEMBER, THIRD);
    positions.accept(MEMBER, startedAt(COPY, OLD));
    assertThat(eventsAt(COPY, message())).containsExactly(BEHIND);

    reports.objectionRead(MEMBER, message(), response(COPY));
    assertThat(eventsAt(COPY, message())).isEmpty();
  }

  @Test
  void unreadObjectionSurvivesARestart() {
    positions.accept(MEMBER, startedAt(COPY, OLD));
    positions.save(MEMBERS);

    restart();

    assertThat(warningsToAnOldCopy()).containsExactly(BEHIND);
  }

  @Test
  void positionOfTheLastMemberToLeaveStaysForgottenAfterARestart() {
    positions.save(MEMBERS);
    positions.save(Members.peers());

    restart();

    assertThat(warningsToAnOldCopy()).isEmpty();
  }

  @Test
  void positionsCountOnlyUnderTheirSecret() {
    positions.save(MEMBERS);
    restart();
    positions.useSecret(secret("aa"));
    assertThat(warningsToAnOldCopy()).containsExactly(BEHIND);

    restart();
    positions.useSecret(secret("bb"));

    assertThat(warningsToAnOldCopy()).isEmpty();
  }

  @Test
  void delayedStatementDoesNotLowerThePosition() {
    positions.accept(MEMBER, startedAt(ORIGINAL, OLD));

    assertThat(warningsToAnOldCopy()).containsExactly(BEHIND);
  }

  @Test
  void restoreAppliesOnlyToTheProcessAndTheLossThatWereReported() {
    reports.answered(MEMBER, response(COPY).put("loss", 7));
    reports.restored(MEMBER, reports.of(MEMBER).orElseThrow());
    reports.answered(MEMBER, response(COPY).put("loss", 7));
    reports.retain(MEMBERS);

    assertThat(eventsAt(COPY, message()))
        .containsExactly(new TrustEvent.Restored(Optional.of(SELF), 7));
    assertThat(eventsAt(THIRD, message())).isEmpty();

    reports.answered(MEMBER, response(COPY).put("loss", 8));
    assertThat(eventsAt(COPY, message())).isEmpty();
  }

  @Test
  void consentAppliesOnlyToTheProcessAndTheDamageThatWereReported() {
    reports.answered(MEMBER, damage(7));
    reports.acceptDamage(MEMBER, reports.of(MEMBER).orElseThrow());
    reports.answered(MEMBER, damage(7));
    reports.retain(MEMBERS);

    assertThat(eventsAt(COPY, message())).containsExactly(new TrustEvent.DamageAccepted(SELF, 7));
    assertThat(eventsAt(THIRD, message())).isEmpty();

    reports.answered(MEMBER, damage(8));
    assertThat(eventsAt(COPY, message())).isEmpty();
  }

  @Test
  void salvageIsAllowedOnlyToTheReportingProcessAndUntilItHasRead() {
    reports.answered(MEMBER, damage(7).put("unread", true));
    reports.allowSalvage(MEMBER, reports.of(MEMBER).orElseThrow());
    reports.answered(MEMBER, damage(7).put("unread", true));

    assertThat(reports.hasUnreadDamage(MEMBER)).isTrue();
    assertThat(eventsAt(COPY, message())).containsExactly(new TrustEvent.SalvageAllowed(7));
    assertThat(eventsAt(THIRD, message())).isEmpty();

    reports.answered(MEMBER, damage(7));
    assertThat(reports.hasUnreadDamage(MEMBER)).isFalse();
    assertThat(eventsAt(COPY, message())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"UNREAD_DAMAGE, true", "SALVAGE_ALLOWED, true", "SALVAGED, false"})
  void memberReportsItsDamageAsUnreadUntilItHasSalvaged(Debt.Cause cause, boolean isUnread) {
    Trust damaged =
        new Trust(
            Trust.NO_STORE.subject(),
            Optional.empty(),
            Optional.of(new Debt(cause, Optional.empty(), OLD.incarnation(), 100)),
            Optional.empty(),
            Trust.Outcome.OPEN,
            1);
    LossReports member = new LossReports(COPY, positions, new Events(damaged, List.of()));

    reports.answered(MEMBER, member.write(SELF, response(COPY)));

    assertThat(reports.of(MEMBER).orElseThrow().isDamage()).isTrue();
    assertThat(reports.hasUnreadDamage(MEMBER)).isEqualTo(isUnread);
  }

  @Test
  void permissionToSalvageEndsWhenTheMemberReportsAnotherLoss() {
    reports.answered(MEMBER, damage(7).put("unread", true));
    reports.allowSalvage(MEMBER, reports.of(MEMBER).orElseThrow());

    reports.answered(MEMBER, damage(8).put("unread", true));

    assertThat(eventsAt(COPY, message())).isEmpty();
  }

  @Test
  void changedDigitInThePositionsAccusesNoMember() throws IOException {
    positions.save(MEMBERS);
    String saved = new String(disk.content("positions"), StandardCharsets.US_ASCII);
    JournalPosition beyond = new JournalPosition(10, 0, 3, 0);
    writePositions(saved.replace(REACHED.toString(), beyond.toString()));

    restart();

    assertThat(warningsToAnOldCopy()).isEmpty();
  }

  @Test
  void positionsOfAReleaseWithoutChecksumsAreRead() throws IOException {
    positions.save(MEMBERS);
    String saved = new String(disk.content("positions"), StandardCharsets.US_ASCII);
    writePositions(saved.substring(0, saved.stripTrailing().lastIndexOf('\n') + 1));

    restart();

    assertThat(warningsToAnOldCopy()).containsExactly(BEHIND);
  }

  @Test
  void formerMemberIsForgotten() {
    reports.answered(MEMBER, damage(7).put("unread", true));
    reports.restored(MEMBER, reports.of(MEMBER).orElseThrow());
    reports.allowSalvage(MEMBER, reports.of(MEMBER).orElseThrow());
    reports.acceptDamage(MEMBER, reports.of(MEMBER).orElseThrow());
    positions.accept(MEMBER, startedAt(COPY, OLD));

    reports.retain(Members.peers());
    positions.save(Members.peers());

    assertThat(reports.of(MEMBER)).isEmpty();
    assertThat(reports.hasUnreadDamage(MEMBER)).isFalse();
    assertThat(message()).isEmpty();
  }

  private void restart() {
    positions = new MemberPositions(incarnations, TestFiles.of(Optional.of(disk)));
    positions.load();
    reports = new LossReports("0".repeat(32), positions, new MemoryTrust());
  }

  private void writePositions(String text) throws IOException {
    new SmallFile(disk, "positions").write(text.getBytes(StandardCharsets.US_ASCII));
  }

  private ObjectNode message() {
    return reports.write(MEMBER, JsonNodeFactory.instance.objectNode());
  }

  private List<TrustEvent> warningsToAnOldCopy() {
    ObjectNode field = JsonNodeFactory.instance.objectNode();
    reports.warn(MEMBER, startedAt(COPY, OLD), field);
    return eventsAt(COPY, field);
  }

  private List<TrustEvent> eventsAt(String process, ObjectNode field) {
    Events receiver = new Events(Trust.NO_STORE, new ArrayList<>());
    new LossReports(process, positions, receiver).read(SELF, field);
    return receiver.applied();
  }

  private static ObjectNode response(String process) {
    return JsonNodeFactory.instance.objectNode().put("id", process);
  }

  private static ObjectNode damage(long loss) {
    return response(COPY).put("loss", loss).put("damaged", true);
  }

  private static ProcessStatement startedAt(String process, JournalPosition position) {
    return new ProcessStatement(
        process, true, Optional.of(position), Optional.of(position), false, 0, false, 0);
  }

  private static SecretHash secret(String hexByte) {
    return SecretHash.of(Hex.decode(hexByte.repeat(SecretHash.BYTES)));
  }

  private record Events(Trust current, List<TrustEvent> applied) implements TrustKeeper {
    @Override
    public void apply(TrustEvent event) {
      applied.add(event);
    }
  }
}
