package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.novakms.client.NovaKmsException.Conflict;
import io.novakms.client.NovaKmsException.NotReplicated;
import io.novakms.client.NovaKmsException.Refused;
import io.novakms.client.NovaKmsException.StorageFull;
import io.novakms.client.NovaKmsException.Unavailable;
import io.novakms.client.NovaKmsException.Undecided;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Three nodes, some of which lie, fail or know nothing, and what an app is told. */
@BothForms
class ClusterKmsTest {
  private static final byte[] BYTES = "some bytes".getBytes(StandardCharsets.UTF_8);
  private static final String BASE64 = Base64.getEncoder().encodeToString(BYTES);
  private static final Duration SOON = Duration.ofMillis(500);

  private final InstanceKeys keys = TestKeys.random();
  private final List<FakeNode> nodes =
      Stream.generate(() -> new FakeNode(keys.teePubkey())).limit(3).toList();
  private final NovaKms kms = cluster();

  private NovaKms cluster() {
    Nodes all = Nodes.listed(nodes.stream().map(FakeNode::node).toList());
    Http http = new Http(HttpClient.newHttpClient());
    return new ClusterKms(
        new Cluster(all.withPostQuantum(PostQuantum.PREFER), keys, http, FewRounds::new, () -> 0),
        NovaKms.DEADLINE);
  }

  @Parameter private boolean hasChannels;

  @BeforeEach
  void chooseForm() {
    nodes.forEach(node -> node.channels.areOffered = hasChannels);
  }

  @AfterEach
  void close() {
    nodes.forEach(FakeNode::close);
  }

  @Test
  void derivedKeyIsWhatTheNodeSealed() {
    all(adding("key", BASE64));

    assertThat(kms.derive("a/path", "a context", 10)).isEqualTo(BYTES);
    assertThat(bodies())
        .containsExactly(
            Json.object()
                .put("path", "a/path")
                .put("context", "a context")
                .put("length", 10)
                .put("default_generation", true));
  }

  @Test
  void writtenValueTravelsInBase64AndItsVersionComesBack() {
    all(body -> copy(body).put("updated_at_ms", 1_800_000_000_000L).put("version", "v1"));

    assertThat(kms.put("a key", BYTES, Write.always().lasting(Duration.ofMillis(7))))
        .isEqualTo(new Written(1_800_000_000_000L, "v1"));
    ((ObjectNode) bodies().get(0)).remove("once");
    assertThat(bodies())
        .containsExactly(Json.object().put("key", "a key").put("value", BASE64).put("ttl_ms", 7));
  }

  @Test
  void keyOfAReadIsEncodedWhateverIsInIt() {
    String key = "a/b c%+&?ü";
    all(none -> Json.object().put("key", key).put("value", BASE64).put("updated_at_ms", 5));

    Value value = kms.getConsistent(key).orElseThrow();

    assertThat(value.text()).isEqualTo("some bytes");
    assertThat(value.updatedAtMs()).isEqualTo(5);
    assertThat(requests())
        .contains("GET /kms/data?key=a%2Fb%20c%25%2B%26%3F%C3%BC&consistent=true");
  }

  @Test
  void deletedAndListedKeysAreReported() {
    all(body -> copy(body).put("deleted", true));
    assertThat(kms.delete("gone")).isTrue();

    ObjectNode list = Json.object();
    list.putArray("keys").add("one").add("two");
    all(none -> list);
    assertThat(kms.keys()).isEqualTo(new Keys(List.of("one", "two"), false));
  }

  @Test
  void signingKeysAreNamedWithTheirAlgorithm() {
    all(
        body ->
            copy(body).put("public_key", "04ab").put("address", "0x12").put("signature", "0x34"));

    assertThat(kms.address("treasury")).isEqualTo("0x12");
    assertThat(kms.sign("treasury", Algorithm.P256, ToSign.message("hello")).signature())
        .isEqualTo("0x34");
    assertThat(bodies())
        .containsExactly(
            Json.object()
                .put("key", "treasury")
                .put("algorithm", "secp256k1")
                .put("default_generation", true),
            Json.object()
                .put("key", "treasury")
                .put("algorithm", "p256")
                .put("message", "hello")
                .put("default_generation", true));
  }

  @Test
  void answerAboutAnotherKeyIsNotTaken() {
    all(none -> Json.object().put("key", "another").put("value", BASE64).put("updated_at_ms", 5));

    assertThatThrownBy(() -> kms.get("k")).isInstanceOf(Unavailable.class);
  }

