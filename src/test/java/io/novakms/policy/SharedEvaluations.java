package io.novakms.policy;

import io.novakms.crypto.SigningAlgorithm;
import io.novakms.model.Wallet;
import io.novakms.signing.Signable;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Runs the shared evaluation cases against the evaluator that its class loader provides. */
public final class SharedEvaluations implements Supplier<List<String>> {
  /** Returns the names of the cases whose decision or charges are wrong. */
  @Override
  public List<String> get() {
    List<String> wrong = new ArrayList<>();
    PolicyVectors.cases(PolicyVectors.CASES, "evaluations")
        .filter(one -> isAllowed(one.getPayload()) != one.getPayload().get("allowed").asBoolean())
        .forEach(one -> wrong.add(one.getName()));
    List<JsonNode> vectors = new ArrayList<>();
    PolicyVectors.AGENTS.get("policies").forEach(vectors::add);
    PolicyVectors.BOUNDED.get("policies").forEach(vectors::add);
    for (JsonNode vector : vectors) {
      for (JsonNode example : vector.get("requests")) {
        if (!amounts(vector, example).equals(Optional.ofNullable(example.get("charges")))
            || isUndecided(vector, example) != example.has("undecided")) {
          wrong.add(example.get("name").stringValue());
        }
      }
    }
    return wrong;
  }

  /**
   * Returns the charges for a request of {@link PolicyVectors#AGENTS} or {@link
   * PolicyVectors#BOUNDED}.
   */
  static List<Charge> charges(JsonNode vector, JsonNode example) {
    Wallet self = Wallet.parse(vector.get("address").stringValue());
    long block = example.path("block_time").asLong();
    PolicyTime time =
        new PolicyTime(
            Instant.ofEpochSecond(block),
            Instant.ofEpochSecond(example.path("clock").asLong(block)));
    return Policy.parse(vector.get("policy"))
        .checkSignable(signable(example.get("request")), () -> self, time, _ -> {});
  }

  /** Returns whether only a newer block can decide the request. */
  static boolean isUndecided(JsonNode vector, JsonNode example) {
    try {
      charges(vector, example);
      return false;
    } catch (PolicyDeniedException | StaleBlockException e) {
      return e instanceof StaleBlockException;
    }
  }

  /** Returns the amounts above zero by budget; empty if the request is denied. */
  static Optional<JsonNode> amounts(JsonNode vector, JsonNode example) {
    ObjectNode amounts = PolicyValues.object();
    try {
      charges(vector, example).stream()
          .filter(charge -> charge.amount().signum() > 0)
          .forEach(charge -> amounts.put(charge.budget().name(), charge.amount().toString()));
      return Optional.of(amounts);
    } catch (PolicyDeniedException | StaleBlockException e) {
      return Optional.empty();
    }
  }

  /** Parses a request whose only member is the thing to sign. */
  static Signable signable(JsonNode request) {
    String kind = request.propertyNames().iterator().next();
    JsonNode content = request.get(kind);
    return kind.equals("message")
        ? Signable.message(
            SigningAlgorithm.SECP256K1, content.stringValue().getBytes(StandardCharsets.UTF_8))
        : Signable.parse(
            SigningAlgorithm.SECP256K1,
            Signable.Kind.valueOf(kind.toUpperCase(Locale.ROOT)),
            content);
  }

  private static boolean isAllowed(JsonNode example) {
    Policy policy = Policy.parse(example.get("policy"));
    Instant blockTime = Instant.ofEpochSecond(example.get("block_time").longValue());
    try {
      policy.checkCaller(PolicyVectors.caller(example), blockTime);
      policy.checkSignable(signable(example.get("request")), () -> Wallet.NOBODY, blockTime);
      return true;
    } catch (PolicyDeniedException e) {
      return false;
    }
  }
}
