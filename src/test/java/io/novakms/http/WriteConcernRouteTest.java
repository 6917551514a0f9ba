package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.object;
import static io.novakms.testing.TestApp.text;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.P384;
import io.novakms.registry.Member;
import io.novakms.testing.Members;
import io.novakms.testing.RawHttp.Answer;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How many members hold a write before its app is answered. */
class WriteConcernRouteTest extends ServedApp {
  WriteConcernRouteTest() {
    super(demanding("majority"));
  }

  @Test
  void soleMemberAnswersAloneAndSaysSo() {
    members(0);

    assertThat(replicas("all")).isEqualTo(1);
    assertThat(
            app.call("DELETE", DATA, object().put("key", "k").put("write_concern", "all"))
                .path("replicas")
                .intValue())
        .isEqualTo(1);
  }

  @Test
  void writeThatTooFewHoldIsRefusedAndStaysWhereItIs() {
    members(1);

    Answer refused = app.send("PUT", DATA, value("k", "v")).answer();

    assertRefused(refused, 503, "not_replicated", "1 of the 2");
    assertThat(text(app.read(DATA + "/k"))).isEqualTo("v");
    assertRefused(app.send("DELETE", DATA, object().put("key", "k")), 503, "not_replicated");
  }

  @Test
  void requestAsksForMoreThanTheNodeDemandsAndNeverForLess() {
    members(2);
    assertRefused(
        app.send("PUT", DATA, value("k", "v").put("write_concern", "local")),
        503,
        "not_replicated");

    restart(demanding("local"));
    members(2);
    assertThat(replicas("local")).isEqualTo(1);
    assertThat(app.call("PUT", DATA, value("k", "v").putNull("write_concern")).path("replicas"))
        .hasToString("1");
    assertRefused(
        app.send("PUT", DATA, value("k", "v").put("write_concern", "one")), 503, "not_replicated");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"two\"", "\"MAJORITY\"", "\"\"", "2", "true", "[\"all\"]"})
  void concernThatIsNoneIsRefusedByNameAndChangesNothing(String concern) {
    members(0);
    String body = "{\"key\":\"k\",\"value\":\"dg==\",\"write_concern\":" + concern + "}";
    String deletion = "{\"key\":\"k\",\"write_concern\":" + concern + "}";

    for (Answer answer :
        new Answer[] {
          app.send("PUT", DATA, body).answer(), app.send("DELETE", DATA, deletion).answer()
        }) {
      assertRefused(answer, 400, "bad_request", "'write_concern'");
    }
    assertThat(node.store.totals().values()).isZero();
  }

  private int replicas(String concern) {
    return app.call("PUT", DATA, value("k", "v").put("write_concern", concern))
        .path("replicas")
        .intValue();
  }

  /** Gives the node as many other members, which give no answer to anything. */
  private void members(int others) {
    P384 p384 = new P384(CryptoProviders.available());
    Member[] members = new Member[others];
    for (int i = 0; i < others; i++) {
      members[i] =
          Members.member(
              Members.wallet(20 + i), p384.generate().publicKey(), "https://n" + i + ".example");
    }
    node.members(members);
    node.push.push(node.secret, node.peers.current());
  }

  private static Map<String, String> demanding(String concern) {
    return Map.of("KMS_WRITE_CONCERN", concern, "KMS_WRITE_TIMEOUT_MS", "100");
  }
}
