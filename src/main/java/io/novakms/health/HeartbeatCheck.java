package io.novakms.health;

import io.novakms.disk.DiskStatus;
import io.novakms.node.Heartbeat;
import io.novakms.node.NodeObserver;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Liveness;

/**
 * Reports UP while ticks complete, and DOWN only if a restart would help. A closed gate does not
 * make it DOWN. Nor does a stalled disk: a restart would hang too, and would erase the only good
 * copy of the node's data.
 */
@Liveness
@ApplicationScoped
public class HeartbeatCheck implements HealthCheck {
  private final Heartbeat heartbeat;
  private final NodeObserver node;

  /** For the container's proxy, which calls no method of it. */
  public HeartbeatCheck() {
    this(null, null);
  }

  /** A check of {@code heartbeat}. */
  @Inject
  public HeartbeatCheck(Heartbeat heartbeat, NodeObserver node) {
    this.node = node;
    this.heartbeat = heartbeat;
  }

  @Override
  public HealthCheckResponse call() {
    DiskStatus disk = node.journal().disk();
    return HealthCheckResponse.named("heartbeat")
        .status(heartbeat.alive() || disk.isStalled())
        .withData("disk", disk.state().word())
        .build();
  }
}
