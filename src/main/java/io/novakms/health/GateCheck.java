package io.novakms.health;

import io.novakms.node.ClusterSnapshot;
import io.novakms.node.DrainResult;
import io.novakms.node.GateSnapshot;
import io.novakms.node.Heartbeat;
import io.novakms.node.Maintenance;
import io.novakms.node.NodeObserver;
import io.novakms.node.PeerSnapshot;
import io.novakms.node.TickReport;
import io.novakms.node.TickReport.Outcome;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;

/**
 * UP while the gate is open. Its data is what an operator sees of the node in the server's console:
 * why the gate is closed, the latest tick, the peers, and the progress of a drain. Payara serves it
 * on the public port, so it reveals no more than {@code /status} and the node's page.
 */
@Readiness
@ApplicationScoped
public class GateCheck implements HealthCheck {
  private final NodeObserver observer;
  private final Heartbeat heartbeat;
  private final Maintenance maintenance;

  /** For the container's proxy, which calls no method of it. */
  public GateCheck() {
    this(null, null, null);
  }

  /** Creates a check of the node with these parts. */
  @Inject
  public GateCheck(NodeObserver observer, Heartbeat heartbeat, Maintenance maintenance) {
    this.observer = observer;
    this.heartbeat = heartbeat;
    this.maintenance = maintenance;
  }

  @Override
  public HealthCheckResponse call() {
    GateSnapshot gate = observer.gate();
    HealthCheckResponseBuilder response = HealthCheckResponse.named("gate").status(gate.isOpen());
    gate.closed()
        .ifPresent(
            why ->
                response.withData("reason", why.reason().code()).withData("detail", why.detail()));
    if (gate.isDrained()) {
      response.withData(
          "drain", maintenance.drainProgress().map(DrainResult::progress).orElse("not known yet"));
    }
    return response
        .withData("tick", heartbeat.last().map(GateCheck::tick).orElse("none has ended yet"))
        .withData("peers", peers(observer.cluster()))
        .build();
  }

  private static String tick(TickReport tick) {
    String outcome =
        tick.steps().stream()
            .filter(step -> step.outcome() != Outcome.OK)
            .map(
                step ->
                    step.outcome().name().toLowerCase(Locale.ROOT) + " at " + step.step().word())
            .findFirst()
            .orElse("succeeded");
    return outcome + ", started " + tick.startedAt().truncatedTo(ChronoUnit.SECONDS);
  }

  private static String peers(ClusterSnapshot cluster) {
    if (cluster.members().refreshedAt().isEmpty()) {
      return "not known yet";
    }
    int total = cluster.peers().size() + cluster.members().unknown().size();
    long seen = cluster.peers().stream().filter(PeerSnapshot::isSeen).count();
    return total == 0 ? "none" : seen + " of " + total + " respond";
  }
}
