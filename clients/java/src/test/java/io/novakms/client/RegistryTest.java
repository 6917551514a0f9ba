package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.novakms.client.NovaKmsException.Unavailable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Which nodes the registry's answers make, as web3j encodes them. */
class RegistryTest {
  private static final String URL = "https://node-1.example:8443/";
  private static final List<InstanceKeys> KEYS =
      Stream.generate(TestKeys::random).limit(3).toList();

  private FakeChain chain;
  private Nodes nodes;

  @BeforeEach
  void listThreeNodes() throws IOException {
    chain = new FakeChain();
    for (int i = 0; i < KEYS.size(); i++) {
      chain.instance(i + 1, KEYS.get(i), URL, true, 0);
    }
    Registry registry = new Registry(chain.url(), FakeChain.CONTRACT);
    nodes = new RegisteredNodes(registry, BigInteger.ONE, FewRounds::new);
  }

  @AfterEach
  void close() {
    chain.close();
  }

  @Test
  void activeAndVerifiedInstancesAreNodes() {
    assertThat(now()).hasSize(3);
    assertThat(now().get(0).toString()).isEqualTo("https://node-1.example:8443");
    assertThat(now().get(0).wallet()).isEqualTo(KEYS.get(0).wallet());
    assertThat(now().get(0).teePubkey()).isEqualTo(KEYS.get(0).teePubkey());
  }

  @Test
  void unverifiedAndStoppedInstancesAreLeftOut() {
    chain.instance(1, KEYS.get(0), URL, false, 0);
    chain.instance(2, KEYS.get(1), URL, true, 1);

    assertThat(now()).extracting(Node::wallet).containsExactly(KEYS.get(2).wallet());
  }

  @Test
  void nodeWithAnInvalidUrlDoesNotHideTheOthers() {
    chain.instance(1, KEYS.get(0), "no url", true, 0);

    assertThat(now()).hasSize(2);
  }

  @Test
  void olderRegistryIsReadByVersions() {
    chain.becomeOlder();

    assertThat(now()).hasSize(3);
  }

  @Test
  void nodesOfARevokedVersionAreNotAsked() {
    chain.version(2);

    assertThatThrownBy(this::now)
        .isInstanceOf(Unavailable.class)
        .hasMessageContaining("lists no node of app 1");
  }

  @Test
  void nodesStayKnownWhileTheProviderIsAway() {
    List<Node> before = now();
    chain.close();
    nodes.noneAnswers();

    assertThat(now()).isEqualTo(before);
  }

  @Test
  void silentProviderLeavesTheCallTimeForTheKnownNodes() {
    List<Node> before = now();
    CompletableFuture<Void> over = new CompletableFuture<>();
    AtomicInteger requests = new AtomicInteger();
    chain.tamper =
        response -> {
          requests.incrementAndGet();
          over.join();
          return response;
        };
    nodes.noneAnswers();
    Deadline call = Deadline.in(Duration.ofSeconds(6));

    try {
      assertThat(nodes.now(call)).isEqualTo(before);
      assertThat(call.hasPassed()).isFalse();
      assertThat(nodes.now(call)).isEqualTo(before);
      assertThat(requests).hasValueLessThan(2);
    } finally {
      over.complete(null);
    }
  }

  static Stream<JsonNode> rateLimits() {
    return replies("rate_limit");
  }

  static Stream<JsonNode> quotas() {
    return replies("quota");
  }

  private static Stream<JsonNode> replies(String meaning) {
    return Vectors.cases("provider-replies", "replies")
        .filter(reply -> reply.get("means").asString().equals(meaning));
  }

  @ParameterizedTest
  @MethodSource("rateLimits")
  void limitedCallIsRepeated(JsonNode reply) {
    chain.replies.add(reply);
    Registry registry = new Registry(chain.url(), FakeChain.CONTRACT);

    assertThat(read(registry, Deadline.in(Duration.ofSeconds(30)))).hasSize(3);
    assertThat(chain.replies).isEmpty();
  }

  @Test
  void limitThatOutlastsTheDeadlineIsNamed() {
    chain.replies.addAll(Collections.nCopies(10, rateLimits().findFirst().orElseThrow()));
    Registry registry = new Registry(chain.url(), FakeChain.CONTRACT);

    assertThatThrownBy(() -> read(registry, Deadline.in(Duration.ofSeconds(3))))
        .isInstanceOf(NodeException.class)
        .hasMessageContaining("rate limit");
  }

  @ParameterizedTest
  @MethodSource("quotas")
  void exhaustedQuotaIsNamedWithoutARetry(JsonNode reply) {
    chain.replies.add(reply);

    assertThatThrownBy(this::now)
        .isInstanceOf(Unavailable.class)
        .hasMessageContaining("quota of calls is used up");
  }

  @Test
  void lightClientThatIsOutOfSyncIsNamed() {
    chain.replies.addAll(
        Collections.nCopies(100, replies("out_of_sync").findFirst().orElseThrow()));

    assertThatThrownBy(this::now)
        .isInstanceOf(Unavailable.class)
        .hasMessageContaining("out of sync: 61 seconds behind");
  }

  @Test
  void truncatedResultIsRejected() {
    chain.tamper = response -> response.replaceFirst("(0x.{64})[0-9a-f]*", "$1");

    assertThatThrownBy(this::now).isInstanceOf(Unavailable.class);
  }

  @Test
  void errorsNameTheProvidersHostButNotItsApiKey() {
    chain.tamper = response -> "{\"error\":{\"message\":\"bad key " + FakeChain.API_KEY + "\"}}";
    assertThat(trace(this::now)).contains("bad key").doesNotContain(FakeChain.API_KEY);

    chain.close();
    assertThat(trace(this::now)).contains("127.0.0.1").doesNotContain(FakeChain.API_KEY);
  }

  @ParameterizedTest
  @ValueSource(strings = {"wss://rpc.example/%s", "rpc.example/%s", "https://rpc.example/%s x"})
  void invalidProviderUrlIsRefusedWithoutItsApiKey(String url) {
    Map<String, String> settings =
        Map.of(
            "nova-kms.client.via",
            "nodes",
            "nova-kms.client.rpc-url",
            url.formatted(FakeChain.API_KEY));

    assertThat(trace(() -> new ClientSettings(settings::get).connect()))
        .contains("NOVA_KMS_CLIENT_RPC_URL")
        .doesNotContain(FakeChain.API_KEY);
  }

  @Test
  void privateKeyInPlaceOfItsFileIsRefusedWithoutBeingShown() {
    String key = "5a".repeat(32);
    Map<String, String> settings =
        Map.of(
            "nova-kms.client.via", "nodes",
            "nova-kms.client.rpc-url", "http://127.0.0.1:1",
            "nova-kms.client.registry", "0x" + "11".repeat(20),
            "nova-kms.client.kms-app-id", "1",
            "nova-kms.client.wallet-key-file", key);

    assertThat(trace(() -> new ClientSettings(settings::get).connect()))
        .contains("NOVA_KMS_CLIENT_WALLET_KEY_FILE", "NoSuchFileException")
        .doesNotContain(key);
  }

  private static List<Node> read(Registry registry, Deadline deadline) {
    return Registry.read(BigInteger.ONE, call -> registry.fetch(call, deadline)).nodes();
  }

  private static String trace(ThrowingCallable call) {
    StringWriter text = new StringWriter();
    catchThrowable(call).printStackTrace(new PrintWriter(text));
    return text.toString();
  }

  private List<Node> now() {
    return nodes.now(Deadline.in(Duration.ofSeconds(30)));
  }
}
