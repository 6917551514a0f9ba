package io.novakms.keys;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.keys.KeyLocks.Lifting;
import io.novakms.message.DeltaRequest;
import io.novakms.message.LookupRequest;
import io.novakms.message.MasterSecretRequest;
import io.novakms.message.SnapshotPageRequest;
import io.novakms.message.SnapshotRequest;
import io.novakms.model.KmsException;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerSet;
import io.novakms.peer.ProtocolNumber;
import io.novakms.sync.SyncRequest;
import io.novakms.sync.claim.ClaimCluster;
import io.novakms.testing.LogLines;
import io.novakms.testing.Members;
import io.novakms.testing.ScriptedPeers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** What a member that can't enforce locks gets while an app has one. */
class LockFenceTest {
  private static final Manager OWNER = new Manager(Members.wallet(51), true);
  private static final Peer PEER = Members.peer(Members.wallet(2), Members.KEY, "https://kms-2");
  private static final PeerSet MEMBERS = Members.peers(PEER);

  private final KeyNode node = KeyNode.started(new ClaimCluster(1)).get(0);
  private final KeyLocks locks = new KeyLocks(node.records, node.members, node.node.clock);
  private PeerKind kind = PeerKind.NATIVE;
  private int protocol = ProtocolNumber.NONE;
  private boolean awaitsRecords;
  private final LockFence fence =
      new LockFence(
          new ScriptedPeers(
              peer -> new CompletableFuture<>(),
              (peer, body, mac, deadline) -> CompletableFuture.<JsonNode>completedFuture(body),
              Optional::empty,
              List::of,
              peer -> kind,
              () -> protocol),
          () -> Optional.of(SECRET));

  @BeforeEach
  void lock() {
    fence.follow(locks);
    locks.disable(SECRET, APP, OWNER, "key");
  }

  @ParameterizedTest
  @ValueSource(strings = {MasterSecretRequest.TYPE, SnapshotRequest.TYPE, LookupRequest.TYPE})
  void nativeMemberIsAnsweredOnlyWhileNoLockExists(String type) {
    assertThat(isAnswered(request(type))).isFalse();
    assertThat(isAnswered(ofThisRelease(type))).isTrue();

    unlock();

    assertThat(isAnswered(request(type))).isTrue();
  }

  @Test
  void nativeMembersWritesStillArrive() {
    assertThat(isAnswered(withRecords(DeltaRequest.TYPE))).isTrue();
  }

  @Test
  void secretIsWithheldFromANativeMemberWhileLocksMayStillArrive() {
    unlock();

    awaitsRecords = true;

    assertThat(isAnswered(request(MasterSecretRequest.TYPE))).isFalse();
    assertThat(isAnswered(request(LookupRequest.TYPE))).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"NATIVE, 0, false", "OURS, 2, true", "UNKNOWN, 0, true"})
  void recordsGoToNoMemberThatIsKnownToIgnoreLocks(PeerKind known, int number, boolean isSent) {
    kind = known;
    protocol = number;

    assertThat(isSent(withRecords(DeltaRequest.TYPE))).isEqualTo(isSent);
    assertThat(isSent(request(LookupRequest.TYPE))).isEqualTo(isSent);

    unlock();
    assertThat(isSent(withRecords(DeltaRequest.TYPE))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        MasterSecretRequest.TYPE,
        SnapshotRequest.TYPE,
        SnapshotPageRequest.TYPE,
        DeltaRequest.TYPE
      })
  void requestThatGivesNothingReachesANativeMember(String type) {
    assertThat(isSent(request(type))).isTrue();
  }

  @Test
  void refusedMemberIsReportedOnceAndUntilItIsUpgraded() {
    isAnswered(request(MasterSecretRequest.TYPE));

    try (LogLines log = new LogLines("io.novakms.sync")) {
      fence.tick(SECRET, MEMBERS, Set.of());
      fence.tick(SECRET, MEMBERS, Set.of());
      assertThat(log.lines(Level.WARNING)).singleElement().asString().contains("ignores_locks");
    }
    assertThat(fence.excluded()).containsExactly(PEER.wallet());

    isAnswered(ofThisRelease(MasterSecretRequest.TYPE));
    fence.tick(SECRET, MEMBERS, Set.of());
    assertThat(fence.excluded()).isEmpty();
  }

  @Test
  void refusedMemberIsForgottenAfterItsRemoval() {
    isAnswered(request(MasterSecretRequest.TYPE));

    fence.tick(SECRET, PeerSet.NONE, Set.of());

    assertThat(fence.excluded()).isEmpty();
  }

  @Test
  void refusedMemberIsForgottenWithTheLastLock() {
    isAnswered(request(MasterSecretRequest.TYPE));
    unlock();
    fence.tick(SECRET, MEMBERS, Set.of(PEER.wallet()));
    assertThat(fence.excluded()).isEmpty();

    lock();
    fence.tick(SECRET, MEMBERS, Set.of());

    assertThat(fence.excluded()).isEmpty();
  }

  private void unlock() {
    locks.enable(SECRET, APP, OWNER, "key", new Lifting(Long.MAX_VALUE, true));
  }

  private boolean isAnswered(ObjectNode body) {
    try {
      fence
          .around(request -> body, secret -> awaitsRecords)
          .answer(
              new SyncRequest(
                  SECRET, PEER.wallet(), "", body, body, Optional.empty(), bytes -> {}));
      return true;
    } catch (KmsException refused) {
      return false;
    }
  }

  private boolean isSent(ObjectNode body) {
    return !fence.sync(PEER, body, Optional.empty(), Duration.ZERO).isCompletedExceptionally();
  }

  private static ObjectNode request(String type) {
    return JsonNodeFactory.instance.objectNode().put("type", type);
  }

  private static ObjectNode ofThisRelease(String type) {
    ObjectNode request = request(type);
    request.putObject("bound").put(ProtocolNumber.FIELD, ProtocolNumber.CURRENT);
    return request;
  }

  private static ObjectNode withRecords(String type) {
    ObjectNode request = request(type);
    request.putObject("data").putArray(APP.toString()).addObject();
    return request;
  }
}
