package io.novakms.policy;

import static io.novakms.signing.StrictFields.refused;

import io.novakms.policy.Constraint.Fields;
import io.novakms.policy.ValueType.Array;
import io.novakms.policy.ValueType.Atom;
import io.novakms.policy.ValueType.Struct;
import io.novakms.policy.ValueType.Tuple;
import io.novakms.signing.EncodedType;
import io.novakms.signing.StrictFields;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * Parses constraints against the types of their values. In every method, {@code depth} is that of
 * the constraints that it returns, and a top-level constraint has depth 1.
 */
final class ConstraintParser {
  private static final int MAX_DEPTH = 16;
  private static final List<String> OF_RANGE =
      List.of("min", "max", "charge", "max_seconds_ahead", "min_ratio");
  private static final List<ValueType> HALVES = Collections.nCopies(2, Atom.named("uint128"));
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

  /** What the constraints of a list apply to. */
  private enum Part {
    PARAMETER,
    COMPONENT,
    ELEMENT,
    HALF
  }

  /** The values that a {@code min_ratio} can refer to, and the position of its own value. */
  private record Siblings(List<ValueType> types, int index) {
    static final Siblings NONE = new Siblings(List.of(), 0);
  }

  private ConstraintParser() {}

  /** Parses the {@code function} and {@code arguments} of a rule or a {@code call}. */
  static ContractCall call(StrictFields call, int depth) {
    FunctionSignature function =
        SignatureParser.parse(call.path("function"), PolicyValues.text(call, "function"));
    if (!call.has("arguments")) {
      return new ContractCall(function, List.of());
    }
    List<ValueType> parameters = function.parameters().components();
    return new ContractCall(
        function,
        list(call.path("arguments"), call.get("arguments"), parameters, Part.PARAMETER, depth));
  }

  /** Parses the {@code fields} of a rule or a constraint. */
  static Fields fields(String path, JsonNode json, Struct type, int depth) {
    StrictFields given = new StrictFields(path, json);
    if (json.isEmpty()) {
      throw refused(path, "must not be empty: omit it instead");
    }
    // Only the given members are resolved, so the work is in proportion to the policy's size.
    List<Fields.Member> members = new ArrayList<>();
    for (Map.Entry<String, JsonNode> field : json.properties()) {
      String name = field.getKey();
      EncodedType.Member member = type.declared().get(name);
      if (member == null) {
        throw refused(given.path(name), "is not a member of the struct " + type.name());
      }
      Constraint own =
          parse(given.path(name), field.getValue(), type.of(member.type()), Siblings.NONE, depth);
      members.add(new Fields.Member(name, member.index(), own));
    }
    members.sort(Comparator.comparingInt(Fields.Member::index));
    return new Fields(List.copyOf(members));
  }

  private static Constraint parse(
      String path, JsonNode json, ValueType type, Siblings siblings, int depth) {
    if (depth > MAX_DEPTH) {
      throw refused(path, "is nested more than " + MAX_DEPTH + " constraints deep");
    }
    StrictFields given = new StrictFields(path, json).only(MEMBERS);
    if (json.isEmpty()) {
      return new Constraint.Any();
    }
    if (OF_RANGE.stream().filter(given::has).count() == json.size()) {
      return range(path, given, type, siblings);
    }
    if (json.size() > 1) {
      throw refused(
          path,
          "must have one member; only 'min', 'max', 'charge', 'max_seconds_ahead' and"
              + " 'min_ratio' can be combined");
    }
    String member = json.propertyNames().iterator().next();
    if (member.equals("one_of")) {
      return new Constraint.OneOf(
          PolicyValues.set(
              given, member, (at, value) -> AbiValue.parse(at, value, type), AbiValue::json));
    }
    return nested(member, given.path(member), json.get(member), type, depth + 1);
  }

  private static Constraint nested(
      String member, String path, JsonNode json, ValueType type, int depth) {
    switch (member) {
      case "fields":
        require(type instanceof Struct, path, "structs of typed data; use 'items' for a tuple");
        return fields(path, json, (Struct) type, depth);
      case "each":
        require(type instanceof Array, path, "arrays");
        return new Constraint.Each(
            parse(path, json, ((Array) type).element(), Siblings.NONE, depth));
      case "items":
        require(type instanceof Array || type instanceof Tuple, path, "tuples and arrays");
        return items(path, json, type, depth);
      case "halves":
        require(type.equals(Atom.named("bytes32")), path, "the type bytes32");
        return new Constraint.Halves(list(path, json, HALVES, Part.HALF, depth));
      default:
        require(type.is(Atom.Kind.BYTES), path, "the type bytes");
        StrictFields call = new StrictFields(path, json).only(List.of("function", "arguments"));
        return new Constraint.Call(call(call, depth));
    }
  }

  private static Constraint items(String path, JsonNode json, ValueType type, int depth) {
    if (type instanceof Array array) {
      int length = (int) array.length().orElse(json.size());
      List<ValueType> elements = Collections.nCopies(length, array.element());
      return new Constraint.Items(list(path, json, elements, Part.ELEMENT, depth));
    }
    return new Constraint.Items(
        list(path, json, ((Tuple) type).components(), Part.COMPONENT, depth));
  }

  private static List<Constraint> list(
      String path, JsonNode array, List<ValueType> types, Part part, int depth) {
    if (!array.isArray() || array.isEmpty() || array.size() != types.size()) {
      throw refused(
          path,
          "must be a non-empty array with one constraint per "
              + part.name().toLowerCase(Locale.ROOT)
              + " ({} allows any value)");
    }
    if (array.size() > Policy.MAX_BYTES) {
      throw PolicyValues.tooLarge();
    }
    List<Constraint> constraints = new ArrayList<>();
    for (int i = 0; i < array.size(); i++) {
      boolean hasSiblings = part == Part.PARAMETER || part == Part.COMPONENT;
      Siblings siblings = hasSiblings ? new Siblings(types, i) : Siblings.NONE;
      constraints.add(parse(path + "[" + i + "]", array.get(i), types.get(i), siblings, depth));
    }
    return List.copyOf(constraints);
  }

  private static Constraint range(
      String path, StrictFields given, ValueType type, Siblings siblings) {
    String first = OF_RANGE.stream().filter(given::has).findFirst().orElseThrow();
    require(type.is(Atom.Kind.UINT), given.path(first), "uintN types");
    int bits = Byte.SIZE * ((Atom) type).bytes();
    Optional<BigInteger> min = PolicyValues.optionalInteger(given, "min", bits);
    Optional<BigInteger> max = PolicyValues.optionalInteger(given, "max", bits);
    if (min.isPresent() && max.isPresent() && min.get().compareTo(max.get()) > 0) {
      throw refused(path, "must not have a 'min' that exceeds its 'max'");
    }
    Optional<MinRatio> ratio =
        given.optional(
            "min_ratio",
            (at, json) -> MinRatio.parse(at, json, siblings.types(), siblings.index()));
    Optional<BigInteger> ahead =
        given.optional("max_seconds_ahead", (at, json) -> PolicyValues.seconds(at, json, 1));
    return new Constraint.Range(min, max, ahead, ratio, Budget.parseCharge(given));
  }

  private static void require(boolean applies, String path, String types) {
    if (!applies) {
      throw refused(path, "applies only to " + types);
    }
  }
}
