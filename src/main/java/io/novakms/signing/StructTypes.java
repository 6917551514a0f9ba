package io.novakms.signing;

import static io.novakms.signing.StrictFields.refused;

import io.novakms.crypto.Keccak;
import io.novakms.model.KmsException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The struct types of typed data (EIP-712), each of whose members has a type that exists. Not
 * thread-safe.
 */
final class StructTypes {
  /** The type of the domain. */
  static final String DOMAIN = "EIP712Domain";

  /** What a domain may say, in the order that EIP-712 gives it. */
  private static final List<Member> OF_DOMAIN =
      List.of(
          new Member("name", "string"),
          new Member("version", "string"),
          new Member("chainId", "uint256"),
          new Member("verifyingContract", "address"),
          new Member("salt", "bytes32"));

  // Each type's hash is over all types that it refers to: together these bound the work.
  private static final int MAX_TYPES = 100;
  private static final int MAX_CHARS = 16 * 1024;
  private static final int MAX_NAME_CHARS = 100;

  private static final Pattern IDENTIFIER = Pattern.compile("[a-zA-Z_$][a-zA-Z_$0-9]*");

  /**
   * Some protocols put a namespace before a colon, as in {@code HyperliquidTransaction:UsdSend}.
   */
  private static final Pattern STRUCT_NAME = Pattern.compile("[a-zA-Z_$][a-zA-Z_$0-9:]*");

  private static final Pattern ATOMIC =
      Pattern.compile(
          "address|bool|string|bytes([1-9]|[12][0-9]|3[0-2])?"
              + "|u?int(8|16|24|32|40|48|56|64|72|80|88|96|104|112|120|128|136|144|152|160|168|176"
              + "|184|192|200|208|216|224|232|240|248|256)");

  /** No struct may be called so: it would be read as something else. */
  private static final Pattern LIKE_ATOMIC =
      Pattern.compile("address|bool|string|(bytes|u?int)\\d*");

  private static final Pattern ARRAYS = Pattern.compile("(\\[([1-9][0-9]{0,5})?\\])*+");

  /**
   * A member of a struct.
   *
   * @param name of the member
   * @param type as it is declared
   */
  record Member(String name, String type) {}

  private final Map<String, List<Member>> structs;
  private final Map<String, String> declarations = new HashMap<>();
  private final Map<String, List<String>> references = new HashMap<>();
  private final Map<String, byte[]> hashes = new HashMap<>();

  private StructTypes(Map<String, List<Member>> structs) {
    this.structs = structs;
  }

  /**
   * Reads {@code types}. Where they leave {@value #DOMAIN} out, it has the members that {@code
   * domain} has.
   *
   * @param path where the types stand in the request
   * @throws KmsException BAD_REQUEST, with the type's name, where one is malformed or refers to
   *     none
   */
  static StructTypes parse(String path, JsonNode types, JsonNode domain) {
    if (!types.isObject() || types.size() > MAX_TYPES) {
      throw refused(path, "has to be a JSON object of at most " + MAX_TYPES + " types");
    }
    Map<String, List<Member>> structs = new HashMap<>();
    int chars = 0;
    for (Map.Entry<String, JsonNode> struct : types.properties()) {
      String name = struct.getKey();
      String where = path + "." + name;
      if (!isName(STRUCT_NAME, name) || LIKE_ATOMIC.matcher(name).matches()) {
        throw refused(where, "is not a valid struct name");
      }
      List<Member> members = members(where, struct.getValue());
      chars += name.length();
      chars += members.stream().mapToInt(m -> m.name().length() + m.type().length()).sum();
      if (chars > MAX_CHARS) {
        throw refused(path, "has more than " + MAX_CHARS + " characters in names and types");
      }
      structs.put(name, members);
    }
    structs.computeIfAbsent(DOMAIN, absent -> membersOf(domain));
    StructTypes read = new StructTypes(structs);
    structs.forEach((name, list) -> list.forEach(m -> read.requireType(path + "." + name, m)));
    return read;
  }

  private static List<Member> members(String path, JsonNode array) {
    if (!array.isArray()) {
      throw refused(path, "has to be an array of members");
    }
    List<Member> members = new ArrayList<>();
    TreeSet<String> names = new TreeSet<>();
    for (JsonNode json : array) {
      String where = path + "[" + members.size() + "]";
      StrictFields fields = new StrictFields(where, json).only(List.of("name", "type"));
      String name = fields.text("name");
      if (!isName(IDENTIFIER, name) || !names.add(name)) {
        throw refused(fields.path("name"), "must be an identifier that is unique in its struct");
      }
      members.add(new Member(name, fields.text("type")));
    }
    return members;
  }

  private static List<Member> membersOf(JsonNode domain) {
    return OF_DOMAIN.stream().filter(member -> domain.has(member.name())).toList();
  }

  private void requireType(String path, Member member) {
    String type = member.type();
    String base = elementOfAll(type);
    boolean isKnown = ATOMIC.matcher(base).matches() || structs.containsKey(base);
    if (type.length() > MAX_NAME_CHARS
        || !isKnown
        || !ARRAYS.matcher(type.substring(base.length())).matches()) {
      throw refused(
          path + "." + member.name(),
          "has a type that is neither defined nor one of EIP-712, such as uint256");
    }
    if (path.endsWith("." + DOMAIN) && !OF_DOMAIN.contains(member)) {
      throw refused(path + "." + member.name(), "is not a member of an EIP-712 domain");
    }
  }

  /** The members of the struct {@code type}; null where it is none. */
  List<Member> members(String type) {
    return structs.get(type);
  }

  /**
   * The hash of the struct {@code type} with all that it refers to ({@code typeHash}).
   *
   * @param hashed is told the number of bytes, if they have not been hashed before
   */
  byte[] hash(String type, LongConsumer hashed) {
    return hashes.computeIfAbsent(
        type,
        _ -> {
          byte[] text = encoded(type).getBytes(StandardCharsets.US_ASCII);
          hashed.accept(text.length);
          return Keccak.hash(text);
        });
  }

  /** Returns the {@code encodeType} string of the struct {@code type}. */
  String encoded(String type) {
    TreeSet<String> others = new TreeSet<>();
    collect(type, others);
    others.remove(type);
    return Stream.concat(Stream.of(type), others.stream())
        .map(one -> declarations.computeIfAbsent(one, this::declaration))
        .collect(Collectors.joining());
  }

  /** At most as deep as there are types. */
  private void collect(String type, TreeSet<String> found) {
    if (found.add(type)) {
      references.computeIfAbsent(type, this::referencesOf).forEach(other -> collect(other, found));
    }
  }

  private List<String> referencesOf(String type) {
    return structs.get(type).stream()
        .map(member -> elementOfAll(member.type()))
        .filter(structs::containsKey)
        .distinct()
        .toList();
  }

  private String declaration(String type) {
    List<String> members =
        structs.get(type).stream().map(member -> member.type() + " " + member.name()).toList();
    return type + "(" + String.join(",", members) + ")";
  }

  /** What stands before all brackets. */
  private static String elementOfAll(String type) {
    int bracket = type.indexOf('[');
    return bracket < 0 ? type : type.substring(0, bracket);
  }

  private static boolean isName(Pattern form, String name) {
    return name.length() <= MAX_NAME_CHARS && form.matcher(name).matches();
  }
}
