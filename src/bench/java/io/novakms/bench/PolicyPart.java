package io.novakms.bench;

import io.novakms.crypto.StrictJson;
import io.novakms.policy.PolicyVectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The node's CPU time for a request to sign, with a policy and without one, by turns. It excludes
 * the application server and the audit log, which cost the same in both cases, so a deployed node's
 * ratio is lower.
 */
final class PolicyPart implements Part {
  private static final int PAIRS = 6_000;
  private static final double TARGET = 1.2;
  private static final double NESTED_TARGET = 1.5;

  @Override
  public String name() {
    return "policy";
  }

  @Override
  public void measure(Settings settings, Report report) {
    try (SigningStage stage = new SigningStage()) {
      JsonNode example = PolicyVectors.CASES.at("/evaluations/0");
      compare(stage, report, "a transfer", example.get("request"), example.get("policy"), TARGET);
      compareNested(stage, report, "a swap", "a swap");
      compareNested(stage, report, "two transfers", "two nested calls");
    }
  }

  /** Measures a request of the specification's vectors, under its policy without the budgets. */
  private void compareNested(SigningStage stage, Report report, String request, String title) {
    for (JsonNode vector : PolicyVectors.AGENTS.get("policies")) {
      for (JsonNode known : vector.path("requests")) {
        if (known.path("name").asString().equals(request)) {
          ObjectNode policy = vector.get("policy").asObject().deepCopy().without("budgets");
          policy.findParents("charge").forEach(parent -> ((ObjectNode) parent).remove("charge"));
          // The constraint "self" means another address here than in the vectors.
          String own = stage.address("agent", policy).address().substring(2);
          String text =
              known
                  .get("request")
                  .toString()
                  .replace(vector.get("address").asString().substring(2), own);
          compare(stage, report, title, StrictJson.object(text), policy, NESTED_TARGET);
          return;
        }
      }
    }
    throw new IllegalStateException("the vectors have no request named " + request);
  }

  private void compare(
      SigningStage stage,
      Report report,
      String what,
      JsonNode request,
      JsonNode policy,
      double target) {
    ObjectNode plain = request.asObject().deepCopy().put("key", "agent");
    ObjectNode restricted = plain.deepCopy().set("policy", policy);
    double without = 0;
    double with = 0;
    // The first half warms the JVM up.
    for (int i = -PAIRS; i < PAIRS; i++) {
      double weight = i < 0 ? 0 : 1.0 / PAIRS;
      without += weight * stage.micros("/kms/sign", plain);
      with += weight * stage.micros("/kms/sign", restricted);
    }
    report.add(Figure.of(name(), "sign " + what + " without a policy", without, "µs"));
    report.add(Figure.of(name(), "sign " + what + " with a policy", with, "µs"));
    report.add(
        Target.below(
            "sign " + what + " with a policy, against without", target, with / without, "times"));
  }
}
