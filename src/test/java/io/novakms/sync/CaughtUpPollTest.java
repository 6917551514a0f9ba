package io.novakms.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.peer.Peer;
import io.novakms.secret.TestSecrets;
import io.novakms.sync.claim.EventLoop;
import io.novakms.testing.Members;
import io.novakms.testing.ScriptedPeers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Which responses let a node that was out of the registry set its data aside. */
class CaughtUpPollTest {
  private final Peer peer = Members.peer(Members.wallet(2), Members.KEY, "https://peer");

  @Test
  void nativeMemberConfirmsByItsResponseAlone() {
    assertThat(confirmations("{\"status\": \"ok\"}")).isOne();
  }

  @Test
  void memberOfOursConfirmsOnlyByItsStatement() {
    String stating =
        "{\"bound\": {}, \"holder\": {\"protocol_number\": 2, \"journal\": true, \"vouches\": %s}}";

    assertThat(confirmations(stating.formatted(true))).isOne();
    assertThat(confirmations(stating.formatted(false))).isZero();
    assertThat(confirmations(stating.formatted("null"))).isZero();
  }

  private long confirmations(String response) {
    ScriptedPeers transport =
        ScriptedPeers.answering(
            (to, body, mac, time) ->
                CompletableFuture.completedFuture(StrictJson.object(response)));
    return new CaughtUpPoll(
            transport, () -> Members.wallet(1), new EventLoop(), Duration.ofSeconds(10))
        .confirmations(TestSecrets.verified(1), List.of(peer))
        .size();
  }
}
