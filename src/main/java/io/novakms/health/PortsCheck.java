package io.novakms.health;

import io.novakms.wiring.server.OpenPorts;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.Optional;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;

/** DOWN while the server has no port open for apps and peers, and only probes reach the node. */
@Readiness
@ApplicationScoped
public class PortsCheck implements HealthCheck {
  private final OpenPorts ports;

  /** For the container's proxy, which calls no method of it. */
  public PortsCheck() {
    this(null);
  }

  /** A check of {@code ports}. */
  @Inject
  public PortsCheck(OpenPorts ports) {
    this.ports = ports;
  }

  @Override
  public HealthCheckResponse call() {
    Optional<String> problem = ports.problem();
    HealthCheckResponseBuilder response = HealthCheckResponse.named("ports");
    problem.ifPresent(reason -> response.withData("reason", reason));
    return response.status(problem.isEmpty()).build();
  }
}
