package io.novakms.signing;

import static io.novakms.signing.StrictFields.refused;

import io.novakms.crypto.Keccak;
import io.novakms.model.KmsException;
import io.novakms.signing.StructTypes.Member;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import tools.jackson.databind.JsonNode;

/**
 * Typed data of EIP-712, as {@code eth_signTypedData_v4} takes it. web3j's encoder is not used: it
 * leaves out members that have no value, and so hashes something else than what a contract does.
 */
public final class TypedData implements Signable {
  private static final String PATH = "typed_data";
  private static final byte[] PREFIX = {0x19, 0x01};

  /** As many words are hashed at most; each takes far more memory than its text may have. */
  private static final int MAX_VALUES = 20_000;

  private final LongConsumer hashed;
  private final StructTypes types;
  private final String encodedType;
  private final List<String> domainMembers;
  private final TypedValue domain;
  private final TypedValue message;
  private final byte[] digest;
  private int values;

  private TypedData(StrictFields fields, LongConsumer hashed) {
    this.hashed = hashed;
    JsonNode given = StrictFields.withoutNulls(fields.get("domain"));
    this.types = StructTypes.parse(fields.path("types"), fields.get("types"), given);
    String primaryType = fields.text("primaryType");
    if (types.members(primaryType) == null || primaryType.equals(StructTypes.DOMAIN)) {
      throw refused(fields.path("primaryType"), "must name one of 'types' other than EIP712Domain");
    }
    // A misspelled domain member would silently widen the signature, so it is not ignored.
    this.domainMembers = types.members(StructTypes.DOMAIN).stream().map(Member::name).toList();
    new StrictFields(fields.path("domain"), given).only(domainMembers);
    this.domain = struct(fields.path("domain"), StructTypes.DOMAIN, given);
    this.message = struct(fields.path("message"), primaryType, fields.get("message"));
    this.encodedType = types.encoded(primaryType);
    this.digest = Keccak.hash(PREFIX, domain.encoded(), message.encoded());
  }

  /**
   * Parses {@code {types, primaryType, domain, message}}. Like wallets, it ignores null members of
   * the domain, and members of the message that their type does not list.
   *
   * @throws KmsException BAD_REQUEST, with the field's name, if one is unknown, missing, or not of
   *     its type
   */
  public static TypedData parse(JsonNode json) {
    return parse(json, _ -> {});
  }

  /** As above, and tells {@code hashed} the length of each type's encoding before it is hashed. */
  public static TypedData parse(JsonNode json, LongConsumer hashed) {
    return new TypedData(
        new StrictFields(PATH, json).only(List.of("types", "primaryType", "domain", "message")),
        hashed);
  }

  @Override
  public byte[] input() {
    return digest.clone();
  }

  /** Returns the {@code encodeType} string of the primary type. */
  public String encodedType() {
    return encodedType;
  }

  /** Returns the 32 bytes that are signed for a member of the domain, if it has that member. */
  public Optional<BigInteger> domainWord(String name) {
    int index = domainMembers.indexOf(name);
    return index < 0 ? Optional.empty() : Optional.of(domain.parts().get(index).word());
  }

  /** Returns the message, which is a struct of the primary type. */
  public SignedValue message() {
    return message;
  }

  private TypedValue struct(String path, String type, JsonNode json) {
    StrictFields fields = new StrictFields(path, json);
    List<TypedValue> members = new ArrayList<>();
    for (Member member : types.members(type)) {
      members.add(value(fields.path(member.name()), member.type(), fields.get(member.name())));
    }
    return TypedValue.ofStruct(types.hash(type, hashed), members);
  }

  private TypedValue value(String path, String type, JsonNode value) {
    if (++values > MAX_VALUES) {
      throw refused(PATH, "has more than " + MAX_VALUES + " values");
    }
    if (type.endsWith("]")) {
      return array(path, type, value);
    }
    return types.members(type) != null ? struct(path, type, value) : atomic(path, type, value);
  }

  private TypedValue array(String path, String type, JsonNode value) {
    // The last brackets are the outermost: uint8[2][] is an array of pairs.
    int bracket = type.lastIndexOf('[');
    String length = type.substring(bracket + 1, type.length() - 1);
    if (!value.isArray() || !length.isEmpty() && value.size() != Integer.parseInt(length)) {
      throw refused(path, "has to be an array" + (length.isEmpty() ? "" : " of " + length));
    }
    if (value.size() > MAX_VALUES) {
      throw refused(path, "has more than " + MAX_VALUES + " values");
    }
    List<TypedValue> elements = new ArrayList<>();
    for (int i = 0; i < value.size(); i++) {
      elements.add(value(path + "[" + i + "]", type.substring(0, bracket), value.get(i)));
    }
    return TypedValue.ofArray(elements);
  }

  private static TypedValue atomic(String path, String type, JsonNode value) {
    if (type.equals("bool") && !value.isBoolean()) {
      throw refused(path, "has to be true or false");
    }
    return switch (type) {
      case "string" -> TypedValue.ofContent(Values.text(path, value));
      case "bytes" -> TypedValue.ofContent(Values.bytes(path, Values.prefixed(path, value)));
      case "address" -> TypedValue.ofNumber(new BigInteger(1, Values.address(path, value).bytes()));
      case "bool" ->
          TypedValue.ofNumber(value.booleanValue(false) ? BigInteger.ONE : BigInteger.ZERO);
      default -> sized(path, type, value);
    };
  }

  /** {@code bytesN}, {@code uintN} and {@code intN}. */
  private static TypedValue sized(String path, String type, JsonNode value) {
    int size = Integer.parseInt(type.replaceAll("[a-z]", ""));
    if (type.startsWith("bytes")) {
      // Hex without 0x is too long to be meant as text here, and release 1.0.0 signed it correctly.
      return TypedValue.ofWord(Values.bytes(path, value, size));
    }
    boolean isSigned = type.startsWith("int");
    BigInteger end = BigInteger.TWO.pow(isSigned ? size - 1 : size);
    BigInteger least = isSigned ? end.negate() : BigInteger.ZERO;
    return TypedValue.ofNumber(Values.number(path, value, least, end.subtract(BigInteger.ONE)));
  }
}
