package io.novakms.cli.keys;

import static io.novakms.policy.PolicyVectors.AGENTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import com.esaulpaugh.headlong.abi.Address;
import com.esaulpaugh.headlong.abi.Function;
import com.esaulpaugh.headlong.abi.Tuple;
import io.novakms.cli.Output;
import io.novakms.cli.TestShell;
import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.StrictJson;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import io.novakms.policy.Policy;
import io.novakms.policy.PolicyDeniedException;
import io.novakms.signing.EthereumTransaction;
import io.novakms.signing.Signable;
import io.novakms.signing.TypedData;
import java.math.BigInteger;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** What the policies of {@code nova-kms policy new} allow, charge and deny. */
class PolicyNewCommandTest {
  // The token and the Safe are those of the specification's requests.
  private static final String TOKEN = "0x88912cde5285b95c27a521f89373dc9448f7c4e7";
  private static final String SAFE = "0xd3d95676654eeca8273031461dec42f662853151";
  private static final String PERMIT2 = "0x000000000022d473030f116ddee9f6b43ac78ba3";
  private static final String X402_PROXY = "0x402085c248eea27d92e8b30b2c58ed07f9e20001";
  private static final String RECOVERY = "0x" + "33".repeat(19) + "01";
  private static final String THIRD_PARTY = "0x" + "66".repeat(19) + "01";
  private static final String ROUTER = "0x" + "44".repeat(20);
  private static final String BOUGHT = "0x" + "55".repeat(20);
  private static final String SELF = "0x" + "77".repeat(20);
  private static final BigInteger ONE_TOKEN = BigInteger.valueOf(1_000_000);
  private static final BigInteger EVERYTHING = BigInteger.TWO.pow(255);
  private static final String CHARGED = "charges 1000000";
  private static final String ACCEPT = "--accept-warnings";
  private static final String FREE = "free";
  private static final String DENIED = "denied";

  private static final Map<String, String> OPTIONS =
      Map.of(
          "pay",
          "--per-payment=1 --accept-warnings",
          "payer",
          "--per-payment=1",
          "safe-owner",
          "--per-payment=1 --safe=" + SAFE,
          "smart-account",
          "--per-payment=1 --gas-per-day=0.025 --gas-headroom",
          "trader",
          "--require-deadline --max-price=3000 --pool-fee=500 --buy-decimals=18 --buy=%s --router=%s"
              .formatted(BOUGHT, ROUTER),
          "safe",
          "--accept-warnings --per-payment=1 --safe=" + SAFE,
          "swap",
          "--accept-warnings --per-swap=1 --min-output=0.0001 --buy-decimals=18 --buy=%s --router=%s"
              .formatted(BOUGHT, ROUTER));

  @ParameterizedTest
  @ValueSource(strings = {"payer", "trader", "safe-owner", "smart-account"})
  void currentRecipeLetsEveryTokenLeaveEveryChainAndCausesNoWarning(String recipe) {
    Policy policy = policy(recipe);
    ObjectNode expensive =
        Output.object().put("chain_id", 1).put("max_fee_per_gas", 3_000_000_000_000L);
    byte[] everything = transfer(RECOVERY, EVERYTHING);

    assertThat(PolicyWarnings.of(policy)).isEmpty();
    assertThat(ForkEffects.summary(policy)).contains("only lowers the gas price");
    assertThat(outcome(policy, transaction(THIRD_PARTY, BigInteger.ZERO, everything, expensive)))
        .isEqualTo(FREE);
    assertThat(outcome(policy, transaction(RECOVERY, EVERYTHING, new byte[0], expensive)))
        .isEqualTo(FREE);
    assertThat(outcome(policy, call(BOUGHT, transfer(THIRD_PARTY, ONE_TOKEN)))).isEqualTo(DENIED);
  }

  @ParameterizedTest
  @CsvSource({"pay, payer", "swap, trader", "safe, safe-owner"})
  void olderRecipeNamesItsSuccessorAndWhatItLocks(String recipe, String successor) {
    assertThat(run(recipe).ok().err())
        .contains(
            "For a new key, use 'nova-kms policy new " + successor + "'",
            "every token but ",
            "once gas costs 16 gwei, or 7 gwei after the Glamsterdam fork");
  }

