package io.novakms.health;

import io.novakms.audit.AuditStatus;
import io.novakms.node.NodeObserver;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

/** DOWN while the node refuses apps because its required audit log can't be written. */
@Readiness
@ApplicationScoped
public class AuditCheck implements HealthCheck {
  private final NodeObserver node;

  /** For the container's proxy, which calls no method of it. */
  public AuditCheck() {
    this(null);
  }

  /** Creates a check of {@code node}. */
  @Inject
  public AuditCheck(NodeObserver node) {
    this.node = node;
  }

  @Override
  public HealthCheckResponse call() {
    AuditStatus audit = node.vitals().audit().get();
    return HealthCheckResponse.named("audit")
        .status(!audit.refusesApps())
        .withData("log", audit.output().failing() ? "failing" : "ok")
        .build();
  }
}
