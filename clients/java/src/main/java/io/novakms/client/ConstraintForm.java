package io.novakms.client;

import static io.novakms.client.PolicyValues.optional;
import static io.novakms.client.PolicyValues.set;
import static io.novakms.client.PolicyValues.value;

import java.math.BigInteger;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Brings the constraints of one policy into normal form, which depends on the types of their
 * values. A top-level constraint has depth 1. Not thread-safe.
 */
final class ConstraintForm {
  private static final int MAX_DEPTH = 16;
  private static final List<String> RANGE =
      List.of("min", "max", "charge", "max_seconds_ahead", "min_ratio");
  static final List<String> BOUNDED = List.of("max_seconds_ahead", "min_ratio", "halves");
  private static final List<String> HALVES = List.of("uint128", "uint128");
  private static final List<String> MEMBERS =
      List.of(
          "one_of",
          "min",
          "max",
          "charge",
          "fields",
          "items",
          "each",
          "call",
          "max_seconds_ahead",
          "min_ratio",
          "halves");
  private static final Pattern BUDGET_NAME = Pattern.compile("[a-z][a-z0-9_]{0,31}");
  private static final JsonNode SELF = StringNode.valueOf("self");

  /** The types of the parameters of a function or the parts of a tuple, and a place among them. */
  private record Siblings(List<String> types, int own) {
    static final Siblings NONE = new Siblings(List.of(), 0);
  }

  private final Set<String> charged = new TreeSet<>();
  private boolean isNested;
  private boolean isBounded;
  private int charges;

  /** Returns the names of the budgets that are charged so far. */
  Set<String> charged() {
    return charged;
  }

  /** Returns whether a constraint so far needs the extension {@code nested_policies}. */
  boolean isNested() {
    return isNested;
  }

  /** Returns whether a constraint so far needs the extension {@code bounded_policies}. */
  boolean isBounded() {
    return isBounded;
  }

  /** Returns how many {@code charge} members were read so far. */
  int charges() {
    return charges;
  }

  static void requireBudgetName(Fields place, String name) {
    place.require(
        BUDGET_NAME.matcher(name).matches(),
        "must be a budget's name: up to 32 lower-case letters, digits and underscores, starting"
            + " with a letter");
  }

  /** Reads the {@code charge} of a rule or a constraint. */
  JsonNode charge(Fields names) {
    charges++;
    return set(
        names,
        name -> {
          requireBudgetName(name, name.text());
          charged.add(name.text());
          return name.json();
        });
  }

  /** Reads the {@code function} and {@code arguments} of a rule or a {@code call}. */
  ObjectNode call(Fields call, int depth) {
    List<String> types = types(FunctionSignature.parse(call.get("function")));
    ObjectNode normal = Json.object().put("function", call.get("function").text());
    optional(normal, call, "arguments", all -> list(all, types, true, StructTypes.NONE, depth));
    return normal;
  }

  /** Reads the constraints on the members of a struct. */
  JsonNode fields(Fields fields, String struct, StructTypes structs, int depth) {
    Map<String, String> members = structs.members(struct);
    ObjectNode normal = Json.object();
    for (String name : fields.only(List.copyOf(members.keySet())).names()) {
      normal.set(
          name, constraint(fields.get(name), members.get(name), Siblings.NONE, structs, depth));
    }
    fields.require(!normal.isEmpty(), "must not be empty");
    return normal;
  }

  private JsonNode list(
      Fields array, List<String> types, boolean isTuple, StructTypes structs, int depth) {
    List<Fields> constraints = array.elements();
    array.require(!constraints.isEmpty(), "must not be empty");
    array.require(
        constraints.size() == types.size(),
        "must have one constraint for each of the " + types.size() + " parameters or parts");
    ArrayNode normal = Json.object().arrayNode();
    for (int i = 0; i < constraints.size(); i++) {
      Siblings siblings = isTuple ? new Siblings(types, i) : Siblings.NONE;
      normal.add(constraint(constraints.get(i), types.get(i), siblings, structs, depth));
    }
    return normal;
  }

