package io.novakms.client;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bouncycastle.util.BigIntegers;

/** Reads and encodes an Ethereum transaction of type 0, 1, 2 or 4 as a node does. */
final class FakeTransaction {
  private static final List<String> NAMES =
      List.of(
          ("kind type from chain_id chainId nonce gas_limit gas gasLimit gas_price gasPrice"
                  + " max_fee_per_gas maxFeePerGas max_priority_fee_per_gas maxPriorityFeePerGas"
                  + " to value data input access_list accessList authorization_list"
                  + " authorizationList")
              .split(" "));
  private static final Map<String, Integer> TYPES =
      Map.of("legacy", 0, "eip2930", 1, "eip1559", 2, "eip7702", 4);

  final int type;
  final BigInteger chainId;
  final BigInteger nonce;
  final BigInteger value;

  /** The gas limit times the highest price per gas. */
  final BigInteger maxFee;

  /** The recipient in lower case; empty if a contract is created. */
  final String to;

  final byte[] data;

  private final List<Object> unsigned = new ArrayList<>();

  FakeTransaction(Fields fields, String sender) {
    fields.names().stream()
        .map(name -> Map.entry(name, fields.get(name)))
        .filter(field -> field.getValue().isPresent())
        .forEach(field -> field.getValue().require(NAMES.contains(field.getKey()), "is unknown"));
    Fields from = fields.get("from");
    from.require(
        !from.isPresent() || from.withHexPrefix().address().equals(sender), "must be " + sender);
    Fields gasPrice = field(fields, "gas_price", "gasPrice");
    Fields feeCap = field(fields, "max_fee_per_gas", "maxFeePerGas");
    Fields tip = field(fields, "max_priority_fee_per_gas", "maxPriorityFeePerGas");
    Fields access = field(fields, "access_list", "accessList");
    Fields authorizations = field(fields, "authorization_list", "authorizationList");
    type = type(fields.get("type"), gasPrice, access, authorizations);
    boolean fits =
        (type < 2 ? !feeCap.isPresent() && !tip.isPresent() : !gasPrice.isPresent())
            && (type > 0 || access.json().isEmpty())
            && (type == 4) != authorizations.json().isEmpty();
    fields.require(fits, "has fields that contradict type " + type);

    chainId = positive(field(fields, "chain_id", "chainId"), 63);
    nonce = fields.get("nonce").unsigned(64);
    value = fields.get("value").isPresent() ? fields.get("value").unsigned(256) : BigInteger.ZERO;
    Fields input = fields.get(fields.get("data").isPresent() ? "data" : "input");
    data = input.isPresent() ? Hex.decode(input.text()) : new byte[0];
    fields
        .get("input")
        .require(
            !fields.get("input").isPresent()
                || Arrays.equals(data, Hex.decode(fields.get("input").text())),
            "must equal 'data'");
    Fields recipient = fields.get("to");
    to =
        !recipient.isPresent() || recipient.text().matches("(0x)?")
            ? ""
            : recipient.withHexPrefix().address();
    recipient.require(
        !to.isEmpty() || (data.length > 0 && type != 4),
        "is required unless 'data' creates a contract");
    BigInteger gas = positive(field(fields, "gas_limit", "gas", "gasLimit"), 64);
    BigInteger price = (type < 2 ? gasPrice : feeCap).unsigned(256);
    maxFee = gas.multiply(price);

    unsigned.addAll(type == 0 ? List.of(nonce) : List.of(chainId, nonce));
    if (type >= 2) {
      tip.require(tip.unsigned(256).compareTo(price) <= 0, "must not exceed the maximum fee");
      unsigned.add(tip.unsigned(256));
    }
    unsigned.addAll(List.of(price, gas, Hex.decode(to), value, data));
    if (type > 0) {
      unsigned.add(each(access).map(FakeTransaction::access).toList());
    }
    if (type == 4) {
      unsigned.add(each(authorizations).map(FakeTransaction::signedAuthorization).toList());
    }
  }

  byte[] digest() {
    return Wallets.keccak256(
        type == 0 ? encode(List.of(chainId, BigInteger.ZERO, BigInteger.ZERO)) : encode(List.of()));
  }

