package io.novakms.client;

import static io.novakms.client.PolicyValues.optional;
import static io.novakms.client.PolicyValues.positive;
import static io.novakms.client.PolicyValues.set;
import static io.novakms.client.PolicyValues.value;
import static io.novakms.client.PolicyValues.word;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Validates one policy and brings it into normal form. The result decides a key's address, so it
 * must never change for a policy that was once accepted.
 */
final class PolicyForm {
  /** Stands for every contract or every chain in a transaction rule. */
  static final JsonNode ANY = StringNode.valueOf("any");

  private static final int MAX_RULES = 32;
  private static final int MAX_BUDGETS = 8;
  private static final int PCR_BYTES = 48;
  private static final int MIN_SECONDS = 60;

  private final ConstraintForm constraints = new ConstraintForm();
  private final ObjectNode json = Json.object().put("policy", "1");
  private final ArrayNode rulesAsWritten = json.arrayNode();
  private boolean hasAny;

  PolicyForm(Fields policy) {
    policy.only(List.of("policy", "callers", "allow", "budgets"));
    Fields version = policy.get("policy");
    version.require(word(version).asString("").equals("1"), "must be 1");
    optional(json, policy, "callers", PolicyForm::callers);
    optional(json, policy, "allow", allow -> set(allow, this::rule));
    policy.require(json.size() > 1, "must have 'callers', 'allow' or both");
    policy
        .get("allow")
        .require(json.path("allow").size() <= MAX_RULES, "must have at most 32 rules");
    optional(json, policy, "budgets", this::budgets);
    for (String name : constraints.charged()) {
      policy.require(
          json.path("budgets").has(name),
          "charges '" + name + "', which 'budgets' does not define");
    }
  }

  JsonNode json() {
    return json;
  }

  /** Returns the normal form, but with the rules in the user's order and with duplicates. */
  JsonNode asWritten() {
    return json.has("allow") ? json.deepCopy().set("allow", rulesAsWritten) : json;
  }

  /** Returns what a node must list in its status to accept the policy. */
  Set<String> extensions() {
    Set<String> names = new TreeSet<>();
    if (constraints.isNested()) {
      names.add("nested_policies");
    }
    if (constraints.isBounded() || hasAny) {
      names.add(Policy.BOUNDED);
    }
    if (json.has("budgets")) {
      names.add("budgets");
    }
    if (json.path("callers").has("attested")) {
      names.add("attested_callers");
    }
    return Collections.unmodifiableSet(names);
  }

  private static JsonNode callers(Fields callers) {
    callers.only(List.of("min_version", "min_version_age_seconds", "measurements", "attested"));
    ObjectNode normal = Json.object();
    optional(normal, callers, "min_version", PolicyValues::word);
    optional(normal, callers, "min_version_age_seconds", PolicyValues::word);
    optional(normal, callers, "measurements", all -> set(all, one -> value(one, "bytes32")));
    optional(normal, callers, "attested", PolicyForm::attested);
    callers.require(!normal.isEmpty(), "must not be empty");
    return normal;
  }

  private static JsonNode attested(Fields images) {
    images.only(List.of("measurements", "signers"));
    ObjectNode normal = Json.object();
    optional(normal, images, "measurements", all -> set(all, one -> value(one, "bytes32")));
    optional(
        normal,
        images,
        "signers",
        all -> set(all, one -> StringNode.valueOf(Hex.prefixed(one.bytes(PCR_BYTES)))));
    images.require(!normal.isEmpty(), "must have 'measurements', 'signers' or both");
    return normal;
  }

  private JsonNode budgets(Fields budgets) {
    List<String> names = budgets.names();
    budgets.require(!names.isEmpty() && names.size() <= MAX_BUDGETS, "must have 1 to 8 members");
    ObjectNode normal = Json.object();
    for (String name : names) {
      Fields budget = budgets.get(name).only(List.of("max", "seconds"));
      ConstraintForm.requireBudgetName(budget, name);
      budget.require(constraints.charged().contains(name), "limits nothing: name it in a 'charge'");
      ObjectNode limits = normal.putObject(name);
      limits.set("seconds", PolicyValues.seconds(budget.get("seconds"), MIN_SECONDS));
      limits.set("max", positive(budget.get("max")));
    }
    return normal;
  }

  private JsonNode rule(Fields rule) {
    List<String> kinds = rule.only(List.of("transaction", "typed_data", "message")).names();
    rule.require(kinds.size() == 1, "must have exactly one of transaction, typed_data and message");
    String kind = kinds.get(0);
    JsonNode normal =
        switch (kind) {
          case "transaction" -> transaction(rule.get(kind));
          case "typed_data" -> typedData(rule.get(kind));
          default -> message(rule.get(kind));
        };
    ObjectNode whole = Json.object().set(kind, normal);
    rulesAsWritten.add(whole);
    return whole;
  }

  private JsonNode transaction(Fields rule) {
    rule.only(
        List.of(
            "chain_id",
            "to",
            "max_value",
            "max_fee",
            "function",
            "arguments",
            "nonce_limit",
            "charge"));
    ObjectNode normal = Json.object();
    int earlierCharges = constraints.charges();
    boolean isAnyChain = rule.get("chain_id").json().equals(ANY);
    boolean isAnyContract = rule.get("to").json().equals(ANY);
    normal.set("chain_id", isAnyChain ? ANY : positive(rule.get("chain_id")));
    normal.set("to", isAnyContract ? ANY : set(rule.get("to"), to -> value(to, "address")));
    normal.set("max_value", word(rule.get("max_value")));
    normal.set("max_fee", word(rule.get("max_fee")));
    optional(normal, rule, "nonce_limit", PolicyForm::nonceLimit);
    optional(normal, rule, "charge", constraints::charge);
    if (rule.json().has("function")) {
      normal.setAll(constraints.call(rule, 1));
    } else {
      rule.get("arguments").require(!rule.json().has("arguments"), "needs 'function'");
    }
    rule.get("to")
        .require(
            !isAnyContract
                || (normal.has("function") && normal.get("max_value").asString("").equals("0")),
            "can be \"any\" only with a 'function' and a 'max_value' of 0");
    rule.require(
        !(isAnyChain || isAnyContract) || constraints.charges() == earlierCharges,
        "must not have both \"any\" and a 'charge': amounts of different tokens or chains do not add up");
    hasAny |= isAnyChain || isAnyContract;
    return normal;
  }

  private static JsonNode nonceLimit(Fields limit) {
    limit.only(List.of("base", "since", "every_seconds"));
    ObjectNode normal = Json.object().set("base", word(limit.get("base")));
    optional(normal, limit, "since", PolicyValues::word);
    optional(normal, limit, "every_seconds", PolicyValues::positive);
    limit.require(normal.size() != 2, "must have both 'since' and 'every_seconds', or neither");
    return normal;
  }

  private JsonNode typedData(Fields rule) {
    rule.only(List.of("chain_id", "verifying_contract", "type", "fields"));
    StructTypes structs = StructTypes.ofEncoded(rule.get("type"));
    ObjectNode normal = Json.object().put("type", rule.get("type").text());
    normal.set("chain_id", word(rule.get("chain_id")));
    normal.set("verifying_contract", value(rule.get("verifying_contract"), "address"));
    optional(normal, rule, "fields", all -> constraints.fields(all, structs.primary(), structs, 1));
    return normal;
  }

  private static JsonNode message(Fields rule) {
    Fields prefix = rule.only(List.of("prefix")).get("prefix");
    prefix.require(!prefix.text().isEmpty(), "must not be empty");
    return Json.object().put("prefix", prefix.text());
  }
}
