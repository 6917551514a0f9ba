package io.novakms.policy;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.signing.EthereumTransaction;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/**
 * Policies and requests that only one check refuses. In the JSON texts, {@code '} stands for a
 * quotation mark and {@code @} for an address.
 */
class PolicySafeguardsTest {
  private static final String RULE =
      "{'transaction':{'chain_id':1,'to':[@],'max_value':0,'max_fee':1,%s}}";

  @Test
  void decidesEverySharedCaseAsRecorded() {
    assertThat(new SharedEvaluations().get()).isEmpty();
  }

  @Test
  void policyThatRestrictsNothingIsRefused() {
    assertThat(Policy.parse(json("{'policy':1,'callers':{'min_version':1}}")).rules()).isEmpty();

    assertRefusedAs(Kind.BAD_REQUEST, () -> Policy.parse(json("{'policy':1}")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {'items':[{}]}                                          | uint8[]       | uint8
          {'items':[{'min_ratio':{'of':1,'times':1,'per':1}},{}]} | (uint8,uint8) | uint8[2]
          {'one_of':[1]}                                          | uint8         | string
          {'one_of':[1]}                                          | uint8         | bool
          {'one_of':[1]}                                          | uint8         | uint8[]
          """)
  void constraintIsRefusedOnAnotherType(String constraint, String fitting, String other) {
    assertThat(constraining(fitting, constraint).rules()).hasSize(1);

    assertRefusedAs(Kind.BAD_REQUEST, () -> constraining(other, constraint));
  }

  /** Each value is also malformed, which the message would name if the value were read. */
  @Test
  void oversizedListOrTextIsRefusedUnread() {
    String list = "{'items':[null" + ",{}".repeat(Policy.MAX_BYTES) + "]}";
    String text = "{'one_of':['\\ud800" + "a".repeat(Policy.MAX_BYTES) + "']}";

    assertThatThrownBy(() -> constraining("uint8[]", list)).hasMessageContaining("8192 bytes");
    assertThatThrownBy(() -> constraining("string", text)).hasMessageContaining("8192 bytes");
  }

  @Test
  void onlyDistinctValuesCountTowardTheLimitAtWhichReadingStops() {
    String set = "{'one_of':['a#','%s#'%s]}".replace("#", "x".repeat(Policy.MAX_BYTES / 2));

    assertThat(constraining("string", set.formatted("a", "")).rules()).hasSize(1);
    assertThatThrownBy(() -> constraining("string", set.formatted("b", ",null")))
        .hasMessageContaining("8192 bytes");
  }

  @Test
  void ruleChargesOnlyItsOwnBudgets() {
    assertThat(check(charging("a", "b"), ""))
        .extracting(charge -> charge.budget().name())
        .containsExactly("a");
  }

  /** Otherwise an app could use the same key under a policy that charges the larger budget. */
  @Test
  void hashDependsOnWhichBudgetARuleCharges() {
    assertThat(charging("a", "b").hash())
        .isEqualTo(charging("a", "b").hash())
        .isNotEqualTo(charging("b", "a").hash());
  }

  @Test
  void normalFormOmitsAnEmptyCharge() {
    Policy policy = constraining("uint8", "{'one_of':[1]}");

    assertThat(policy.json().findValues("charge")).isEmpty();
  }

  /** The words of the call data are in hex, without their leading zeros. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          uint8 | {'max':5} | 5 |
          uint8 | {'min':5} | 5 | 105
          bool[] | {'each':{}} | 20 1 1 | 20 1 2
          bool[] | {'each':{}} | 20 0 | 20 100000000
          bool[] | {'each':{}} | 20 0 | 20
          bool[] | {'each':{}} | 20 0 0 | 40 0 0
          uint8[] | {'items':[{},{}]} | 20 2 0 0 | 20 1 0 0
          uint8[] | {'each':{'max':5}} | 20 2 5 5 | 20 2 5 6
          bytes | {'one_of':['0x00']} | 20 1 0 | 20 1 1
          bytes | {'one_of':['0x00']} | 20 1 0 | 20 1
          """)
  void callDataWithOneFaultIsDenied(String type, String constraint, String valid, String faulty) {
    Policy policy = constraining(type, constraint);
    assertThat(check(policy, call(type, valid))).isEmpty();

    assertThatThrownBy(() -> check(policy, call(type, faulty)))
        .isInstanceOf(PolicyDeniedException.class);
  }

  @Test
  void chargedArgumentMustBeCanonical() {
    String rule = RULE.formatted("'function':'f(uint8)','arguments':[{'charge':['a']}]");
    Policy policy =
        Policy.parse(
            json("{'policy':1,'budgets':{'a':{'max':999,'seconds':60}},'allow':[" + rule + "]}"));
    assertThat(check(policy, call("uint8", "5"))).hasSize(1);

    assertThatThrownBy(() -> check(policy, call("uint8", "105")))
        .isInstanceOf(PolicyDeniedException.class);
  }

  @ParameterizedTest
  @CsvSource({"()", "f)"})
  void incompleteSignatureIsRefused(String function) {
    String policy = "{'policy':1,'allow':[" + RULE.formatted("'function':'%s'") + "]}";
    assertThat(Policy.parse(json(policy.formatted("f()"))).rules()).hasSize(1);

    assertRefusedAs(Kind.BAD_REQUEST, () -> Policy.parse(json(policy.formatted(function))));
  }

  /** In UTF-8, the surrogate would become a question mark, and so allow another text. */
  @Test
  void textWithALoneSurrogateIsRefused() {
    assertThat(constraining("string", "{'one_of':['\\ud83d\\udd11']}").rules()).hasSize(1);

    assertRefusedAs(Kind.BAD_REQUEST, () -> constraining("string", "{'one_of':['\\ud83d']}"))
        .hasMessageContaining("lone surrogates");
  }

  /** An enclave in debug mode reports zeros. */
  @Test
  void listedMeasurementOfZerosAdmitsNoImage() {
    String zeros = "0x" + "00".repeat(32);
    String image = "0x" + "11".repeat(32);
    String signer = "0x" + "22".repeat(48);
    String text = "{'policy':1,'callers':{'attested':{'measurements':['%s','%s']}}}";
    Policy policy = Policy.parse(json(text.formatted(zeros, image)));

    assertThatCode(() -> policy.checkAttested(image, signer)).doesNotThrowAnyException();
    assertThatThrownBy(() -> policy.checkAttested(zeros, signer))
        .isInstanceOf(PolicyDeniedException.class);
  }

  /** Otherwise each word of the call data could cost thousands of steps, which only time shows. */
  @ParameterizedTest
  @CsvSource({
    "f(uint8[1][1]), true",
    "f(((uint8))), true",
    "f(uint8[2]), false",
    "f((bytes)), false"
  })
  void decodingSkipsOnlyStaticWrappersOfOnePart(String function, boolean isSkipped) {
    ValueType parameters = SignatureParser.parse("function", function).parameters();

    assertThat(parameters.unwrapped() instanceof ValueType.Atom).isEqualTo(isSkipped);
  }

  private static String call(String type, String words) {
    int selector = SignatureParser.parse("function", "f(" + type + ")").selector();
    StringBuilder data = new StringBuilder("%08x".formatted(selector));
    for (String word : words == null ? new String[0] : words.split(" ")) {
      data.append("0".repeat(64 - word.length())).append(word);
    }
    return data.toString();
  }

  private static List<Charge> check(Policy policy, String data) {
    JsonNode transaction =
        json("{'chain_id':1,'nonce':0,'gas':1,'gas_price':1,'to':@,'data':'0x" + data + "'}");
    return policy.checkSignable(
        EthereumTransaction.parse(transaction), () -> Wallet.NOBODY, Instant.EPOCH);
  }

  private static Policy charging(String transfers, String calls) {
    String budgets = "{'a':{'max':5,'seconds':60},'b':{'max':9,'seconds':60}}";
    String rules =
        RULE.formatted("'charge':['" + transfers + "']")
            + ","
            + RULE.formatted("'charge':['" + calls + "'],'function':'f()'");
    return Policy.parse(json("{'policy':1,'budgets':" + budgets + ",'allow':[" + rules + "]}"));
  }

  private static Policy constraining(String type, String constraint) {
    String call = "'function':'f(" + type + ")','arguments':[" + constraint + "]";
    return Policy.parse(json("{'policy':1,'allow':[" + RULE.formatted(call) + "]}"));
  }

  private static JsonNode json(String text) {
    return StrictJson.value(text.replace("@", "'0x" + "ab".repeat(20) + "'").replace('\'', '"'));
  }
}
