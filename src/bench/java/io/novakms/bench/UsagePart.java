package io.novakms.bench;

import io.novakms.http.api.KeyGuard;
import io.novakms.testing.NodeEntry;
import java.util.function.IntFunction;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The CPU time of a request whose use is noted, against that of the same request without a note, by
 * turns on one node. It excludes the application server and the audit log, so a deployed node's
 * ratio is lower. It also excludes the background writes, which do not grow with the requests.
 */
final class UsagePart implements Part {
  private static final int BATCH = 100;
  private static final double TARGET = 1.03;

  @Override
  public String name() {
    return "usage";
  }

  @Override
  public void measure(Settings settings, Report report) {
    try (SigningStage stage = new SigningStage()) {
      ObjectNode sign = object().put("key", "wallet").put("message", "aGk=");
      compare(stage, report, "derive", "/kms/derive", n -> object().put("path", "disk"));
      compare(stage, report, "sign", "/kms/sign", n -> sign);
      compare(stage, report, "derive 100 known paths", "/kms/batch", n -> batch(0));
      compare(stage, report, "derive 100 new paths", "/kms/batch", UsagePart::batch);
    }
  }

  private void compare(
      SigningStage stage, Report report, String what, String route, IntFunction<JsonNode> bodies) {
    KeyGuard guard = stage.node().graph.bean(KeyGuard.class);
    NodeEntry noting = stage.entry(guard);
    NodeEntry silent = stage.entry(guard.withoutNotes());
    Pairs times =
        Pairs.measure(
            n -> stage.micros(noting, route, bodies.apply(n)),
            n -> stage.micros(silent, route, bodies.apply(n)));
    report.add(Figure.of(name(), what + " without a note", times.second(), "µs"));
    report.add(Figure.of(name(), what + " with a note", times.first(), "µs"));
    report.add(
        Target.below(what + " with a note, against without", TARGET, times.ratio(), "times"));
  }

  private static JsonNode batch(int number) {
    ObjectNode batch = object();
    ArrayNode operations = batch.putArray("operations");
    for (int i = 0; i < BATCH; i++) {
      operations.addObject().put("op", "derive").put("path", "user/" + number + "/" + i);
    }
    return batch;
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
