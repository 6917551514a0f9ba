package io.novakms.health;

import io.novakms.wiring.server.ServerSupport;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;

/** DOWN if the server lacks an internal method that one of the node's protections needs. */
@Readiness
@ApplicationScoped
public class ServerSupportCheck implements HealthCheck {
  private final ServerSupport support;

  /** For the container's proxy only. */
  public ServerSupportCheck() {
    this(null);
  }

  /** Creates a check of {@code support}. */
  @Inject
  public ServerSupportCheck(ServerSupport support) {
    this.support = support;
  }

  @Override
  public HealthCheckResponse call() {
    HealthCheckResponseBuilder response = HealthCheckResponse.named("server");
    return support.missingMethod().isEmpty()
        ? response.up().build()
        : response.down().withData("reason", "unsupported_server").build();
  }
}
