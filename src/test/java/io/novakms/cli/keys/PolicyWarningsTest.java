package io.novakms.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.policy.Policy;
import io.novakms.policy.PolicyVectors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/**
 * Each hazard causes exactly its own warning, and its remedy causes none. In the tables, FIXED and
 * OTHER stand for lists of the addresses ONE and TWO, CHARGED for an amount that is charged to a
 * budget, and HUGE for the largest number.
 */
class PolicyWarningsTest {
  private static final String STRAY_FUNDS = "Funds that reach this address can be locked forever";
  private static final String ADDRESS = "'0x" + "11".repeat(19) + "01'";
  private static final String ETHER_EXIT = transaction("{'max_value': '1000000000000000000'}");
  private static final String SAFE_TX =
      "SafeTx(address to,uint256 value,bytes data,uint8 operation,uint256 safeTxGas,uint256"
          + " baseGas,uint256 gasPrice,address gasToken,address refundReceiver,uint256 nonce)";
  private static final String SAFE_OP =
      "SafeOp(address safe,uint128 verificationGasLimit,uint128 callGasLimit,uint256"
          + " preVerificationGas,uint128 maxFeePerGas)";
  private static final String GAS_LIMITS =
      "'verificationGasLimit': {'max': 9}, 'callGasLimit': {'max': 9}, 'preVerificationGas':"
          + " {'max': 9}";
  private static final String PERMIT2 =
      "PermitWitnessTransferFrom(TokenPermissions permitted,address spender,uint256 nonce,uint256"
          + " deadline,Witness witness)TokenPermissions(address token,uint256 amount)"
          + "Witness(address to,uint256 validAfter)";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          transfer(address,uint256) | {}, {'max': 5} | without a fixed recipient
          transfer(address,uint256) | {}, CHARGED |
          transfer(address,uint256) | FIXED, {} |
          transfer(address,uint256) | FIXED, {'max': 0} | a maximum of 0 in argument 2
          transfer(address,uint256) | FIXED, {'min': 101, 'charge': ['b']} | never fits its budget
          transferFrom(address,address,uint256) | {}, FIXED, {} |
          approve(address,uint256) | {}, {'max': 1} | without a fixed spender
          approve(address,uint256) | FIXED, {'max': 0} |
          approve(address,address,uint160,uint48) | {}, FIXED, CHARGED, {} | any address in argument 1
          deposit(address,uint256) | {}, CHARGED | any address in argument 1
          vote(uint256,bool,string) | {}, {}, {} |
          approveHash(bytes32) | {} | an opaque hash in argument 1
          run(bytes) | {} | any bytes in argument 1
          run((uint8,uint8)) | {} | any content in argument 1
          multicall(bytes[]) | {} | any content in argument 1
          multicall(bytes[]) | {'each': {}} | any bytes in every element of argument 1
          run(bytes) | {'call': {'function': 'f(address)'}} | any address in argument 1 of f
          execute(address,uint256,bytes) | FIXED, CHARGED, {} | any bytes in argument 3
          execute(address,uint256,bytes) | {}, CHARGED, {'one_of': ['0x']} |
          execute(address,uint256,bytes) | {}, CHARGED, {'call': {'function': 'f()'}} | recipient
          swap(uint256,uint256) | CHARGED, {} | without a meaningful minimum
          swap(uint256,uint256) | CHARGED, {'min': 5000} |
          swap(uint256,uint256) | {'one_of': [5000]}, {} | without a meaningful minimum
          exchange_underlying(uint256,uint256) | CHARGED, {} | a meaningful minimum
          exchange(int128,int128,uint256,uint256) | {}, {}, CHARGED, {} | a meaningful minimum
          exchange(int128,int128,uint256,uint256) | {}, {}, CHARGED, {'min': 5000} |
          swapExactTokensForTokens(uint256,uint256,address[],address) | {'one_of': [5000]}, {}, \
          {'each': FIXED}, FIXED | without a meaningful minimum
          swapExactTokensForTokens(uint256,uint256,address[],address) | CHARGED, {'min': 5000}, \
          {'items': [FIXED, OTHER]}, {'one_of': ['self']} | no way out for the token 0x2222
          executeUserOp(address,uint256,bytes,uint8) | FIXED, {}, {'one_of': ['0x']}, {} | delegatecall
          executeUserOp(address,uint256,bytes,uint8) | FIXED, {}, {'one_of': ['0x']}, {'max': 0} |
          """)
  void judgesTheArgumentsOfACall(String function, String arguments, String warning) {
    boolean isSwap = function.startsWith("swapExact");

    assertOnly(
        warning, isSwap ? expiring(function, arguments) : call(function, arguments), ETHER_EXIT);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          FIXED, FIXED, {'one_of': [500]}, FIXED, {'max': 9}, {'min': 5000}, {} |
          FIXED, FIXED, {'one_of': [500]}, {}, {'max': 9}, {'min': 5000}, {} | without a fixed recipient
          FIXED, {}, {'one_of': [500]}, FIXED, CHARGED, {'min': 5000}, {} | any address in item 2 (tokenOut)
          FIXED, FIXED, {'one_of': [500]}, FIXED, CHARGED, {}, {} | without a meaningful minimum
          FIXED, FIXED, {'one_of': [500]}, FIXED, CHARGED, {'min': 1}, {} | without a meaningful minimum
          FIXED, FIXED, {'one_of': [500]}, FIXED, {}, {'min': 5000}, {} | without a meaningful minimum
          FIXED, FIXED, {'one_of': [500]}, FIXED, {'max': HUGE}, {'min': 5000}, {} | without a meaningful minimum
          FIXED, OTHER, {'one_of': [500]}, {'one_of': ['self']}, CHARGED, {'min': 5000}, {} | no way out for the token 0x2222
          FIXED, FIXED, {}, FIXED, CHARGED, {'min': 5000}, {} | in any pool
          FIXED, FIXED, {'one_of': [500]}, FIXED, {}, {'min_ratio': {'of': 4, 'times': 1, 'per': 2}}, {} |
          FIXED, FIXED, {'one_of': [500]}, FIXED, {}, {'min_ratio': {'of': 2, 'times': 1, 'per': 2}}, {} \
          | without a meaningful minimum
          """)
  void judgesASwap(String items, String warning) {
    String swap = "exactInputSingle((address,address,uint24,address,uint256,uint256,uint160))";

    assertOnly(warning, expiring(swap, "{'items': [" + items + "]}"), ETHER_EXIT);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {} | without a limit on its deadline
          {'max': HUGE} | without a limit on its deadline
          {'max': 1800000000} |
          {'max_seconds_ahead': 600} |
          """)
  void judgesTheDeadlineOfASwap(String deadline, String warning) {
    String swap = "swapExactTokensForTokens(uint256,uint256,address[],address,uint256)";
    String arguments = "{'max': 9}, {'min': 5000}, {'each': FIXED}, FIXED, " + deadline;

    assertOnly(warning, call(swap, arguments), ETHER_EXIT);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          Permit(address owner,address spender,uint256 value) | 'value': {'max': 9} | fixed spender
          Permit(address owner,address spender,uint256 value) | 'spender': FIXED |
          Grant(address owner) | 'owner': {} | any address in 'owner'
          Agent(string source,bytes32 connectionId) | 'source': {} | vault transfers
          SafeMessage(bytes message) | 'message': {} | any bytes in 'message'
          HyperliquidTransaction:UsdSend(string destination) | 'destination': {} | fixed recipient
          HyperliquidTransaction:ConvertToMultiSigUser(string signers) | 'signers': {} | control the
          SAFE_OP | GAS_LIMITS | free gas fields
          SAFE_OP | GAS_LIMITS, 'maxFeePerGas': {'max': 9} |
          SAFE_OP | 'maxFeePerGas': {'max': 9} | free gas fields
          SAFE_OP | 'maxFeePerGas': {'max': 0} |
          Tx(uint8 operation,address refundReceiver) | 'operation': {} | delegatecall
          Node(uint8 a,Node next) | 'next': {} | any content in 'next'
          PERMIT2 | EXPIRES, 'spender': FIXED, 'witness': {'fields': {'to': FIXED}} | content in 'permitted'
          PERMIT2 | EXPIRES, 'permitted': {'fields': {'token': FIXED, 'amount': CHARGED}} |
          PERMIT2 | EXPIRES, 'permitted': {'fields': {'amount': CHARGED}} | address in 'token' of 'permitted'
          PERMIT2 | EXPIRES, 'permitted': {'fields': {'token': FIXED}}, 'spender': FIXED | in 'witness'
          PERMIT2 | 'permitted': {'fields': {'token': FIXED, 'amount': CHARGED}} | any deadline
          Permit(address spender,uint256 deadline) | 'spender': FIXED | any deadline
          Permit(address spender,uint256 deadline) | 'spender': FIXED, 'deadline': {'max': 9} |
          TransferWithAuthorization(address to,uint256 value,uint256 validBefore) | 'to': FIXED |
          TransferWithAuthorization(address to,uint256 value,uint256 validBefore) \
          | 'to': FIXED, 'value': CHARGED | any deadline
          SAFE_TX | PAYMENT, 'operation': {'max': 0}, 'gasPrice': {'one_of': [0]} |
          SAFE_TX | PAYMENT, 'gasPrice': {'max': 0} | delegatecall
          SAFE_TX | PAYMENT, 'operation': {'max': 1}, 'gasPrice': {'max': 0} | delegatecall
          SAFE_TX | PAYMENT, 'operation': {'max': 0} | with a refund
          """)
  void judgesTheMembersOfTypedData(String type, String fields, String warning) {
    String rule =
        "{'typed_data': {'chain_id': 1, 'verifying_contract': %s, 'type': '%s', 'fields': {%s}}}"
            .formatted(
                ADDRESS,
                type.replace("PERMIT2", PERMIT2)
                    .replace("SAFE_TX", SAFE_TX)
                    .replace("SAFE_OP", SAFE_OP),
                fields
                    .replace("PAYMENT", "'to': FIXED, 'data': {'one_of': ['0x']}")
                    .replace("EXPIRES", "'deadline': {'max_seconds_ahead': 600}")
                    .replace("GAS_LIMITS", GAS_LIMITS));

    assertOnly(warning, rule, ETHER_EXIT);
  }

  @Test
  void warnsAboutAUserOperationUntilItsGasIsLimited() {
    ObjectNode policy = PolicyVectors.AGENTS.at("/policies/6/policy").asObject().deepCopy();
    ObjectNode fields = policy.withObject("/allow/0/typed_data/fields");
    fields.putObject("paymasterAndData").putArray("one_of").add("0x");
    for (String packed : List.of("accountGasLimits", "gasFees")) {
      fields.putObject(packed).putArray("one_of").add("0x" + "01".repeat(32));
    }
    assertWarns("free gas fields", withAccountExit(policy));

    fields.putObject("preVerificationGas").put("max", 200_000);
    assertWarns("any number of times", withAccountExit(policy));

    fields.putObject("nonce").put("max", 100);
    assertWarns(null, withAccountExit(policy));
    assertWarns("locked in the smart account", policy.toString());

    fields.remove(List.of("sender", "initCode"));
    assertWarns(null, withAccountExit(policy));

    fields.set("gasFees", json("{'halves': [{'max': 9}, {}]}"));
    assertWarns("free gas fields", withAccountExit(policy));
  }

  private static String withAccountExit(ObjectNode policy) {
    String transfer =
        "{'call': {'function': 'transfer(address,uint256)', 'arguments': [FIXED, {}]}}";
    ObjectNode copy = policy.deepCopy();
    copy.withArray("/allow")
        .add(json(call("execute(address,uint256,bytes)", "{}, {'max': 0}, " + transfer)))
        .add(json(ETHER_EXIT));
    return copy.toString();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          transfer(address,uint256) | FIXED, {} |
          approve(address,uint256) | FIXED, {} | contracts of the app's choice
          vote(uint256) | {} | contracts of the app's choice
          execute(address,uint256,bytes) | FIXED, {}, {'one_of': ['0x']} |
          execute(address,uint256,bytes) | FIXED, {}, {'call': {'function': 'f()'}} | app's choice
          executeBatch((address,uint256,bytes)[]) | {'items': [{'items': [FIXED, {}, {'one_of': ['0x']}]}, \
          {'items': [FIXED, {}, {'call': {'function': 'f()'}}]}]} | app's choice
          """)
  void anyContractMayOnlyPayListedRecipients(String function, String arguments, String warning) {
    String members = "{'to': 'any', 'function': '%s', 'arguments': [%s]}";

    assertOnly(warning, transaction(members.formatted(function, arguments)), ETHER_EXIT);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          [TWO] | 1     | 1     | every token but 0x2222222222222222222222222222222222222222, and all funds on
          'any' | 1     | 1     | forever: all funds on chains
          'any' | 1     | 'any' | forever: tokens on chains
          'any' | 'any' | 1     | forever: the native currency on chains
          'any' | 'any' | 'any' |
          """)
  void namesTheStrayFundsThatWouldBeLocked(
      String to, String chain, String etherChain, String warning) {
    String token =
        "{'to': %s, 'chain_id': %s, 'function': 'transfer(address,uint256)', 'arguments': [FIXED, {}]}";
    String rules =
        transaction(token.formatted(to, chain))
            + ","
            + transaction("{'chain_id': " + etherChain + ", 'max_value': HUGE}");

    assertThat(PolicyWarnings.of(Policy.parse(json("{'policy': 1, 'allow': [" + rules + "]}"))))
        .hasSize(warning == null ? 0 : 1)
        .allSatisfy(found -> assertThat(found).startsWith(STRAY_FUNDS).contains(warning));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {} | 'max_value' of 0
          {'function': 'f()', 'max_fee': 1000000} | too small for any transaction
          {'function': 'f()', 'max_fee': 300000000000} | any transaction at 1 gwei
          {'function': 'swapExactETHForTokens(uint256,address[],address,uint256)', 'max_value': HUGE, \
          'arguments': [{'min': 5000}, {'each': FIXED}, FIXED, {'max_seconds_ahead': 600}]} | \
          without a meaningful minimum
          {'function': 'transfer(address,uint256)', 'arguments': [FIXED, {}], \
          'nonce_limit': {'base': 0}} | no way out for the token 0x1111
          {'function': 'transfer(address,uint256)', 'arguments': [{}, CHARGED], \
          'to': [ONE, TWO]} | adds up amounts of different tokens
          {'function': 'f()', 'charge': ['b']} | a budget that is too small for any fee
          {'function': 'f()', 'chain_id': 56} | On chain 56, there is no way out for native currency
          {'function': 'f()', 'nonce_limit': {'base': 0, 'since': 0, 'every_seconds': 60}} | no effect
          {'function': 'f()', 'nonce_limit': {'base': 0, 'since': 1767225600000, \
          'every_seconds': 60}} | milliseconds
          {'function': 'f()', 'nonce_limit': {'base': 0, 'since': 1767225600, 'every_seconds': 60}} |
          """)
  void judgesTheLimitsOfATransaction(String members, String warning) {
    assertOnly(warning, transaction(members), ETHER_EXIT);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'function': 'vote(uint256)'} | no evident way to move funds out
          {'function': 'transferOwnership(address)', 'arguments': [FIXED]} | hands over a contract
          {'function': 'transfer(address,uint256)', 'arguments': [FIXED, {}]} | no way out for ether
          {'max_value': 1000000000000000, 'nonce_limit': {'base': 5}} | limit that never rises
          {'max_value': 1000000000000000} |
          {'function': 'deposit()', 'max_value': 1000000000000000} | no evident way to move funds
          """)
  void judgesTheOnlyRuleAsAWayOut(String members, String warning) {
    assertOnly(warning, transaction(members));
  }

  @Test
  void approvalOfAContractThatTheKeyCallsIsNoWayOutForTheToken() {
    String approval =
        transaction(
            "{'to': [TWO], 'function': 'approve(address,uint256)', 'arguments': [FIXED, {}]}");
    String exit = approval.replace("approve", "transfer");
    String deposit = call("deposit(uint256)", "{}");

    assertOnly("no way out for the token 0x2222", approval, deposit, ETHER_EXIT);
    assertOnly(null, approval, deposit, ETHER_EXIT, exit);
  }

  @Test
  void boughtTokenWithoutAWayOutIsNamedEvenIfEveryWayOutHasANonceLimit() {
    String swap =
        expiring(
            "swapExactTokensForTokens(uint256,uint256,address[],address)",
            "{'max': 9}, {'min': 5000}, {'items': [FIXED, OTHER]}, {'one_of': ['self']}");
    String exit = transaction("{'max_value': 1000000000000000, 'nonce_limit': {'base': 5}}");
    Policy policy = Policy.parse(json("{'policy': 1, 'allow': [" + swap + "," + exit + "]}"));

    assertThat(PolicyWarnings.of(policy))
        .satisfiesExactly(
            first -> assertThat(first).contains("limit that never rises"),
            second -> assertThat(second).contains("no way out for the token 0x2222"),
            third -> assertThat(third).startsWith(STRAY_FUNDS));
  }

  @ParameterizedTest
  @CsvSource({"1, too small for any fee", "8453,"})
  void budgetForFeesIsJudgedByTheChainsPriceOfGas(int chain, String warning) {
    String charged = transaction("{'function': 'f()', 'charge': ['b']}");
    String rules = (charged + "," + ETHER_EXIT).replaceAll("(chain_id.: ?)1", "$1" + chain);
    String budgets = "'budgets': {'b': {'max': 1000000000000, 'seconds': 60}}";

    assertWarns(warning, "{'policy': 1, " + budgets + ", 'allow': [" + rules + "]}");
  }

  @Test
  void budgetThatASafeChargesForAnotherTokenMixesTokens() {
    String transfer = "{'function': 'transfer(address,uint256)', 'arguments': [{}, CHARGED]}";
    String nested = ", {'max': 0}, {'call': " + transfer + "}";
    String execute = "execute(address,uint256,bytes)";

    assertOnly(null, transaction(transfer), call(execute, "FIXED" + nested), ETHER_EXIT);
    assertOnly(
        "different tokens", transaction(transfer), call(execute, "OTHER" + nested), ETHER_EXIT);
  }

  @ParameterizedTest
  @CsvSource({
    "signers, 1f, 48, Renewing a signing certificate changes PCR 8",
    "signers, 00, 48, admits nobody",
    "measurements, 1f, 32,"
  })
  void judgesAttestedCallers(String set, String octet, int bytes, String warning) {
    String policy = "{'policy': 1, 'callers': {'attested': {'%s': ['0x%s']}}}";

    assertWarns(warning, policy.formatted(set, octet.repeat(bytes)));
  }

  @ParameterizedTest
  @CsvSource({"policy-corpus.jsonl", "policy-corpus-bounded.jsonl"})
  void explainsAndJudgesEveryValidPolicyOfTheCorpus(String file) throws IOException {
    List<Policy> policies =
        Files.readAllLines(Path.of("src/test/resources/vectors", file)).stream()
            .map(StrictJson::value)
            .filter(line -> line.get("valid").booleanValue())
            .map(line -> Policy.parse(StrictJson.value(line.get("policy_json").stringValue())))
            .toList();

    assertThat(policies)
        .hasSizeGreaterThan(50)
        .allSatisfy(
            policy -> {
              assertThat(PolicySentences.of(policy, TokenUnits.WELL_KNOWN))
                  .hasSizeGreaterThan(policy.rules().size());
              assertThat(PolicyWarnings.of(policy))
                  .noneMatch(warning -> warning.contains("chain 0, there"));
            });
  }

  private static String call(String function, String arguments) {
    return transaction("{'function': '%s', 'arguments': [%s]}".formatted(function, arguments));
  }

  /** Returns a rule for the call inside a multicall whose deadline is limited. */
  private static String expiring(String function, String arguments) {
    return call(
        "multicall(uint256,bytes[])",
        "{'max_seconds_ahead': 600}, {'each': {'call': {'function': '%s', 'arguments': [%s]}}}"
            .formatted(function, arguments));
  }

  private static String transaction(String members) {
    ObjectNode rule =
        json(
            "{'chain_id': 1, 'to': ["
                + ADDRESS
                + "], 'max_value': 0, 'max_fee': 1000000000000000}");
    return "{'transaction': " + rule.setAll(json(members)) + "}";
  }

  private static void assertOnly(String warning, String... rules) {
    String allow = String.join(",", rules);
    boolean isCharged = allow.contains("charge") || allow.contains("CHARGED");
    String budgets = isCharged ? "'budgets': {'b': {'max': 100, 'seconds': 60}}," : "";
    assertWarns(warning, "{'policy': 1, " + budgets + " 'allow': [" + allow + "]}");
  }

  /** Ignores stray funds, which have their own test, because most rules here name one chain. */
  private static void assertWarns(String warning, String policy) {
    assertThat(PolicyWarnings.of(Policy.parse(json(policy))))
        .filteredOn(found -> !found.startsWith(STRAY_FUNDS))
        .hasSize(warning == null ? 0 : 1)
        .allSatisfy(found -> assertThat(found).contains(warning));
  }

  private static ObjectNode json(String text) {
    return StrictJson.object(
        text.replace("FIXED", "{'one_of': [ONE]}")
            .replace("OTHER", "{'one_of': [TWO]}")
            .replace("ONE", ADDRESS)
            .replace("TWO", "'0x" + "22".repeat(20) + "'")
            .replace("HUGE", "'0x" + "ff".repeat(32) + "'")
            .replace("CHARGED", "{'charge': ['b']}")
            .replace('\'', '"'));
  }
}
