package io.novakms.health;

import io.novakms.node.JournalSnapshot;
import io.novakms.node.NodeObserver;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.Locale;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

/**
 * DOWN while this node takes no writes, as the disk of its journal is full, failed or stalled, and
 * another member does: a load balancer then sends apps there. Where no other member takes writes,
 * this one is still good for reads. It says in each case how the journal is.
 */
@Readiness
@ApplicationScoped
public class WritesCheck implements HealthCheck {
  private final NodeObserver node;

  /** For the container's proxy, which calls no method of it. */
  public WritesCheck() {
    this(null);
  }

  /** A check of {@code node}. */
  @Inject
  public WritesCheck(NodeObserver node) {
    this.node = node;
  }

  @Override
  public HealthCheckResponse call() {
    JournalSnapshot journal = node.journal();
    return HealthCheckResponse.named("writes")
        .status(!node.leavesWritesToOthers())
        .withData("journal", journal.state().name().toLowerCase(Locale.ROOT))
        .withData("disk", journal.disk().state().word())
        .build();
  }
}
