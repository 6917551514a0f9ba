package io.novakms.policy;

import static io.novakms.signing.StrictFields.refused;

import io.novakms.signing.StrictFields;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A budget of transactions. The chain accepts each nonce once, so limiting the nonce needs no
 * counter that nodes would have to share.
 *
 * @param base the highest nonce that is allowed from the start
 * @param growth how the limit rises; empty if it is fixed
 */
public record NonceLimit(BigInteger base, Optional<Growth> growth) {
  /** Adds one nonce for every full {@code everySeconds} after the Unix time {@code since}. */
  public record Growth(BigInteger since, BigInteger everySeconds) {
    BigInteger at(Instant blockTime) {
      BigInteger elapsed = BigInteger.valueOf(blockTime.getEpochSecond()).subtract(since);
      return elapsed.max(BigInteger.ZERO).divide(everySeconds);
    }
  }

  static NonceLimit parse(String path, JsonNode json) {
    StrictFields fields =
        new StrictFields(path, json).only(List.of("base", "since", "every_seconds"));
    BigInteger base = PolicyValues.integer(fields, "base");
    if (fields.has("since") != fields.has("every_seconds")) {
      throw refused(path, "must have both 'since' and 'every_seconds', or neither");
    }
    if (!fields.has("since")) {
      return new NonceLimit(base, Optional.empty());
    }
    Growth growth =
        new Growth(
            PolicyValues.integer(fields, "since"), PolicyValues.positive(fields, "every_seconds"));
    return new NonceLimit(base, Optional.of(growth));
  }

  BigInteger highest(Instant blockTime) {
    return growth.map(rising -> base.add(rising.at(blockTime))).orElse(base);
  }

  ObjectNode json() {
    ObjectNode json = PolicyValues.object().put("base", base.toString());
    growth.ifPresent(
        rising ->
            json.put("since", rising.since().toString())
                .put("every_seconds", rising.everySeconds().toString()));
    return json;
  }
}
