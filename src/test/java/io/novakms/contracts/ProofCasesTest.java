package io.novakms.contracts;

import static io.novakms.contracts.ProofCases.bytes;
import static io.novakms.contracts.ProofCases.struct;
import static io.novakms.contracts.Solidity.address;
import static io.novakms.contracts.Solidity.assertReverts;
import static io.novakms.devnet.DevChain.OWNER;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell.Result;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.Contract;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.RpcFault;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.web3j.abi.datatypes.Address;
import org.web3j.abi.datatypes.DynamicArray;
import org.web3j.abi.datatypes.DynamicBytes;
import org.web3j.abi.datatypes.DynamicStruct;
import org.web3j.abi.datatypes.generated.Uint32;
import tools.jackson.databind.JsonNode;

/** The command and the contracts decide the shared cases as the three clients do. */
@ExtendWith(AnvilExtension.class)
@Tag("ci")
class ProofCasesTest {
  private static final Map<String, Integer> EXIT_CODES =
      Map.of("valid", 0, "invalid", 1, "unavailable", 3);

  private static ProofCases cluster;
  private static Contract verifier;

  private final MemberServers servers = new MemberServers();
  private String snapshot;

  @BeforeAll
  static void deploy(Anvil anvil) {
    cluster = new ProofCases(DevChain.deploy(anvil.url()));
    verifier =
        Contract.deploy(
            cluster.chain.rpc(), OWNER, "KeyProofVerifier", address(cluster.kmsRegistry.address()));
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

  static Stream<Named<JsonNode>> cases() {
    return ProofCases.all();
  }

  @ParameterizedTest
  @MethodSource("cases")
  void commandAndContractsDecideAsExpected(JsonNode known) {
    String expected = known.get("expect").asString();
    cluster.arrange(known, servers::serve);

    Result result = cluster.command(known);

    assertThat(result.status()).as(result.err()).isEqualTo(EXIT_CODES.get(expected));
    if (!known.has("json_only")) {
      assertThat(contractsAccept(known)).as("the contracts").isEqualTo(expected.equals("valid"));
    }
  }

  @Test
  void bothContractsGiveTheSameAddress() {
    JsonNode genuine = ProofCases.FILE.at("/proofs/genuine");
    Contract pinned = cluster.pinned(genuine.at("/proof/signer").asString(), 0);

    assertThat(pinned.callRaw("addressOf", struct(genuine)))
        .isEqualTo(verifier.callRaw("addressOf", struct(genuine)))
        .endsWith(genuine.get("address").asString().substring(2));
  }

  @Test
  void pinnedVerifierRefusesTheAddressOfMalformedSignatures() {
    assertReverts(() -> cluster.pinned(Address.DEFAULT.getValue(), 0), "ZeroClusterKey()");
  }

  @Test
  void verifierRefusesARegistryWhoseOwnerCanStillChooseTheApp() {
    Contract unset =
        Contract.deploy(
            cluster.chain.rpc(),
            OWNER,
            "KMSRegistry",
            address(cluster.chain.appRegistry().address()));

    assertReverts(
        () ->
            Contract.deploy(
                cluster.chain.rpc(), OWNER, "KeyProofVerifier", address(unset.address())),
        "ClusterNotConfigured()");
  }

  private static boolean contractsAccept(JsonNode known) {
    JsonNode proof = ProofCases.proofOf(known);
    DynamicStruct key = struct(proof);
    DynamicBytes signature = bytes(proof.at("/proof/signature"));
    long minimum = known.path("min_generation").asLong();
    if (known.has("cluster_key")
        && !isTrue(
            cluster
                .pinned(known.get("cluster_key").asString(), minimum)
                .callRaw("verify", key, signature))) {
      return false;
    }
    if (known.has("offline")) {
      return true;
    }
    known.get("members").forEach(ProofCasesTest::submitEndorsement);
    known.path("redirected").forEach(ProofCasesTest::submitEndorsement);
    return isTrue(
        known.has("min_generation")
            ? verifier.callRaw("verifyFromGeneration", key, signature, new Uint32(minimum))
            : verifier.callRaw("verify", key, signature));
  }

  private static void submitEndorsement(JsonNode member) {
    JsonNode said = ProofCases.endorsementOf(member);
    if (said.isMissingNode()) {
      return;
    }
    try {
      verifier.send(
          OWNER,
          "endorse",
          new Address(said.get("signer").asString()),
          new Uint32(said.get("latest_generation").asLong()),
          new DynamicArray<>(DynamicBytes.class, List.of(bytes(said.get("signature")))));
    } catch (RpcFault refused) {
      assertThat(refused.data()).as("the reason for the revert").hasSizeGreaterThan(2);
    }
  }

  private static boolean isTrue(String word) {
    return word.endsWith("1");
  }
}
