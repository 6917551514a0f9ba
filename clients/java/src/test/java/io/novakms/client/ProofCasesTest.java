package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.InvalidProof;
import io.novakms.client.NovaKmsException.Unavailable;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The verifier decides the shared cases as the other clients, the command and the contracts do. */
class ProofCasesTest {
  private static final BigInteger APP = BigInteger.valueOf(49);
  private static final JsonNode FILE = Json.object(Vectors.text("/vectors/proofs.json"));
  private static final String KMS_REGISTRY = FILE.get("kms_registry").asString();

  private final List<LocalServer> servers = new ArrayList<>();
  private FakeChain chain;
  private FakeChain ofOwner;

  static Stream<Named<JsonNode>> cases() {
    return Vectors.cases("proofs", "cases")
        .map(known -> Named.of(known.get("name").asString(), known));
  }

  @BeforeEach
  void start() throws IOException {
    chain = new FakeChain();
    chain.chainId = FILE.get("chain_id").asLong();
    ofOwner = new FakeChain();
  }

  @AfterEach
  void stop() {
    chain.close();
    ofOwner.close();
    servers.forEach(LocalServer::close);
  }

  @ParameterizedTest
  @MethodSource("cases")
  void decidesAsExpected(JsonNode known) throws IOException {
    arrange(known);
    KeyProofVerifier verifier = verifier(known);

    switch (known.get("expect").asString()) {
      case "valid" -> assertThat(verifier.verify(proof(known), APP).appId()).isEqualTo(49);
      case "invalid" ->
          assertThatThrownBy(() -> verifier.verify(proof(known), APP))
              .isInstanceOf(InvalidProof.class);
      default ->
          assertThatThrownBy(() -> verifier.verify(proof(known), APP))
              .isInstanceOf(Unavailable.class);
    }
  }

  @Test
  void refusesTheProofOfAnotherApp() throws IOException {
    JsonNode genuine = named("all members endorse");
    arrange(genuine);

    assertThatThrownBy(() -> verifier(genuine).verify(proof(genuine), BigInteger.TWO))
        .isInstanceOf(InvalidProof.class)
        .hasMessageContaining("for app 49, not 2");
  }

  private static JsonNode named(String name) {
    return cases()
        .filter(known -> known.getName().equals(name))
        .findFirst()
        .orElseThrow()
        .getPayload();
  }

  private static KeyProof proof(JsonNode known) {
    ObjectNode proof =
        (ObjectNode) FILE.get("proofs").get(known.get("proof").asString()).deepCopy();
    if (known.get("change") instanceof ObjectNode change) {
      proof.setAll(change);
    }
    return KeyProof.parse(proof.toString());
  }

  private KeyProofVerifier verifier(JsonNode known) {
    String pin = known.path("cluster_key").asString();
    int minimum = known.path("min_generation").asInt();
    if (known.has("offline")) {
      return KeyProofVerifier.pinned(pin, minimum);
    }
    KeyProofVerifier verifier =
        KeyProofVerifier.of(chain.url(), KMS_REGISTRY, FakeChain.CONTRACT, BigInteger.ONE);
    verifier = pin.isEmpty() ? verifier : verifier.withClusterKey(pin);
    return known.has("min_generation") ? verifier.withMinGeneration(minimum) : verifier;
  }

  private void arrange(JsonNode known) throws IOException {
    chain.masterSecretHash(
        Hex.decode(FILE.get("hashes").get(known.get("hash").asString()).asString()));
    register(chain, known.get("members"));
    if (known.has("redirected")) {
      register(ofOwner, known.get("redirected"));
      chain.redirectTo(ofOwner);
    }
  }

  private void register(FakeChain registry, JsonNode members) throws IOException {
    long id = 0;
    for (JsonNode member : members) {
      String said = FILE.get("endorsements").path(member.path("says").asString()).toString();
      LocalServer server = LocalServer.answering(exchange -> said);
      servers.add(server);
      registry.instance(
          ++id,
          FILE.get("wallets").get(member.get("node").asString()).asString(),
          member.path("tee_pubkey").asString(FILE.get("tee_pubkey").asString()),
          member.path("url").asString(server.url().toString()),
          member.path("verified").asBoolean(true),
          0);
    }
  }
}
