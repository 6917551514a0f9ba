package io.novakms.http;

import static io.novakms.http.ErrorShape.assertSafeHeaders;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.crypto.StrictJson;
import io.novakms.devnet.AttestationAuthority;
import io.novakms.devnet.CapsuleAttestation;
import io.novakms.devnet.EnclaveImage;
import io.novakms.model.AppId;
import io.novakms.testing.ManualTime;
import io.novakms.testing.RawHttp;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestCaller;
import io.novakms.testing.TestNode;
import io.novakms.testing.TestSettings;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.extension.RegisterExtension;

/** For tests of routes: each has a node of its own behind a server, at a time that it moves. */
abstract class ServedNode {
  @RegisterExtension static final InProcessServer server = new InProcessServer();

  static final AppId APP = AppId.of(49);

  final ManualTime time = new ManualTime();
  TestNode node;
  RawHttp http;

  /** Serves a node with the usual settings, whose gate is closed. */
  ServedNode() {
    this(Map.of());
  }

  ServedNode(Map<String, String> settings) {
    serve(settings);
  }

  /** Serves another node from now on, whose gate is closed. */
  final void serve(Map<String, String> settings) {
    serve(newNode(settings));
  }

  final void serve(TestNode other) {
    node = other;
    http = server.serve(other);
  }

  /** A node at the same time, which is not served. */
  final TestNode newNode(Map<String, String> settings) {
    return new TestNode(TestSettings.with(settings), time, time, Runnable::run);
  }

  /** What a route for everyone answers, which has to be 200. */
  final JsonNode get(String path) {
    Answer answer = http.send("GET", path);
    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    assertThat(answer.header("Content-Type")).isEqualTo("application/json");
    assertSafeHeaders(answer);
    return StrictJson.object(answer.body());
  }

  final String nonce() {
    return get("/nonce").get("nonce").textValue();
  }

  /** The headers with which a peer that has the master secret sends {@code envelope}. */
  final List<String> syncHeaders(Map<String, String> proof, JsonNode envelope) {
    List<String> headers = TestApp.headers(proof);
    headers.add("x-sync-signature: " + node.secret.syncMac().sign(envelope));
    return headers;
  }

  /** Sends {@code inner} to {@code /sync}, as {@code peer} should. */
  final Answer sync(TestCaller peer, JsonNode inner) {
    return sync(peer.proof(nonce()), peer.seal(inner));
  }

  final Answer sync(Map<String, String> proof, JsonNode envelope) {
    return http.send("POST", "/sync", syncHeaders(proof, envelope), bytes(envelope));
  }

  /** Has the node's TEE prove that it runs {@code image}; returns who certifies that. */
  final AttestationAuthority nodeRuns(EnclaveImage image) {
    AttestationAuthority authority = AttestationAuthority.create();
    node.tee.attestation =
        new CapsuleAttestation(authority, image, node.tee.identityNow(), Clock.systemUTC());
    return authority;
  }

  static byte[] bytes(JsonNode json) {
    return json.toString().getBytes(StandardCharsets.UTF_8);
  }
}
