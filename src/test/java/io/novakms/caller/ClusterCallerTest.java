package io.novakms.caller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.auth.CallerKind;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevOptions;
import io.novakms.peer.PeerHttp;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The command's calls to a real node, through a transport that alters the responses. */
class ClusterCallerTest {
  private static final String SIGNATURE = CallerKind.APP.responseHeader();

  @AutoClose private static final DevCluster CLUSTER = DevCluster.start(DevOptions.defaults());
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
  void failsOverFromANodeThatIsDownAndFromOneThatIsNotTrusted() {
    NodeAddress real = CLUSTER.node();
    NodeCaller down =
        NodeCaller.asPerson(
            new NodeAddress(URI.create("http://down.invalid"), real.wallet(), real.publicKey()),
            CLUSTER.owner(),
            (request, limit) -> {
              throw CallException.noResponse("connection refused", null);
            });
    NodeCaller untrusted = altering(response -> signed(response, List.of()));

    JsonNode page = list(down, untrusted, altering(UnaryOperator.identity()));

    assertThat(page.path("secrets").isArray()).isTrue();
  }

  @Test
  void fullStoreIsNoRefusalIfTheResponseToAnEarlierAttemptWasLost() {
    NodeCaller lost =
        altering(
            response -> {
              throw CallException.noResponse("connection reset", null);
            });

    CallException failure = failureIfTheNextNodeIsFull(lost);

    assertThat(failure.code()).isEqualTo(CallException.NO_ANSWER);
    assertThat(failure).hasMessageContainingAll("connection reset", "no room", "taken effect");
  }

  @Test
  void fullStoreIsARefusalIfNoEarlierAttemptWasSent() {
    NodeCaller down =
        NodeCaller.asPerson(
            CLUSTER.node(),
            CLUSTER.owner(),
            (request, limit) -> {
              throw CallException.noResponse("connection refused", null);
            });

    assertThat(failureIfTheNextNodeIsFull(down).status()).isEqualTo(507);
  }

  private CallException failureIfTheNextNodeIsFull(NodeCaller first) {
    JsonNode full = StrictJson.object("{\"code\": \"storage_full\", \"message\": \"no room\"}");
    ClusterCaller caller = new ClusterCaller(List.of(first, altering(UnaryOperator.identity())));
    return catchThrowableOfType(
        CallException.class,
        () ->
            caller.attempt(
                node -> {
                  if (node != first) {
                    throw CallException.refused(507, full, true);
                  }
                  return node.call("POST", LIST, EMPTY_BODY, Duration.ofSeconds(30));
                }));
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
        CLUSTER.owner(),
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
    return new ClusterCaller(Stream.of(nodes).toList()).call("POST", LIST, EMPTY_BODY);
  }
}
