package io.novakms.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Validates a policy and brings it into normal form. The result decides a key's address, so it must
 * never change for a policy that was once accepted.
 */
final class PolicyForm {
  private static final int MAX_RULES = 32;
  private static final int WORD_BITS = 256;
  private static final int EXACT_BITS = 53;
  private static final Pattern INTEGER = Pattern.compile("0x0*([0-9a-fA-F]{1,64})|0*([0-9]{1,78})");

  private PolicyForm() {}

  static JsonNode normalize(Fields policy) {
    policy.only(List.of("policy", "callers", "allow"));
    Fields version = policy.get("policy");
    version.require(integer(version, WORD_BITS).asText().equals("1"), "must be 1");
    ObjectNode normal = Json.object().put("policy", "1");
    optional(normal, policy, "callers", PolicyForm::callers);
    optional(normal, policy, "allow", allow -> set(allow, PolicyForm::rule));
    policy.require(normal.size() > 1, "must have 'callers', 'allow' or both");
    policy
        .get("allow")
        .require(normal.path("allow").size() <= MAX_RULES, "must have at most 32 rules");
    return normal;
  }

  private static JsonNode callers(Fields callers) {
    callers.only(List.of("min_version", "min_version_age_seconds", "measurements"));
    ObjectNode normal = Json.object();
    optional(normal, callers, "min_version", PolicyForm::word);
    optional(normal, callers, "min_version_age_seconds", PolicyForm::word);
    optional(normal, callers, "measurements", all -> set(all, one -> value(one, "bytes32")));
    callers.require(!normal.isEmpty(), "must not be empty");
    return normal;
  }

  private static JsonNode rule(Fields rule) {
    List<String> kinds = rule.only(List.of("transaction", "typed_data", "message")).names();
    rule.require(kinds.size() == 1, "must have exactly one of transaction, typed_data and message");
    String kind = kinds.get(0);
    JsonNode normal =
        switch (kind) {
          case "transaction" -> transaction(rule.get(kind));
          case "typed_data" -> typedData(rule.get(kind));
          default -> message(rule.get(kind));
        };
    return Json.object().set(kind, normal);
  }

  private static JsonNode transaction(Fields rule) {
    rule.only(
        List.of("chain_id", "to", "max_value", "max_fee", "function", "arguments", "nonce_limit"));
    ObjectNode normal = Json.object();
    normal.set("chain_id", positive(rule.get("chain_id")));
    normal.set("to", set(rule.get("to"), to -> value(to, "address")));
    normal.set("max_value", word(rule.get("max_value")));
    normal.set("max_fee", word(rule.get("max_fee")));
    optional(normal, rule, "nonce_limit", PolicyForm::nonceLimit);
    if (rule.json().has("function")) {
      List<FunctionSignature.Parameter> parameters = FunctionSignature.parse(rule.get("function"));
      normal.put("function", rule.get("function").text());
      optional(normal, rule, "arguments", arguments -> arguments(arguments, parameters));
    } else {
      rule.get("arguments").require(!rule.json().has("arguments"), "needs 'function'");
    }
    return normal;
  }

  private static JsonNode arguments(
      Fields arguments, List<FunctionSignature.Parameter> parameters) {
    List<Fields> constraints = arguments.elements();
    arguments.require(!constraints.isEmpty(), "must not be empty");
    arguments.require(
        constraints.size() == parameters.size(),
        "must have one constraint for each of the function's " + parameters.size() + " parameters");
    ArrayNode normal = Json.object().arrayNode();
    for (int i = 0; i < constraints.size(); i++) {
      normal.add(constraint(constraints.get(i), parameters.get(i).type()));
    }
    return normal;
  }

  private static JsonNode nonceLimit(Fields limit) {
    limit.only(List.of("base", "since", "every_seconds"));
    ObjectNode normal = Json.object().set("base", word(limit.get("base")));
    optional(normal, limit, "since", PolicyForm::word);
    optional(normal, limit, "every_seconds", PolicyForm::positive);
    limit.require(normal.size() != 2, "must have both 'since' and 'every_seconds', or neither");
    return normal;
  }

