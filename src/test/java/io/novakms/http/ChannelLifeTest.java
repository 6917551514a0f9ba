package io.novakms.http;

import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.value;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.caller.CallException;
import io.novakms.caller.Change;
import io.novakms.caller.NodeAddress;
import io.novakms.caller.NodeCaller;
import io.novakms.peer.PeerHttp.Answer;
import io.novakms.peer.PeerHttp.Request;
import io.novakms.tool.ChannelUse;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the command's caller opens, replaces and gives up a channel. */
class ChannelLifeTest extends ServedChannel {
  private static final String NONCE = "GET /nonce";
  private static final String OPEN = "POST /kms/channel";
  private static final String READ = "POST /kms/data";

  @Test
  void channelIsReplacedBeforeItEnds() {
    callEachMinute(caller, 58);
    assertThat(takeRoutes()).containsOnlyOnce(OPEN);

    later(Duration.ofMinutes(1));
    fetch(caller, DATA);

    assertThat(takeRoutes()).containsExactly(OPEN, READ);
  }

  @Test
  void expiryThatASuspendedCallerMissedRaisesNoDoubtAboutAWrite() {
    NodeAddress address =
        new NodeAddress(URI.create("http://front"), node.tee.wallet(), node.tee.publicKey());
    NodeCaller suspended =
        NodeCaller.asApp(address, keys, (request, limit) -> recorded(request), time, () -> 0)
            .withChannels(ChannelUse.REQUIRE);
    callEachMinute(suspended, 59);
    later(Duration.ofMinutes(1));
    takeRoutes();

    suspended.change(Change.ofApp("PUT", DATA, value("k", "v")), LIMIT);

    assertThat(new String(responses.get(0).body(), UTF_8)).contains("channel_expired", "sealed");
    assertThat(takeRoutes()).containsExactly("PUT /kms/data", OPEN, "PUT /kms/data");
    assertThat(read("k")).isEqualTo("v");
  }

  private Answer recorded(Request request) {
    requests.add(request);
    responses.add(deliver(request));
    return responses.get(responses.size() - 1);
  }

  @Test
  void freshNonceShowsThatTheNodeHasRestarted() {
    fetch(caller, DATA);
    takeRoutes();

    front = request -> changed(deliver(request), "\"channels\":\"", "\"channels\":\"other");
    caller.nonce(LIMIT);
    fetch(caller, DATA);

    assertThat(takeRoutes()).containsExactly(NONCE, OPEN, READ);
  }

  @Test
  void failedOpeningRaisesNoDoubtAboutAWrite() {
    front = request -> isOpening(request) ? unsealed(502, "bad_gateway") : deliver(request);

    CallException failure = failure(() -> send(caller, "PUT", DATA, value("k", "v")));

    assertThat(failure.mayHaveActed()).isFalse();
  }

  @Test
  void callerFollowsADowngradeAndLaterAnUpgrade() {
    fetch(caller, DATA);
    takeRoutes();

    front = this::asEarlierRelease;
    fetch(caller, DATA);
    assertThat(takeRoutes()).containsExactly(READ, NONCE, "GET /kms/data");

    front = this::deliver;
    callEachMinute(caller, 6);
    assertThat(takeRoutes()).endsWith("GET /kms/data", NONCE, OPEN, READ);
  }

  @Test
  void requiringCallerSignsNothingForANodeWithoutChannels() {
    front = this::asEarlierRelease;

    CallException refused = failure(() -> fetch(caller(keys, ChannelUse.REQUIRE), DATA));

    assertThat(refused.code()).isEqualTo("unsupported");
    assertThat(refused).hasMessageContaining("NOVA_KMS_CLIENT_POST_QUANTUM");
    assertThat(takeRoutes()).containsExactly(NONCE);
  }

  @ParameterizedTest
  @ValueSource(ints = {404, 405})
  void frontWithoutTheRouteAllowsEnvelopesUnlessChannelsAreRequired(int status) {
    front = request -> isOpening(request) ? unsealed(status, "unknown") : deliver(request);

    fetch(caller, DATA);
    assertThat(takeRoutes()).containsExactly(NONCE, OPEN, NONCE, "GET /kms/data");

    assertThat(failure(() -> fetch(caller(keys, ChannelUse.REQUIRE), DATA)).code())
        .isEqualTo("unsupported");
    assertThat(takeRoutes()).doesNotContain("GET /kms/data");
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 403, 429, 500, 503})
  void noOtherFailureOfAnOpeningAllowsEnvelopes(int status) {
    front = request -> isOpening(request) ? unsealed(status, "unauthorized") : deliver(request);

    CallException failure = failure(() -> fetch(caller, DATA));

    assertThat(failure.status()).isEqualTo(status);
    assertThat(failure.isRefusal()).isEqualTo(status == 403);
    assertThat(takeRoutes()).containsExactly(NONCE, OPEN);
  }

  /** Calls now and after each minute, so that the caller's next nonce never expires. */
  private void callEachMinute(NodeCaller from, int minutes) {
    fetch(from, DATA);
    for (int minute = 0; minute < minutes; minute++) {
      later(Duration.ofMinutes(1));
      fetch(from, DATA);
    }
  }

  /** Behaves as release 1.10.0, which has neither the field nor the two routes. */
  private Answer asEarlierRelease(Request request) {
    if (isOpening(request) || isRead(request)) {
      return unsealed(isRead(request) ? 405 : 404, "unknown");
    }
    return changed(deliver(request), ",\"channels\":\"\\w+\"", "");
  }

  private static Answer changed(Answer real, String pattern, String replacement) {
    String body = new String(real.body(), UTF_8).replaceAll(pattern, replacement);
    return new Answer(real.head(), body.getBytes(UTF_8));
  }

  private static boolean isOpening(Request request) {
    return request.url().getPath().equals("/kms/channel");
  }
}
