package io.novakms.contracts;

import static io.novakms.contracts.ProofCases.bytes;
import static io.novakms.contracts.ProofCases.struct;
import static io.novakms.contracts.Solidity.address;
import static io.novakms.devnet.DevChain.FIRST_VERSION;
import static io.novakms.devnet.DevChain.OWNER;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.Contract;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.DevChain.NewInstance;
import io.novakms.devnet.RpcClient;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import io.novakms.registry.InstanceStatus;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.web3j.abi.datatypes.Address;
import org.web3j.abi.datatypes.DynamicArray;
import org.web3j.abi.datatypes.DynamicBytes;
import org.web3j.abi.datatypes.generated.Uint32;
import tools.jackson.databind.JsonNode;

/** The page on proofs shows the real example contract, and the gas that anvil measures. */
@ExtendWith(AnvilExtension.class)
class ProofsDocTest {
  private static final Path PAGE = Path.of("docs/guide/signing.md");
  private static final String URL = "https://node.example";
  private static final int RESTARTS = 300;
  private static final JsonNode PROOF = ProofCases.FILE.at("/proofs/genuine");

  private final Anvil anvil;
  private final RpcClient rpc;
  private String snapshot;

  ProofsDocTest(Anvil anvil) {
    this.anvil = anvil;
    this.rpc = new RpcClient(anvil.url());
  }

  @BeforeEach
  void takeSnapshot() {
    snapshot = rpc.call("evm_snapshot").asString();
  }

  @AfterEach
  void restore() {
    rpc.call("evm_revert", snapshot);
  }

  @Test
  void solidityIsThatOfTheExampleContract() throws IOException {
    String shown = Files.readString(PAGE).split("```solidity\n")[1].split("```")[0];

    assertThat(Files.readString(Path.of("src/main/solidity/ExamplePriceFeed.sol")))
        .containsIgnoringWhitespaces(shown);
  }

  @Tag("ci")
  @Test
  void gasIsAsPublished() throws IOException {
    assertPublishedGas(false, "`KeyProofVerifier`");
  }

  @Tag("long")
  @Test
  void gasOnAnOlderRegistryIsAsPublished() throws IOException {
    assertPublishedGas(true, "`KeyProofVerifier` on an older registry");
  }

  private void assertPublishedGas(boolean isOlderRegistry, String row) throws IOException {
    DevChain chain =
        isOlderRegistry ? DevChain.deployLegacy(anvil.url()) : DevChain.deploy(anvil.url());
    ProofCases cluster = new ProofCases(chain);
    cluster.arrange(ProofCases.named("all members endorse"), member -> URL);
    Contract verifier = endorsedVerifier(cluster);
    Contract pinned = cluster.pinned(PROOF.at("/proof/signer").asString(), 0);
    String fresh = gas(verifier);
    String freshPinned = gas(pinned);

    addStoppedInstances(chain);

    assertThat(Files.readAllLines(PAGE))
        .filteredOn(line -> line.matches(".*KeyProofVerifier.*000 \\|"))
        .contains(
            String.join(" | ", "| " + row, fresh, gas(verifier) + " |"),
            String.join(" | ", "| `PinnedKeyProofVerifier`", freshPinned, gas(pinned) + " |"));
  }

  private Contract endorsedVerifier(ProofCases cluster) {
    Contract verifier =
        Contract.deploy(rpc, OWNER, "KeyProofVerifier", address(cluster.kmsRegistry.address()));
    List<DynamicBytes> signatures =
        List.of("a/first", "b/first", "c/first").stream()
            .map(name -> bytes(ProofCases.FILE.get("endorsements").get(name).get("signature")))
            .toList();
    verifier.send(
        OWNER,
        "endorse",
        new Address(PROOF.at("/proof/signer").asString()),
        new Uint32(0),
        new DynamicArray<>(DynamicBytes.class, signatures));
    return verifier;
  }

  /** Each restart of an enclave leaves such a record. The three members have the ids 1 to 3. */
  private static void addStoppedInstances(DevChain chain) {
    byte[] key = Hex.decode(ProofCases.FILE.get("tee_pubkey").asString());
    chain.registerInstances(
        chain.kmsAppId(),
        FIRST_VERSION,
        IntStream.rangeClosed(1, RESTARTS)
            .mapToObj(i -> Wallet.parse(String.format(Locale.ROOT, "0x%040x", i)))
            .map(wallet -> NewInstance.verified(wallet, URL, key))
            .toList());
    for (int i = 1; i <= RESTARTS; i++) {
      chain.setInstanceStatus(BigInteger.valueOf(3 + i), InstanceStatus.STOPPED);
    }
  }

  /** Returns the gas of a transaction that verifies the proof, rounded to thousands. */
  private static String gas(Contract verifier) {
    DynamicBytes signature = bytes(PROOF.at("/proof/signature"));
    assertThat(verifier.callRaw("verify", struct(PROOF), signature)).endsWith("1");
    JsonNode receipt = verifier.send(OWNER, "verify", struct(PROOF), signature);
    long used = Contract.number(receipt.get("gasUsed")).longValueExact();
    return String.format(Locale.ROOT, "%,d", Math.round(used / 1000.0) * 1000);
  }
}
