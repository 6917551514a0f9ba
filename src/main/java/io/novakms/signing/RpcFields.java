package io.novakms.signing;

import static io.novakms.signing.StrictFields.refused;

import io.novakms.model.Wallet;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The fields of a transaction or an authorization as Ethereum libraries write them. A field may be
 * spelled as in this protocol or as in JSON-RPC, and a null field counts as absent. Methods take
 * the protocol's spelling; error messages use the caller's.
 */
final class RpcFields {
  private static final Map<String, List<String>> OTHER_SPELLINGS =
      Map.of(
          "chain_id", List.of("chainId"),
          "gas_limit", List.of("gas", "gasLimit"),
          "gas_price", List.of("gasPrice"),
          "max_fee_per_gas", List.of("maxFeePerGas"),
          "max_priority_fee_per_gas", List.of("maxPriorityFeePerGas"),
          "data", List.of("input"),
          "access_list", List.of("accessList"),
          "storage_keys", List.of("storageKeys"),
          "authorization_list", List.of("authorizationList"),
          "y_parity", List.of("yParity"));

  private final StrictFields fields;

  /** Checks that {@code object} has only the fields {@code known}, each in one spelling. */
  RpcFields(String path, JsonNode object, List<String> known) {
    this.fields =
        new StrictFields(path, StrictFields.withoutNulls(object))
            .only(known.stream().flatMap(RpcFields::spellings).toList());
    known.forEach(this::requireUnambiguous);
  }

  boolean has(String name) {
    return fields.has(spelled(name));
  }

  /** Returns the required field {@code name}. */
  JsonNode get(String name) {
    return fields.get(spelled(name));
  }

  String path(String name) {
    return fields.path(spelled(name));
  }

  BigInteger number(String name, BigInteger min, BigInteger max) {
    return Values.number(path(name), get(name), min, max);
  }

  BigInteger uint256(String name) {
    return number(name, BigInteger.ZERO, Values.MAX_UINT256);
  }

  Wallet address(String name) {
    return Values.address(path(name), get(name));
  }

  /** Reads each element of the array {@code name}, given its path. An absent array is empty. */
  <T> List<T> list(String name, BiFunction<String, JsonNode, T> reader) {
    if (!has(name)) {
      return List.of();
    }
    String path = path(name);
    if (!get(name).isArray()) {
      throw refused(path, "must be an array");
    }
    List<T> list = new ArrayList<>();
    for (JsonNode element : get(name)) {
      list.add(reader.apply(path + "[" + list.size() + "]", element));
    }
    return list;
  }

  private String spelled(String name) {
    return spellings(name).filter(fields::has).findFirst().orElse(name);
  }

  private void requireUnambiguous(String name) {
    List<String> given = spellings(name).filter(fields::has).toList();
    if (given.size() < 2) {
      return;
    }
    // Libraries that serve old and new Ethereum nodes alike send the call data under both names.
    if (!name.equals("data") || !fields.get("data").equals(fields.get("input"))) {
      throw refused(
          fields.path(given.get(0)),
          "and '" + given.get(1) + "' are the same field: send only one");
    }
  }

  private static Stream<String> spellings(String name) {
    return Stream.concat(Stream.of(name), OTHER_SPELLINGS.getOrDefault(name, List.of()).stream());
  }
}
