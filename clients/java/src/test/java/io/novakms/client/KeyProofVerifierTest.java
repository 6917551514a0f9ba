package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.InvalidProof;
import io.novakms.client.NovaKmsException.Unavailable;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The known proofs against a cluster of three members, some of which fail or disagree. */
class KeyProofVerifierTest {
  private static final BigInteger APP = BigInteger.valueOf(49);
  private static final List<JsonNode> PROOFS = proofs().toList();
  private static final List<String> ENDORSEMENTS =
      Vectors.cases("extensions", "cluster_keys")
          .map(known -> known.path("text").asString())
          .toList();
  private static final String OTHER = "0x" + "11".repeat(20);

  private final List<Member> members = new ArrayList<>();
  private FakeChain chain;

  private final class Member {
    final InstanceKeys keys = TestKeys.random();
    final LocalServer server = LocalServer.answering(exchange -> endorsement());
    volatile InstanceKeys signer = keys;
    volatile String text = ENDORSEMENTS.get(0);

    Member() throws IOException {
      members.add(this);
      register(server.url().toString());
    }

    void register(String url) {
      chain.instance(members.indexOf(this) + 1, keys, url, true, 0);
    }

    private String endorsement() {
      String[] parts = text.split(":");
      return Json.object()
          .put("signer", parts[5])
          .put("latest_generation", Integer.parseInt(parts[6]))
          .put("signature", signer.sign(text))
          .toString();
    }
  }

  static Stream<JsonNode> proofs() {
    return Vectors.cases("extensions", "key_proofs");
  }

  @BeforeEach
  void start() throws IOException {
    chain = new FakeChain();
    chain.masterSecretHash(Hex.decode(ENDORSEMENTS.get(0).split(":")[4]));
    for (int i = 0; i < 3; i++) {
      new Member();
    }
  }

  @AfterEach
  void stop() {
    chain.close();
    members.forEach(member -> member.server.close());
  }

  @ParameterizedTest
  @MethodSource("proofs")
  void statementsHashToTheKnownDigests(JsonNode known) {
    assertThat(Hex.prefixed(KeyStatement.of(new Fields("", published(known))).digest()))
        .isEqualTo(known.path("digest").asString());
  }

  @Test
  void returnsWhatTheProofStatesIfAMajorityEndorsesItsSigner() {
    members.get(0).server.close();

    VerifiedKey key = verify(published(PROOFS.get(1)));

    assertThat(key.appId()).isEqualTo(49);
    assertThat(key.name()).isEqualTo("treasury");
    assertThat(key.publicKey().address()).contains("0xa09f20572580ac2bf95209ec1eb6dd96e907abe4");
    assertThat(key.policyHash()).contains(PROOFS.get(1).path("policy_hash").asString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"app_id": 50}
          {"key": "other"}
          {"algorithm": "p256"}
          {"public_key": "04ab"}
          {"policy_hash": null}
          {"generation": 1}
          {"address": "0x1111111111111111111111111111111111111111"}
          {"policy": {"policy": 1, "callers": {"min_version": 1}}}
          {"proof": {}}
          """)
  void alteredProofIsInvalid(String change) {
    ObjectNode proof = published(PROOFS.get(1)).setAll(Json.object(change));

    assertThatThrownBy(() -> verify(proof)).isInstanceOf(InvalidProof.class);
  }

  @Test
  void proofOfAnotherRegistryOrChainIsInvalid() {
    KeyProof proof = new KeyProof(published(PROOFS.get(0)));
    assertThatThrownBy(() -> verifierOf(OTHER).verify(proof, APP)).isInstanceOf(InvalidProof.class);

    chain.tamper = response -> response.replace("\"0x2105\"", "\"0x1\"");
    assertThatThrownBy(() -> verify(published(PROOFS.get(0))))
        .isInstanceOf(InvalidProof.class)
        .hasMessageContaining("chain 8453");
  }

  @Test
  void signerThatOnlyOneMemberEndorsesIsInvalid() {
    for (Member member : members.subList(1, 3)) {
      member.text = member.text.replace(PROOFS.get(0).path("signer").asString(), OTHER);
    }

    assertThatThrownBy(() -> verify(published(PROOFS.get(0)))).isInstanceOf(InvalidProof.class);
  }

  @Test
  void oneWalletCannotEndorseForOtherMembers() {
    members.forEach(member -> member.signer = members.get(0).keys);

    assertThatThrownBy(() -> verify(published(PROOFS.get(0)))).isInstanceOf(Unavailable.class);
  }

  @Test
  void membersWithoutAUsableUrlStillCountForTheMajority() {
    members.subList(1, 3).forEach(member -> member.register("no url"));

    assertThatThrownBy(() -> verify(published(PROOFS.get(0))))
        .isInstanceOf(Unavailable.class)
        .hasMessageContaining("1 of 3");
  }

  @Test
  void endorsementsEndWhenTheMasterSecretHashChanges() {
    chain.masterSecretHash(Hex.decode("22".repeat(32)));

    assertThatThrownBy(() -> verify(published(PROOFS.get(0)))).isInstanceOf(Unavailable.class);
  }

  @Test
  void keyOfAnOlderGenerationIsInvalid() {
    chain.masterSecretHash(Hex.decode(ENDORSEMENTS.get(1).split(":")[4]));
    members.forEach(member -> member.text = ENDORSEMENTS.get(1));

    assertThatThrownBy(() -> verify(published(PROOFS.get(2))))
        .isInstanceOf(InvalidProof.class)
        .hasMessageContaining("generation");
  }

  @Test
  void olderClusterKeyProvesNothingAfterARotation() {
    chain.masterSecretHash(Hex.decode(ENDORSEMENTS.get(1).split(":")[4]));
    members.forEach(member -> member.text = ENDORSEMENTS.get(1));
    KeyProofVerifier lenient = verifierOf(FakeChain.CONTRACT).withMinGeneration(0);

    assertThat(lenient.verify(new KeyProof(published(PROOFS.get(2))), APP).name())
        .isEqualTo("treasury");
    assertThatThrownBy(() -> lenient.verify(new KeyProof(published(PROOFS.get(0))), APP))
        .isInstanceOf(InvalidProof.class)
        .hasMessageContaining("rotation");
  }

  @Test
  void viewsShareTheConnectionToTheProvider() {
    try (KeyProofVerifier verifier = verifierOf(FakeChain.CONTRACT)) {
      for (int request = 0; request < 20; request++) {
        try (KeyProofVerifier view = verifier.within(Duration.ofMinutes(2))) {
          view.verify(new KeyProof(published(PROOFS.get(1))), APP);
        }
      }
    }

    // The JDK may return a connection to its pool only after the next request has started.
    assertThat(chain.ports).hasSizeLessThan(15);
  }

  private KeyProofVerifier verifierOf(String kmsRegistry) {
    return KeyProofVerifier.of(chain.url(), kmsRegistry, FakeChain.CONTRACT, BigInteger.ONE);
  }

  private VerifiedKey verify(ObjectNode proof) {
    return verifierOf(FakeChain.CONTRACT).verify(KeyProof.parse(proof.toString()), APP);
  }

  private static ObjectNode published(JsonNode known) {
    ObjectNode proof = (ObjectNode) known.deepCopy();
    proof.retain("app_id", "key", "algorithm", "generation", "policy_hash", "public_key");
    return proof.set(
        "proof",
        ((ObjectNode) known).deepCopy().retain("chain_id", "kms_registry", "signer", "signature"));
  }
}
