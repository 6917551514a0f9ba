package io.novakms.signing;

import static io.novakms.signing.StrictFields.refused;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.crypto.Keccak;
import io.novakms.model.KmsException;
import io.novakms.signing.StructTypes.Member;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;

/**
 * Typed data of EIP-712, as {@code eth_signTypedData_v4} takes it. web3j's encoder is not used: it
 * leaves out members that have no value, and so hashes something else than what a contract does.
 */
public final class TypedData {
  private static final String PATH = "typed_data";
  private static final int WORD_BYTES = 32;
  private static final byte[] PREFIX = {0x19, 0x01};

  /** As many words are hashed at most; each takes far more memory than its text may have. */
  private static final int MAX_VALUES = 20_000;

  private final StructTypes types;
  private int values;

  private TypedData(StructTypes types) {
    this.types = types;
  }

  /**
   * The hash that is signed for {@code {types, primaryType, domain, message}}.
   *
   * @return 32 bytes
   * @throws KmsException BAD_REQUEST, with the field's name, where one is unknown, missing, or not
   *     of its type
   */
  public static byte[] hash(JsonNode json) {
    StrictFields fields =
        new StrictFields(PATH, json).only(List.of("types", "primaryType", "domain", "message"));
    JsonNode domain = fields.get("domain");
    StructTypes types = StructTypes.parse(fields.path("types"), fields.get("types"), domain);
    String primary = fields.text("primaryType");
    if (types.members(primary) == null || primary.equals(StructTypes.DOMAIN)) {
      throw refused(fields.path("primaryType"), "has to be one of 'types', and not the domain's");
    }
    if (domain.isEmpty()) {
      // It would hold on every chain and for every contract.
      throw refused(fields.path("domain"), "has to say what the signature is for");
    }
    TypedData data = new TypedData(types);
    return Keccak.hash(
        PREFIX,
        data.struct(fields.path("domain"), StructTypes.DOMAIN, domain),
        data.struct(fields.path("message"), primary, fields.get("message")));
  }

  private byte[] struct(String path, String type, JsonNode json) {
    List<Member> members = types.members(type);
    StrictFields fields =
        new StrictFields(path, json).only(members.stream().map(Member::name).toList());
    byte[][] words = new byte[1 + members.size()][];
    words[0] = types.hash(type);
    for (int i = 0; i < members.size(); i++) {
      Member member = members.get(i);
      words[i + 1] = word(fields.path(member.name()), member.type(), fields.get(member.name()));
    }
    return Keccak.hash(words);
  }

  private byte[] word(String path, String type, JsonNode value) {
    if (++values > MAX_VALUES) {
      throw refused(PATH, "has more than " + MAX_VALUES + " values");
    }
    if (type.endsWith("]")) {
      return array(path, type, value);
    }
    return types.members(type) != null ? struct(path, type, value) : atomic(path, type, value);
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
        return Keccak.hash(Values.bytes(path, value));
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
