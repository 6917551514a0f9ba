package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertSafeHeaders;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.auth.CallerKind;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.CapsuleAttestation;
import io.novakms.dev.capsule.CapsuleIdentity;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.devnet.Capsules;
import io.novakms.metrics.ScrapeFormat;
import io.novakms.model.AppId;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.registry.AppCaller;
import io.novakms.registry.Member;
import io.novakms.testing.Exposition;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.testing.RawHttp;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestCaller;
import io.novakms.testing.TestNode;
import io.novakms.testing.TestSettings;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** For tests of routes: each has a node of its own behind a server, at a time that it moves. */
abstract class ServedNode {
  @RegisterExtension static final InProcessServer server = new InProcessServer();

  static final AppId APP = AppId.of(49);

  final ManualTime time = new ManualTime();
  TestNode node;
  RawHttp http;
  private final Map<String, String> settings;

  /** Serves a node with the usual settings, whose gate is closed. */
  ServedNode() {
    this(Map.of());
  }

  ServedNode(Map<String, String> settings) {
    this.settings = settings;
    serve(settings);
  }

  /** Serves another node from now on, whose gate is closed. */
  final void serve(Map<String, String> settings) {
    serve(newNode(settings));
  }

  /** As above, with the settings of the test's class and {@code more}. */
  final void serveWith(Map<String, String> more) {
    Map<String, String> all = new HashMap<>(settings);
    all.putAll(more);
    serve(all);
  }

  /** Serves a node whose gate is open, and whose clock is that of other processes. */
  final void serveInRealTime() {
    serve(new TestNode(node.config, Clock.systemUTC(), time, Runnable::run));
    node.heart.open();
  }

  final void serve(TestNode other) {
    node = other;
    http = server.serve(other);
  }

  /** A node at the same time, which is not served. */
  final TestNode newNode(Map<String, String> settings) {
    return new TestNode(TestSettings.with(settings), time, time, Runnable::run);
  }

  /** A new peer, which is the only other member from now on. */
  final TestCaller joinPeer() {
    TestCaller peer = new TestCaller(CallerKind.PEER, node);
    node.members(peer.member());
    return peer;
  }

  /** Gives the node {@code count} other members, which answer nothing. */
  final void joinSilentMembers(int count) {
    TeePublicKey key = new TestCaller(CallerKind.PEER, node).publicKey();
    node.members(
        IntStream.rangeClosed(1, count)
            .mapToObj(i -> Members.member(Members.wallet(i), key, "http://n" + i + ".example"))
            .toArray(Member[]::new));
  }

  /** An instance of an app that the registry does not know. */
  final TestApp stranger() {
    return new TestApp(new TestCaller(CallerKind.APP, node), http);
  }

  /** The keys of a new instance of {@link #APP}, for a client in another process. */
  final CapsuleIdentity registerInstance() {
    CapsuleIdentity app = Capsules.newIdentity();
    Wallet wallet = Wallet.parse(app.address());
    TeePublicKey key = TeePublicKey.parse(app.teePubkey());
    node.registry.put(wallet, () -> new AppCaller(APP, BigInteger.ONE, key, wallet));
    return app;
  }

  /** The node's metrics now, without a request. */
  final Exposition metrics() {
    return Exposition.text(
        new String(node.metrics.scrape(ScrapeFormat.TEXT), StandardCharsets.UTF_8));
  }

  /**
   * Opens a connection that takes little of an answer unless it is read, and sends {@code text}.
   */
  final Socket connect(String text) throws IOException {
    Socket socket = new Socket();
    socket.setReceiveBufferSize(4096);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(60_000);
    socket.connect(new InetSocketAddress(http.base().getHost(), http.base().getPort()));
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  /** What a route for everyone answers, which has to be 200. */
  final JsonNode get(String path) {
    Answer answer = http.send("GET", path);
    assertOk(answer);
    assertThat(answer.header("Content-Type")).isEqualTo("application/json");
    assertSafeHeaders(answer);
    return StrictJson.object(answer.body());
  }

  final String nonce() {
    return get("/nonce").get("nonce").stringValue();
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

  /** A request to {@code /sync} that the test node answers with its text. */
  static ObjectNode echo(String text) {
    return TestApp.object().put("type", "echo").put("text", text);
  }

  static byte[] bytes(JsonNode json) {
    return json.toString().getBytes(StandardCharsets.UTF_8);
  }
}
