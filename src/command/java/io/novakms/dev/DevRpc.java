package io.novakms.dev;

import io.novakms.registry.rpc.Quantity;
import java.time.Clock;
import java.util.Locale;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The JSON-RPC methods with which nodes and clients read the registry. There is a new block every
 * second, whose number is its timestamp, and the contracts are the same in all blocks.
 */
record DevRpc(DevContracts contracts, Clock clock) {
  private static final int REVERTED = 3;
  private static final int UNKNOWN_METHOD = -32_601;
  private static final int HEX = 16;

  /** Answers one call, or a batch of calls. */
  JsonNode respond(JsonNode request) {
    if (!request.isArray()) {
      return respondToOne(request);
    }
    ArrayNode responses = JsonNodeFactory.instance.arrayNode();
    request.forEach(call -> responses.add(respondToOne(call)));
    return responses;
  }

  private ObjectNode respondToOne(JsonNode call) {
    ObjectNode response = JsonNodeFactory.instance.objectNode().put("jsonrpc", "2.0");
    response.set("id", call.get("id"));
    JsonNode first = call.path("params").path(0);
    return switch (call.path("method").asString("")) {
      case "eth_chainId" -> response.put("result", Quantity.of(DevContracts.CHAIN_ID));
      case "net_version" -> response.put("result", Long.toString(DevContracts.CHAIN_ID));
      case "eth_blockNumber" -> response.put("result", Quantity.of(head()));
      case "eth_getBalance" -> response.put("result", Quantity.of(0));
      case "eth_getBlockByNumber" -> response.set("result", block(first.asString("")));
      case "eth_call" -> call(first, response);
      default ->
          fail(
              response,
              UNKNOWN_METHOD,
              "the registry of nova-kms dev is read-only; use a chain such as anvil for this call");
    };
  }

  private ObjectNode call(JsonNode call, ObjectNode response) {
    if (!call.path("to").isString()) {
      // A node then repeats its bundle of reads as single calls.
      return fail(response, REVERTED, "execution reverted: this registry can't run code");
    }
    String data = call.path(call.has("data") ? "data" : "input").asString("");
    return contracts
        .call(call.path("to").asString(""), data)
        .map(result -> response.put("result", result))
        .orElseGet(() -> fail(response, REVERTED, "execution reverted"));
  }

  private JsonNode block(String tag) {
    long head = head();
    long number = tag.matches("0x\\p{XDigit}{1,15}") ? Long.parseLong(tag.substring(2), HEX) : head;
    if (number > head) {
      return JsonNodeFactory.instance.nullNode();
    }
    return JsonNodeFactory.instance
        .objectNode()
        .put("number", Quantity.of(number))
        .put("hash", String.format(Locale.ROOT, "0x%064x", number))
        .put("parentHash", String.format(Locale.ROOT, "0x%064x", number - 1))
        .put("timestamp", Quantity.of(number));
  }

  private long head() {
    return clock.instant().getEpochSecond();
  }

  private static ObjectNode fail(ObjectNode response, int code, String message) {
    ObjectNode error = response.putObject("error").put("code", code).put("message", message);
    if (code == REVERTED) {
      error.put("data", "0x");
    }
    return response;
  }
}
