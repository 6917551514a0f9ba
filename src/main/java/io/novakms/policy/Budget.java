package io.novakms.policy;

import static io.novakms.signing.StrictFields.refused;

import io.novakms.signing.StrictFields;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A limit on the total that a key signs for in a sliding window.
 *
 * @param max the highest total, in the unit of the charged values
 */
public record Budget(String name, BigInteger max, Duration window) {
  static final String CHARGE = "charge";

  private static final int MAX_BUDGETS = 8;
  private static final int MIN_SECONDS = 60;
  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9_]{0,31}");

  /** Parses a policy's {@code budgets}, and returns them sorted by name. */
  static List<Budget> parseAll(String path, JsonNode json) {
    StrictFields all = new StrictFields(path, json);
    if (json.isEmpty() || json.size() > MAX_BUDGETS) {
      throw refused(path, "must have 1 to " + MAX_BUDGETS + " members");
    }
    return json.properties().stream()
        .map(budget -> parse(all.path(budget.getKey()), budget.getKey(), budget.getValue()))
        .sorted(Comparator.comparing(Budget::name))
        .toList();
  }

  private static Budget parse(String path, String name, JsonNode json) {
    requireName(path, name);
    StrictFields fields = new StrictFields(path, json).only(List.of("max", "seconds"));
    BigInteger seconds =
        PolicyValues.seconds(fields.path("seconds"), fields.get("seconds"), MIN_SECONDS);
    return new Budget(
        name, PolicyValues.positive(fields, "max"), Duration.ofSeconds(seconds.longValue()));
  }

  /** Reads the optional {@code charge} of a constraint or a rule; empty if there is none. */
  static List<String> parseCharge(StrictFields fields) {
    return fields.has(CHARGE)
        ? PolicyValues.set(
            fields,
            CHARGE,
            (at, name) -> requireName(at, name.stringValue(null)),
            PolicyValues::asText)
        : List.of();
  }

  private static String requireName(String path, String name) {
    if (name == null || !NAME.matcher(name).matches()) {
      throw refused(
          path,
          "must be a budget's name: up to 32 lower-case letters, digits and underscores, starting"
              + " with a letter");
    }
    return name;
  }

  ObjectNode json() {
    return PolicyValues.object()
        .put("max", max.toString())
        .put("seconds", Long.toString(window.toSeconds()));
  }
}
