package io.novakms.http;

import io.novakms.auth.CallerKind;
import io.novakms.crypto.StrictJson;
import io.novakms.diagnostics.BuildVersion;
import io.novakms.testing.ManualTime;
import io.novakms.testing.RawHttp;
import io.novakms.testing.TestCaller;
import io.novakms.testing.TestNode;
import io.novakms.testing.TestSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * What the routes for everyone answer about a node whose past is known. A schema says that a field
 * is an address; this says which one.
 */
public final class AnswersSurface {
  private static final List<String> ROUTES = List.of("/", "/health", "/status", "/nodes");

  /** Words for people, and a number that follows from a wallet. */
  private static final Set<String> LEFT_OUT = Set.of("purpose", "instance_id");

  private static final Duration SINCE_TICK = Duration.ofSeconds(2);

  private final ManualTime time = new ManualTime();
  private final TestNode node =
      new TestNode(TestSettings.with(Map.of()), time, time, Runnable::run);
  private final TestCaller peer = new TestCaller(CallerKind.PEER, node);

  /** What differs with each run, by the words that stand for it. */
  private final Map<String, String> words = new LinkedHashMap<>();

  private AnswersSurface() {
    node.members(peer.member());
    words.put(node.tee.wallet().address(), "<the node's wallet>");
    words.put(node.tee.publicKey().hex(), "<the node's teePubkey>");
    words.put(TestNode.URL, "<the node's URL>");
    words.put(peer.wallet().address(), "<the peer's wallet>");
    words.put(peer.publicKey().hex(), "<the peer's teePubkey>");
    words.put(node.config.chain().kmsRegistry().address(), "<KMS_REGISTRY_ADDRESS>");
    words.put(node.config.chain().appRegistry().address(), "<NOVA_APP_REGISTRY_ADDRESS>");
    words.put(node.secret.hash().toString(), "<the secret's hash>");
    words.put(node.store.feed().epoch().toString(), "<the epoch>");
    words.put(BuildVersion.VERSION, "<the version>");
  }

  /** Each value of each answer, of a node that serves and of one that does not. */
  public static Stream<String> lines() {
    InProcessServer server = new InProcessServer();
    try {
      server.beforeAll(null);
      try {
        return new AnswersSurface().answers(server).toList().stream();
      } finally {
        server.afterAll(null);
      }
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private Stream<String> answers(InProcessServer server) {
    RawHttp http = server.serve(node);
    node.heart.open();
    time.advance(SINCE_TICK);
    List<String> open = ask(http, "open");
    node.heart.close();
    return Stream.concat(open.stream(), ask(http, "closed").stream());
  }

  private List<String> ask(RawHttp http, String state) {
    return ROUTES.stream()
        .flatMap(
            route -> {
              RawHttp.Answer answer = http.send("GET", route);
              return values(
                  state + " " + route + " " + answer.status(), StrictJson.object(answer.body()));
            })
        .toList();
  }

  /** Places in a list are not told: what is in one may be added to. */
  private Stream<String> values(String path, JsonNode json) {
    if (json.isArray()) {
      return json.valueStream().flatMap(one -> values(path + "[]", one));
    }
    if (json.isObject()) {
      return json.properties().stream()
          .filter(field -> !LEFT_OUT.contains(field.getKey()))
          .flatMap(field -> values(path + "." + field.getKey(), field.getValue()));
    }
    String value = json.toString();
    for (Map.Entry<String, String> word : words.entrySet()) {
      value = value.replace(word.getKey(), word.getValue());
    }
    return Stream.of(path + " = " + value);
  }
}
