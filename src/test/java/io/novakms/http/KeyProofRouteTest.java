package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.policy.PolicyVectors.RELEASED;
import static io.novakms.policy.PolicyVectors.SPECIFIED;
import static io.novakms.testing.TestApp.PUBLIC_KEY;
import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.Sha256;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Proofs of apps' keys, and a node's endorsement of the key that signs them. */
class KeyProofRouteTest extends ServedApp {
  private static final String CLUSTER_KEY = "/.well-known/cluster-key";

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void proofIsTheKnownOne(boolean hasPolicy) {
    JsonNode vector = SPECIFIED.get("key_proofs").get(hasPolicy ? 1 : 0);
    restartAsIn(vector);
    ObjectNode request = object().put("key", "treasury").put("proof", true);
    if (hasPolicy) {
      request.set("policy", SPECIFIED.at("/policies/0/policy"));
    }

    JsonNode response = app.call("POST", PUBLIC_KEY, request);

    assertThat(response.get("public_key")).isEqualTo(vector.get("public_key"));
    assertThat(response.get("proof"))
        .isEqualTo(
            vector.asObject().deepCopy().retain("chain_id", "kms_registry", "signer", "signature"));
  }

  @Test
  void proofIsGivenOnlyOnRequest() {
    ObjectNode request = object().put("key", "k");

    assertThat(app.call("POST", PUBLIC_KEY, request).has("proof")).isFalse();
    assertRefused(
        app.send("POST", PUBLIC_KEY, request.put("proof", "yes")), 400, "bad_request", "'proof'");
  }

  @Test
  void nodeEndorsesTheClusterKeyWithTheKnownText() {
    restartAsIn(RELEASED);
    String text = SPECIFIED.at("/cluster_keys/0/text").stringValue(null);

    JsonNode endorsement = get(CLUSTER_KEY);

    assertThat(endorsement.get("signer")).isEqualTo(RELEASED.get("cluster_key"));
    assertThat(endorsement.get("node").stringValue()).isEqualTo(node.tee.wallet().address());
    assertThat(
            new Eip191(CryptoProviders.available())
                .recover(text, endorsement.get("signature").stringValue()))
        .isEqualTo(node.tee.wallet());
    assertThat(text.split(":"))
        .endsWith(
            endorsement.get("chain_id").asString(),
            endorsement.get("kms_registry").asString(),
            endorsement.get("master_secret_hash").asString(),
            endorsement.get("signer").asString(),
            endorsement.get("latest_generation").asString());
  }

  @Test
  void eachGenerationsClusterKeyCertifiesTheNodesKeys() {
    JsonNode vector = SPECIFIED.at("/key_proofs/2");
    restartAsIn(vector);
    String text =
        "NovaKMS:NodeKey:"
            + node.tee.wallet().address()
            + ":"
            + Sha256.hexOf(node.tee.publicKey().spki());

    List<String> signers = new ArrayList<>();
    Eip191 eip191 = new Eip191(CryptoProviders.available());
    get(CLUSTER_KEY)
        .get("certificates")
        .forEach(signature -> signers.add(eip191.recover(text, signature.asString()).address()));

    assertThat(signers)
        .hasSize(3)
        .doesNotHaveDuplicates()
        .startsWith(SPECIFIED.at("/key_proofs/0/signer").asString())
        .endsWith(vector.get("signer").asString());
  }

  @Test
  void repeatedRequestsDoNotReachTheTee() {
    JsonNode first = get(CLUSTER_KEY);
    node.tee.failsToSign = true;

    assertThat(get(CLUSTER_KEY)).isEqualTo(first);
  }

  @Test
  void closedNodeEndorsesNothing() {
    serve(Map.of());

    assertRefused(http.send("GET", CLUSTER_KEY), 503, "service_unavailable");
  }

  @Test
  void statusNamesTheExtensions() {
    assertThat(get("/status").at("/node/protocol"))
        .map(JsonNode::stringValue)
        .contains("key_policies", "key_proofs", "pinned_clusters");
  }
}
