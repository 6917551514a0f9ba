package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.http.exchange.MemoryBudget;
import io.novakms.model.AddressBlock;
import io.novakms.store.TestStores;
import io.novakms.testing.Members;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestCaller;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** Whole snapshots on their way take no more of the memory than is allowed. */
@Tag("ci")
class LongAnswersTest extends ServedNode {
  private static final int MAX_PAYLOAD = 20_000_000;

  /**
   * Of which a member may hold three quarters: a snapshot of about 18 MB on the wire, which takes
   * 75 until it can be sent, beside one that is on its way, and not beside two.
   */
  private static final long BUDGET = 136_000_000;

  private static final int VALUES = 9;
  private static final int VALUE_BYTES = 500_000;

  private final TestCaller peer = joinPeer();

  LongAnswersTest() {
    super(Map.of("MAX_SYNC_PAYLOAD_BYTES", Integer.toString(MAX_PAYLOAD)));
  }

  @BeforeEach
  void start() {
    node.heart.open();
    http = server.serve(node, new MemoryBudget(BUDGET));
    for (int i = 0; i < VALUES; i++) {
      TestStores.put(node.store, APP, "key-" + i, new byte[VALUE_BYTES], 0);
    }
  }

  @Test
  void wholeSnapshotThatFindsNoRoomIsHadLater() {
    MemoryBudget.Reservation others = server.budget().begin(true);
    others.ofClient(AddressBlock.parse("192.0.2.1/32"));
    others.ofMember(Members.wallet(1));
    others.add(BUDGET / 8 * 5);
    Answer refused = ask();
    assertRefused(refused, 503, "service_unavailable");
    assertThat(refused.header("X-KMS-Peer-Signature")).isNotBlank();

    others.close();

    assertWhole(ask());
  }

  @Test
  void roomIsGivenBackWithEachAnswer() {
    // There is room for two.
    for (int i = 0; i < 3; i++) {
      // The client has all of it a moment before the server is done with it.
      await().untilAsserted(() -> assertWhole(ask()));
    }
    await().until(this::isAllRoomThere);
  }

  @Test
  void answerThatIsNotReadKeepsItsRoomUntilTheConnectionEnds() throws IOException {
    List<Socket> silent = new ArrayList<>();
    try {
      for (int i = 0; i < 2; i++) {
        await().until(() -> isBegun(silent));
      }
      await().until(() -> ask().status() == 503);
    } finally {
      for (Socket socket : silent) {
        socket.close();
      }
    }
    await().until(this::isAllRoomThere);
  }

  private boolean isAllRoomThere() {
    return server.budget().taken() == 0;
  }

  private void assertWhole(Answer answer) {
    assertOk(answer);
    assertThat(peer.open(answer.body()).path("data").path("49")).hasSize(VALUES);
  }

  private Answer ask() {
    return sync(peer.proof(nonce()), envelope());
  }

  /**
   * Asks for a snapshot, and reads no more than its status. There is no room for it while another
   * one is still made: then it is refused, and left out.
   */
  private boolean isBegun(List<Socket> silent) throws IOException {
    Socket socket = askAndReadNothing();
    silent.add(socket);
    byte[] status = socket.getInputStream().readNBytes("HTTP/1.1 200".length());
    if (new String(status, StandardCharsets.US_ASCII).endsWith("200")) {
      return true;
    }
    silent.remove(socket);
    socket.close();
    return false;
  }

  private Socket askAndReadNothing() throws IOException {
    ObjectNode envelope = envelope();
    List<String> head = new ArrayList<>(List.of("POST /sync HTTP/1.1", "Host: node"));
    head.addAll(syncHeaders(peer.proof(nonce()), envelope));
    head.add("Content-Length: " + bytes(envelope).length);
    return connect(String.join("\r\n", head) + "\r\n\r\n" + envelope);
  }

  private ObjectNode envelope() {
    return peer.seal(object().put("type", "snapshot_request"));
  }
}
