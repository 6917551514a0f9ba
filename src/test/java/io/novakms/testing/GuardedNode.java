package io.novakms.testing;

import static io.novakms.testing.TestApp.object;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.auth.CallerKind;
import io.novakms.auth.ClientAddress;
import io.novakms.auth.ProofOfPossession;
import io.novakms.diagnostics.LogOutput;
import io.novakms.http.exchange.Deferral;
import io.novakms.http.exchange.MemoryBudget;
import io.novakms.http.exchange.RequestClient;
import io.novakms.http.guard.AuthenticatedRequest;
import io.novakms.http.guard.PersonGuard;
import io.novakms.http.guard.RequestGuard;
import io.novakms.http.guard.RequestGuard.Handler;
import io.novakms.http.message.Errors;
import io.novakms.http.message.Json;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.peer.PeerHttp;
import io.novakms.testing.RawHttp.Answer;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.core.Response;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The guards of an open node, in front of handlers that a test supplies. It uses no sockets, and
 * each request is valid unless the test changes the node's state or the request's headers.
 */
public final class GuardedNode {
  /** The app of all registered instances and admins. */
  public static final AppId APP = AppId.of(49);

  /** The address that all requests appear to come from. */
  public static final String ADDRESS = "192.0.2.1";

  /** The path of all requests. */
  public static final String PATH = "/route";

  public final ManualTime time = new ManualTime();
  public final TestNode node;
  public final MemoryBudget memory;

  /** Additional headers of each request, with names in lower case. */
  public final Map<String, String> headers = new HashMap<>();

  private final RequestGuard guard;
  private final PersonGuard personGuard;

  /** Creates a node with the default settings and {@code settings}. */
  public GuardedNode(Map<String, String> settings) {
    this(settings, LogOutput.DIRECT);
  }

  /** Creates such a node whose audit events go through {@code auditOutput}. */
  public GuardedNode(Map<String, String> settings, LogOutput auditOutput) {
    node = TestNode.auditingThrough(auditOutput, TestSettings.with(settings), time);
    memory = new MemoryBudget(node.config);
    guard = NodeEntry.guard(node.graph, time);
    personGuard = new PersonBeans(node.graph).guard();
    node.heart.open();
  }

  /** Checks the status of {@code response}, and that its body contains {@code text}. */
  public static void assertStatus(Answer response, int status, String text) {
    assertThat(response.status()).as(response.body()).isEqualTo(status);
    assertThat(response.body()).contains(text);
  }

  /** Returns a caller that the registry does not know. */
  public TestCaller newCaller(CallerKind kind) {
    return new TestCaller(kind, node);
  }

  /** Returns a new registered instance of {@link #APP}. */
  public TestCaller newInstance() {
    TestCaller instance = newCaller(CallerKind.APP);
    node.registry.put(instance.wallet(), () -> instance.instanceOf(APP));
    return instance;
  }

  /** Returns a new peer, which becomes the only other member. */
  public TestCaller newPeer() {
    TestCaller peer = newCaller(CallerKind.PEER);
    node.members(peer.member());
    return peer;
  }

  /** Returns {@link #ADDRESS} as the node's limits see it. */
  public ClientAddress client() {
    return node.clients.resolve(ADDRESS, List.of());
  }

  /** Lets another request of {@link #APP} hold the app's whole share of the memory. */
  public void fillShareOfApp() {
    MemoryBudget.Reservation other = memory.begin(false);
    other.ofApp(APP);
    other.add(node.config.http().exchange().memoryBytes() / 8 * 3);
  }

  /** Reserves all memory for requests except {@code bytes}. */
  public void leaveMemory(long bytes) {
    memory.begin(true).add(node.config.http().exchange().memoryBytes() - memory.taken() - bytes);
  }

  /** Sends an empty request of an app to a handler that does nothing. */
  public Answer asApp(TestCaller app) {
    return asApp(app, object(), request -> object());
  }

  /** Sends a request of an app. */
  public Answer asApp(TestCaller app, JsonNode body, Handler handler) {
    return send(app.proof(nonce()), app.seal(body), sent -> guard.answerApp(sent, "test", handler));
  }

  /** Sends an empty request of an app to a route that may wait. */
  public Answer asAppDeferred(TestCaller app) {
    return send(
        app.proof(nonce()),
        app.seal(object()),
        sent -> Deferral.defer(sent, copy -> guard.answerApp(copy, "test", _ -> object())));
  }

  /** Sends a request of an app to a route that reads no body. */
  public Answer asAppWithoutBody(TestCaller app) {
    return send(
        app.proof(nonce()),
        object(),
        sent -> guard.answerAppWithoutBody(sent, "test", request -> object()));
  }

  /** Sends an empty request of a peer. */
  public Answer asPeer(TestCaller peer, Function<AuthenticatedRequest, JsonNode> handler) {
    return send(
        peer.proof(nonce()), peer.seal(object()), sent -> guard.answerPeer(sent, "test", handler));
  }

  /** Sends a request of a person who counts as an admin of {@link #APP}. */
  public Answer asAdmin(TestCaller person, ObjectNode body, Handler handler) {
    ObjectNode plain = body.deepCopy();
    plain
        .putObject("bound")
        .put("method", "POST")
        .put("route", PATH)
        .put("at_ms", time.millis())
        .put("signer", person.wallet().address());
    ObjectNode envelope = person.seal(plain);
    String nonce = nonce();
    String now = Long.toString(time.instant().getEpochSecond());
    String text =
        ProofOfPossession.message(CallerKind.PERSON, nonce, node.tee.wallet(), now)
            + ProofOfPossession.coveredRequest(PATH, Json.bytes(envelope));
    return send(
        Map.of(
            "x-wallet-signature",
            person.sign(text),
            "x-wallet-nonce",
            nonce,
            "x-wallet-timestamp",
            now),
        envelope,
        sent -> personGuard.answerAppAdmin(sent, "test", APP, (_, _, _) -> {}, handler));
  }

  private String nonce() {
    return node.nonces.issue(client());
  }

  private Answer send(
      Map<String, String> proof, JsonNode envelope, Function<HttpServletRequest, Response> route) {
    Map<String, String> all = new HashMap<>(proof);
    all.putAll(headers);
    HttpServletRequest request =
        SimulatedRequest.of(
            ADDRESS,
            new PeerHttp.Request("POST", URI.create(PATH), all, Optional.of(Json.bytes(envelope))));
    try (MemoryBudget.Reservation held = memory.begin(false)) {
      held.attachTo(request);
      held.ofClient(RequestClient.resolve(request, node.clients).site());
      return received(route.apply(request));
    } catch (KmsException e) {
      return received(Errors.answer(e));
    }
  }

  private static Answer received(Response response) {
    return new Answer(
        response.getStatus(), Map.of(), new String(Json.bytes(response.getEntity()), UTF_8));
  }
}
