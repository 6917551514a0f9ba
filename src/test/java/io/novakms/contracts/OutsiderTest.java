package io.novakms.contracts;

import static io.novakms.contracts.Solidity.assertReverts;
import static io.novakms.registry.Structs.wallet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.Contract;
import io.novakms.devnet.DevChain;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import org.web3j.crypto.Hash;
import tools.jackson.databind.JsonNode;

/** A wallet without a role can change neither registry. The functions come from their ABIs. */
@ExtendWith(AnvilExtension.class)
class OutsiderTest {
  /** The errors of the functions that are reserved for a role other than the owner. */
  private static final Map<String, String> OTHER_ROLES =
      Map.of(
          "acceptOwnership", "NotPendingOwner()",
          "addOperator", "NotNovaAppRegistry()",
          "removeOperator", "NotNovaAppRegistry()",
          "setMasterSecretHash", "NotAuthorizedToSetHash()");

  /** Zeros decode as any parameters, because an offset of zero leads to a length of zero. */
  private static final String ARGUMENTS = "00".repeat(1024);

  @TestFactory
  Stream<DynamicTest> everyChangingFunctionRejectsTheCaller(Anvil anvil) throws IOException {
    DevChain chain = DevChain.deploy(anvil.url());
    return Stream.concat(
        tests("NovaAppRegistry", chain.appRegistry()), tests("KMSRegistry", chain.kmsRegistry()));
  }

  private static Stream<DynamicTest> tests(String name, Contract contract) throws IOException {
    List<JsonNode> changing =
        Solidity.compiled(name)
            .path("abi")
            .valueStream()
            .filter(entry -> entry.path("stateMutability").asString().endsWith("payable"))
            .filter(entry -> !entry.path("type").asString().equals("constructor"))
            .toList();
    assertThat(changing).isNotEmpty();
    return changing.stream()
        .map(
            entry ->
                dynamicTest(
                    name + " " + entry.path("name"), () -> assertRejected(contract, entry)));
  }

  private static void assertRejected(Contract contract, JsonNode function) {
    String name = function.path("name").asString();
    String selector = Hash.sha3String(name + tuple(function.path("inputs"))).substring(0, 10);
    Map<String, String> call =
        Map.of(
            "from",
            wallet(9).address(),
            "to",
            contract.address().address(),
            "data",
            selector + ARGUMENTS);

    assertReverts(
        () -> contract.rpc().call("eth_call", call, "latest"),
        OTHER_ROLES.getOrDefault(name, "NotOwner()"));
  }

  private static String tuple(JsonNode parameters) {
    return parameters
        .valueStream()
        .map(one -> one.path("type").asString().replace("tuple", tuple(one.path("components"))))
        .collect(Collectors.joining(",", "(", ")"));
  }
}
