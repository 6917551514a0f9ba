package io.novakms.cli.keys;

import static io.novakms.policy.PolicyVectors.CASES;
import static io.novakms.policy.PolicyVectors.SPECIFIED;
import static io.novakms.policy.PolicyVectors.cases;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.cli.TestShell;
import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.StrictJson;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code nova-kms policy check} explains, warns about and decides. */
class PolicyCheckCommandTest {
  private static final JsonNode RULES = SPECIFIED.at("/policies/0");
  private static final String ADDRESS = "\"0x" + "11".repeat(20) + "\"";

  @TempDir private Path directory;

  @Test
  void explainsEveryPartAndPrintsTheHash() {
    ObjectNode policy = RULES.get("policy").deepCopy();
    policy.putObject("callers").put("min_version", 3).put("min_version_age_seconds", 604_800);

    assertThat(check(policy.toString()).ok().out())
        .contains(
            "only if its id is at least 3 and it was enrolled at least 7 days ago.",
            "On chain 8453, it may call transfer(address,uint256) at 0xfc67",
            "Argument 2 must be at most 50000000.",
            "sends no ether and pays at most 0.001 ether for gas",
            "at most 10, plus one every hour since 2026-01-01T00:00:00Z",
            "'value' can be anything.",
            "messages that start with \"bücher.example wants you to sign in\"",
            "The key signs nothing else.")
        .doesNotContain("Warning");
    assertThat(check(RULES.get("policy").toString()).out())
        .contains("Policy hash: " + RULES.get("policy_hash").asText());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{} | no evident way to move funds out",
        "{\"function\": \"vote(uint256)\"} | no evident way to move funds out",
        "{\"max_value\": 1, \"max_fee\": 0} | no evident way to move funds out",
        "{\"max_value\": 1, \"nonce_limit\": {\"base\": 5}} | a nonce limit that never rises",
        "{\"function\": \"approve(address,uint256)\"} | without a fixed spender",
        "{\"function\": \"approve(address,uint256)\", \"arguments\": [{}, {\"max\": 1}]} | spender",
        "{\"function\": \"transfer(address,uint256)\"} | without a fixed recipient",
        "{\"function\": \"approve(address,uint256)\", \"arguments\": [{\"one_of\": [@]}, {}]} |",
        "{\"max_value\": 1} |"
      })
  void warnsAboutTransactionRules(String members, String warning) {
    ObjectNode rule =
        object("{\"chain_id\": 1, \"to\": [@], \"max_value\": 0, \"max_fee\": 1}")
            .setAll(object(members));

    JsonNode warnings = warnings("transaction", rule);

    assertThat(warnings).hasSize(warning == null ? 0 : 1);
    assertThat(warnings).allMatch(one -> one.asText().contains(warning));
  }

  @Test
  void warnsAboutAPermitWithoutAFixedSpender() {
    ObjectNode rule = RULES.at("/policy/allow/1/typed_data").deepCopy();
    assertThat(warnings("typed_data", rule)).isEmpty();

    rule.withObject("/fields").remove("spender");

    assertThat(warnings("typed_data", rule).path(0).asText())
        .contains("allows Permit without a fixed spender");
  }

  @Test
  void testsATransactionAtAGivenTime() throws IOException {
    String policy = CASES.at("/evaluations/0/policy").toString();
    ObjectNode transaction = CASES.at("/evaluations/0/request/transaction").deepCopy();
    Path file = Files.writeString(directory.resolve("tx.json"), transaction.put("nonce", 11) + "");

    Result early = check(policy, "--transaction", file, "--time", "2026-01-01T00:59:59Z");
    Result later = check(policy, "--transaction", file, "--time", "2026-01-01T01:00:00Z");

    assertThat(early.status()).isEqualTo(1);
    assertThat(early.out()).contains("Denied: ", "'nonce_limit'");
    assertThat(later.ok().out()).contains("Allowed.");
  }

  @Test
  void testsTypedData() throws IOException {
    JsonNode permit =
        cases(CASES, "evaluations")
            .filter(one -> one.getName().equals("a permit for another spender"))
            .findFirst()
            .orElseThrow()
            .getPayload();
    Path file =
        Files.writeString(directory.resolve("td.json"), permit.at("/request/typed_data") + "");

    assertThat(check(permit.get("policy").toString(), "--typed-data", file).out())
        .contains("Denied: ", "'fields.spender'");
  }

  @Test
  void testsAMessage() {
    Result result = check(RULES.get("policy").toString(), "--message", "hello", "--json");

    assertThat(result.status()).isEqualTo(1);
    assertThat(StrictJson.value(result.out()).get("reason").asText()).contains("'prefix'");
  }

  @ParameterizedTest
  @CsvSource({"UTF-8", "UTF-16LE", "UTF-16BE"})
  void fileWithAByteOrderMarkAndCrlfHasTheSameHash(Charset charset) throws IOException {
    String text = "\ufeff" + RULES.get("policy").toPrettyString().replace("\n", "\r\n");
    Path file = Files.writeString(directory.resolve("policy.json"), text, charset);

    assertThat(new TestShell().run("policy", "check", file, "--json").json().get("policy_hash"))
        .isEqualTo(RULES.get("policy_hash"));
  }

  @Test
  void rejectsAnEncodingThatWouldChangeTheHash() throws IOException {
    Path file = directory.resolve("policy.json");
    Files.writeString(file, RULES.get("policy").toString(), Charset.forName("windows-1252"));

    Result result = new TestShell().run("policy", "check", file);

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains("Save it as UTF-8");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"policy\": 1,} | line 1, column",
        "{\"policy\": 1, \"policy\": 1} | duplicate member",
        "'' | one JSON object",
        "{\"policy\": 1, \"callers\": {\"min_version\": 1.0}} | policy.callers.min_version"
      })
  void namesTheCauseOfAnInvalidPolicy(String text, String cause) {
    Result result = check(text);

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains(cause);
  }

  private static JsonNode warnings(String kind, JsonNode rule) {
    ObjectNode policy = object("{\"policy\": 1}");
    policy.putArray("allow").addObject().set(kind, rule);
    return check(policy.toString(), "--json").json().get("warnings");
  }

  private static ObjectNode object(String json) {
    return StrictJson.object(json.replace("@", ADDRESS));
  }

  private static Result check(String policy, Object... options) {
    Object[] arguments = new Object[3 + options.length];
    System.arraycopy(new Object[] {"policy", "check", "-"}, 0, arguments, 0, 3);
    System.arraycopy(options, 0, arguments, 3, options.length);
    return new TestShell().piping(policy).run(arguments);
  }
}
