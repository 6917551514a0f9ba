package io.novakms.sync.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.Ballot;
import io.novakms.message.ClaimRequest;
import io.novakms.message.RecordKey;
import io.novakms.message.WriteName;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Memberships;
import io.novakms.quorum.Quorum;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.claim.ClaimSender.Call;
import io.novakms.testing.Members;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ClaimLaneTest {
  private static final long BYTES = 10;

  private final ClaimLane lane = new ClaimLane(ClaimLane.AT_ONCE);
  private final Map<String, Call> calls = new HashMap<>();

  @Test
  void furtherMessageWaitsUntilOneHasEnded() {
    for (int i = 0; i < ClaimLane.AT_ONCE; i++) {
      add(2, "first " + i);
      assertThat(take(1)).hasSize(1);
    }
    add(2, "a", "b");
    assertThat(take(1)).isEmpty();

    lane.ended(List.of());

    assertThat(take(1)).containsExactly("a");
    assertThat(take(1)).isEmpty();
  }

  @Test
  void appsTakeTurns() {
    add(2, "a", "b", "c");
    add(3, "other");

    assertThat(take(1)).containsExactly("a");
    assertThat(take(9)).containsExactly("other", "b", "c");
  }

  @Test
  void requestThatIsOverOrWaitsAlreadyIsNotSent() {
    Call over = call(2, "over", false);
    over.operation().giveUp();
    lane.add(over);
    add(2, "a", "a");

    assertThat(take(9)).containsExactly("a");
  }

  @Test
  void emptyQueueTakesNoPlace() {
    for (int i = 0; i < ClaimLane.AT_ONCE; i++) {
      assertThat(take(1)).isEmpty();
    }
    add(2, "a");

    assertThat(take(1)).containsExactly("a");
  }

  @Test
  void proposalsGoBeforeTheClaimsOfTheirApp() {
    add(2, "claim");
    lane.add(call(2, "proposal", true));

    assertThat(take(9)).containsExactly("proposal", "claim");
  }

  @Test
  void onlyASingleRequestMayExceedTheSizeLimit() {
    add(2, "a", "b", "c", "d");

    assertThat(lane.take(9, 2 * BYTES)).map(ClaimLaneTest::name).containsExactly("a", "b");
    assertThat(lane.take(9, 1)).map(ClaimLaneTest::name).containsExactly("c");
  }

  @Test
  void reportsTheSizeOfARoundsMessageUntilItHasEnded() {
    add(2, "a", "b");
    List<Call> message = lane.take(9, Long.MAX_VALUE);
    assertThat(lane.bytesInFlight(calls.get("a").round())).isEqualTo(2 * BYTES);

    lane.ended(message);

    assertThat(lane.bytesInFlight(calls.get("a").round())).isZero();
  }

  private void add(int app, String... rounds) {
    for (String round : rounds) {
      lane.add(calls.computeIfAbsent(round, _ -> call(app, round, false)));
    }
  }

  private List<String> take(int maxRequests) {
    return lane.take(maxRequests, Long.MAX_VALUE).stream().map(ClaimLaneTest::name).toList();
  }

  private static String name(Call call) {
    return call.request().recordKey().key();
  }

  /** Returns the request of a new round for the key {@code name}. */
  private static Call call(int app, String name, boolean isProposal) {
    RecordKey key = new RecordKey(AppId.of(app), name);
    IdleNetwork network = new IdleNetwork();
    Operation operation =
        new Operation(TestSecrets.verified(1), key, new ChangeFunction.Read(), network);
    operation.look();
    ClaimRequest request =
        new ClaimRequest(
            IncarnationView.ofLegacyMember(network.self()),
            key,
            Optional.empty(),
            isProposal ? Optional.of(Proposal.NONE.toData()) : Optional.empty(),
            WriteName.NONE);
    return new Call(operation, network.asked, request, request.toEntry(), BYTES, (_, _) -> {});
  }

  /** Keeps the latest round, and never answers it. */
  private static final class IdleNetwork implements Operation.Network {
    private Operation.Round asked;

    @Override
    public Set<Wallet> members() {
      return Set.of(self());
    }

    @Override
    public Wallet self() {
      return Members.wallet(1);
    }

    @Override
    public Quorum quorum() {
      return new Memberships().quorum();
    }

    @Override
    public Ballot ballot(VerifiedSecret secret, RecordKey key, long latestMs, long mostMs) {
      return Ballot.NONE;
    }

    @Override
    public long nowMs() {
      return 0;
    }

    @Override
    public void ask(Operation operation, Operation.Round round, Set<Wallet> members) {
      asked = round;
    }

    @Override
    public void later(RecordKey key, int attempts, Runnable next) {}

    @Override
    public CompletableFuture<Void> turn(RecordKey key) {
      return new CompletableFuture<>();
    }
  }
}
