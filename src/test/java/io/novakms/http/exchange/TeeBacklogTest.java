package io.novakms.http.exchange;

import static io.novakms.testing.GuardedNode.APP;
import static io.novakms.testing.GuardedNode.assertStatus;
import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.auth.CallerKind;
import io.novakms.http.exchange.MemoryBudget.Reservation;
import io.novakms.model.AddressBlock;
import io.novakms.model.AppId;
import io.novakms.tee.TeeCaller;
import io.novakms.testing.GuardedNode;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestCaller;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The guards keep one caller's requests that wait for the TEE from affecting other callers. */
class TeeBacklogTest {
  private final GuardedNode guarded =
      new GuardedNode(Map.of("KMS_REQUEST_MEMORY_BYTES", "67108864"));
  private final List<Object> callers = new ArrayList<>();

  @Test
  void instancesUseTheTeeAsTheirAppAndMembersAndAdminsAsThemselves() {
    TestCaller peer = guarded.newPeer();
    TestCaller admin = guarded.newCaller(CallerKind.PERSON);

    guarded.asApp(guarded.newInstance(), object(), _ -> noteCaller());
    guarded.asPeer(peer, _ -> noteCaller());
    guarded.asAdmin(admin, object(), _ -> noteCaller());

    assertThat(callers).containsExactly(APP, peer.wallet(), admin.wallet());
  }

  @Test
  void refusalIsNotSealedWhile128OthersOfItsAppAreInProgress() {
    TestCaller app = guarded.newInstance();
    guarded.fillShareOfApp();
    List<Reservation> refusals = Stream.generate(() -> refusal(APP)).limit(128).toList();
    refusal(AppId.of(1));

    Answer unsealed = guarded.asAppDeferred(app);
    refusals.getFirst().handled(0);
    Answer sealed = guarded.asAppDeferred(app);

    assertStatus(unsealed, 429, "in progress");
    assertThat(unsealed.body()).doesNotContain("\"sealed\"");
    assertStatus(sealed, 429, "\"sealed\"");
  }

  private JsonNode noteCaller() {
    TeeCaller.current().ifPresent(callers::add);
    return object();
  }

  private Reservation refusal(AppId app) {
    Reservation request = guarded.memory.begin(false);
    request.ofSharedAddress(AddressBlock.parse("127.0.0.1"), () -> {});
    request.leaveServerThread();
    request.ofRefused(app);
    return request;
  }
}
