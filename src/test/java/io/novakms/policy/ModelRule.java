package io.novakms.policy;

import static io.novakms.testing.TestApp.object;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.web3j.crypto.StructuredData;
import org.web3j.crypto.StructuredDataEncoder;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A random rule for {@link WithinPolicyTest}, with its meaning in terms of web3j's objects. */
interface ModelRule {
  long SINCE = 1_767_225_600;

  /** Few addresses, so that rules overlap and requests often hit another rule. */
  List<String> ADDRESSES =
      List.of("0x" + "a1".repeat(20), "0x" + "b2".repeat(20), "0x" + "c3".repeat(20));

  JsonNode json();

  /** Returns a request at or near the limits of this rule. */
  JsonNode nearbyRequest(Random random);

  boolean covers(Object decoded, long blockTime);

  static ModelRule random(Random random) {
    return switch (random.nextInt(5)) {
      case 0 -> new Message(pick(random, List.of("a", "ab", "é", "b")));
      case 1 ->
          new Permit(1 + random.nextInt(2), address(random), address(random), random.nextInt(9));
      default -> ModelTransactionRule.random(random);
    };
  }

  static String address(Random random) {
    return pick(random, ADDRESSES);
  }

  static <T> T pick(Random random, List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  /** Returns {@code usual} most of the time. */
  static <T> T mostly(Random random, T usual, T otherwise) {
    return random.nextInt(10) == 0 ? otherwise : usual;
  }

  /** A message rule. Requests near it include digests and authorizations. */
  record Message(String prefix) implements ModelRule {
    @Override
    public JsonNode json() {
      return object().set("message", object().put("prefix", prefix));
    }

    @Override
    public JsonNode nearbyRequest(Random random) {
      ObjectNode authorization = object().put("chainId", 1).put("nonce", 0);
      return switch (random.nextInt(8)) {
        case 0 -> object().put("digest", "61".repeat(32));
        case 1 -> object().set("authorization", authorization.put("address", address(random)));
        default ->
            object()
                .put("message", mostly(random, prefix, "") + "x".repeat(28 + random.nextInt(6)));
      };
    }

    @Override
    public boolean covers(Object decoded, long blockTime) {
      return decoded instanceof String text
          && text.startsWith(prefix)
          && text.getBytes(StandardCharsets.UTF_8).length != 32;
    }
  }

  /** A typed-data rule with a fixed spender and a maximum value. */
  record Permit(int chainId, String contract, String spender, int max) implements ModelRule {
    private static final String TYPE = "Permit(address spender,uint256 value)";

    @Override
    public JsonNode json() {
      ObjectNode rule =
          object().put("chain_id", chainId).put("verifying_contract", contract).put("type", TYPE);
      rule.withObject("/fields/spender").putArray("one_of").add(spender);
      rule.withObject("/fields/value").put("max", max);
      return object().set("typed_data", rule);
    }

    @Override
    public JsonNode nearbyRequest(Random random) {
      ObjectNode data = object().put("primaryType", "Permit");
      ObjectNode domain = data.putObject("domain").put("name", "Token");
      ArrayNode domainType = data.withObject("/types").putArray("EIP712Domain");
      declare(domainType, "string", "name");
      if (mostly(random, true, false)) {
        domain.put("chainId", mostly(random, chainId, 3 - chainId));
        declare(domainType, "uint256", "chainId");
      }
      if (mostly(random, true, false)) {
        domain.put("verifyingContract", mostly(random, contract, address(random)));
        declare(domainType, "address", "verifyingContract");
      }
      ArrayNode permit = data.withObject("/types").putArray("Permit");
      declare(permit, "address", "spender");
      declare(permit, mostly(random, "uint256", "uint128"), "value");
      data.putObject("message")
          .put("spender", mostly(random, spender, address(random)))
          .put("value", mostly(random, max, max + 1));
      return object().set("typed_data", data);
    }

    @Override
    public boolean covers(Object decoded, long blockTime) {
      if (!(decoded instanceof StructuredDataEncoder data)) {
        return false;
      }
      StructuredData.EIP712Domain domain = data.jsonMessageObject.getDomain();
      Map<?, ?> message = (Map<?, ?>) data.jsonMessageObject.getMessage();
      return Integer.toString(chainId).equals(domain.getChainId())
          && contract.equals(String.valueOf(domain.getVerifyingContract()))
          && data.encodeType("Permit").equals(TYPE)
          && message.get("spender").equals(spender)
          && (Integer) message.get("value") <= max;
    }

    private static void declare(ArrayNode struct, String type, String name) {
      struct.addObject().put("name", name).put("type", type);
    }
  }
}
