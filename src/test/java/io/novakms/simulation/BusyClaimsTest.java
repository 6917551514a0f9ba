package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static io.novakms.simulation.DataCalls.value;

import io.novakms.simulation.AppClient.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Conditional writes that overlap, with the default limit on the nonces that a peer may fetch. */
class BusyClaimsTest {
  private static final int BURSTS = 100;
  private static final int INSTANCES = 2;

  @Test
  void overlappingClaimsDoNotUseUpThePeersNonceLimit() {
    try (DataCalls calls = new DataCalls(3, 3, Map.of("RATE_LIMIT_PER_MINUTE", "100000"))) {
      List<AppClient> apps = List.of(calls.app, calls.nodes.app());
      calls.nodes.pass(Duration.ofMinutes(1));
      for (int burst = 0; burst < BURSTS; burst++) {
        List<CompletableFuture<Reply>> writes = new ArrayList<>();
        for (int i = 0; i < INSTANCES; i++) {
          AppClient app = apps.get(i);
          var body = value(burst + "/" + i, "").put("if_absent", true);
          writes.add(
              calls.nodes.begin(
                  app.process(),
                  Duration.ZERO,
                  () -> app.call(calls.node(0), "PUT", "/kms/data", body)));
        }
        writes.forEach(write -> ok(calls.await(write)));
      }
    }
  }
}
