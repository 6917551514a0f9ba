package io.novakms.contracts;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell.Result;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.DevChain;
import io.novakms.model.Measurement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code key verify --measurement} needs an endorsement by a wallet inside that image. */
@ExtendWith(AnvilExtension.class)
class AttestedEndorserTest {
  private static final String FORGERY = "the app registry's owner forges a proof without a pin";
  private static final Measurement GENUINE = EnclaveImage.named("genuine").measurement();

  private static ProofCases cluster;

  private final MemberServers servers = new MemberServers();
  private String snapshot;

  @BeforeAll
  static void deploy(Anvil anvil) {
    cluster = new ProofCases(DevChain.deploy(anvil.url()));
  }

  @BeforeEach
  void takeSnapshot() {
    snapshot = cluster.chain.rpc().call("evm_snapshot").asString();
  }

  @AfterEach
  void restore() {
    servers.close();
    cluster.chain.rpc().call("evm_revert", snapshot);
  }

  @Test
  void acceptsIfOneEndorserProvesTheImage() {
    ObjectNode known = ProofCases.named("all members endorse");
    known.withObject("/members/1").put("image", "other");
    known.withObject("/members/2").put("image", "genuine");

    JsonNode verified = verify(known).json();

    assertThat(verified.get("attested_node")).isEqualTo(ProofCases.FILE.at("/wallets/c"));
    assertThat(verified.get("origin").asString()).startsWith("NOT PROVEN");
    assertThat(verified.get("cluster_key"))
        .isEqualTo(ProofCases.proofOf(known).at("/proof/signer"));
  }

  @Test
  void rejectsAGenuineEndorserIfTheOriginIsNotProven() {
    ObjectNode known = ProofCases.named("all members endorse");
    known.withObject("/members/2").put("image", "genuine");
    cluster.arrange(known, servers::serve);

    assertInvalid(
        cluster.command(known, "--measurement", GENUINE, "--root", MemberServers.AUTHORITY.root()),
        "NOT PROVEN");
  }

  @Test
  void rejectsAnEndorserOutsideAnEnclave() {
    assertInvalid(verify(ProofCases.named(FORGERY)), "not in an enclave");
  }

  @Test
  void rejectsAnEndorserInAnotherImage() {
    ObjectNode known = ProofCases.named(FORGERY);
    known.withObject("/members/0").put("image", "other");

    assertInvalid(verify(known), "it runs " + EnclaveImage.named("other").measurement());
  }

  @Test
  void rejectsAnEndorserThatRelaysTheDocumentOfAGenuineNode() {
    ObjectNode known = ProofCases.named(FORGERY);
    known.withObject("/members/0").put("image", "genuine").put("attests_as", "a");

    assertInvalid(verify(known), "proves the image");
  }

  @Test
  void genuineImageThatEndorsesAnotherKeyDoesNotCount() {
    ObjectNode known = ProofCases.named("one member endorses a forger");
    known.withObject("/members/1").put("says", "b/forged");
    known.withObject("/members/2").put("image", "genuine");

    assertInvalid(verify(known), "proves the image");
  }

  @Test
  void silentMemberLeavesTheAnswerOpen() {
    assertThat(verify(ProofCases.named("two endorse and one is silent")).status()).isEqualTo(3);
  }

  @Test
  void pinAndMinimumDoNotSkipTheImage() {
    ObjectNode known = ProofCases.named("pin and members agree").put("min_generation", 0);

    assertInvalid(verify(known), "not in an enclave");
  }

  private Result verify(JsonNode known) {
    cluster.arrange(known, servers::serve);
    return cluster.command(
        known,
        "--measurement",
        GENUINE,
        "--root",
        MemberServers.AUTHORITY.root(),
        "--allow-unproven-origin",
        "--json");
  }

  private static void assertInvalid(Result result, String reason) {
    assertThat(result.status()).isEqualTo(1);
    assertThat(result.out() + result.err()).contains("The proof is not valid", reason);
  }
}
