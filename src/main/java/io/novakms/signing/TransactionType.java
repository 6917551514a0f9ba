package io.novakms.signing;

import static io.novakms.signing.StrictFields.refused;

import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;

/** The transaction types (EIP-2718) that a node signs. */
public enum TransactionType {
  /** Type 0, with the replay protection of EIP-155. */
  LEGACY(0, "access_list", "authorization_list", "max_fee_per_gas", "max_priority_fee_per_gas"),
  /** Type 1, which adds an access list. */
  EIP2930(1, "authorization_list", "max_fee_per_gas", "max_priority_fee_per_gas"),
  /** Type 2, which has a maximum fee and a priority fee instead of a gas price. */
  EIP1559(2, "authorization_list", "gas_price"),
  /** Type 4, which adds authorizations that set the code of accounts. */
  EIP7702(4, "gas_price");

  private final int number;
  private final List<String> excluded;

  TransactionType(int number, String... excluded) {
    this.number = number;
    this.excluded = List.of(excluded);
  }

  /** Returns the type's number on the chain. */
  public int number() {
    return number;
  }

  boolean hasGasPrice() {
    return this == LEGACY || this == EIP2930;
  }

  /** Returns the type that {@code fields} name or imply, and rejects fields that it would drop. */
  static TransactionType of(RpcFields fields) {
    TransactionType type = fields.has("type") ? named(fields) : implied(fields);
    for (String name : type.excluded) {
      if (hasContent(fields, name)) {
        throw refused(
            fields.path(name), "is not part of a transaction of type " + type.number + ": omit it");
      }
    }
    return type;
  }

  private static TransactionType named(RpcFields fields) {
    JsonNode given = fields.get("type");
    BigInteger number = Values.numberOrNull(given);
    for (TransactionType type : values()) {
      if (BigInteger.valueOf(type.number).equals(number)
          || type.name().toLowerCase(Locale.ROOT).equals(given.stringValue(null))) {
        return type;
      }
    }
    throw refused(fields.path("type"), "must be 0, 1, 2 or 4");
  }

  private static TransactionType implied(RpcFields fields) {
    if (hasContent(fields, "authorization_list")) {
      return EIP7702;
    }
    if (fields.has("gas_price")) {
      return fields.has("access_list") ? EIP2930 : LEGACY;
    }
    return EIP1559;
  }

  private static boolean hasContent(RpcFields fields, String name) {
    return fields.has(name) && !(fields.get(name).isArray() && fields.get(name).isEmpty());
  }
}
