package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static io.novakms.simulation.DataCalls.value;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.SyncMac;
import io.novakms.model.AppId;
import io.novakms.simulation.AppClient.Reply;
import io.novakms.testing.Payments;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Calls that wait for other members or a disk stop no other call, and do not act late. */
@Tag("ci")
class LongWaitScenesTest {
  private static final int CROWD = 160;

  /** The smallest setting, with which 145 requests of an app can wait. */
  private static final Map<String, String> LITTLE_MEMORY =
      Map.of("KMS_REQUEST_MEMORY_BYTES", "16777216");

  private static final Payments KEY = new Payments("agent", 100, 60);

  @Test
  void noKindOfWaitingCallTakesAllMemoryOrThreads() {
    try (DataCalls calls = ImpatientRun.cluster(1, 3, LITTLE_MEMORY)) {
      Machine node = calls.node(0);
      AppClient busy = busyApp(calls);
      ImpatientRun.cutOff(calls, 0);
      List<BiFunction<AppClient, String, Reply>> kinds =
          List.of(
              (app, key) -> app.call(node, "PUT", "/kms/data", value(key, "v")),
              (app, key) -> app.get(node, "/kms/data?consistent=true&key=" + key),
              (app, key) -> app.call(node, "POST", "/kms/sign", KEY.pay(1, 1)),
              (app, key) -> app.call(node, "POST", "/kms/public-key", KEY.usage()),
              (app, key) -> app.callAsPerson(node, "/apps/2/secrets/set", object()));

      for (BiFunction<AppClient, String, Reply> kind : kinds) {
        List<CompletableFuture<Reply>> crowd = begin(calls, busy, CROWD, kind);
        assertDerivesPromptly(calls);
        ok(calls.await(calls.nodes.begin(busy.process(), ZERO, () -> derive(calls, busy))));
        assertThat(crowd.stream().map(calls::await).map(Reply::message))
            .anyMatch(message -> message.contains("was not executed"));
      }
    }
  }

  @Test
  void refusedWriteChangesNothing() {
    try (DataCalls calls = ImpatientRun.cluster(1, 3, LITTLE_MEMORY)) {
      Machine node = calls.node(0);
      AppClient busy = busyApp(calls);
      ImpatientRun.cutOff(calls, 0);

      List<Integer> statuses =
          begin(
                  calls,
                  busy,
                  CROWD,
                  (app, key) -> app.call(node, "PUT", "/kms/data", value(key, "v")))
              .stream()
              .map(call -> calls.await(call).status())
              .toList();

      assertThat(statuses)
          .containsOnly(429, 503)
          .filteredOn(status -> status == 503)
          .hasSameSizeAs(node.contents());
    }
  }

  @Test
  void fiveHundredWaitingCallsOfOneAppSucceedAcrossRegions() {
    try (DataCalls calls =
        ImpatientRun.cluster(1, 3, Map.of("KMS_REQUEST_MEMORY_BYTES", "67108864"))) {
      Machine node = calls.node(0);
      AppClient app = busyApp(calls);
      calls.nodes.network().spread(Duration.ofMillis(200), 100);

      assertThat(
              begin(
                  calls,
                  app,
                  500,
                  (one, key) -> one.call(node, "PUT", "/kms/data", value(key, "v"))))
          .allMatch(call -> calls.await(call).isOk());
      assertThat(begin(calls, app, 500, (one, key) -> one.get(node, "/kms/data?key=" + key)))
          .allMatch(call -> calls.await(call).isOk());
    }
  }

  @Test
  void pushesThatWaitForTheDiskDoNotTakeAllThreads() {
    try (DataCalls calls = ImpatientRun.cluster(1, 5)) {
      Machine node = calls.node(0);
      Optional<SyncMac> mac = Optional.of(node.offeredSecret().orElseThrow().syncMac());
      assertDerivesPromptly(calls);
      node.delays().slow("sync journal.*", Duration.ofSeconds(3));
      calls.begin(0, value("key", "v"), ZERO);
      calls.nodes.pass(Duration.ofMillis(100));
      ObjectNode push = object().put("type", "delta");
      push.putObject("data");
      List<CompletableFuture<Integer>> pushes = new ArrayList<>();
      for (int i = 0; i < 64; i++) {
        pushes.add(calls.nodes.beginSync(calls.node(1 + i % 4), node, push, mac));
      }

      assertDerivesPromptly(calls);

      assertThat(pushes.stream().map(calls::await)).containsOnly(200);
    }
  }

  @Test
  void paymentDoesNotWaitForItsNodesDiskBeyondThreeTimeOuts() {
    try (DataCalls calls = ImpatientRun.cluster(1, 3)) {
      calls.app.waitFor(Duration.ofMinutes(1));
      assertDerivesPromptly(calls);
      calls.node(0).delays().hang("sync journal.*");
      long begun = calls.nowMs();

      Reply payment =
          calls.await(
              calls.nodes.begin(
                  calls.app.process(),
                  ZERO,
                  () -> calls.app.call(calls.node(0), "POST", "/kms/sign", KEY.pay(1, 1))));

      assertThat(payment.status()).isEqualTo(503);
      assertThat(calls.nowMs() - begun).isLessThan(9_500);
    }
  }

  @Test
  void deletionThatWaitedLongForTheValueDoesNotDeleteALaterOne() {
    try (DataCalls calls = ImpatientRun.cluster(1, 3)) {
      calls.separate(0, 2);
      ok(calls.send(0, value("key", ImpatientRun.largeText())));
      calls.nodes.network().spread(Duration.ofMillis(80), 0.6);

      assertThat(calls.send(2, DataCalls.key("key")).isOk()).isFalse();
      ok(calls.send(0, value("key", "new")));
      ImpatientRun.heal(calls);

      assertThat(DataCalls.text(calls.read(1, "key"))).isEqualTo("new");
    }
  }

  private static AppClient busyApp(DataCalls calls) {
    AppClient app = calls.nodes.app(AppId.of(10));
    // Many small writes make one long transfer, which lengthens their wait.
    app.waitFor(Duration.ofMinutes(2));
    calls.nodes.pass(Duration.ofSeconds(30));
    calls.nodes.within(app.process(), () -> ok(derive(calls, app)));
    calls.nodes.within(calls.app.process(), () -> ok(derive(calls, calls.app)));
    return app;
  }

  private static List<CompletableFuture<Reply>> begin(
      DataCalls calls, AppClient app, int count, BiFunction<AppClient, String, Reply> call) {
    List<CompletableFuture<Reply>> crowd = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String key = "key-" + i;
      crowd.add(calls.nodes.begin(app.process(), ZERO, () -> call.apply(app, key)));
    }
    return crowd;
  }

  private static void assertDerivesPromptly(DataCalls calls) {
    calls.nodes.pass(Duration.ofMillis(700));
    long begun = calls.nowMs();
    ok(calls.await(calls.nodes.begin(calls.app.process(), ZERO, () -> derive(calls, calls.app))));
    assertThat(calls.nowMs() - begun).as("milliseconds of a derivation").isLessThan(1_500);
  }

  private static Reply derive(DataCalls calls, AppClient app) {
    return app.call(calls.node(0), "POST", "/kms/derive", object().put("path", "p"));
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
