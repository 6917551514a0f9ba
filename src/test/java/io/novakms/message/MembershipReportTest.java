package io.novakms.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.quorum.ChainPosition;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Incarnations;
import io.novakms.quorum.MembershipLog;
import io.novakms.quorum.MemoryState;
import io.novakms.quorum.Roster;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

class MembershipReportTest {
  private static final Wallet A = new Wallet("0x" + "a".repeat(40));
  private static final Wallet B = new Wallet("0x" + "b".repeat(40));
  private static final Roster OLD = new Roster(Set.of(A), new ChainPosition(100, 1));
  private static final Roster NEW = new Roster(Set.of(A, B), new ChainPosition(112, 2));
  private static final MembershipLog LOG = new MembershipLog(OLD.seenAt(), List.of(OLD, NEW));
  private static final MembershipReport REPORT =
      new MembershipReport(
          LOG,
          new MemoryState(new IncarnationView(A, 7, Incarnations.NONE), true),
          Optional.of(NEW));

  @Test
  void reportIsReadAsItWasWritten() {
    assertThat(MembershipReport.ofRequest(REPORT.toRequest(), A)).isEqualTo(REPORT);
    assertThat(MembershipReport.ofResponse(REPORT.toResponse(), A)).isEqualTo(REPORT);
  }

  @Test
  void digestChangesWithMembersAndFloorButNotWithAFurtherSighting() {
    String digest = MembershipJson.digest(LOG);
    ChainPosition later = new ChainPosition(124, 3);

    assertThat(MembershipJson.digest(LOG.with(new Roster(NEW.members(), later)))).isEqualTo(digest);
    assertThat(MembershipJson.digest(LOG.with(new Roster(Set.of(B), later)))).isNotEqualTo(digest);
    assertThat(MembershipJson.digest(new MembershipLog(ChainPosition.START, LOG.active())))
        .isNotEqualTo(digest);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "null",
        "{'active': []}",
        "{'floor': {'block_time': 0, 'block': 0}, 'active': 1}",
        "{'floor': {'block_time': -1, 'block': 0}, 'active': []}",
        "{'floor': {'block_time': 9, 'block': 9}, 'active': []}",
        "{'floor': {'block_time': 0, 'block': 0},"
            + " 'active': [{'block_time': 1, 'block': 1, 'members': []}]}",
        "{'floor': {'block_time': 0, 'block': 0},"
            + " 'active': [{'block_time': 1, 'block': 1, 'members': ['a']}]}"
      })
  void malformedLogIsRefused(String log) throws IOException {
    ObjectNode request = REPORT.toRequest();
    request.set("memberships", new ObjectMapper().readTree(log.replace('\'', '"')));

    assertThatThrownBy(() -> MembershipReport.ofRequest(request, A))
        .isInstanceOfSatisfying(
            KmsException.class, e -> assertThat(e.kind()).isEqualTo(KmsException.Kind.BAD_REQUEST));
  }
}
