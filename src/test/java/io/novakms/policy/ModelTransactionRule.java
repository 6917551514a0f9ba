package io.novakms.policy;

import static io.novakms.policy.ModelRule.address;
import static io.novakms.policy.ModelRule.mostly;
import static io.novakms.policy.ModelRule.pick;
import static io.novakms.testing.TestApp.object;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.web3j.abi.FunctionEncoder;
import org.web3j.abi.FunctionReturnDecoder;
import org.web3j.abi.TypeReference;
import org.web3j.abi.Utils;
import org.web3j.abi.datatypes.Address;
import org.web3j.abi.datatypes.Bool;
import org.web3j.abi.datatypes.Function;
import org.web3j.abi.datatypes.StaticArray;
import org.web3j.abi.datatypes.Type;
import org.web3j.abi.datatypes.Utf8String;
import org.web3j.abi.datatypes.generated.StaticArray2;
import org.web3j.abi.datatypes.generated.Uint256;
import org.web3j.crypto.SignedRawTransaction;
import org.web3j.crypto.transaction.type.Transaction1559;
import org.web3j.crypto.transaction.type.Transaction2930;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A random transaction rule. web3j encodes and decodes its calls.
 *
 * @param limits one value per parameter: the only allowed address or bool, the largest number, or
 *     an example of an unconstrained type; empty for a rule without a function
 */
@SuppressWarnings("rawtypes")
record ModelTransactionRule(
    long chainId, String to, int maxValue, int maxFee, List<Type> limits, int base, int every)
    implements ModelRule {
  private static final int GAS = 100;

  static ModelTransactionRule random(Random random) {
    return new ModelTransactionRule(
        1 + random.nextInt(2),
        address(random),
        random.nextInt(3),
        GAS * (1 + random.nextInt(3)),
        Stream.generate(() -> limit(random)).limit(random.nextInt(5)).toList(),
        random.nextInt(3),
        random.nextInt(3) * 100);
  }

  private static Type limit(Random random) {
    return switch (random.nextInt(5)) {
      case 0 -> new Address(address(random));
      case 1 -> new Bool(random.nextBoolean());
      case 2 -> new Utf8String("x".repeat(random.nextInt(40)));
      case 3 -> new StaticArray2<>(Uint256.class, new Uint256(1000), new Uint256(0));
      default -> new Uint256(new BigInteger(1 + random.nextInt(255), random));
    };
  }

  @Override
  public JsonNode json() {
    ObjectNode rule =
        object().put("chain_id", chainId).put("max_value", maxValue).put("max_fee", maxFee);
    rule.putArray("to").add(to);
    ObjectNode nonces = rule.putObject("nonce_limit").put("base", base);
    if (every > 0) {
      nonces.put("since", SINCE).put("every_seconds", every);
    }
    if (!limits.isEmpty()) {
      List<String> types = limits.stream().map(Type::getTypeAsString).toList();
      rule.put("function", "f(" + String.join(",", types) + ")");
      ArrayNode arguments = rule.putArray("arguments");
      limits.forEach(limit -> constrain(arguments.addObject(), limit));
    }
    return object().set("transaction", rule);
  }

  private static void constrain(ObjectNode constraint, Type limit) {
    if (limit instanceof Uint256 max) {
      constraint.put("max", max.getValue().toString());
    } else if (limit instanceof Address address) {
      constraint.putArray("one_of").add(address.getValue());
    } else if (limit instanceof Bool flag) {
      constraint.putArray("one_of").add(flag.getValue());
    }
  }

  @Override
  public JsonNode nearbyRequest(Random random) {
    List<Type> arguments = limits.stream().map(one -> mostly(random, one, past(one))).toList();
    String data = limits.isEmpty() ? "0x" : call("f", arguments);
    ObjectNode transaction =
        object()
            .put("chainId", mostly(random, chainId, 3 - chainId))
            .put("nonce", mostly(random, base, base + random.nextInt(5)))
            .put("gas", GAS)
            .put("to", mostly(random, to, address(random)))
            .put("value", mostly(random, maxValue, maxValue + 1))
            .put("data", mostly(random, data, call("g", arguments)));
    int type = mostly(random, pick(random, List.of(0, 1, 2)), 4);
    int price = maxFee / GAS + mostly(random, 0, 1);
    transaction.put("type", type).put(type < 2 ? "gasPrice" : "maxFeePerGas", price);
    if (type >= 2) {
      transaction.put("maxPriorityFeePerGas", 0);
    }
    if (type == 4) {
      ObjectNode entry = transaction.putArray("authorizationList").addObject().put("address", to);
      Stream.of("chainId", "nonce", "yParity", "r", "s").forEach(name -> entry.put(name, 1));
    }
    return object().set("transaction", transaction);
  }

  private static Type past(Type limit) {
    if (limit instanceof Uint256 max) {
      return new Uint256(max.getValue().add(BigInteger.ONE));
    }
    if (limit instanceof Bool flag) {
      return new Bool(!flag.getValue());
    }
    return limit instanceof Address ? Address.DEFAULT : limit;
  }

  @Override
  public boolean covers(Object decoded, long blockTime) {
    if (!(decoded instanceof SignedRawTransaction tx)) {
      return false;
    }
    long chain =
        tx.getTransaction() instanceof Transaction1559 typed
            ? typed.getChainId()
            : tx.getTransaction() instanceof Transaction2930 listed
                ? listed.getChainId()
                : tx.getChainId();
    BigInteger price =
        tx.getTransaction() instanceof Transaction1559 typed
            ? typed.getMaxFeePerGas()
            : tx.getGasPrice();
    long earned = every == 0 || blockTime < SINCE ? 0 : (blockTime - SINCE) / every;
    return chain == chainId
        && tx.getTo().equals(to)
        && tx.getValue().intValueExact() <= maxValue
        && price.multiply(tx.getGasLimit()).intValueExact() <= maxFee
        && tx.getNonce().longValueExact() <= base + earned
        && coversCall(tx.getData());
  }

  private boolean coversCall(String data) {
    if (limits.isEmpty()) {
      return data.isEmpty();
    }
    if (!data.startsWith(call("f", limits).substring(2, 10))) {
      return false;
    }
    List<TypeReference<?>> types = new ArrayList<>();
    limits.forEach(limit -> types.add(typeOf(limit)));
    List<Type> arguments = FunctionReturnDecoder.decode(data.substring(8), Utils.convert(types));
    for (int i = 0; i < limits.size(); i++) {
      if (!isWithin(arguments.get(i), limits.get(i))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isWithin(Type argument, Type limit) {
    if (limit instanceof Uint256 max) {
      return ((Uint256) argument).getValue().compareTo(max.getValue()) <= 0;
    }
    return !(limit instanceof Address || limit instanceof Bool) || argument.equals(limit);
  }

  private static TypeReference<?> typeOf(Type limit) {
    return limit instanceof StaticArray
        ? new TypeReference<StaticArray2<Uint256>>() {}
        : TypeReference.create(limit.getClass());
  }

  private static String call(String function, List<Type> arguments) {
    return FunctionEncoder.encode(new Function(function, arguments, List.of()));
  }
}
