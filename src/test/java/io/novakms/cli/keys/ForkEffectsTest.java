package io.novakms.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.policy.Policy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** What the explanation of a handwritten policy says about the Glamsterdam fork. */
class ForkEffectsTest {
  private static final String ADDRESS = "0x" + "12".repeat(19) + "01";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          210000000000000 | 210000000000000 | | only lowers the gas price
          209999999999999 | 210000000000000 | | too low afterwards
          210000000000000 | 209999999999999 | | too low afterwards
          210000000000000 | 210000000000000 | , "function": "mint()" | may affect
          """)
  void feeAndBudgetMustCoverTheGasAfterTheFork(long fee, long budget, String call, String words) {
    String policy =
        """
        {"policy": 1, "budgets": {"b": {"max": %s, "seconds": 86400}},
         "allow": [{"transaction": {"chain_id": 1, "to": ["%s"], "max_value": 1,
           "max_fee": %s, "charge": ["b"]%s}}]}"""
            .formatted(budget, ADDRESS, fee, call == null ? "" : call);

    assertThat(explanation(StrictJson.value(policy))).contains(words);
  }

  @ParameterizedTest
  @CsvSource({
    "amount, 9, does not affect",
    "safeTxGas, 0, does not affect",
    "safeTxGas, 9, may affect",
    "gas, 9, may affect",
    "callGasLimit, 9, may affect"
  })
  void unknownLimitOnGasIsNeverCalledSafe(String member, int max, String words) {
    String policy =
        """
        {"policy": 1, "allow": [{"typed_data": {"chain_id": 1, "verifying_contract": "%s",
          "type": "Request(uint256 %s)", "fields": {"%s": {"max": %s}}}}]}"""
            .formatted(ADDRESS, member, member, max);

    assertThat(explanation(StrictJson.value(policy))).contains(words);
  }

  @ParameterizedTest
  @CsvSource({
    "200000, transfer, only lowers",
    "199999, transfer, too low afterwards",
    "200000, mint, may affect"
  })
  void deployedAccountNeedsLessVerificationGas(String gas, String call, String words)
      throws IOException {
    String example = Files.readString(Path.of("docs/examples/account.json"));
    JsonNode policy =
        StrictJson.value(example.replace("3000000", gas).replaceFirst("transfer", call));
    for (JsonNode fields : policy.findValues("fields")) {
      ((ObjectNode) fields).putObject("initCode").putArray("one_of").add("0x");
    }

    assertThat(explanation(policy)).contains(words);
  }

  private static String explanation(JsonNode policy) {
    return String.join(" ", PolicySentences.of(Policy.parse(policy), TokenUnits.WELL_KNOWN));
  }
}
