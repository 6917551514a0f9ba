package io.novakms.policy;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.crypto.SigningAlgorithm;
import io.novakms.model.Wallet;
import io.novakms.signing.Signable;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.junit.jupiter.api.Named;

/** Runs the shared evaluation cases against the evaluator that its class loader provides. */
public final class SharedEvaluations implements Supplier<List<String>> {
  /** Returns the names of the cases that are allowed instead of denied, or the reverse. */
  @Override
  public List<String> get() {
    return PolicyVectors.cases(PolicyVectors.CASES, "evaluations")
        .filter(one -> isAllowed(one.getPayload()) != one.getPayload().get("allowed").asBoolean())
        .map(Named::getName)
        .toList();
  }

  /** Parses a request whose only member is the thing to sign. */
  static Signable signable(JsonNode request) {
    String kind = request.fieldNames().next();
    JsonNode content = request.get(kind);
    return kind.equals("message")
        ? Signable.message(
            SigningAlgorithm.SECP256K1, content.textValue().getBytes(StandardCharsets.UTF_8))
        : Signable.parse(Signable.Kind.valueOf(kind.toUpperCase(Locale.ROOT)), content);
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
