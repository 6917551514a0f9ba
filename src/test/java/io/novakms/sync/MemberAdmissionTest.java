package io.novakms.sync;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException.Kind;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerKinds;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.testing.ReportedStatus;
import io.novakms.testing.ScriptedPeers;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** What a member's kind means for its requests and its probes. */
class MemberAdmissionTest {
  private static final Peer PEER = Members.peer(Members.wallet(2), Members.KEY, "https://peer");
  private static final PeerSet MEMBERS = Members.peers(PEER);
  private static final String NUMBERED = "{\"bound\": {\"protocol_number\": 2}}";
  private static final String UNNUMBERED = "{\"bound\": {}}";

  private final ManualTime time = new ManualTime();
  private final PeerKinds kinds = new PeerKinds();
  private final PeerHealthMonitor health =
      new PeerHealthMonitor(
          ScriptedPeers.telling(peer -> status()).ofKinds(kinds::of),
          Runnable::run,
          time,
          time,
          Duration.ofMinutes(3),
          1);
  private int probes;

  @BeforeEach
  void probe() {
    health.refresh(MEMBERS);
    time.advance(Duration.ofSeconds(1));
  }

  @Test
  void memberIsDownAndProbedAtEachTickUntilItsKindIsKnown() {
    assertThat(health.confirmed(PEER.wallet()).orElseThrow().status()).isEmpty();
    health.refresh(MEMBERS);
    assertThat(probes).isEqualTo(2);

    statesNumberTwo();
    time.advance(Duration.ofSeconds(1));
    health.refresh(MEMBERS);

    assertThat(health.confirmed(PEER.wallet()).orElseThrow().status()).isPresent();
    assertThat(probes).isEqualTo(2);
  }

  @Test
  void requestsOfAnUnknownMemberCauseOneProbe() {
    receive(NUMBERED);
    receive(NUMBERED);

    assertThat(probes).isEqualTo(2);
  }

  @Test
  void requestWithAnotherNumberCausesAProbeButChangesNothing() {
    statesNumberTwo();
    receive(NUMBERED);
    assertThat(probes).isOne();

    receive(NUMBERED.replace('2', '3'));

    assertThat(probes).isEqualTo(2);
    assertThat(kinds.number(PEER)).isEqualTo(2);
  }

  @Test
  void boundRequestWithoutANumberIsRefusedBeforeItsSendersKindIsKnown() {
    assertRefusedAs(Kind.FORBIDDEN, () -> receive(UNNUMBERED));
    assertThat(receive("{}").has("handled")).as("a native node's").isTrue();
  }

  @Test
  void upgradedMemberIsAnsweredAtOnce() {
    kinds.learn(PEER, StrictJson.object(UNNUMBERED));

    assertThat(receive(NUMBERED).has("handled")).isTrue();
  }

  private void statesNumberTwo() {
    kinds.learn(PEER, StrictJson.object("{\"bound\": {}, \"holder\": {\"protocol_number\": 2}}"));
  }

  private CompletableFuture<PeerStatus> status() {
    probes++;
    return CompletableFuture.completedFuture(ReportedStatus.serving(true).epoch("1").status());
  }

  private ObjectNode receive(String json) {
    ObjectNode body = StrictJson.object(json);
    return new MemberAdmission(() -> MEMBERS, kinds, health)
        .around(MemberAdmission.refusingOutdated(request -> body.objectNode().put("handled", true)))
        .answer(
            new SyncRequest(
                Replica.SECRET, PEER.wallet(), "", body, body, Optional.empty(), bytes -> {}));
  }
}
