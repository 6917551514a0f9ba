package io.novakms.dev.capsule;

import static io.novakms.dev.capsule.CapsuleJson.text;

import io.novakms.model.Require;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.web3j.rlp.RlpDecoder;
import org.web3j.rlp.RlpEncoder;
import org.web3j.rlp.RlpList;
import org.web3j.rlp.RlpString;
import org.web3j.rlp.RlpType;
import tools.jackson.databind.JsonNode;

/**
 * An unsigned EIP-1559 transaction, read as the runtime reads it ({@code TxPayload} of its API, and
 * {@code eth_tx.rs}). Every number is hex, with or without {@code 0x}, so "1000" is 4096.
 *
 * @param fields the nine fields, in the order of EIP-1559
 */
record CapsuleTransaction(List<RlpType> fields) {
  private static final byte TYPE = 2;
  private static final int FIELDS = 9;
  private static final int TO = 5;
  private static final int ACCESS_LIST = 8;
  private static final int ADDRESS_BYTES = 20;
  private static final int WORD_BYTES = 32;

  /**
   * Reads the {@code payload} of a request.
   *
   * @throws IllegalArgumentException if the runtime would refuse it
   */
  static CapsuleTransaction parse(JsonNode payload) {
    String kind = text(payload, "kind");
    return switch (kind) {
      case "structured" -> structured(payload);
      case "raw_rlp" -> raw(hex(text(payload, "raw_payload")));
      default ->
          throw new IllegalArgumentException(
              "unknown variant `" + kind + "`, expected `structured` or `raw_rlp`");
    };
  }

  /** Returns the bytes whose hash is signed. */
  byte[] unsigned() {
    return encode(fields);
  }

  /** Returns the raw transaction with {@code signature}, which is r, s and a parity of 0 or 1. */
  byte[] signed(byte[] signature) {
    List<RlpType> all = new ArrayList<>(fields);
    all.add(RlpString.create((long) signature[2 * WORD_BYTES]));
    all.add(RlpString.create(new BigInteger(1, signature, 0, WORD_BYTES)));
    all.add(RlpString.create(new BigInteger(1, signature, WORD_BYTES, WORD_BYTES)));
    return encode(all);
  }

  private static CapsuleTransaction structured(JsonNode json) {
    RlpString chainId = number(json, "chain_id");
    Require.that(chainId.getBytes().length > 0, "chain_id cannot be zero");
    RlpString empty = RlpString.create(new byte[0]);
    return new CapsuleTransaction(
        List.of(
            chainId,
            number(json, "nonce"),
            number(json, "max_priority_fee_per_gas"),
            number(json, "max_fee_per_gas"),
            number(json, "gas_limit"),
            json.hasNonNull("to") ? sized(text(json, "to"), "address", ADDRESS_BYTES) : empty,
            json.has("value") ? number(json, "value") : empty,
            json.has("data") ? RlpString.create(hex(text(json, "data"))) : empty,
            new RlpList(
                array(json, "access_list").stream().map(CapsuleTransaction::access).toList())));
  }

  private static RlpType access(JsonNode entry) {
    List<RlpType> keys = new ArrayList<>();
    for (JsonNode key : array(entry, "storage_keys")) {
      Require.that(key.isString(), "storage_keys must contain strings");
      keys.add(sized(key.stringValue(null), "storage key", WORD_BYTES));
    }
    return new RlpList(sized(text(entry, "address"), "address", ADDRESS_BYTES), new RlpList(keys));
  }

  private static CapsuleTransaction raw(byte[] bytes) {
    Require.that(bytes.length > 0, "raw payload is empty");
    Require.that(bytes[0] == TYPE, "raw payload must start with 0x02");
    List<RlpType> body = decode(Arrays.copyOfRange(bytes, 1, bytes.length));
    List<RlpType> fields =
        items(body.isEmpty() ? null : body.get(0), "typed transaction body is not an RLP list");
    Require.that(
        fields.size() == FIELDS, "expected 9 fields in EIP-1559 payload, found " + fields.size());
    fields.subList(0, ACCESS_LIST).forEach(CapsuleTransaction::length);
    if (length(fields.get(TO)) > 0) {
      requireLength(fields.get(TO), ADDRESS_BYTES);
    }
    for (RlpType entry : items(fields.get(ACCESS_LIST), "access list must be an RLP list")) {
      String problem = "access list entry must contain address and keys";
      List<RlpType> pair = items(entry, problem);
      Require.that(pair.size() == 2, problem);
      requireLength(pair.get(0), ADDRESS_BYTES);
      items(pair.get(1), "storage keys must be encoded as a list")
          .forEach(key -> requireLength(key, WORD_BYTES));
    }
    Require.that(encode(fields).length >= bytes.length, "raw payload has bytes after its RLP list");
    return new CapsuleTransaction(fields);
  }

  private static List<RlpType> decode(byte[] rlp) {
    try {
      return RlpDecoder.decode(rlp).getValues();
    } catch (RuntimeException e) {
      // web3j has no exception of its own for malformed RLP.
      throw new IllegalArgumentException("raw payload is not valid RLP", e);
    }
  }

  private static List<RlpType> items(RlpType item, String problem) {
    Require.that(item instanceof RlpList, problem);
    return ((RlpList) item).getValues();
  }

  private static int length(RlpType item) {
    Require.that(item instanceof RlpString, "expected RLP data, found a list");
    return ((RlpString) item).getBytes().length;
  }

  private static void requireLength(RlpType item, int bytes) {
    Require.that(length(item) == bytes, "expected " + bytes + " bytes, found " + length(item));
  }

  private static List<JsonNode> array(JsonNode json, String field) {
    Require.that(!json.has(field) || json.get(field).isArray(), field + " must be an array");
    return json.path(field).valueStream().toList();
  }

  private static RlpString number(JsonNode json, String field) {
    return RlpString.create(new BigInteger(1, hex(text(json, field))));
  }

  private static RlpString sized(String text, String what, int length) {
    byte[] bytes = hex(text);
    Require.that(
        bytes.length == length, what + " must be " + length + " bytes, found " + bytes.length);
    return RlpString.create(bytes);
  }

  private static byte[] hex(String text) {
    String digits = text.strip().replaceFirst("^0x", "");
    return HexFormat.of().parseHex(digits.length() % 2 == 0 ? digits : "0" + digits);
  }

  private static byte[] encode(List<RlpType> items) {
    byte[] list = RlpEncoder.encode(new RlpList(items));
    return ByteBuffer.allocate(1 + list.length).put(TYPE).put(list).array();
  }
}
