package io.novakms.cli.keys;

import io.novakms.cli.Output;
import io.novakms.model.Wallet;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A policy for one chain with budgets, which a {@link Recipe} fills with rules. */
final class PolicyDraft {
  static final String TRANSFER = "transfer(address,uint256)";

  private static final String ANY_VALUE = "0x" + "f".repeat(64);
  private static final String ANY = "any";

  /**
   * One ether, or one unit of another chain's currency. A lower limit could block the way out, and
   * would not stop a thief, who can burn fees in any number of transactions.
   */
  private static final BigInteger EXIT_FEE = BigInteger.TEN.pow(Currency.DECIMALS);

  private final BigInteger chain;
  private final BigInteger maxFee;
  private final ObjectNode budgets = Output.object();
  private final List<ObjectNode> rules = new ArrayList<>();

  PolicyDraft(BigInteger chain, BigInteger maxFee) {
    this.chain = chain;
    this.maxFee = maxFee;
  }

  void budget(String name, BigInteger max, Duration window) {
    budgets.putObject(name).put("max", max.toString()).put("seconds", window.toSeconds());
  }

  static ObjectNode any() {
    return Output.object();
  }

  static ObjectNode zero() {
    return Output.object().put("max", 0);
  }

  static ObjectNode oneOf(Object... values) {
    ObjectNode constraint = Output.object();
    ArrayNode listed = constraint.putArray("one_of");
    List.of(values).forEach(value -> listed.add(value.toString()));
    return constraint;
  }

  static ObjectNode atMost(BigInteger max) {
    return Output.object().put("max", max.toString());
  }

  static ObjectNode charged(BigInteger max, String... budgets) {
    ObjectNode constraint = atMost(max);
    List.of(budgets).forEach(constraint.putArray("charge")::add);
    return constraint;
  }

  /** Returns a constraint such as {@code {"each": ...}}. */
  static ObjectNode nested(String member, JsonNode content) {
    return Output.object().set(member, content);
  }

  /** Returns a constraint such as {@code {"items": [...]}}. */
  static ObjectNode listOf(String member, ObjectNode... constraints) {
    return nested(member, Output.object().arrayNode().addAll(List.of(constraints)));
  }

  /** Returns the call that sends any amount of a token to {@code recovery}. */
  static ObjectNode transferTo(Wallet recovery) {
    return calling(TRANSFER, oneOf(recovery), any());
  }

  /** Returns the members {@code function} and {@code arguments} of a rule or a {@code call}. */
  static ObjectNode calling(String function, ObjectNode... arguments) {
    return Output.object().put("function", function).setAll(listOf("arguments", arguments));
  }

  /** Allows a {@link #calling call} of {@code contract} that sends no ether. */
  void transaction(Wallet contract, ObjectNode call) {
    addTransaction(contract).put("max_value", 0).setAll(call);
  }

  /** Allows typed data, and returns its {@code fields}, to which the caller adds at least one. */
  ObjectNode typedData(Wallet contract, String type) {
    return add("typed_data")
        .put("verifying_contract", contract.address())
        .put("type", type)
        .putObject("fields");
  }

  /** Allows any approval of {@code token} for a contract that spends only on the key's request. */
  void approval(Wallet token, Wallet spender) {
    transaction(token, calling("approve(address,uint256)", oneOf(spender), any()));
  }

  /** Allows sending any amount of {@code token} to {@code recovery}, outside the budget. */
  void tokenExit(Wallet token, Wallet recovery) {
    transaction(token, transferTo(recovery));
  }

  /** Allows sending any amount of ether to {@code recovery}. */
  void etherExit(Wallet recovery) {
    addTransaction(recovery).put("max_value", ANY_VALUE);
  }

  /** Allows sending every token and all ether to {@code recovery}, on every chain. */
  void wayOut(Wallet recovery) {
    exitCall(transferTo(recovery));
    addExit().put("max_value", ANY_VALUE).putArray("to").add(recovery.address());
  }

  /** Allows a call of any contract on any chain. It must pay only the recovery address. */
  void exitCall(ObjectNode call) {
    addExit().put("to", ANY).put("max_value", 0).setAll(call);
  }

  private ObjectNode addExit() {
    return add("transaction").put("chain_id", ANY).put("max_fee", maxFee.max(EXIT_FEE).toString());
  }

  ObjectNode json() {
    ObjectNode json = Output.object().put("policy", 1).set("budgets", budgets);
    json.putArray("allow").addAll(rules);
    return json;
  }

  /** Returns the policy with one member of a rule on each line, for review. */
  String text() {
    return "{\"policy\": 1,\n \"budgets\": %s,\n \"allow\": [\n%s]}\n"
        .formatted(
            oneLine(budgets),
            rules.stream().map(PolicyDraft::text).collect(Collectors.joining(",\n")));
  }

  private static String text(ObjectNode rule) {
    String kind = rule.propertyNames().iterator().next();
    return rule.get(kind).properties().stream()
        .map(member -> "    \"" + member.getKey() + "\": " + oneLine(member.getValue()))
        .collect(Collectors.joining(",\n", "  {\"" + kind + "\": {\n", "}}"));
  }

  /** Adds blanks after the separators. No text in a draft contains a quotation mark. */
  private static String oneLine(JsonNode json) {
    return json.toString().replace("\":", "\": ").replaceAll(",(?=[\"{])", ", ");
  }

  private ObjectNode addTransaction(Wallet to) {
    ObjectNode rule = add("transaction");
    rule.putArray("to").add(to.address());
    return rule.put("max_fee", maxFee.toString());
  }

  private ObjectNode add(String kind) {
    ObjectNode rule = Output.object();
    rules.add(rule);
    return rule.putObject(kind).put("chain_id", chain);
  }
}
