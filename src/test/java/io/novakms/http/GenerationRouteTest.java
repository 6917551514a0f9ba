package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.policy.PolicyVectors.RELEASED;
import static io.novakms.policy.PolicyVectors.SPECIFIED;
import static io.novakms.testing.TestApp.DERIVE;
import static io.novakms.testing.TestApp.PUBLIC_KEY;
import static io.novakms.testing.TestApp.SIGN;
import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.SigningKey;
import io.novakms.crypto.StrictJson;
import io.novakms.model.Hex;
import io.novakms.testing.AuditLines;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The key routes of a node whose master secret was rotated twice. */
class GenerationRouteTest extends ServedApp {
  private static final JsonNode VECTORS = SPECIFIED.get("generations");
  private static final JsonNode GREETINGS =
      StrictJson.value("{\"policy\": 1, \"allow\": [{\"message\": {\"prefix\": \"hello\"}}]}");

  @AutoClose private final AuditLines log = new AuditLines();

  GenerationRouteTest() {
    restartAsIn(VECTORS.get(0));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void eachGenerationHasTheKnownKeys(int generation) {
    JsonNode vector = VECTORS.get(generation);
    JsonNode derived = app.call("POST", DERIVE, request(generation));
    JsonNode publicKey = app.call("POST", PUBLIC_KEY, request(generation));
    JsonNode signed = app.call("POST", SIGN, request(generation));

    assertThat(key(derived)).isEqualTo(vector.get("derived_key").asString());
    assertThat(publicKey.get("address")).isEqualTo(vector.get("address"));
    assertThat(signer("hello", signed)).isEqualTo(vector.get("address").asString());
    assertThat(Arrays.asList(derived, publicKey, signed))
        .allSatisfy(
            response -> {
              assertThat(response.get("generation").intValue()).isEqualTo(generation);
              assertThat(response.get("latest_generation").intValue()).isEqualTo(2);
            });
  }

  @Test
  void requestWithoutAGenerationKeepsItsKeyAfterRotations() {
    JsonNode derived = app.call("POST", DERIVE, request(0).without("generation"));

    assertThat(key(derived)).isEqualTo(VECTORS.at("/0/derived_key").asString());
  }

  @ParameterizedTest
  @ValueSource(strings = {DERIVE, PUBLIC_KEY, SIGN})
  void generationAfterTheLatestIsRefused(String route) {
    assertSignedRefusal(
        app.send("POST", route, request(3)), 400, "unknown_generation", "at most 2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1", "64", "4294967297", "1.5", "null", "true", "\"latest\"", "[1]"})
  void malformedGenerationIsRefused(String json) {
    ObjectNode request = request(0).set("generation", StrictJson.value(json));

    assertRefused(app.send("POST", DERIVE, request), 400, "bad_request", "'generation'");
  }

  @Test
  void eachOperationOfABatchHasItsOwnGeneration() {
    ObjectNode batch = object();
    batch
        .putArray("operations")
        .add(object().put("op", "derive").put("path", "disk").put("generation", 2))
        .add(object().put("op", "public_key").put("key", "treasury").put("generation", 1))
        .add(object().put("op", "derive").put("path", "disk").put("generation", 3))
        .add(object().put("op", "derive").put("path", "disk"));

    JsonNode results = app.call("POST", "/kms/batch", batch).get("results");

    assertThat(key(results.get(0))).isEqualTo(VECTORS.at("/2/derived_key").asString());
    assertThat(results.at("/1/address")).isEqualTo(VECTORS.at("/1/address"));
    assertThat(results.at("/2/code").asString()).isEqualTo("unknown_generation");
    assertThat(key(results.get(3))).isEqualTo(VECTORS.at("/0/derived_key").asString());
  }

  @Test
  void policyHasAnotherKeyInEachGenerationAndRestrictsEachOfThem() {
    ObjectNode first = request(0).set("policy", GREETINGS);
    ObjectNode second = request(1).set("policy", GREETINGS);

    String address = app.call("POST", PUBLIC_KEY, second).get("address").asString();

    assertThat(signer("hello", app.call("POST", SIGN, second)))
        .isEqualTo(address)
        .isNotEqualTo(signer("hello", app.call("POST", SIGN, first)))
        .isNotEqualTo(VECTORS.at("/1/address").asString());
    assertRefused(app.send("POST", SIGN, second.put("message", "pay")), 403, "policy_denied");
    assertThat(log.last().get("generation").intValue()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {DERIVE, PUBLIC_KEY, SIGN})
  void auditEventNamesAGenerationOtherThanZero(String route) {
    app.call("POST", route, request(0));
    assertThat(log.last().has("generation")).isFalse();

    app.call("POST", route, request(2));
    assertThat(log.last().get("generation").intValue()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void proofOfEveryGenerationIsSignedByTheNewestClusterKey(int generation) {
    JsonNode response = app.call("POST", PUBLIC_KEY, request(generation).put("proof", true));

    assertThat(response.at("/proof/signer").asString())
        .isEqualTo(newestClusterKey())
        .isNotEqualTo(RELEASED.get("cluster_key").asString());
  }

  @Test
  void nodeEndorsesTheNewestClusterKeyForTheWholeSecret() {
    JsonNode endorsement = get("/.well-known/cluster-key");
    String text =
        String.join(
            ":",
            "NovaKMS:ClusterKey",
            endorsement.get("chain_id").asString(),
            endorsement.get("kms_registry").asString(),
            VECTORS.at("/0/master_secret_hash").asString(),
            newestClusterKey(),
            "2");

    assertThat(endorsement.get("latest_generation").intValue()).isEqualTo(2);
    assertThat(signer(text, endorsement)).isEqualTo(node.tee.wallet().address());
  }

  private static String newestClusterKey() {
    byte[] secret = Hex.decode(VECTORS.at("/0/master_secret").asString());
    try (SigningKey key = MasterSecret.of(Arrays.copyOfRange(secret, 64, 96)).keys().clusterKey()) {
      return key.address().orElseThrow().address();
    }
  }

  private static ObjectNode request(int generation) {
    return object()
        .put("path", "disk")
        .put("key", "treasury")
        .put("message", "hello")
        .put("generation", generation);
  }

  private static String key(JsonNode derived) {
    return Hex.encode(Base64.getDecoder().decode(derived.get("key").asString()));
  }

  private static String signer(String text, JsonNode signed) {
    return new Eip191(CryptoProviders.available())
        .recover(text, signed.get("signature").asString())
        .address();
  }
}
