package io.novakms.caller;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.novakms.auth.CallerKind;
import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.peer.PeerHttp;
import io.novakms.tool.ChannelUse;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The command's calls to a real node, through a transport that alters the responses. */
class ClusterCallerTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String SIGNATURE = CallerKind.APP.responseHeader();

  @AutoClose
  private static final DevCluster CLUSTER =
      new DevSetup()
          .withSetting("MAX_APP_STORAGE_BYTES", "1600")
          .withSetting("MAX_KV_VALUE_SIZE_BYTES", "1600")
          .start();

  private static final String LIST = "/apps/" + CLUSTER.apps().get(0).id() + "/secrets/list";
  private static final Optional<ObjectNode> EMPTY_BODY =
      Optional.of(JsonNodeFactory.instance.objectNode());

  @AutoClose private final HttpTransport http = new HttpTransport(Optional.empty());

  @Test
  void rejectsASuccessWithoutASignature() {
    NodeCaller node = altering(response -> signed(response, List.of()));

    assertThatThrownBy(() -> list(node)).hasMessageContaining("has no valid signature");
  }

  @Test
  void rejectsTheSignatureOfAnotherResponse() {
    PeerHttp.Answer earlier = earlierResponse();
    List<String> signature = List.of(earlier.head().header(SIGNATURE).orElseThrow());
    NodeCaller node = altering(response -> signed(response, signature));

    assertThatThrownBy(() -> list(node)).hasMessageContaining("is not signed by the node");
  }

  @Test
  void rejectsTheBodyOfAnotherResponse() {
    List<byte[]> bodies = new ArrayList<>();
    NodeCaller node =
        altering(
            response -> {
              bodies.add(response.body());
              return new PeerHttp.Answer(response.head(), bodies.get(0));
            });
    list(node);

    assertThatThrownBy(() -> list(node)).hasMessageContaining("belongs to another request");
  }

  @Test
  void nodeRefusesAWithheldBodyUnderTheSignatureOfAnotherCall() {
    List<PeerHttp.Request> sent = new ArrayList<>();
    NodeCaller app =
        asApp(
            (request, limit) -> {
              if (request.body().isEmpty()) {
                return http.send(request, limit);
              }
              sent.add(request);
              PeerHttp.Request first = sent.get(0);
              if (request == first) {
                throw CallException.noResponse("withheld", null);
              }
              return http.send(
                  new PeerHttp.Request("PUT", first.url(), request.headers(), first.body()), limit);
            });

    for (String key : List.of("withheld", "swapped")) {
      ObjectNode write = JsonNodeFactory.instance.objectNode().put("key", key).put("value", "MQ==");
      assertThatThrownBy(() -> app.call("PUT", "/kms/data", Optional.of(write), PATIENCE))
          .isInstanceOf(CallException.class);
    }

    JsonNode stored = asApp(http).call("GET", "/kms/data", Optional.empty(), PATIENCE);
    assertThat(stored.path("keys")).isEmpty();
  }

  @Test
  void rejectsTheResponseToAnEarlierCallWithTheSameSignature() {
    Map<String, PeerHttp.Answer> first = new HashMap<>();
    List<String> signatures = new ArrayList<>();
    Transport repeating =
        (request, limit) -> {
          Optional.ofNullable(request.headers().get(CallerKind.APP.signatureHeader()))
              .ifPresent(signatures::add);
          return first.computeIfAbsent(request.url().getPath(), path -> http.send(request, limit));
        };

    await()
        .atMost(PATIENCE)
        .untilAsserted(
            () -> {
              first.clear();
              signatures.clear();
              asApp(repeating).call("GET", "/kms/data", Optional.empty(), PATIENCE);
              assertThatThrownBy(
                      () -> asApp(repeating).call("GET", "/kms/data", Optional.empty(), PATIENCE))
                  .hasMessageContaining("belongs to another request");
              assertThat(signatures).hasSize(2).containsOnly(signatures.get(0));
            });
  }

  @Test
  void failsOverFromAProxyThatReformatsBodies() {
    Transport reformatting =
        (request, limit) ->
            http.send(
                new PeerHttp.Request(
                    request.method(),
                    request.url(),
                    request.headers(),
                    request.body().map(body -> (" " + new String(body, UTF_8)).getBytes(UTF_8))),
                limit);
    NodeCaller first = asApp(reformatting).withChannels(ChannelUse.PREFER);

    assertThatThrownBy(() -> first.call("GET", "/kms/data", Optional.empty(), PATIENCE))
        .hasMessageContaining(ChannelUse.SETTING);
    assertThat(inTurn(first).call("GET", "/kms/data", Optional.empty()).has("keys")).isTrue();
  }

  private ClusterCaller inTurn(NodeCaller first) {
    return new ClusterCaller(List.of(first, asApp(http)), checked -> {});
  }

  private static NodeCaller asApp(Transport transport) {
    CallerKeys keys = new CallerKeys(CLUSTER.apps().get(0).keys(), CryptoProviders.available());
    return NodeCaller.asApp(CLUSTER.node(), keys, transport);
  }

  @Test
  void failsOverFromANodeThatIsDownAndFromOneThatIsNotTrusted() {
    NodeAddress real = CLUSTER.node();
    NodeCaller down =
        NodeCaller.asPerson(
            new NodeAddress(URI.create("http://down.invalid"), real.wallet(), real.publicKey()),
            DevSetup.owner(CLUSTER),
            (request, limit) -> {
              throw CallException.noResponse("connection refused", null);
            });
    NodeCaller untrusted = altering(response -> signed(response, List.of()));

    JsonNode page = list(down, untrusted, altering(UnaryOperator.identity()));

    assertThat(page.path("secrets").isArray()).isTrue();
  }

  @Test
  void silentNodeIsTriedOnlyByTheFirstCall() {
    AtomicInteger attempts = new AtomicInteger();
    NodeCaller silent =
        asApp(
            (request, limit) -> {
              attempts.incrementAndGet();
              throw CallException.noResponse("no response", null);
            });
    ClusterCaller nodes = new ClusterCaller(List.of(silent, asApp(http)), checked -> {});

    nodes.call("GET", "/kms/data", Optional.empty());
    nodes.call("GET", "/kms/data", Optional.empty());

    assertThat(attempts).hasValue(1);
  }

  @Test
  void callEndsAtOnceIfTheNodeAsksForAPauseBeyondTheDeadline() {
    AtomicInteger attempts = new AtomicInteger();
    NodeCaller limited =
        asApp(
            (_, _) -> {
              attempts.incrementAndGet();
              return new PeerHttp.Answer(
                  new PeerHttp.Head(429, Map.of("Retry-After", List.of("3600"))), new byte[0]);
            });

    assertThatThrownBy(() -> list(limited)).hasMessageContaining("429");
    assertThat(attempts).hasValue(1);
  }

  @Test
  void callsThatStartAtRandomReachEveryNode() {
    Set<NodeAddress> first = new HashSet<>();
    NodeAddress real = CLUSTER.node();
    NodeAddress second =
        new NodeAddress(URI.create("http://down.invalid"), real.wallet(), real.publicKey());
    ClusterCaller nodes =
        new ClusterCaller(
            List.of(asApp(http), NodeCaller.asPerson(second, DevSetup.owner(CLUSTER), http)),
            node -> {
              first.add(node);
              throw new IllegalStateException("nothing is sent");
            });

    for (int i = 0; i < 64; i++) {
      nodes.startAtRandomNode();
      assertThatThrownBy(() -> nodes.call("POST", LIST, EMPTY_BODY)).hasMessage("nothing is sent");
    }

    assertThat(first).hasSize(2);
  }

  @Test
  void everySecretOfARepeatedBatchIsMarkedAsARetry() {
    Change secret = Change.ofPerson("/set", EMPTY_BODY.orElseThrow(), LIST);
    Change batch = Change.ofSecrets("/batch", List.of(secret.once(), secret.once()));

    assertThat(batch.retried().body().findValues("retry")).hasSize(2);
  }

  @Test
  void fullStoreIsNoRefusalIfTheResponseToAnEarlierAttemptWasLost() {
    CallException failure =
        failureIfTheNextNodeIsFull(request -> request.url().getPath().endsWith("/set"));

    assertThat(failure.code()).isEqualTo(CallException.NO_ANSWER);
    assertThat(failure).hasMessageContainingAll("connection reset", "is full", "taken effect");
  }

  @Test
  void fullStoreIsARefusalIfNoEarlierAttemptWasSent() {
    assertThat(failureIfTheNextNodeIsFull(request -> true).status()).isEqualTo(507);
  }

  private CallException failureIfTheNextNodeIsFull(Predicate<PeerHttp.Request> isLost) {
    NodeCaller first =
        NodeCaller.asPerson(
            CLUSTER.node(),
            DevSetup.owner(CLUSTER),
            (request, limit) -> {
              if (isLost.test(request)) {
                throw CallException.noResponse("connection reset", null);
              }
              return http.send(request, limit);
            });
    ObjectNode large =
        JsonNodeFactory.instance.objectNode().put("name", "large").put("value", "A".repeat(2_000));
    ClusterCaller caller =
        new ClusterCaller(List.of(first, altering(UnaryOperator.identity())), checked -> {});
    return catchThrowableOfType(
        CallException.class,
        () -> caller.change(Change.ofPerson(LIST.replace("list", "set"), large, LIST)));
  }

  private PeerHttp.Answer earlierResponse() {
    List<PeerHttp.Answer> seen = new ArrayList<>();
    list(
        altering(
            response -> {
              seen.add(response);
              return response;
            }));
    return seen.get(0);
  }

  private NodeCaller altering(UnaryOperator<PeerHttp.Answer> change) {
    return NodeCaller.asPerson(
        CLUSTER.node(),
        DevSetup.owner(CLUSTER),
        (request, limit) -> {
          PeerHttp.Answer response = http.send(request, limit);
          return request.method().equals("POST") ? change.apply(response) : response;
        });
  }

  private static PeerHttp.Answer signed(PeerHttp.Answer response, List<String> signature) {
    Map<String, List<String>> headers = new HashMap<>(response.head().headers());
    headers.keySet().removeIf(SIGNATURE::equalsIgnoreCase);
    signature.forEach(value -> headers.put(SIGNATURE, List.of(value)));
    return new PeerHttp.Answer(new PeerHttp.Head(response.status(), headers), response.body());
  }

  private static JsonNode list(NodeCaller... nodes) {
    return new ClusterCaller(Stream.of(nodes).toList(), checked -> {})
        .call("POST", LIST, EMPTY_BODY);
  }
}