  private static JsonNode typedData(Fields rule) {
    rule.only(List.of("chain_id", "verifying_contract", "type", "fields"));
    Map<String, String> members = StructTypes.primaryOf(rule.get("type"));
    ObjectNode normal = Json.object().put("type", rule.get("type").text());
    normal.set("chain_id", word(rule.get("chain_id")));
    normal.set("verifying_contract", value(rule.get("verifying_contract"), "address"));
    optional(normal, rule, "fields", fields -> fields(fields, members));
    return normal;
  }

  private static JsonNode fields(Fields fields, Map<String, String> members) {
    ObjectNode normal = Json.object();
    for (String name : fields.only(List.copyOf(members.keySet())).names()) {
      normal.set(name, constraint(fields.get(name), members.get(name)));
    }
    fields.require(!normal.isEmpty(), "must not be empty");
    return normal;
  }

  private static JsonNode message(Fields rule) {
    Fields prefix = rule.only(List.of("prefix")).get("prefix");
    prefix.require(!prefix.text().isEmpty(), "must not be empty");
    return Json.object().put("prefix", prefix.text());
  }

  private static JsonNode constraint(Fields constraint, String type) {
    constraint.only(List.of("one_of", "max"));
    constraint.require(constraint.json().size() < 2, "must have 'one_of' or 'max', not both");
    ObjectNode normal = Json.object();
    optional(normal, constraint, "one_of", all -> set(all, one -> value(one, type)));
    optional(
        normal,
        constraint,
        "max",
        max -> {
          max.require(AbiTypes.isSized(type, "uint"), "applies only to uintN, not to " + type);
          return value(max, type);
        });
    return normal;
  }

  private static JsonNode value(Fields value, String type) {
    if (type.equals("address")) {
      return TextNode.valueOf(value.address());
    }
    if (type.equals("bool")) {
      return BooleanNode.valueOf(value.bool());
    }
    if (AbiTypes.isSized(type, "bytes")) {
      return TextNode.valueOf(Hex.prefixed(value.bytes(AbiTypes.size(type))));
    }
    value.require(AbiTypes.isSized(type, "uint"), "cannot constrain " + type + "; use {} instead");
    return integer(value, AbiTypes.size(type));
  }

  private static JsonNode word(Fields value) {
    return integer(value, WORD_BITS);
  }

  private static JsonNode positive(Fields value) {
    JsonNode number = word(value);
    value.require(!number.asText().equals("0"), "must be at least 1");
    return number;
  }

  private static JsonNode integer(Fields value, int bits) {
    BigInteger number;
    if (value.json().isIntegralNumber()) {
      number = value.json().bigIntegerValue();
      value.require(number.bitLength() <= EXACT_BITS, "must be in quotes from 2^53 on");
    } else {
      Matcher text = INTEGER.matcher(value.json().isTextual() ? value.text() : "");
      value.require(text.matches(), "must be a whole number, or one in decimal or 0x text");
      number =
          text.group(1) != null ? new BigInteger(text.group(1), 16) : new BigInteger(text.group(2));
    }
    value.require(
        number.signum() >= 0 && number.bitLength() <= bits, "must be from 0 to 2^" + bits + " - 1");
    return TextNode.valueOf(number.toString());
  }

  private static JsonNode set(Fields array, Function<Fields, JsonNode> element) {
    Map<String, JsonNode> sorted = new TreeMap<>(PagedKeys.ORDER);
    array.elements().stream().map(element).forEach(one -> sorted.put(Json.canonical(one), one));
    array.require(!sorted.isEmpty(), "must not be empty");
    return Json.object().arrayNode().addAll(sorted.values());
  }

  private static void optional(
      ObjectNode normal, Fields parent, String name, Function<Fields, JsonNode> normalizer) {
    if (parent.json().has(name)) {
      normal.set(name, normalizer.apply(parent.get(name)));
    }
  }
}
