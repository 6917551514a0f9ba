package io.novakms.node;

import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Something that needs an operator's attention, as the node's page and {@code nova-kms cluster
 * status} show it. Many findings are public, so none contains a secret or names an app.
 *
 * @param code names the kind of finding for programs
 * @param summary what is wrong; like the other texts, in whole sentences
 * @param consequence what fails, or will fail
 * @param nextStep what the operator should do
 */
public record Finding(
    String code, Severity severity, String summary, String consequence, String nextStep) {
  /** Puts critical findings first. */
  public static final Comparator<Finding> BY_URGENCY = Comparator.comparing(Finding::severity);

  /** How soon a finding must be acted on. */
  public enum Severity {
    /** Requests fail, data is missing, or keys are exposed now. */
    CRITICAL,
    /** That may happen later. */
    WARNING
  }

  /** Creates a critical finding. */
  public static Finding critical(String code, String summary, String consequence, String nextStep) {
    return new Finding(code, Severity.CRITICAL, summary, consequence, nextStep);
  }

  /** Creates a warning. */
  public static Finding warning(String code, String summary, String consequence, String nextStep) {
    return new Finding(code, Severity.WARNING, summary, consequence, nextStep);
  }

  /** Returns this finding if {@code holds}, and otherwise nothing. */
  Optional<Finding> onlyIf(boolean holds) {
    return holds ? Optional.of(this) : Optional.empty();
  }

  /** Reads the result of {@link #json}. An unknown severity counts as critical. */
  public static Finding parse(JsonNode json) {
    return new Finding(
        json.path("code").asString(""),
        json.path("severity").asString("").equals("warning") ? Severity.WARNING : Severity.CRITICAL,
        json.path("summary").asString(""),
        json.path("consequence").asString(""),
        json.path("next_step").asString(""));
  }

  /** Returns the finding as {@code /status} has it. */
  public ObjectNode json() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("code", code)
        .put("severity", severity.name().toLowerCase(Locale.ROOT))
        .put("summary", summary)
        .put("consequence", consequence)
        .put("next_step", nextStep);
  }
}
