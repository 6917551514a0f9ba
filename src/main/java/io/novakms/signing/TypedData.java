package io.novakms.signing;

import static io.novakms.signing.StrictFields.refused;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.crypto.Keccak;
import io.novakms.model.KmsException;
import io.novakms.signing.StructTypes.Member;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Typed data of EIP-712, as {@code eth_signTypedData_v4} takes it. web3j's encoder is not used: it
 * leaves out members that have no value, and so hashes something else than what a contract does.
 */
public final class TypedData implements Signable {
  private static final String PATH = "typed_data";
  private static final int WORD_BYTES = 32;
  private static final byte[] PREFIX = {0x19, 0x01};

  /** As many words are hashed at most; each takes far more memory than its text may have. */
  private static final int MAX_VALUES = 20_000;

  private final StructTypes types;
  private final String primaryType;
  private final Map<String, byte[]> domain;
  private final Map<String, byte[]> message;
  private final byte[] digest;
  private int values;

  private TypedData(StrictFields fields) {
    JsonNode given = StrictFields.withoutNulls(fields.get("domain"));
    this.types = StructTypes.parse(fields.path("types"), fields.get("types"), given);
    this.primaryType = fields.text("primaryType");
    if (types.members(primaryType) == null || primaryType.equals(StructTypes.DOMAIN)) {
      throw refused(fields.path("primaryType"), "must name one of 'types' other than EIP712Domain");
    }
    // A misspelled domain member would silently widen the signature, so it is not ignored.
    new StrictFields(fields.path("domain"), given)
        .only(types.members(StructTypes.DOMAIN).stream().map(Member::name).toList());
    this.domain = words(fields.path("domain"), StructTypes.DOMAIN, given);
    this.message = words(fields.path("message"), primaryType, fields.get("message"));
    this.digest =
        Keccak.hash(PREFIX, struct(StructTypes.DOMAIN, domain), struct(primaryType, message));
  }

  /**
   * Parses {@code {types, primaryType, domain, message}}. Like wallets, it ignores null members of
   * the domain, and members of the message that their type does not list.
   *
   * @throws KmsException BAD_REQUEST, with the field's name, if one is unknown, missing, or not of
   *     its type
   */
  public static TypedData parse(JsonNode json) {
    return new TypedData(
        new StrictFields(PATH, json).only(List.of("types", "primaryType", "domain", "message")));
  }

  @Override
  public Kind kind() {
    return Kind.TYPED_DATA;
  }

  @Override
  public byte[] input() {
    return digest.clone();
  }

  /** Returns the {@code encodeType} string of the primary type. */
  public String encodedType() {
    return types.encoded(primaryType);
  }

  /** Returns the 32 bytes that are signed for a member of the domain, if it has that member. */
  public Optional<BigInteger> domainWord(String name) {
    return Optional.ofNullable(domain.get(name)).map(word -> new BigInteger(1, word));
  }

  /** Returns the 32 bytes that are signed for a top-level member of the message, if it exists. */
  public Optional<BigInteger> messageWord(String name) {
    return Optional.ofNullable(message.get(name)).map(word -> new BigInteger(1, word));
  }

  /** Returns the encoded members of a struct, in the order of its type. */
  private Map<String, byte[]> words(String path, String type, JsonNode json) {
    StrictFields fields = new StrictFields(path, json);
    Map<String, byte[]> words = new LinkedHashMap<>();
    for (Member member : types.members(type)) {
      String name = member.name();
      words.put(name, word(fields.path(name), member.type(), fields.get(name)));
    }
    return words;
  }

  private byte[] struct(String type, Map<String, byte[]> words) {
    return Keccak.hash(
        Stream.concat(Stream.of(types.hash(type)), words.values().stream()).toArray(byte[][]::new));
  }

  private byte[] word(String path, String type, JsonNode value) {
    if (++values > MAX_VALUES) {
      throw refused(PATH, "has more than " + MAX_VALUES + " values");
    }
    if (type.endsWith("]")) {
      return array(path, type, value);
    }
    return types.members(type) != null
        ? struct(type, words(path, type, value))
        : atomic(path, type, value);
  }

  private byte[] array(String path, String type, JsonNode value) {
    // The last brackets are the outermost: uint8[2][] is an array of pairs.
    int bracket = type.lastIndexOf('[');
    String length = type.substring(bracket + 1, type.length() - 1);
    if (!value.isArray() || !length.isEmpty() && value.size() != Integer.parseInt(length)) {
      throw refused(path, "has to be an array" + (length.isEmpty() ? "" : " of " + length));
    }
    if (value.size() > MAX_VALUES) {
      throw refused(path, "has more than " + MAX_VALUES + " values");
    }
    byte[][] words = new byte[value.size()][];
    for (int i = 0; i < words.length; i++) {
      words[i] = word(path + "[" + i + "]", type.substring(0, bracket), value.get(i));
    }
    return Keccak.hash(words);
  }

  private static byte[] atomic(String path, String type, JsonNode value) {
    switch (type) {
      case "string":
        return Keccak.hash(Values.text(path, value));
      case "bytes":
        return Keccak.hash(Values.bytes(path, Values.prefixed(path, value)));
      case "address":
        return number(new BigInteger(1, Values.address(path, value).bytes()));
      case "bool":
        if (!value.isBoolean()) {
          throw refused(path, "has to be true or false");
        }
        return number(value.booleanValue() ? BigInteger.ONE : BigInteger.ZERO);
      default:
        return sized(path, type, value);
    }
  }

  /** {@code bytesN}, {@code uintN} and {@code intN}. */
  private static byte[] sized(String path, String type, JsonNode value) {
    int size = Integer.parseInt(type.replaceAll("[a-z]", ""));
    if (type.startsWith("bytes")) {
      // Hex without 0x is too long to be meant as text here, and release 1.0.0 signed it correctly.
      return Arrays.copyOf(Values.bytes(path, value, size), WORD_BYTES);
    }
    boolean isSigned = type.startsWith("int");
    BigInteger end = BigInteger.TWO.pow(isSigned ? size - 1 : size);
    BigInteger least = isSigned ? end.negate() : BigInteger.ZERO;
    return number(Values.number(path, value, least, end.subtract(BigInteger.ONE)));
  }

  /** A word in two's complement. */
  private static byte[] number(BigInteger number) {
    byte[] bytes = number.and(Values.MAX_UINT256).toByteArray();
    byte[] word = new byte[WORD_BYTES];
    // A leading zero may stand before a number of 256 bits.
    int taken = Math.min(bytes.length, WORD_BYTES);
    System.arraycopy(bytes, bytes.length - taken, word, WORD_BYTES - taken, taken);
    return word;
  }
}
