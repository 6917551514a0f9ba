package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.novakms.client.NovaKmsException.PolicyDenied;
import io.novakms.client.NovaKmsException.Refused;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** The fake's verdicts on bounded policies, and how a denial names a rule. */
class BoundedPolicyTest {
  private static final JsonNode VECTORS = Json.object(Vectors.text("/vectors/bounded.json"));
  private static final String UNSORTED =
      """
      {"policy": 1, "allow": [
        {"transaction": {"chain_id": 1, "to": ["%s"], "max_value": 7, "max_fee": 100000}},
        {"message": {"prefix": "a"}}, {"message": {"prefix": "a"}}]}
      """
          .formatted(SigningContract.PAYEE);

  private final FakeKms fake = Vectors.fake(VECTORS);

  static Stream<JsonNode> policies() {
    return Vectors.cases("bounded", "policies");
  }

  @ParameterizedTest
  @MethodSource("policies")
  void fakeGivesTheVerdictOfTheNodeOrSaysThatItCannot(JsonNode known) {
    Policy policy = Policy.parse(known.get("policy").toString());
    boolean isEvaluated = !policy.normalForm().matches(".*(budgets|items|bytes\\)\").*");

    for (JsonNode request : known.get("requests")) {
      Throwable failure = catchThrowable(() -> fake.sign("k", toSign(request), policy));
      if (!isEvaluated) {
        assertThat(failure).isExactlyInstanceOf(Refused.class).hasMessageContaining("nova-kms dev");
      } else if (request.get("allowed").asBoolean()) {
        assertThat(failure).as("%s", request.get("name")).isNull();
      } else {
        assertThat(failure).as("%s", request.get("name")).isInstanceOf(Refused.class);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"60, 5, 6, true", "61, 5, 6, false", "60, 6, 6, false", "60, 5, 7, false"})
  void fakeBoundsDeadlinesAndHalvesOfTypedData(int ahead, int high, int low, boolean isAllowed) {
    Policy policy =
        Policy.parse(
            """
            {"policy": 1, "allow": [{"typed_data": {"chain_id": 1, "verifying_contract": "%s",
              "type": "Op(uint64 end,bytes32 gas)",
              "fields": {"end": {"max_seconds_ahead": 60}, "gas": {"halves": [{"max": 5}, {"max": 6}]}}}}]}
            """
                .formatted(SigningContract.PAYEE));
    ToSign operation =
        ToSign.typedData(
            """
            {"types": {"Op": [{"name": "end", "type": "uint64"}, {"name": "gas", "type": "bytes32"}]},
             "primaryType": "Op", "domain": {"chainId": 1, "verifyingContract": "%s"},
             "message": {"end": %d, "gas": "0x%032x%032x"}}
            """
                .formatted(SigningContract.PAYEE, fake.now().getEpochSecond() + ahead, high, low));

    assertThat(catchThrowable(() -> fake.sign("k", operation, policy)))
        .matches(failure -> isAllowed ? failure == null : failure instanceof PolicyDenied);
  }

  @Test
  void rulesAreSentAsWrittenSoThatADenialHasTheUsersNumbers() {
    Policy policy = Policy.parse(UNSORTED);
    JsonNode sent = Operation.post("/", Json.object(), Optional.of(policy)).body().orElseThrow();
    ToSign tooMuch =
        ToSign.transaction(
            Map.of(
                "chainId",
                1,
                "nonce",
                0,
                "gas",
                21000,
                "gasPrice",
                1,
                "value",
                8,
                "to",
                SigningContract.PAYEE));

    assertThat(sent.at("/policy/allow"))
        .extracting(rule -> rule.propertyNames().iterator().next())
        .containsExactly("transaction", "message", "message");
    assertThat(new Policy(sent.get("policy"))).isEqualTo(policy);
    assertThatThrownBy(() -> fake.sign("k", tooMuch, policy))
        .hasMessageContaining("allow[0]: max_value is 8, but the limit is 7");
  }

  private static ToSign toSign(JsonNode known) {
    JsonNode request = known.get("request");
    return request.has("transaction")
        ? ToSign.transaction(request.get("transaction").toString())
        : ToSign.typedData(request.get("typed_data").toString());
  }
}
