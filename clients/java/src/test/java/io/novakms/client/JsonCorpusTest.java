package io.novakms.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.client.Requests.Outcome;
import io.novakms.client.Requests.Request;
import java.net.URI;
import java.net.http.HttpClient;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.zip.CRC32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Each member of a response or a document is left out, or replaced with each of {@link #VALUES}.
 * The results and the types of the exceptions must be those of release 2.0.0, which recorded their
 * checksums. The test's output lists them all, so that it can be compared with that of a commit
 * that passes.
 */
class JsonCorpusTest {
  private static final List<String> RECORDED =
      Vectors.text("/released/json-corpus.txt").lines().toList();
  private static final List<String> VALUES =
      List.of(
          """
          null true false 0 1 -1 200 404 200.0 1.50 0.00 1e400 4294967496 18446744073709551816 \
          "" "1" "200" "true" "false" "é/\\u001f\\ud83d\\ude00" [] [null] {} {"a":1}"""
              .split(" "));
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String PAYEE = "0x" + "35".repeat(20);

  private final List<String> checksums = new ArrayList<>();
  private volatile String response;

  @AfterEach
  void compare() {
    assertThat(checksums).isNotEmpty().isSubsetOf(RECORDED);
  }

  @Test
  void readsResponsesOfNodesAsReleased() {
    String value =
        """
        "key": "k", "value": "AQ==", "updated_at_ms": 1, "version": "v", "fresh": true""";
    String page = "{\"keys\": [\"a\"], \"complete\": true, \"fresh\": true}";
    onNode("get", "{" + value + "}", kms -> kms.get("k").map(JsonCorpusTest::describe));
    onNode("put", "{" + value + "}", kms -> kms.put("k", new byte[1]));
    onNode("delete", "{\"key\": \"k\", \"deleted\": true}", kms -> kms.delete("k"));
    onNode("keys", page, kms -> kms.keys().names() + " " + kms.keys().isComplete());
    onNode("consistent-keys", page, kms -> kms.consistent(true).keys().names());
    onNode(
        "derive",
        "{\"path\": \"p\", \"context\": \"\", \"key\": \"AQ==\", \"generation\": 1}",
        kms -> kms.inGeneration(1).derive("p", "", 1)[0]);
    onNode(
        "sign",
        """
        {"key": "k", "algorithm": "secp256k1", "signature": "0x01", "digest": "0x02",
         "raw_transaction": "0x03", "transaction_hash": "0x04"}""",
        kms -> kms.sign("k", ToSign.message("m")));
    onNode(
        "usage",
        """
        {"key": "k", "algorithm": "secp256k1", "policy_hash": "%s",
         "budgets": {"ether": {"max": "10", "used": "1", "remaining": "9"}}}"""
            .formatted(BudgetsTest.POLICY.hash()),
        kms -> kms.usage("k", BudgetsTest.POLICY));
    onNode(
        "batch",
        """
        {"results": [{"status": 200, %s},
         {"status": 404, "code": "not_found", "message": "m", "request_id": "r"}]}"""
            .formatted(value),
        kms -> {
          var reads = List.of(Operation.get("k"), Operation.get("l"));
          Results results = kms.batch(reads);
          return reads.stream().map(read -> results.get(read).isPresent()).toList();
        });
  }

  @Test
  void readsReceiptsAndChannelsAsReleased() {
    InstanceKeys keys = TestKeys.random();
    Node node = new Node(URI.create("http://127.0.0.1:1"), keys.wallet(), keys.teePubkey());
    Request read = Operation.get("k").newRequest(OptionalInt.empty());
    record(
        "receipt",
        "{\"status\": 200, \"replicas\": 2, \"fresh\": true}",
        json -> {
          OwnWrites writes = new OwnWrites(() -> 0);
          Request write = Operation.put("k", new byte[1]).newRequest(OptionalInt.empty());
          writes.record(write, Optional.of(Json.object(json)), node, 3);
          return List.of(
              writes.holder(read),
              writes.adapt(read, any -> false).isPresent(),
              read.isLocal(Json.object(json)));
        });
    ChannelOffer offer = new ChannelOffer(new SecureRandom());
    record(
        "channel",
        """
        {"kem_ciphertext": "%s", "ticket": "t", "expires_in_seconds": 600, "channels": "c"}"""
            .formatted(Base64.getEncoder().encodeToString(new byte[1568])),
        json -> offer.accepted(Json.object(json), new byte[1], "00").processId());
  }

  @Test
  void checksBindingsAndErrorsAsReleased() {
    InstanceKeys app = TestKeys.random();
    try (FakeNode node = new FakeNode(app.teePubkey());
        HttpClient http = HttpClient.newHttpClient()) {
      NodeClient client = new NodeClient(node.node(), app, http, Clock.systemUTC());
      record(
          "bound",
          "{\"method\": \"=\", \"route\": \"=\", \"status\": \"=\", \"request\": \"=\"}",
          json -> {
            ObjectNode changed = Json.object(json);
            node.boundAs =
                bound -> {
                  ObjectNode told = changed.deepCopy();
                  bound.properties().stream()
                      .filter(member -> "=".equals(told.path(member.getKey()).asString("")))
                      .forEach(member -> told.set(member.getKey(), member.getValue()));
                  return told;
                };
            return client.call("PUT", Requests.DATA, Optional.of(Json.object()), LIMIT).isObject();
          });
      record(
          "status",
          "{\"node\": {\"protocol\": [\"once\"]}}",
          json -> {
            node.status = json;
            return client.knowsOnce(Deadline.in(LIMIT));
          });
    }
    record(
        "error",
        "{\"code\": \"c\", \"message\": \"m\", \"reason\": \"r\"}",
        json -> {
          NodeException proven = NodeException.proven(403, Json.object(json), Duration.ZERO);
          NodeException plain = NodeException.plain(403, Json.object(json), true, Duration.ZERO);
          return List.of(proven.code(), proven.said(), proven.proven("reason"), plain.said());
        });
  }

  @Test
  void readsResponsesOfTheRuntimeAndOfProvidersAsReleased() {
    try (LocalServer server = LocalServer.answering(exchange -> response);
        NovaKms kms = new CapsuleKms(new CapsuleApi(server.url()), true, LIMIT)) {
      onServer("runtime-derive", "{\"key\": \"AQ==\"}", () -> kms.derive("p", "", 1)[0]);
      onServer(
          "runtime-get",
          "{\"found\": true, \"value\": \"AQ==\"}",
          () -> kms.get("k").map(JsonCorpusTest::describe));
      onServer("runtime-put", "{\"success\": true}", () -> kms.put("k", new byte[1]));
      CapsuleKeys keys = new CapsuleKeys(new CapsuleApi(server.url()));
      onServer(
          "runtime-sign",
          "{\"signature\": \"0x01\", \"address\": \"%s\"}".formatted(PAYEE),
          () -> keys.sign("m"));
      keys.release();
    }
    record("runtime-error", "{\"error\": \"e\"}", JsonCorpusTest::runtimeFailure);
    record(
        "runtime-refusal",
        "{\"code\": \"c\", \"message\": \"m\"}",
        json ->
            runtimeFailure(Json.canonical(Json.object().put("error", "KMS HTTP 409: " + json))));
    record(
        "provider-error",
        "{\"error\": {\"code\": 429, \"message\": \"daily request\"}}",
        json -> ProviderLimit.in(200, Json.object(json)));
    record(
        "provider-code",
        "{\"code\": \"-32005\"}",
        json -> ProviderLimit.in(200, Json.object(json)));
  }

  @Test
  void signsAndHashesTheReleasedBytes() {
    FakeKms kms = new FakeKms("seed");
    JwtSigner jwt = new JwtSigner(kms, "k", Algorithm.ED25519);
    record("claims", "{\"sub\": \"s\", \"exp\": 1}", jwt::sign);
    record("policy", BudgetsTest.POLICY.normalForm(), json -> Policy.parse(json).hash());
    record(
        "transaction",
        """
        {"type": 2, "chain_id": 1, "nonce": 0, "gas_limit": 1, "max_fee_per_gas": 2,
         "max_priority_fee_per_gas": 1, "to": "%s", "value": 1}"""
            .formatted(PAYEE),
        json -> kms.sign("k", ToSign.transaction(json)).digest());
    record(
        "typed-data",
        """
        {"types": {"M": [{"name": "n", "type": "uint8"}, {"name": "s", "type": "string"}]},
         "primaryType": "M", "domain": {"chainId": 1}, "message": {"n": 1, "s": "s"}}""",
        json -> kms.sign("k", ToSign.typedData(json)).digest());
    record("proof", "{\"key\": \"k\", \"proof\": {}}", json -> KeyProof.parse(json).json());
  }

  private static Object runtimeFailure(String json) {
    return CapsuleFailure.of(new CapsuleApi.Told(400, Json.object(json), json, Duration.ZERO));
  }

  private static String describe(Value value) {
    return Hex.encode(value.bytes()) + " " + value.updatedAtMs() + " " + value.version();
  }

  private void onServer(String name, String sample, Supplier<Object> call) {
    record(
        name,
        sample,
        json -> {
          response = json;
          return call.get();
        });
  }

  private void onNode(String name, String sample, Function<NovaKms, Object> call) {
    Requests node =
        (request, deadline) -> {
          if (!request.isHonoured().test(Json.object(response))) {
            throw new UnsupportedOperationException();
          }
          return new Outcome(Optional.of(Json.object(response)), false);
        };
    onServer(name, sample, () -> call.apply(new ClusterKms(node, LIMIT)));
  }

  /** The sample itself must pass, or its variants would all fail for one reason. */
  private void record(String name, String sample, Function<String, Object> reader) {
    reader.apply(sample);
    ObjectNode root = Json.object(sample);
    List<String> variants = new ArrayList<>(List.of(Json.canonical(root)));
    addVariants(root, root, variants);
    CRC32 checksum = new CRC32();
    for (String variant : variants) {
      String outcome;
      String message = "";
      try {
        outcome = String.valueOf(reader.apply(variant));
      } catch (RuntimeException e) {
        outcome = e.getClass().getName();
        message = e.getMessage();
      }
      checksum.update(outcome.getBytes(UTF_8));
      System.out.println(name + " " + variant + " -> " + outcome + " " + message);
    }
    checksums.add(name + " " + variants.size() + " " + Long.toHexString(checksum.getValue()));
    System.out.println("= " + checksums.getLast());
  }

  private static void addVariants(JsonNode root, JsonNode part, List<String> variants) {
    if (part instanceof ObjectNode object) {
      for (String name : object.properties().stream().map(Map.Entry::getKey).sorted().toList()) {
        JsonNode member = object.remove(name);
        variants.add(Json.canonical(root));
        object.put(name, "?");
        addValues(root, variants);
        object.set(name, member);
        addVariants(root, member, variants);
      }
    } else if (part instanceof ArrayNode array) {
      for (int i = 0; i < array.size(); i++) {
        JsonNode element = array.get(i);
        array.set(i, "?");
        addValues(root, variants);
        array.set(i, element);
        addVariants(root, element, variants);
      }
    }
  }

  private static void addValues(JsonNode root, List<String> variants) {
    VALUES.forEach(value -> variants.add(Json.canonical(root).replace("\"?\"", value)));
  }
}
