package io.novakms.bench;

import static io.novakms.testing.TestApp.object;

import io.novakms.testing.TestCaller;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The CPU time of a holder's request against that of an instance's, by turns on one node. It
 * excludes the application server and the audit log, so a deployed node's ratio is lower.
 */
final class GrantPart implements Part {
  private static final double TARGET = 1.05;

  @Override
  public String name() {
    return "grants";
  }

  @Override
  public void measure(Settings settings, Report report) {
    try (SigningStage stage = new SigningStage()) {
      TestCaller holder = stage.holder("secret:db.*", "read:orders/*", "derive:*", "sign:wallet");
      ObjectNode derive = object().put("path", "disk");
      ObjectNode sign = object().put("key", "wallet").put("message", "aGk=");
      ObjectNode batch = object();
      ArrayNode operations = batch.putArray("operations");
      for (int i = 0; i < 100; i++) {
        operations.addObject().put("op", "derive").put("path", "user/" + i);
      }
      // Only every second request runs a holder's code, so it takes longer to be compiled.
      for (int round = 0; round < 3; round++) {
        compare(stage, holder, new Report(), "/kms/derive", derive);
      }
      compare(stage, holder, report, "/kms/derive", derive);
      compare(stage, holder, report, "/kms/sign", sign);
      compare(stage, holder, report, "/kms/batch", batch);
    }
  }

  private void compare(
      SigningStage stage, TestCaller holder, Report report, String route, JsonNode body) {
    Pairs times =
        Pairs.measure(_ -> stage.micros(holder, route, body), _ -> stage.micros(route, body));
    report.add(Figure.of(name(), route + " of an instance", times.second(), "µs"));
    report.add(
        Target.below(route + " of a holder, against an instance", TARGET, times.ratio(), "times"));
  }
}
