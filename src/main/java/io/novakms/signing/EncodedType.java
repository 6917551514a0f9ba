package io.novakms.signing;

import static io.novakms.signing.StrictFields.refused;

import io.novakms.model.KmsException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A canonical {@code encodeType} string of EIP-712: the primary struct, followed by the structs
 * that it refers to, sorted by name.
 *
 * @param text the whole string
 * @param name the name of the primary struct
 * @param structs the members of every struct, by name and in order
 */
public record EncodedType(String text, String name, Map<String, Map<String, Member>> structs) {
  /** A member's position in its struct, and its declared type. */
  public record Member(int index, String type) {}

  private static final Pattern STRUCT = Pattern.compile("\\G([^()]++)\\(([^()]*+)\\)");

  /**
   * Parses {@code text}, which is accepted only if some typed data is signed with exactly it.
   *
   * @throws KmsException BAD_REQUEST, naming {@code path}, if it is not canonical
   */
  public static EncodedType parse(String path, String text) {
    ObjectNode declared = declarations(text);
    if (declared.isEmpty()) {
      throw notCanonical(path);
    }
    String name = declared.propertyNames().iterator().next();
    StructTypes types;
    try {
      types = StructTypes.parse(path, declared, declared.objectNode());
    } catch (KmsException e) {
      throw notCanonical(path);
    }
    if (!types.encoded(name).equals(text)) {
      throw notCanonical(path);
    }
    Map<String, Map<String, Member>> structs = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> struct : declared.properties()) {
      structs.put(struct.getKey(), members(types, struct.getKey()));
    }
    return new EncodedType(text, name, Collections.unmodifiableMap(structs));
  }

  private static Map<String, Member> members(StructTypes types, String struct) {
    Map<String, Member> members = new LinkedHashMap<>();
    for (StructTypes.Member member : types.members(struct)) {
      members.put(member.name(), new Member(members.size(), member.type()));
    }
    return Collections.unmodifiableMap(members);
  }

  /** Reads leniently; encoding the result again exposes whatever was skipped. */
  private static ObjectNode declarations(String text) {
    ObjectNode types = JsonNodeFactory.instance.objectNode();
    for (Matcher struct = STRUCT.matcher(text); struct.find(); ) {
      ArrayNode members = types.putArray(struct.group(1));
      for (String member : struct.group(2).split(",")) {
        String[] words = member.split(" ");
        if (words.length == 2) {
          members.addObject().put("type", words[0]).put("name", words[1]);
        }
      }
    }
    return types;
  }

  private static KmsException notCanonical(String path) {
    return refused(
        path,
        "must be a complete EIP-712 encodeType string, such as Mail(Person to,string text)"
            + "Person(address wallet): no blank after a comma, referenced structs sorted by name");
  }
}
