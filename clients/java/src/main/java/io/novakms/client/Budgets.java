package io.novakms.client;

import io.novakms.client.NovaKmsException.BudgetExceeded;
import io.novakms.client.Requests.Request;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/** The requests and responses about a key's budgets. */
final class Budgets {
  static final String EXCEEDED = "budget_exceeded";

  private Budgets() {}

  /**
   * Returns the request for a key's usage.
   *
   * @throws IllegalArgumentException if the policy has no budgets
   */
  static Request usageRequest(String key, Policy policy) {
    if (!policy.json().has("budgets")) {
      throw new IllegalArgumentException("the policy has no 'budgets', so the key has no usage");
    }
    return Operation.post(
        "/kms/public-key",
        Operation.signingKey(key, Algorithm.SECP256K1).put("usage", true),
        Optional.of(policy));
  }

  /** Returns the usage of each budget of {@code policy}, sorted by name. */
  static Map<String, BudgetUsage> usage(JsonNode response, Policy policy) {
    Map<String, BudgetUsage> usage = new TreeMap<>();
    for (String name : new Fields("budgets", policy.json().path("budgets")).names()) {
      JsonNode given = response.path("budgets").path(name);
      usage.put(
          name,
          new BudgetUsage(
              amount(given.path("max").asString("")),
              amount(given.path("used").asString("")),
              amount(given.path("remaining").asString(""))));
    }
    return Collections.unmodifiableMap(usage);
  }

  /** Returns the exception for a proven refusal with the code {@value #EXCEEDED}. */
  static BudgetExceeded exceeded(String message, NodeException refusal) {
    Optional<Duration> wait =
        Optional.of(refusal.proven("retry_after_seconds"))
            .filter(seconds -> seconds.matches("[0-9]{1,18}"))
            .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)));
    return new BudgetExceeded(
        message, refusal.proven("budget"), amount(refusal.proven("remaining")), wait, refusal);
  }

  private static BigInteger amount(String text) {
    if (!text.matches("[0-9]{1,100}")) {
      throw Responses.malformed("budgets", null);
    }
    return new BigInteger(text);
  }
}