  /** Returns the raw transaction with {@code signature}, whose v is 27 or 28. */
  byte[] signed(byte[] signature) {
    BigInteger parity = BigInteger.valueOf(signature[64] - 27);
    return encode(
        List.of(
            type == 0 ? chainId.shiftLeft(1).add(BigInteger.valueOf(35)).add(parity) : parity,
            new BigInteger(1, signature, 0, 32),
            new BigInteger(1, signature, 32, 32)));
  }

  /** Returns the hash that is signed for an EIP-7702 authorization. */
  static byte[] authorizationDigest(Fields authorization) {
    return Wallets.keccak256(new byte[] {5}, rlp(authorization(authorization)));
  }

  private byte[] encode(List<BigInteger> tail) {
    byte[] list = rlp(Stream.concat(unsigned.stream(), tail.stream()).toList());
    return type == 0 ? list : TeeKeys.concat(new byte[] {(byte) type}, list);
  }

  private static int type(Fields type, Fields gasPrice, Fields access, Fields authorizations) {
    if (type.isPresent()) {
      Integer named = TYPES.get(Json.asText(type.json()));
      int number = named != null ? named : type.unsigned(8).intValue();
      type.require(TYPES.containsValue(number), "must be 0, 1, 2 or 4");
      return number;
    }
    if (!authorizations.json().isEmpty()) {
      return 4;
    }
    if (!gasPrice.isPresent()) {
      return 2;
    }
    return access.isPresent() ? 1 : 0;
  }

  private static List<Object> access(Fields entry) {
    return List.of(
        Hex.decode(entry.get("address").withHexPrefix().address()),
        field(entry, "storageKeys", "storage_keys").elements().stream()
            .map(slot -> slot.withHexPrefix().bytes(32))
            .toList());
  }

  private static List<Object> authorization(Fields entry) {
    return List.of(
        field(entry, "chainId", "chain_id").unsigned(256),
        Hex.decode(entry.get("address").withHexPrefix().address()),
        entry.get("nonce").unsigned(64));
  }

  private static List<Object> signedAuthorization(Fields entry) {
    Fields parity = field(entry, "yParity", "y_parity");
    List<Object> items = new ArrayList<>(authorization(entry));
    items.add(
        parity.isPresent()
            ? parity.unsigned(1)
            : entry.get("v").unsigned(8).mod(BigInteger.valueOf(27)));
    items.addAll(List.of(entry.get("r").unsigned(256), entry.get("s").unsigned(256)));
    return items;
  }

  /** Returns the one of these spellings that is present, or else the first. */
  private static Fields field(Fields object, String... spellings) {
    List<Fields> given = Stream.of(spellings).map(object::get).filter(Fields::isPresent).toList();
    object.require(given.size() < 2, "must have only one of " + String.join(", ", spellings));
    return given.isEmpty() ? object.get(spellings[0]) : given.get(0);
  }

  private static Stream<Fields> each(Fields list) {
    return list.isPresent() ? list.elements().stream() : Stream.empty();
  }

  private static BigInteger positive(Fields field, int bits) {
    field.require(field.unsigned(bits).signum() > 0, "must be at least 1");
    return field.unsigned(bits);
  }

  /** Encodes a byte array, a non-negative number, or a list of these. */
  private static byte[] rlp(Object item) {
    if (item instanceof List<?> items) {
      return prefixed(
          0xc0, TeeKeys.concat(items.stream().map(FakeTransaction::rlp).toArray(byte[][]::new)));
    }
    byte[] bytes = item instanceof BigInteger number ? minimal(number) : (byte[]) item;
    return bytes.length == 1 && bytes[0] >= 0 ? bytes : prefixed(0x80, bytes);
  }

  private static byte[] prefixed(int offset, byte[] payload) {
    if (payload.length <= 55) {
      return TeeKeys.concat(new byte[] {(byte) (offset + payload.length)}, payload);
    }
    byte[] length = minimal(BigInteger.valueOf(payload.length));
    return TeeKeys.concat(new byte[] {(byte) (offset + 55 + length.length)}, length, payload);
  }

  private static byte[] minimal(BigInteger number) {
    return number.signum() == 0 ? new byte[0] : BigIntegers.asUnsignedByteArray(number);
  }
}
