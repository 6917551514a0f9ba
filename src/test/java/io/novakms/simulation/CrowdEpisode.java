package io.novakms.simulation;

import io.novakms.model.AppId;
import io.novakms.simulation.AppClient.Reply;
import io.novakms.testing.Payments;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Many apps keep making calls that need a majority at a node that has none. Derivations, plain
 * reads and the status must still get a request thread within a second.
 */
final class CrowdEpisode {
  private static final int SECONDS = 6;
  private static final int FIRST_APP = 10;
  private static final Duration MAX_TIME = Duration.ofSeconds(1);

  private final DataCalls calls;
  private final Chance chance;
  private final int node;

  CrowdEpisode(DataCalls calls, Chance chance) {
    this.calls = calls;
    this.chance = chance;
    this.node = chance.below(calls.nodes.machines().size());
  }

  Optional<String> play() {
    List<AppClient> apps = new ArrayList<>();
    for (int i = chance.between(3, 8); i > 0; i--) {
      apps.add(calls.nodes.app(AppId.of(FIRST_APP + i)));
    }
    calls.nodes.pass(Duration.ofSeconds(30));
    apps.forEach(app -> calls.nodes.within(app.process(), () -> derive(app)));
    ImpatientRun.warmUp(calls, node);
    ImpatientRun.cutOff(calls, node);
    if (chance.once(0.7)) {
      ImpatientRun.beginLargeWrite(calls, node);
    }
    for (int i = SECONDS * chance.between(30, 60); i > 0; i--) {
      AppClient app = chance.oneOf(apps);
      Duration delay = Duration.ofMillis(chance.below(SECONDS * 1_000));
      calls.nodes.begin(app.process(), delay, waitingCall(app, "key-" + i));
    }
    List<CompletableFuture<Boolean>> local = new ArrayList<>();
    for (int second = 0; second < SECONDS; second++) {
      local.add(isPrompt(second, () -> derive(calls.app).isOk()));
      local.add(
          isPrompt(
              second,
              () -> calls.app.get(machine(), "/kms/data?consistent=false&key=warm-0").isOk()));
      local.add(isPrompt(second, () -> calls.app.status(machine()).has("node")));
    }
    long late = local.stream().filter(call -> !calls.await(call)).count();
    ImpatientRun.heal(calls);
    return late == 0
        ? Optional.empty()
        : Optional.of("contained: " + late + " local calls were late or failed");
  }

  private Supplier<Reply> waitingCall(AppClient app, String key) {
    ObjectNode put = DataCalls.value(key, chance.once(0.1) ? "v".repeat(40_000) : "v");
    ObjectNode create = DataCalls.value(key, "v").put("if_absent", true);
    ObjectNode payment = new Payments(key, 100, 60).pay(1, 1);
    return chance.oneOf(
        List.of(
            () -> app.call(machine(), "PUT", "/kms/data", put),
            () -> app.call(machine(), "PUT", "/kms/data", create),
            () -> app.call(machine(), "POST", "/kms/sign", payment),
            () -> app.get(machine(), "/kms/data?key=" + key),
            () -> app.get(machine(), "/kms/data?key=" + key + "&consistent=true")));
  }

  private CompletableFuture<Boolean> isPrompt(int second, Supplier<Boolean> call) {
    return calls
        .nodes
        .begin(
            calls.app.process(),
            Duration.ofMillis(1_000L * second + chance.below(1_000)),
            () -> {
              long begun = calls.nodes.now();
              return call.get() && calls.nodes.now() - begun < MAX_TIME.toNanos();
            })
        .exceptionally(noResponse -> false);
  }

  private Reply derive(AppClient app) {
    ObjectNode body = JsonNodeFactory.instance.objectNode().put("path", "p");
    return app.call(machine(), "POST", "/kms/derive", body);
  }

  private Machine machine() {
    return calls.node(node);
  }
}
