package io.novakms.client;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The struct types of EIP-712 typed data: for each name, its members' names and types in order. */
final class StructTypes {
  static final String DOMAIN = "EIP712Domain";

  private static final int MAX_TYPES = 100;
  private static final Pattern STRUCT_NAME = Pattern.compile("[A-Za-z_$][A-Za-z0-9_$:]{0,99}");
  private static final Pattern MEMBER_NAME = Pattern.compile("[A-Za-z_$][A-Za-z0-9_$]{0,99}");
  private static final Pattern RESERVED = Pattern.compile("address|bool|string|(bytes|u?int)\\d*");
  private static final Pattern ARRAYS = Pattern.compile("(\\[([1-9][0-9]{0,5})?])*+");
  private static final Pattern DECLARATION = Pattern.compile("\\G([^()]+)\\(([^()]*)\\)");

  private static final int MAX_TYPE_LENGTH = 100;

  /** The types of call data, which has no structs. */
  static final StructTypes NONE = new StructTypes(new Fields("", Json.object()), Map.of());

  private final Map<String, Map<String, String>> structs;

  private StructTypes(Fields source, Map<String, Map<String, String>> structs) {
    this.structs = structs;
    source.require(structs.size() <= MAX_TYPES + 1, "must have at most 100 types");
    structs.forEach(
        (name, members) -> {
          source.require(
              STRUCT_NAME.matcher(name).matches() && !RESERVED.matcher(name).matches(),
              "has a struct with an invalid name");
          members.forEach(
              (member, type) ->
                  source.require(
                      MEMBER_NAME.matcher(member).matches() && isKnown(type),
                      "has a member with an invalid name or an unknown type in " + name));
        });
  }

  /** Reads the {@code types} of typed data. The domain's type is {@code domain} if they lack it. */
  static StructTypes of(Fields types, Map<String, String> domain) {
    Map<String, Map<String, String>> structs = new LinkedHashMap<>(Map.of(DOMAIN, domain));
    for (String name : types.names()) {
      Map<String, String> members = new LinkedHashMap<>();
      for (Fields member : types.get(name).elements()) {
        member.only(List.of("name", "type"));
        member.require(
            members.put(member.get("name").text(), member.get("type").text()) == null,
            "must not repeat a name");
      }
      structs.put(name, members);
    }
    return new StructTypes(types, structs);
  }

  /** Reads a canonical {@code encodeType} string. */
  static StructTypes ofEncoded(Fields encoded) {
    String requirement =
        "must be a canonical EIP-712 type such as Mail(Person from,string text)Person(string name)";
    Map<String, Map<String, String>> structs = new LinkedHashMap<>();
    Matcher declaration = DECLARATION.matcher(encoded.text());
    while (declaration.find()) {
      Map<String, String> members = new LinkedHashMap<>();
      for (String member : declaration.group(2).split(",")) {
        String[] parts = member.split(" ");
        if (parts.length == 2) {
          members.put(parts[1], parts[0]);
        }
      }
      structs.put(declaration.group(1), members);
    }
    encoded.require(!structs.isEmpty() && structs.size() <= MAX_TYPES, requirement);
    StructTypes types = new StructTypes(encoded, structs);
    // Whatever the lenient reading above skipped makes the encoding differ from the input.
    encoded.require(types.encode(types.primary()).equals(encoded.text()), requirement);
    encoded.require(
        TypedData.DOMAIN_MEMBERS.containsAll(structs.getOrDefault(DOMAIN, Map.of()).entrySet()),
        requirement);
    return types;
  }

  /** Returns the first struct of an {@code encodeType} string. */
  String primary() {
    return structs.keySet().iterator().next();
  }

  /** Returns the members of {@code type}, or null if it is not a struct. */
  Map<String, String> members(String type) {
    return structs.get(type);
  }

  /** Returns EIP-712's {@code encodeType}. */
  String encode(String type) {
    SortedSet<String> referenced = new TreeSet<>();
    collect(type, referenced);
    referenced.remove(type);
    return declaration(type)
        + referenced.stream().map(this::declaration).collect(Collectors.joining());
  }

  private void collect(String type, SortedSet<String> found) {
    if (structs.containsKey(type) && found.add(type)) {
      structs.get(type).values().forEach(member -> collect(base(member), found));
    }
  }

  private String declaration(String type) {
    return structs.get(type).entrySet().stream()
        .map(member -> member.getValue() + " " + member.getKey())
        .collect(Collectors.joining(",", type + "(", ")"));
  }

  private boolean isKnown(String type) {
    String base = base(type);
    return type.length() <= MAX_TYPE_LENGTH
        && (AbiTypes.isElementary(base) || structs.containsKey(base))
        && ARRAYS.matcher(type.substring(base.length())).matches();
  }

  private static String base(String type) {
    int bracket = type.indexOf('[');
    return bracket < 0 ? type : type.substring(0, bracket);
  }
}
