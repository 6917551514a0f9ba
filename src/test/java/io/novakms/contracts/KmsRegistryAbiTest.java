package io.novakms.contracts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The interface that deployed clients know, word for word (protocol, section 2). */
class KmsRegistryAbiTest {
  private static final Set<String> FUNCTIONS =
      Set.of(
          "masterSecretHash() view returns (bytes32)",
          "setMasterSecretHash(bytes32) nonpayable returns ()",
          "resetMasterSecretHash() nonpayable returns ()",
          "kmsAppId() view returns (uint256)",
          "setKmsAppId(uint256) nonpayable returns ()",
          "addOperator(address,uint256,uint256,uint256) nonpayable returns ()",
          "removeOperator(address,uint256,uint256,uint256) nonpayable returns ()",
          "isOperator(address) view returns (bool)",
          "getOperators() view returns (address[])",
          "operatorCount() view returns (uint256)",
          "operatorAt(uint256) view returns (address)",
          "novaAppRegistry() view returns (address)",
          "setNovaAppRegistry(address) nonpayable returns ()");
  private static final Set<String> EVENTS =
      Set.of(
          "MasterSecretHashSet(bytes32 indexed,address indexed)",
          "MasterSecretHashReset(address indexed)",
          "OperatorAdded(address indexed,uint256 indexed,uint256,uint256)",
          "OperatorRemoved(address indexed,uint256 indexed,uint256,uint256)",
          "KmsAppIdSet(uint256 indexed)",
          "NovaAppRegistrySet(address indexed)");
  private static final Set<String> ERRORS =
      Set.of("MasterSecretHashAlreadySet()", "NotAuthorizedToSetHash()");

  @Test
  void everyFunctionIsThere() throws IOException {
    assertThat(entries("function").map(entry -> signature(entry) + effect(entry)))
        .containsAll(FUNCTIONS);
  }

  @Test
  void everyEventIsThere() throws IOException {
    assertThat(entries("event").map(KmsRegistryAbiTest::signature)).containsAll(EVENTS);
  }

  @Test
  void everyErrorIsThere() throws IOException {
    assertThat(entries("error").map(KmsRegistryAbiTest::signature)).containsAll(ERRORS);
  }

  private static Stream<JsonNode> entries(String type) throws IOException {
    return Solidity.compiled("KMSRegistry")
        .path("abi")
        .valueStream()
        .filter(entry -> entry.path("type").asString().equals(type));
  }

  private static String signature(JsonNode entry) {
    return entry.path("name").asString() + types(entry.path("inputs"));
  }

  private static String effect(JsonNode entry) {
    return " "
        + entry.path("stateMutability").asString()
        + " returns "
        + types(entry.path("outputs"));
  }

  private static String types(JsonNode parameters) {
    return StreamSupport.stream(parameters.spliterator(), false)
        .map(
            parameter ->
                parameter.path("type").asString()
                    + (parameter.path("indexed").asBoolean() ? " indexed" : ""))
        .collect(Collectors.joining(",", "(", ")"));
  }
}
