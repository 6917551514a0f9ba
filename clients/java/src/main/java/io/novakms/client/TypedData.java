package io.novakms.client;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Hashes EIP-712 typed data as a node does, for key proofs and for the fake. */
final class TypedData {
  static final List<Map.Entry<String, String>> DOMAIN_MEMBERS =
      List.of(
          Map.entry("name", "string"),
          Map.entry("version", "string"),
          Map.entry("chainId", "uint256"),
          Map.entry("verifyingContract", "address"),
          Map.entry("salt", "bytes32"));

  private final Fields domain;
  private final Fields message;
  private final StructTypes types;
  private final String primary;

  /** Reads {@code {types, primaryType, domain, message}}. */
  TypedData(Fields data) {
    data.only(List.of("types", "primaryType", "domain", "message"));
    domain = data.get("domain");
    message = data.get("message");
    Map<String, String> given = new LinkedHashMap<>();
    DOMAIN_MEMBERS.stream()
        .filter(member -> domain.get(member.getKey()).isPresent())
        .forEach(member -> given.put(member.getKey(), member.getValue()));
    types = StructTypes.of(data.get("types"), given);
    Map<String, String> signed = types.members(StructTypes.DOMAIN);
    data.get("types")
        .require(DOMAIN_MEMBERS.containsAll(signed.entrySet()), "has an invalid EIP712Domain");
    for (String name : domain.names()) {
      Fields member = domain.get(name);
      member.require(!member.isPresent() || signed.containsKey(name), "would not be signed");
    }
    primary = data.get("primaryType").text();
    data.get("primaryType")
        .require(
            types.members(primary) != null && !primary.equals(StructTypes.DOMAIN),
            "must be one of 'types' other than EIP712Domain");
  }

  byte[] digest() {
    return Wallets.keccak256(
        new byte[] {0x19, 0x01}, word(StructTypes.DOMAIN, domain), word(primary, message));
  }

  String encodedType() {
    return types.encode(primary);
  }

  /** Returns the encoding of a member of the signed domain. */
  Optional<byte[]> domainWord(String name) {
    return Optional.ofNullable(types.members(StructTypes.DOMAIN).get(name))
        .map(type -> word(type, domain.get(name)));
  }

  String memberType(String name) {
    return types.members(primary).get(name);
  }

  byte[] memberWord(String name) {
    return word(memberType(name), message.get(name));
  }

  private byte[] word(String type, Fields value) {
    List<byte[]> words = new ArrayList<>();
    if (type.endsWith("]")) {
      int bracket = type.lastIndexOf('[');
      String length = type.substring(bracket + 1, type.length() - 1);
      value.elements().forEach(element -> words.add(word(type.substring(0, bracket), element)));
      value.require(
          length.isEmpty() || words.size() == Integer.parseInt(length),
          "must have " + length + " elements");
    } else if (types.members(type) != null) {
      value.require(value.json().isObject(), "must be a JSON object");
      words.add(Wallets.keccak256(types.encode(type).getBytes(StandardCharsets.US_ASCII)));
      types.members(type).forEach((name, member) -> words.add(word(member, value.get(name))));
    } else if (type.equals("string")) {
      words.add(value.utf8());
    } else if (type.equals("bytes")) {
      // Wallets hash text without the prefix as UTF-8, or refuse it.
      value.require(value.text().matches("(?s)|0[xX].*"), "must be hex that starts with 0x");
      words.add(value.withHexPrefix().bytes());
    } else {
      return AbiTypes.word(type, value);
    }
    return Wallets.keccak256(words.toArray(byte[][]::new));
  }
}