  @Test
  void nextNodeIsAskedWhereOneIsDownOrLies() {
    all(adding("key", BASE64));
    nodes.get(0).close();
    nodes.get(1).signer = TestKeys.random();

    assertThat(kms.derive("p", "", 10)).isEqualTo(BYTES);
  }

  @Test
  void oneNodesProofThatThereIsNoValueIsEnough() {
    refuse(nodes.get(0), 404, "not_found");
    refuse(nodes.get(1), 503, "service_unavailable");
    refuse(nodes.get(2), 503, "undecided");

    assertThat(kms.get("k")).isEmpty();
    assertThat(kms.delete("k")).isFalse();
  }

  @Test
  void valueThatALostAttemptDeletedWasThere() {
    nodes.forEach(node -> refuse(node, 404, "not_found"));
    AtomicInteger asked = new AtomicInteger();
    for (FakeNode node : nodes) {
      node.beforeAnswer = () -> node.signer = asked.getAndIncrement() == 0 ? keys : node.keys;
    }

    assertThat(kms.delete("k")).isTrue();
  }

  @Test
  void unsealedNotFoundIsNone() {
    nodes.forEach(node -> refuse(node, 404, "not_found"));
    nodes.forEach(node -> node.sealsErrors = false);

    assertThatThrownBy(() -> kms.get("k")).isInstanceOf(Unavailable.class);
  }

  @Test
  void olderNodesHaveToSayByMajorityThatThereIsNoValue() {
    nodes.forEach(node -> node.binds = false);
    refuse(nodes.get(0), 404, "not_found");
    refuse(nodes.get(1), 503, "service_unavailable");
    refuse(nodes.get(2), 503, "service_unavailable");
    assertThatThrownBy(() -> cluster().get("k")).isInstanceOf(Undecided.class);

    refuse(nodes.get(1), 404, "not_found");
    assertThat(cluster().get("k")).isEmpty();

    nodes.get(1).signs = false;
    assertThatThrownBy(() -> cluster().get("k")).isInstanceOf(Undecided.class);

    nodes.get(1).signs = true;
    refuse(nodes.get(1), 404, "another_code");
    assertThatThrownBy(() -> cluster().get("k")).isInstanceOf(NovaKmsException.class);
  }

  @Test
  void invalidFieldOfAGenuineResponseIsNamed() {
    assertInvalid("key", "{'path':'p','key':'AA=='}", () -> kms.derive("p"));
    assertInvalid("path", "{'path':'q','key':'AA=='}", () -> kms.derive("p"));
    assertInvalid("updated_at_ms", "{'key':'k','value':''}", () -> kms.get("k"));
    assertInvalid("key", "{'key':'q'}", () -> kms.put("k", BYTES));
    assertInvalid("key", "{'key':'q'}", () -> kms.delete("k"));
    assertInvalid("key", "{'key':'q'}", () -> kms.address("k"));
    assertInvalid("key", "{'key':'q'}", () -> kms.sign("k", ToSign.message("m")));
    assertInvalid("keys", "{'prefix':'a'}", () -> kms.keys("a"));
    assertInvalid("prefix", "{'prefix':'b','keys':[]}", () -> kms.keys("a"));
    assertInvalid("next", "{'prefix':'a','keys':[],'next':'a1'}", () -> kms.keys("a"));
    assertInvalid("results", "{'results':[{}]}", () -> kms.getMany(List.of("a", "b")));
  }

  @Test
  void latestGenerationBelowThatOfTheKeyIsRejected() {
    ObjectNode response = Json.object().put("generation", 2).put("latest_generation", 1);

    assertThatThrownBy(() -> Generations.latest(response)).isInstanceOf(Unavailable.class);
  }

  private void assertInvalid(String field, String response, Runnable call) {
    all(request -> Json.object(response.replace('\'', '"')));
    assertThatThrownBy(call::run).hasMessageContaining("invalid '" + field + "'");
  }

  @Test
  void responseOfAnOlderNodeMustNameTheApp() {
    nodes.forEach(node -> node.binds = false);
    ObjectNode answer =
        Json.object().put("app_id", 2).put("key", "k").put("value", BASE64).put("updated_at_ms", 5);
    all(none -> answer);
    assertThat(cluster().get("k")).isPresent();

    // What is no answer has no app_id: it may be the app's own request that came back.
    answer.remove("app_id");
    assertThatThrownBy(() -> cluster().get("k")).isInstanceOf(Unavailable.class);
  }