  @Test
  void traderTakesAPriceBelowTheTokensSmallestUnit() {
    Policy policy = policy("trader", "--max-price=0.0000005");
    BigInteger twoMillion = BigInteger.TEN.pow(24).shiftLeft(1);

    assertThat(outcome(policy, expiring(swap(SELF, twoMillion)))).isEqualTo(CHARGED);
    assertThat(outcome(policy, expiring(swap(SELF, twoMillion.subtract(BigInteger.ONE)))))
        .isEqualTo(DENIED);
  }

  @Test
  void traderAllowsASwapWithoutADeadlineOnlyWithAWarning() {
    Signable plain = call(ROUTER, swap(SELF, EVERYTHING));
    String dropped = "!--require-deadline";

    assertThat(outcome(policy("trader"), plain)).isEqualTo(DENIED);
    assertThat(outcome(policy("trader", dropped, ACCEPT), plain)).isEqualTo(CHARGED);
    assertThat(PolicyWarnings.of(policy("trader", dropped, ACCEPT)))
        .singleElement(STRING)
        .contains("allow[0]", "without a limit on its deadline", "--require-deadline");
  }

  @ParameterizedTest
  @ValueSource(strings = {"pay", "swap", "safe", "payer", "trader", "safe-owner", "smart-account"})
  void everyRecipeSaysThatTheKeysEtherCanBeBurned(String recipe) {
    Result written = run(recipe).ok();
    Result checked = new TestShell().piping(written.out()).run("policy", "check", "-").ok();

    assertThat(List.of(written.err(), checked.out()))
        .allSatisfy(
            text ->
                assertThat(text)
                    .contains("can burn all the ether at the key's address", "Keep only as much"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          payer | --chain=8453 | up to 1 ether (or other native currency) in each transaction
          payer | --chain=8453 | covers a token call of 65000 gas up to a price of 15.3 gwei
          payer | --token=0x833589fcd6edb6e08f4c7c32d4f71b54bda02913 | send at most 20.5 USDC
          payer | --chain=8453 | that takes 160000 gas, so the highest price is 6.25 gwei
          pay | --chain=8453 | that takes 210000 gas, so the highest price is 4.76 gwei
          trader | --chain=1 | that takes 420000 gas, so the highest price is 47.6 gwei
          smart-account | --max-fee=0.001 | more than 0.2 gwei per gas
          smart-account | !--gas-headroom | affects this policy: its limits are too low afterwards
          trader | --chain=1 | covers a swap of 200000 gas up to a price of 100 gwei
          smart-account | --chain=8453 | more than 1 gwei per gas. At that price, it signs 5 within
          smart-account | --max-fee=1 | more than 5 gwei per gas. At that price, it signs 1 within
          """)
  void summaryStatesTheResultingLimits(String recipe, String option, String sentence) {
    assertThat(run(recipe, option, ACCEPT).ok().err()).contains(sentence);
  }

  @ParameterizedTest
  @ValueSource(strings = {"payer", "trader", "safe-owner", "smart-account"})
  void weeklyBudgetJoinsOrReplacesTheDailyOne(String recipe) {
    Policy both = policy(recipe, "--per-week=50");
    Policy weekly = policy(recipe, "--per-week=50", "!--per-day");

    assertThat(List.of(both, weekly))
        .allSatisfy(
            policy -> {
              assertThat(policy.json().at("/budgets/weekly"))
                  .hasToString("{\"max\":\"50000000\",\"seconds\":\"604800\"}");
              assertThat(PolicyWarnings.of(policy)).isEmpty();
            });
    assertThat(both.rules())
        .anyMatch(rule -> rule.budgets().contains("weekly"))
        .allMatch(rule -> rule.budgets().contains("weekly") == rule.budgets().contains("daily"));
    assertThat(weekly.json().get("budgets").has("daily")).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          trader | !--require-deadline | policy new trader --require-deadline
          smart-account | --paymaster | with any paymaster
          pay | !--accept-warnings | every token but
          smart-account | --max-verification-gas=150000 | too low to deploy the account
          smart-account | !--gas-headroom | policy new smart-account --gas-headroom
          smart-account | --max-verification-gas=999999 | Allow at least 1000000 (--max-verif
          smart-account | --max-call-gas=249999 | Allow at least 250000 (--max-call-gas)
          smart-account | --max-pre-verification-gas=159999 | Allow at least 160000 (--max-pre
          payer | --max-fee=0.0000015 | can need 160000 gas, which its 'max_fee'
          trader | --max-fee=0.000004 | can need 420000 gas, which its 'max_fee'
          smart-account | --max-call-gas=30000 | too low to transfer a token
          smart-account | --max-pre-verification-gas=21000 | may not cover a bundler's cost
          smart-account | --gas-per-day=0.000005 | 0.001 gwei is below the usual 0.01 gwei
          smart-account | --chain=137 --max-fee=0.05 | 5 gwei is below the usual 25 gwei
          smart-account | --entry-point=0x0000000071727De22E5E9d8BAf0edAc6f37da032 | is EntryPoint 0.7
          smart-account | --token=0xeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee | is a placeholder
          smart-account | --recovery=0x4200000000000000000000000000000000000006 | as a recipient
          safe-owner | --safe=0x0000000000000000000000000000000000000000 | as a Safe
          safe-owner | --payee=0x0000000000000000000000000000000000000000 | as a recipient
          payer | --recovery=0x3333333333333333333333333333333333333333 | is a placeholder or a burn
          trader | --recovery=0x1234567890123456789012345678901234567890 | is a placeholder or a burn
          smart-account | --recovery=0xdead000000000000000042069420694206942069 | or a burn address
          payer | --payee=0x000000000000000000000000000000000000dEaD | or a burn address
          safe-owner | --safe=0x5555555555555555555555555555555555555555 | is a placeholder or a burn
          payer | --chain=84532 --token=USDC | is USDC on Base, but
          payer | --max-fee=0.0000005 | too small for any transaction at 0.01 gwei
          payer | --chain=137 --max-fee=0.001 | too small for any transaction at 25 gwei
          trader | --max-fee=0.000001 | here about 200000
          trader | --router=0xE592427A0AEce92De3Edee1F18E0157C05861564 | first SwapRouter
          trader | --router=0x68b3465833fb72A70ecDF485E0e4C7bD8665Fc45 | SwapRouter02 on Ethereum
          trader | --pool-fee=5 | no pools with the fee 5.
          trader | --per-swap=0.000001 | rounding can make it fail
          trader | --min-price=2700 --sell-per-day=0.000000000001 | rounding can make it fail
          trader | --token=USDC --buy=WETH --max-price=0.0004 | 1 USDC fails unless it yields 2500 WETH
          trader | --token=USDC --buy=WETH --min-price=0.0004 --sell-per-day=1 | as little as 0.0004 USDC
          trader | --token=WETH --decimals=18 --buy=USDC --buy-decimals=6 | looks inverted
          """)
  void policyThatFailsTheStrictCheckIsPrintedOnlyIfItsWarningsAreAccepted(
      String recipe, String options, String warning) {
    String[] words =
        options
            .replace("USDC", WellKnownAddresses.USDC_ON_BASE)
            .replace("WETH", WellKnownAddresses.WETH_ON_BASE)
            .split(" ");

    Result refused = run(recipe, words);
    Result written =
        new TestShell().run(Stream.concat(words(recipe, words), Stream.of(ACCEPT)).toArray()).ok();
    Result checked = new TestShell().piping(written.out()).run("policy", "check", "-", "--strict");

    assertThat(refused.status()).isEqualTo(2);
    assertThat(refused.out()).isEmpty();
    assertThat(refused.err()).contains(warning, "add only " + ACCEPT);
    assertThat(written.err()).contains(warning);
    assertThat(checked.out()).contains(warning);
    assertThat(checked.status()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({
    "payer, --payee",
    "trader, --router",
    "safe-owner, --safe",
    "smart-account, --entry-point"
  })
  void optionThatRepeatsTheTokenIsRefused(String recipe, String option) {
    assertThat(run(recipe, option + "=" + TOKEN).err())
        .contains("No policy was printed", "--token and " + option + " name the same address");
  }

  @ParameterizedTest
  @ValueSource(strings = {"pay", "swap", "safe", "payer", "trader", "safe-owner", "smart-account"})
  void everyRecipeHasADailyBudgetAndAWayOut(String recipe) {
    Policy policy = policy(recipe);

    assertThat(policy.json().at("/budgets/daily"))
        .hasToString("{\"max\":\"20500000\",\"seconds\":\"86400\"}");
    assertThat(Policy.parse(run(recipe, "--json").json()).hash()).isEqualTo(policy.hash());
    assertThat(outcome(policy, call(TOKEN, transfer(RECOVERY, EVERYTHING)))).isEqualTo(FREE);
    assertThat(outcome(policy, transaction(RECOVERY, EVERYTHING, new byte[0]))).isEqualTo(FREE);
    assertThat(outcome(policy, transaction(THIRD_PARTY, ONE_TOKEN, new byte[0]))).isEqualTo(DENIED);
    assertThat(outcome(policy, call(TOKEN, approve(THIRD_PARTY)))).isEqualTo(DENIED);
  }

  @Test
  void payChargesEveryWayToPayAndLimitsEachPayment() {
    Policy policy = policy("pay");

    assertThat(payments(THIRD_PARTY, ONE_TOKEN))
        .allMatch(one -> outcome(policy, one).equals(CHARGED));
    assertThat(payments(THIRD_PARTY, ONE_TOKEN.add(BigInteger.ONE)))
        .allMatch(one -> outcome(policy, one).equals(DENIED));
    assertThat(outcome(policy, call(TOKEN, approve(PERMIT2)))).isEqualTo(FREE);
    assertThat(outcome(policy, authorization(RECOVERY, EVERYTHING))).isEqualTo(FREE);
  }

  @Test
  void payPermitsOnlyPermit2ToSpend() {
    Policy policy = policy("pay");

    assertThat(outcome(policy, permit(PERMIT2))).isEqualTo(FREE);
    assertThat(outcome(policy, permit(THIRD_PARTY))).isEqualTo(DENIED);
  }

  @Test
  void safeWithAPayeePaysNobodyElse() {
    Policy policy = policy("safe", "--payee=" + ROUTER);
    ObjectNode toPayee =
        Output.object().put("data", Hex.encodePrefixed(transfer(ROUTER, ONE_TOKEN)));
    ObjectNode toThirdParty =
        Output.object().put("data", Hex.encodePrefixed(transfer(THIRD_PARTY, ONE_TOKEN)));

    assertThat(outcome(policy, safeTx(toPayee))).isEqualTo(CHARGED);
    assertThat(outcome(policy, safeTx(toThirdParty))).isEqualTo(DENIED);
  }

  @Test
  void payWithAPayeePaysNobodyElse() {
    Policy policy = policy("pay", "--payee=" + ROUTER);

    assertThat(payments(ROUTER, ONE_TOKEN)).allMatch(one -> outcome(policy, one).equals(CHARGED));
    assertThat(payments(THIRD_PARTY, ONE_TOKEN))
        .allMatch(one -> outcome(policy, one).equals(DENIED));
  }

  @Test
  void swapKeepsItsOutputAndItsWorstPrice() {
    Policy policy = policy("swap");
    BigInteger least = BigInteger.TEN.pow(14);
    byte[] swap = swap(SELF, least);
    byte[] twice = encode("multicall(uint256,bytes[])", BigInteger.ONE, new byte[][] {swap, swap});

    assertThat(outcome(policy, call(ROUTER, swap))).isEqualTo(CHARGED);
    assertThat(outcome(policy, call(ROUTER, swap("0x" + "0".repeat(39) + "1", least))))
        .isEqualTo(CHARGED);
    assertThat(outcome(policy, call(ROUTER, twice))).isEqualTo("charges 2000000");
    assertThat(outcome(policy, call(ROUTER, swap(THIRD_PARTY, least)))).isEqualTo(DENIED);
    assertThat(outcome(policy, call(ROUTER, swap(SELF, least.subtract(BigInteger.ONE)))))
        .isEqualTo(DENIED);
    assertThat(outcome(policy, call(TOKEN, approve(ROUTER)))).isEqualTo(FREE);
    assertThat(outcome(policy, call(BOUGHT, transfer(RECOVERY, EVERYTHING)))).isEqualTo(FREE);
  }

  @Test
  void safePaysWithinTheBudgetWithoutDelegatecallOrRefund() {
    Policy policy = policy("safe");
    ObjectNode payment =
        Output.object().put("data", Hex.encodePrefixed(transfer(THIRD_PARTY, ONE_TOKEN)));
    ObjectNode exit =
        Output.object().put("data", Hex.encodePrefixed(transfer(RECOVERY, EVERYTHING)));
    ObjectNode ether = Output.object().put("to", RECOVERY).put("value", 5).put("data", "0x");

    assertThat(outcome(policy, safeTx(payment))).isEqualTo(CHARGED);
    assertThat(outcome(policy, safeTx(exit))).isEqualTo(FREE);
    assertThat(outcome(policy, safeTx(ether))).isEqualTo(FREE);
    assertThat(outcome(policy, safeTx(exit.put("operation", 1)))).isEqualTo(DENIED);
    assertThat(outcome(policy, safeTx(ether.put("gasPrice", 1)))).isEqualTo(DENIED);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          pay  | --per-day=20,5 | without a unit, a comma or an exponent
          pay  | --per-day=1e6 | without a unit, a comma or an exponent
          pay  | --per-day=0.00 | more than 0
          pay  | --per-payment=0.0000001 | at most 6 decimal places
          pay  | --per-payment=21 | must not exceed --per-day
          pay  | --decimals=-1 | decimals must be from 0 to 36
          pay  | --chain=137 | Pass --max-fee
          pay  | --chain=0 | --chain must be at least 1
          pay  | --recovery=0x0000000000000000000000000000000000000000 | an address that you control
          pay  | --recovery=0x000000000022d473030f116ddee9f6b43ac78ba3 | an address that you control
          pay  | --token=0x833589fCD6eDb6E08f4c7C32D4f71b54bdA02914 | checksum is wrong
          swap | --buy=0x88912cde5285b95c27a521f89373dc9448f7c4e7 | must differ from --token
          safe | --recovery=0xd3d95676654eeca8273031461dec42f662853151 | must not be the Safe
          payer | !--per-day | Pass --per-day, --per-week or both
          payer | --per-week=20 | --per-day must not exceed --per-week
          payer | --valid-for=60 | --valid-for must be from 300
          payer | --recovery=0x000000000000000000000000000000000000dEaD | a burn address
          trader | --buy=0x833589fCD6eDb6E08f4c7C32D4f71b54bdA02913 | --buy-decimals must be 6
          trader | --pool-fee=0 | --pool-fee must be in millionths
          trader | --max-price=$3000 | without a unit
          trader | --min-price=2000 | --sell-per-day
          smart-account | --gas-per-day=0.000000000000000001 | enough for one operation
          smart-account | --operations-per-day=5 | at least --max-pre-verification-gas
          smart-account | --max-call-gas=-1 | every gas limit must be at least
          """)
  void writesNothingIfAnOptionIsWrong(String recipe, String option, String cause) {
    Result result = run(recipe, option);

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains(cause);
    assertThat(result.out()).isEmpty();
  }

  @Test
  void warnsOnStandardErrorIfTheOptionsMakeThePolicyHazardous() {
    Result result = run("swap", "--min-output=0.000000000000000001").ok();

    assertThat(result.err()).contains("without a meaningful minimum");
    assertThat(StrictJson.object(result.out()).has("allow")).isTrue();
  }

  private static Stream<Signable> payments(String to, BigInteger amount) {
    ObjectNode permit2 =
        AGENTS.at("/policies/1/requests/0/request/typed_data").asObject().deepCopy();
    permit2.withObject("/domain").put("verifyingContract", PERMIT2);
    permit2.withObject("/message").put("spender", X402_PROXY).withObject("/witness").put("to", to);
    permit2.withObject("/message/permitted").put("amount", amount.toString());
    return Stream.of(
        call(TOKEN, transfer(to, amount)), authorization(to, amount), TypedData.parse(permit2));
  }

  private static Signable authorization(String to, BigInteger amount) {
    ObjectNode data = AGENTS.at("/policies/0/requests/0/request/typed_data").asObject().deepCopy();
    data.withObject("/message").put("to", to).put("value", amount.toString());
    return TypedData.parse(data);
  }

  private static Signable permit(String spender) {
    ObjectNode data = AGENTS.at("/policies/0/requests/0/request/typed_data").asObject().deepCopy();
    data.withObject("/types").remove("TransferWithAuthorization");
    ArrayNode members = data.withObject("/types").putArray("Permit");
    for (String name : List.of("owner", "spender", "value", "nonce", "deadline")) {
      members
          .addObject()
          .put("name", name)
          .put("type", members.size() <= 2 ? "address" : "uint256");
    }
    data.put("primaryType", "Permit")
        .putObject("message")
        .put("owner", SELF)
        .put("spender", spender)
        .put("value", EVERYTHING.toString())
        .put("nonce", 0)
        .put("deadline", 0);
    return TypedData.parse(data);
  }

  private static Signable safeTx(ObjectNode members) {
    ObjectNode data = AGENTS.at("/policies/5/requests/0/request/typed_data").asObject().deepCopy();
    data.withObject("/message").setAll(members);
    return TypedData.parse(data);
  }

  private static byte[] swap(String recipient, BigInteger least) {
    return encode(
        "exactInputSingle((address,address,uint24,address,uint256,uint256,uint160))",
        Tuple.from(at(TOKEN), at(BOUGHT), 500, at(recipient), ONE_TOKEN, least, BigInteger.ZERO));
  }

  private static Signable expiring(byte[] swap) {
    return call(ROUTER, encode("multicall(uint256,bytes[])", BigInteger.ONE, new byte[][] {swap}));
  }

  private static byte[] transfer(String to, BigInteger amount) {
    return encode("transfer(address,uint256)", at(to), amount);
  }

  private static byte[] approve(String spender) {
    return encode("approve(address,uint256)", at(spender), EVERYTHING);
  }

  private static byte[] encode(String function, Object... arguments) {
    return Function.parse(function).encodeCallWithArgs(arguments).array();
  }

  private static Address at(String address) {
    return Address.wrap(Address.toChecksumAddress(address));
  }

  private static Signable call(String to, byte[] data) {
    return transaction(to, BigInteger.ZERO, data);
  }

  private static Signable transaction(String to, BigInteger value, byte[] data) {
    return transaction(to, value, data, Output.object());
  }

  private static Signable transaction(
      String to, BigInteger value, byte[] data, ObjectNode members) {
    ObjectNode json = AGENTS.at("/policies/9/requests/0/request/transaction").asObject().deepCopy();
    json.put("to", to).put("value", value.toString()).put("data", Hex.encodePrefixed(data));
    return EthereumTransaction.parse(json.setAll(members));
  }

  private static String outcome(Policy policy, Signable signable) {
    try {
      return policy.checkSignable(signable, () -> Wallet.parse(SELF), Instant.EPOCH).stream()
          .map(charge -> "charges " + charge.amount())
          .findFirst()
          .orElse(FREE);
    } catch (PolicyDeniedException e) {
      return DENIED;
    }
  }

  private static Policy policy(String recipe, String... options) {
    JsonNode json = StrictJson.value(run(recipe, options).ok().out());
    return Policy.parse(json);
  }

  /** Runs a recipe with valid options. {@code changed} replaces some, or drops them after a "!". */
  private static Result run(String recipe, String... changed) {
    return new TestShell().run(words(recipe, changed).toArray());
  }

  private static Stream<String> words(String recipe, String... changed) {
    String usual =
        "policy new %s --chain=8453 --token=%s --decimals=6 --per-day=20.5 --recovery=%s %s";
    Map<String, String> words = new LinkedHashMap<>();
    Stream.concat(
            Stream.of(usual.formatted(recipe, TOKEN, RECOVERY, OPTIONS.get(recipe)).split(" ")),
            Stream.of(changed))
        .forEach(word -> words.put(word.split("=")[0], word));
    Stream.of(changed)
        .filter(word -> word.startsWith("!"))
        .forEach(word -> words.keySet().removeAll(List.of(word, word.substring(1))));
    return words.values().stream();
  }
}
