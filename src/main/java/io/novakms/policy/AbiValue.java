package io.novakms.policy;

import static io.novakms.signing.StrictFields.refused;

import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import io.novakms.policy.ValueType.Atom;
import io.novakms.signing.SignedValue;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** A value in a {@code one_of} constraint. */
public sealed interface AbiValue {
  /** Returns the normal form. */
  JsonNode json();

  /** A value of one word, which is the same in the ABI and in EIP-712, as an unsigned number. */
  record Word(JsonNode json, BigInteger word) implements AbiValue {}

  /** The content of a {@code bytes} or {@code string}. */
  record Content(JsonNode json, ByteBuffer bytes) implements AbiValue {}

  /** The key's own address, which depends on the policy and so can't be written in it. */
  record Self(JsonNode json) implements AbiValue {}

  /** Describes a value that is not {@code listed}, and the first few that are. */
  static String contrast(SignedValue value, List<AbiValue> listed) {
    int shown = 3;
    String allowed =
        listed.stream()
            .limit(shown)
            .map(one -> one.json().asString(""))
            .collect(Collectors.joining(" or ", "", listed.size() > shown ? " or others" : ""));
    AbiValue first = listed.get(0);
    if (first instanceof Content) {
      return "it has " + value.content().length + " bytes";
    }
    String example = first instanceof Self ? Wallet.NOBODY.address() : first.json().asString("");
    String given = value.word().toString();
    if (example.startsWith("0x")) {
      boolean isAddress = example.length() == Wallet.NOBODY.address().length();
      given = String.format(Locale.ROOT, isAddress ? "0x%040x" : "0x%064x", value.word());
    }
    return given + ", but the rule lists " + allowed;
  }

  /** Parses a value of {@code type}. */
  static AbiValue parse(String path, JsonNode value, ValueType type) {
    if (type instanceof Atom atom) {
      switch (atom.kind()) {
        case UINT:
          BigInteger number = PolicyValues.integer(path, value, Byte.SIZE * atom.bytes());
          return new Word(PolicyValues.asText(number), number);
        case FIXED_BYTES:
          int padding = PolicyValues.WORD_BYTES - atom.bytes();
          return ofHex(PolicyValues.hex(path, value, atom.bytes()), padding);
        case ADDRESS:
          return "self".equals(value.stringValue(null))
              ? new Self(value)
              : ofHex(PolicyValues.address(path, value).address(), 0);
        case BOOL:
          return ofBoolean(path, value);
        case BYTES:
          String hex = PolicyValues.hex(path, value);
          return ofContent(PolicyValues.asText(hex), Hex.decode(hex));
        case STRING:
          String text = PolicyValues.text(path, value);
          return ofContent(value, text.getBytes(StandardCharsets.UTF_8));
        default:
          break;
      }
    }
    throw refused(
        path, "is not allowed: 'one_of' applies to address, uintN, bytesN, bool, bytes and string");
  }

  private static AbiValue ofBoolean(String path, JsonNode value) {
    if (!value.isBoolean()) {
      throw refused(path, "must be true or false");
    }
    return new Word(value, value.booleanValue(false) ? BigInteger.ONE : BigInteger.ZERO);
  }

  private static AbiValue ofHex(String hex, int rightPaddingBytes) {
    BigInteger word = new BigInteger(hex.substring(2), 16).shiftLeft(Byte.SIZE * rightPaddingBytes);
    return new Word(PolicyValues.asText(hex), word);
  }

  private static AbiValue ofContent(JsonNode json, byte[] bytes) {
    return new Content(json, ByteBuffer.wrap(bytes).asReadOnlyBuffer());
  }
}