  @ParameterizedTest
  @CsvSource({
    "503, undecided, Undecided",
    "503, not_replicated, NotReplicated",
    "503, service_unavailable, Unavailable",
    "500, internal_error, Unavailable",
    "507, storage_full, StorageFull",
    "409, conflict, Conflict",
    "400, bad_request, Refused",
    "413, too_large, Refused",
    "403, forbidden, Refused"
  })
  void eachFailureHasItsName(int status, String code, String name) {
    nodes.forEach(node -> refuse(node, status, code));

    assertThatThrownBy(() -> kms.put("k", BYTES))
        .isInstanceOf(NovaKmsException.class)
        .extracting(e -> e.getClass().getSimpleName())
        .isEqualTo(name);
  }

  @Test
  void oneNodeThatRefusesTheCallerDecidesNothing() {
    all(adding("key", BASE64));
    refuse(nodes.get(0), 403, "forbidden");

    assertThat(kms.derive("p", "", 10)).isEqualTo(BYTES);
  }

  @Test
  void conflictTellsWhatIsThere() {
    nodes.forEach(node -> refuse(node, 409, "conflict"));
    nodes.forEach(node -> node.moreOfErrors = error -> error.put("version", "v7"));

    Conflict conflict =
        catchThrowableOfType(Conflict.class, () -> kms.put("k", BYTES, Write.ifAbsent()));

    assertThat(conflict.version()).contains("v7");
  }

  @Test
  void conditionalWriteKeepsItsNameWhenItIsRepeated() {
    nodes.forEach(node -> refuse(node, 503, "undecided"));

    assertThatThrownBy(() -> kms.put("k", BYTES, Write.ifVersion("v1")))
        .isInstanceOf(Undecided.class);
    Set<String> names = new HashSet<>();
    bodies().forEach(body -> names.add(body.path("id").asString()));
    assertThat(bodies()).hasSizeGreaterThan(3);
    assertThat(names).hasSize(1).doesNotContain("");
  }

  @Test
  void conditionalWriteWithoutAnAnswerMayHaveTakenEffect() {
    nodes.forEach(node -> node.signer = TestKeys.random());

    assertThatThrownBy(() -> kms.put("k", BYTES, Write.ifAbsent())).isInstanceOf(Undecided.class);
    assertThatThrownBy(() -> kms.put("k", BYTES)).isInstanceOf(Unavailable.class);
  }

  @Test
  void clusterThatComesBackInTimeIsNoFailure() {
    all(adding("key", BASE64));
    nodes.forEach(node -> refuse(node, 503, "service_unavailable"));
    nodes.get(2).beforeAnswer =
        () -> {
          if (nodes.get(2).requests.size() > 3) {
            nodes.get(2).errorStatus = 0;
          }
        };

    assertThat(kms.derive("p", "", 10)).isEqualTo(BYTES);
  }

  @Test
  void deadlineHoldsWhereNoNodeAnswers() {
    nodes.forEach(FakeNode::close);
    NovaKms patient =
        NovaKms.nodes(Nodes.listed(nodes.stream().map(FakeNode::node).toList()), keys);
    long start = System.nanoTime();

    assertThatThrownBy(() -> patient.within(SOON).keys()).isInstanceOf(Unavailable.class);
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(20));
  }

  @Test
  void failuresOfOneKindAreOfOneClass() {
    assertThat(NovaKmsException.class.getPermittedSubclasses())
        .containsExactlyInAnyOrder(
            Undecided.class,
            NotReplicated.class,
            Conflict.class,
            StorageFull.class,
            Refused.class,
            Unavailable.class);
  }

  private static void refuse(FakeNode node, int status, String code) {
    node.errorStatus = status;
    node.errorCode = code;
  }

  private void all(UnaryOperator<JsonNode> answer) {
    nodes.forEach(node -> node.answer = answer);
  }

  private List<JsonNode> bodies() {
    return nodes.stream().flatMap(node -> node.bodies.stream()).toList();
  }

  private List<String> requests() {
    return nodes.stream().flatMap(node -> node.requests.stream()).toList();
  }

  private static UnaryOperator<JsonNode> adding(String name, String value) {
    return body -> copy(body).put(name, value);
  }

  private static ObjectNode copy(JsonNode body) {
    return (ObjectNode) body.deepCopy();
  }
}