  private JsonNode constraint(
      Fields constraint, String type, Siblings siblings, StructTypes structs, int depth) {
    constraint.require(depth <= MAX_DEPTH, "must not be nested more than 16 constraints deep");
    List<String> names = constraint.only(MEMBERS).names();
    constraint.require(
        names.size() < 2 || RANGE.containsAll(names),
        "must have one member; only 'min', 'max', 'charge', 'max_seconds_ahead' and 'min_ratio'"
            + " can be combined");
    ObjectNode normal = Json.object();
    for (String name : names) {
      Fields given = constraint.get(name);
      normal.set(
          name,
          name.equals("min_ratio")
              ? ratio(given, type, siblings)
              : member(name, given, type, structs, depth + 1));
      isBounded |= BOUNDED.contains(name);
      isNested |= !name.equals("max") && !name.equals("one_of") && !BOUNDED.contains(name);
    }
    constraint.require(
        !normal.has("min")
            || !normal.has("max")
            || number(normal, "min").compareTo(number(normal, "max")) <= 0,
        "must not have a 'min' that exceeds its 'max'");
    return normal;
  }

  private JsonNode member(String name, Fields given, String type, StructTypes structs, int depth) {
    switch (name) {
      case "one_of":
        return set(given, one -> allowed(one, type));
      case "fields":
        given.require(structs.members(type) != null, "applies only to structs, not to " + type);
        return fields(given, type, structs, depth);
      case "items":
        return list(given, parts(given, type), !type.endsWith("]"), structs, depth);
      case "halves":
        given.require(type.equals("bytes32"), "applies only to bytes32, not to " + type);
        return list(given, HALVES, false, structs, depth);
      case "max_seconds_ahead":
        requireUnsigned(given, type);
        return PolicyValues.seconds(given, 1);
      case "each":
        given.require(type.endsWith("]"), "applies only to arrays, not to " + type);
        return constraint(given, element(type), Siblings.NONE, structs, depth);
      case "call":
        given.require(type.equals("bytes"), "applies only to bytes, not to " + type);
        return call(given.only(List.of("function", "arguments")), depth);
      default:
        requireUnsigned(given, type);
        return name.equals("charge") ? charge(given) : value(given, type);
    }
  }

  private static void requireUnsigned(Fields member, String type) {
    member.require(AbiTypes.isSized(type, "uint"), "applies only to uintN, not to " + type);
  }

  private static JsonNode ratio(Fields ratio, String type, Siblings siblings) {
    requireUnsigned(ratio, type);
    List<String> types = siblings.types();
    ratio.require(
        !types.isEmpty(), "applies only directly in 'arguments' or in the 'items' of a tuple");
    Fields of = ratio.only(List.of("of", "times", "per")).get("of");
    ObjectNode normal = Json.object().set("of", PolicyValues.word(of));
    int index = number(normal, "of").min(BigInteger.valueOf(types.size())).intValueExact();
    of.require(
        index < types.size()
            && index != siblings.own()
            && AbiTypes.isSized(types.get(index), "uint"),
        "must be the index of another uintN in the same list, counted from 0");
    normal.set("times", PolicyValues.positive(ratio.get("times")));
    return normal.set("per", PolicyValues.positive(ratio.get("per")));
  }

  private JsonNode allowed(Fields one, String type) {
    boolean isSelf = type.equals("address") && one.json().equals(SELF);
    isNested |= isSelf || type.equals("string") || type.equals("bytes");
    return isSelf ? SELF : value(one, type);
  }

  /** Returns the types of the values that {@code items} constrains. */
  private static List<String> parts(Fields items, String type) {
    if (!type.endsWith("]")) {
      items.require(type.startsWith("("), "applies only to tuples and arrays, not to " + type);
      return types(
          FunctionSignature.parse(new Fields(items.path(), StringNode.valueOf("f" + type))));
    }
    int count = items.elements().size();
    items.require(
        type.endsWith("[]") || type.endsWith("[" + count + "]"),
        "must have one constraint for each element of " + type);
    return Collections.nCopies(count, element(type));
  }

  private static String element(String arrayType) {
    return arrayType.substring(0, arrayType.lastIndexOf('['));
  }

  private static List<String> types(List<FunctionSignature.Parameter> parameters) {
    return parameters.stream().map(FunctionSignature.Parameter::type).toList();
  }

  private static BigInteger number(JsonNode normal, String name) {
    return new BigInteger(normal.get(name).asString(""));
  }
}
