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
 * Up while ticks still come to an end. Down means that only a restart helps. That this node does
 * not serve is no reason: it may be right not to. Nor is a stalled disk: a restart would hang too,
 * and would erase the only good copy of the node's data.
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
        .withData("disk", disk.state().code())
        .build();
  }
}
