package io.novakms.http.guard;

import static io.novakms.testing.TestApp.object;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.Aes256Gcm;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.StrictJson;
import io.novakms.http.message.Json;
import io.novakms.model.Hex;
import io.novakms.peer.PeerHttp;
import io.novakms.store.TestStores;
import io.novakms.tee.PackedBodies;
import io.novakms.testing.GuardedNode;
import io.novakms.testing.NodeEntry;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestCaller;
import io.novakms.testing.TestNode;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Which callers may send packed messages, and which receive them. */
class PackingSafeguardsTest {
  private static final byte[] KEY = new byte[Aes256Gcm.KEY_BYTES];

  private final GuardedNode guarded = new GuardedNode(Map.of());
  private final TestNode node = guarded.node;
  private final TestCaller peer = guarded.newPeer();

  @Test
  void requestOfAPeerIsUnpacked() {
    byte[] text = Json.bytes(object().put("type", "echo").put("text", "hello"));
    byte[] plaintext =
        ByteBuffer.allocate(Integer.BYTES + text.length).putInt(text.length).put(text).array();
    byte[] packed =
        new Aes256Gcm(CryptoProviders.available())
            .seal(Aes256Gcm.key(KEY), new byte[Aes256Gcm.NONCE_BYTES], plaintext);

    JsonNode response =
        sync(
            peer.seal(packedKey())
                .put(PackedBodies.PACKED, Base64.getEncoder().encodeToString(packed)));

    assertThat(peer.open(response.toString()).path("text").asString()).isEqualTo("hello");
  }

  @Test
  void requestOfAnAppIsNotUnpacked() {
    TestCaller app = guarded.newInstance();

    Answer response = guarded.asApp(app, packedKey(), request -> request.body().deepCopy());

    assertThat(response.status()).isEqualTo(200);
    assertThat(app.open(response.body()).has("packed_key")).isTrue();
  }

  /** A member of an earlier release cannot read a packed response. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void responseIsPackedOnlyIfTheRequestAcceptsThat(boolean accepts) {
    TestStores.put(node.store, GuardedNode.APP, "k", new byte[2_000], 0);
    ObjectNode request = object().put("type", "snapshot_request");
    if (accepts) {
      request.put(PackedBodies.ACCEPTED, true);
    }

    assertThat(sync(peer.seal(request)).has(PackedBodies.PACKED)).isEqualTo(accepts);
  }

  private static ObjectNode packedKey() {
    return object().put("packed_key", Hex.encode(KEY));
  }

  /** Returns the envelope of the response, which must be a success. */
  private JsonNode sync(ObjectNode envelope) {
    Map<String, String> headers = peer.proof(node.nonces.issue(guarded.client()));
    headers.put("x-sync-signature", node.secret.syncMac().sign(envelope));
    PeerHttp.Request request =
        new PeerHttp.Request(URI.create("/sync"), headers, Optional.of(Json.bytes(envelope)));
    PeerHttp.Answer response =
        new NodeEntry(node.graph, guarded.time).answer(GuardedNode.ADDRESS, request);
    String body = new String(response.body(), UTF_8);
    assertThat(response.status()).as(body).isEqualTo(200);
    return StrictJson.object(body);
  }
}
