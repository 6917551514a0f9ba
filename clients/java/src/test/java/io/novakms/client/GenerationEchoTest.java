package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.Refused;
import io.novakms.client.NovaKmsException.Unavailable;
import io.novakms.client.web3j.NovaKmsSigner;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The client with nodes that ignore the generation, or that have missed a rotation. */
class GenerationEchoTest {
  private static final byte[] PLAINTEXT = {1};

  private final InstanceKeys keys = TestKeys.random();
  @AutoClose private final FakeNode node = new FakeNode(keys.teePubkey());
  @AutoClose private final FakeNode other = new FakeNode(keys.teePubkey());
  private final NovaKms kms = clientOf(node.node());

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "{\"generation\": 0}",
        "{\"generation\": \"1\"}",
        "{\"generation\": 4294967297}"
      })
  void responseForAnotherGenerationIsDiscarded(String echo) {
    node.answer = body -> anyKey(body).setAll(Json.object(echo));
    NovaKms later = kms.inGeneration(1);

    assertIgnored(() -> later.derive("p"));
    assertIgnored(() -> later.sign("k", ToSign.message("hello")));
    assertIgnored(() -> later.keyProof("k", Algorithm.SECP256K1));
    assertIgnored(() -> later.encrypt(PLAINTEXT));
    assertIgnored(() -> new NovaKmsSigner(later, "k").getAddress());
  }

  @Test
  void resultOfABatchForAnotherGenerationIsDiscarded() {
    ObjectNode result = anyKey(Json.object().put("path", "p")).put("status", 200);
    node.answer =
        body ->
            body.has("operations")
                ? Json.object().set("results", Json.object().arrayNode().add(result).add(result))
                : result;
    var later = Operation.derive("p").inGeneration(1);

    assertThat(kms.batch(List.of(Operation.derive("p"), later)).failed()).containsExactly(later);
  }

  @Test
  void nodeOfTheFirstReleaseServesGenerationZero() {
    node.answer = GenerationEchoTest::anyKey;

    assertThat(kms.latestGeneration()).isZero();
    assertThat(kms.decrypt(kms.encrypt(PLAINTEXT))).isEqualTo(PLAINTEXT);
    assertThat(node.bodies).noneMatch(body -> body.has("generation"));
  }

  @Test
  void nextNodeIsAskedIfOneHasMissedTheRotation() {
    AtomicInteger asked = new AtomicInteger();
    for (FakeNode each : List.of(node, other)) {
      each.errorCode = "unknown_generation";
      each.answer = body -> rotated(body, 1);
      each.beforeAnswer = () -> each.errorStatus = asked.incrementAndGet() == 1 ? 400 : 0;
    }

    assertThat(clientOf(node.node(), other.node()).inGeneration(1).derive("p")).hasSize(32);
    assertThat(List.of(node, other)).allSatisfy(each -> assertThat(each.bodies).hasSize(1));
  }

  @Test
  void rowIsBlamedOnlyIfEveryNodeProvesThatItLacksTheGeneration() {
    node.answer = body -> rotated(body, 1);
    List<Row> rows = List.of(Row.of(kms.encrypt(PLAINTEXT)));
    NovaKms both = clientOf(node.node(), other.node());
    AtomicInteger asked = new AtomicInteger();
    for (FakeNode each : List.of(node, other)) {
      each.beforeAnswer =
          () -> {
            boolean isFirst = asked.incrementAndGet() == 1;
            each.errorStatus = isFirst ? 403 : 400;
            each.errorCode = isFirst ? "forbidden" : "unknown_generation";
          };
    }

    assertThatThrownBy(() -> both.decryptMany(rows)).isInstanceOf(NovaKmsException.class);
    assertThat(both.decryptMany(rows).failure(0)).isPresent();
  }

  @Test
  void encryptionNeverReturnsToAnOlderGeneration() {
    node.answer = body -> rotated(body, 2);
    kms.encrypt(PLAINTEXT);
    kms.within(Duration.ofMinutes(2)).encrypt(PLAINTEXT);
    assertThat(node.bodies).map(body -> body.path("generation").asInt()).containsExactly(0, 2, 2);

    node.answer = GenerationEchoTest::anyKey;

    assertIgnored(() -> kms.encrypt(PLAINTEXT));
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 64})
  void impossibleLatestGenerationIsRejected(int latest) {
    node.answer = body -> rotated(body, latest);

    assertThatThrownBy(kms::latestGeneration).isInstanceOf(Unavailable.class);
  }

  private NovaKms clientOf(Node... nodes) {
    Http http = new Http(HttpClient.newHttpClient());
    return new ClusterKms(
        new Cluster(Nodes.listed(nodes), keys, http, FewRounds::new, () -> 0),
        Duration.ofMinutes(2));
  }

  private static void assertIgnored(Runnable call) {
    assertThatThrownBy(call::run).isInstanceOf(Refused.class).hasMessageContaining("generation");
  }

  /** Returns a response that would do for each key route, without a generation. */
  private static ObjectNode anyKey(JsonNode request) {
    ObjectNode response = Json.object().put("path", request.path("path").asString());
    response.put(
        "key", request.path("key").asString(Base64.getEncoder().encodeToString(new byte[32])));
    response.putObject("proof");
    return response
        .put("public_key", "04")
        .put("address", SigningContract.PAYEE)
        .put("signature", "0x00");
  }

  private static ObjectNode rotated(JsonNode request, int latest) {
    return anyKey(request)
        .put("generation", request.path("generation").asInt())
        .put("latest_generation", latest);
  }
}
