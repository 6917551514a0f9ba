package io.novakms.cli.keys;

import static io.novakms.policy.PolicyVectors.AGENTS;
import static io.novakms.policy.PolicyVectors.BOUNDED;
import static io.novakms.policy.PolicyVectors.CASES;
import static io.novakms.policy.PolicyVectors.SPECIFIED;
import static io.novakms.policy.PolicyVectors.cases;
import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** What {@code nova-kms policy check} explains and decides. */
class PolicyCheckCommandTest {
  private static final JsonNode RULES = SPECIFIED.at("/policies/0");

  @TempDir private Path directory;

  @Test
  void explainsEveryPartAndPrintsTheHash() {
    ObjectNode policy = RULES.get("policy").asObject().deepCopy();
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
            "The key signs nothing else.");
    assertThat(check(RULES.get("policy").toString()).out())
        .contains("Policy hash: " + RULES.get("policy_hash").asString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          0  | The budget 'usdc' allows charges of at most 21015840 in total within 1 day.
          1  | 'amount' of 'permitted' must be at most 1050792 and is charged to 'usdc'.
          2  | Item 4 (recipient) of argument 1 must be the key's own address.
          2  | Item 6 (amountOutMinimum) of argument 1 must be at least 1.
          3  | Argument 3 must have exactly 2 elements. Element 1 of argument 3 must be 0x8891
          4  | Every element of argument 2 must call exactInputSingle(
          5  | 'data' must call transfer(address,uint256). Argument 1 of transfer must be
          7  | or "Bücher" or "self".
          9  | Its value and highest fee are charged, in wei, to 'hour' and 'week'.
          11 | an AWS Nitro attestation shows that its image has the measurement 0x8bff
          11 | or the signer (PCR 8) 0x8bff
          """)
  void explainsNestedConstraintsBudgetsAndAttestation(int vector, String sentence) {
    assertThat(check(AGENTS.at("/policies/" + vector + "/policy") + "").ok().out())
        .contains(sentence);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "00a0",
        "202f",
        "3000",
        "2028",
        "200b",
        "202e",
        "007f",
        "3164",
        "fe0f",
        "db40 dd00"
      })
  void showsInvisibleCharactersInSignedTextAsEscapes(String units) {
    String escape = (" " + units).replace(" ", "\\u");
    String message =
        "{\"policy\": 1, \"allow\": [{\"message\": {\"prefix\": \"Sign in" + escape + "to\"}}]}";
    String argument = AGENTS.at("/policies/7/policy").toString().replace("Bücher", "B" + escape);

    assertThat(check(message).ok().out()).contains("\"Sign in" + escape + "to\"");
    assertThat(check(argument).ok().out()).contains("\"B" + escape + "\"");
  }

  @Test
  void callsAmountsEtherOnlyOnChainsThatUseIt() {
    String onPolygon = AGENTS.at("/policies/9/policy").toString().replace("8453", "137");

    assertThat(check(onPolygon).ok().out())
        .contains("at most 10000000000000000 wei of the native currency")
        .doesNotContain("ether");
  }

  @Test
  void strictFailsOnlyIfThereIsAWarning() {
    String hazardous = AGENTS.at("/policies/2/policy").toString();
    String example = BOUNDED.at("/policies/6/policy").toString();

    assertThat(check(hazardous).ok().out()).contains("Warning: ");
    assertThat(check(hazardous, "--strict").status()).isEqualTo(1);
    assertThat(check(example, "--strict").out()).contains("is a placeholder");
    assertThat(check(example.replace("3".repeat(40), "3".repeat(39) + "a"), "--strict").status())
        .isZero();
  }

  @Test
  void statesTheWorstPriceAndTheLargestLossInWholeTokensIfItKnowsTheirDecimals() {
    String swap = BOUNDED.at("/policies/1/policy").toString();
    String sold = "0x" + "11".repeat(20);
    String bought = "0x" + "22".repeat(20);

    assertThat(check(swap, "--decimals", sold + "=6", "--decimals", bought + "=18").ok().out())
        .contains(
            "Worst price: 3500 of %s for 1 of %s.".formatted(sold, bought),
            "Largest loss within 1 day: 500 of " + sold + ", less the market value of 0.142857 of");
    assertThat(check(swap).ok().out())
        .contains("Worst price: 1 smallest units of " + sold + " for 285714000 smallest units");
  }

  @Test
  void statesWhatTheExamplesCanLose() throws IOException {
    assertThat(check(Files.readString(Path.of("docs/examples/trader.json"))).ok().out())
        .contains(
            "Worst price: 3300 USDC for 1 WETH.",
            "Worst price: 1 WETH for 2700 USDC.",
            "at the worst prices loses 18.2%.");
    assertThat(check(Files.readString(Path.of("docs/examples/account.json"))).ok().out())
        .contains("pay at most 0.005 ether for gas. It signs at most 1000 of them within 1 day.");
  }

  @Test
  void testOfSelfNeedsTheKeysAddressAndReportsTheCharge() throws IOException {
    JsonNode swap = AGENTS.at("/policies/2");
    String policy = swap.get("policy").toString();
    Path file =
        Files.writeString(
            directory.resolve("tx.json"), swap.at("/requests/0/request/transaction") + "");

    Result unknown = check(policy, "--transaction", file);
    Result known =
        check(policy, "--transaction", file, "--address", swap.get("address").asString());

    assertThat(unknown.status()).isEqualTo(2);
    assertThat(unknown.err()).contains("--address");
    assertThat(known.ok().out()).contains("Allowed. It charges 1050792 to 'usdc'.");
  }

  @Test
  void deniesARequestThatExceedsAWholeBudget() throws IOException {
    JsonNode x402 = AGENTS.at("/policies/0");
    String policy = x402.get("policy").toString().replace("21015840", "5");
    Path file =
        Files.writeString(
            directory.resolve("td.json"), x402.at("/requests/0/request/typed_data") + "");

    Result result = check(policy, "--typed-data", file);

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.out()).contains("Denied: it costs more than the whole budget 'usdc'");
  }

  @Test
  void testsATransactionAtAGivenTime() throws IOException {
    String policy = CASES.at("/evaluations/0/policy").toString();
    ObjectNode transaction = CASES.at("/evaluations/0/request/transaction").asObject().deepCopy();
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
    assertThat(StrictJson.value(result.out()).get("reason").asString()).contains("'prefix'");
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

  private static Result check(String policy, Object... options) {
    Object[] arguments = new Object[3 + options.length];
    System.arraycopy(new Object[] {"policy", "check", "-"}, 0, arguments, 0, 3);
    System.arraycopy(options, 0, arguments, 3, options.length);
    return new TestShell().piping(policy).run(arguments);
  }
}
