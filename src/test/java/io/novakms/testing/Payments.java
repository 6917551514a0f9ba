package io.novakms.testing;

import io.novakms.crypto.StrictJson;
import java.util.Locale;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Builds the requests of a key that may pay ether to one payee within the budget {@value #BUDGET},
 * and any amount to a recovery address. Its transactions have no fee, so they charge their value.
 *
 * @param key the key's name
 * @param max the budget's maximum
 * @param seconds the budget's window
 */
public record Payments(String key, long max, long seconds) {
  /** The name of the budget. */
  public static final String BUDGET = "ether";

  private static final String PAYEE = "0x" + "11".repeat(20);
  private static final String RECOVERY = "0x" + "22".repeat(20);
  private static final String POLICY =
      """
      {"policy": 1, "budgets": {"ether": {"max": %d, "seconds": %d}},
       "allow": [
         {"transaction": {"chain_id": 1, "to": ["%s"], "max_value": 1000000000000,
                          "max_fee": 1000000, "charge": ["ether"]}},
         {"transaction": {"chain_id": 1, "to": ["%s"], "max_value": 1000000000000,
                          "max_fee": 1000000}}]}
      """;

  /** Returns the key's policy. */
  public JsonNode policy() {
    return StrictJson.value(String.format(Locale.ROOT, POLICY, max, seconds, PAYEE, RECOVERY));
  }

  /** Returns the body of a request to sign a payment. */
  public ObjectNode pay(long nonce, long amount) {
    return transaction(PAYEE, nonce, amount);
  }

  /** Returns the body of a request to sign a transfer that charges no budget. */
  public ObjectNode recover(long nonce, long amount) {
    return transaction(RECOVERY, nonce, amount);
  }

  /** Returns the body of a request for the key's usage. */
  public ObjectNode usage() {
    return request().put("usage", true);
  }

  /** Returns the used amount in the response to {@link #usage}. */
  public static long used(JsonNode response) {
    return Long.parseLong(response.path("budgets").path(BUDGET).path("used").stringValue(null));
  }

  /** Returns the amount that the response to {@link #pay} reports as charged. */
  public static long charged(JsonNode response) {
    return response.get("charged").path(BUDGET).asLong();
  }

  private ObjectNode transaction(String to, long nonce, long amount) {
    ObjectNode body = request();
    body.putObject("transaction")
        .put("chainId", 1)
        .put("nonce", nonce)
        .put("to", to)
        .put("value", amount)
        .put("gas", 21_000)
        .put("maxFeePerGas", 0)
        .put("maxPriorityFeePerGas", 0);
    return body;
  }

  private ObjectNode request() {
    return JsonNodeFactory.instance.objectNode().put("key", key).set("policy", policy());
  }
}
