package io.novakms.health;

import io.novakms.node.CertificateStatus;
import io.novakms.node.NodeObserver;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;

/** DOWN while the server presents a TLS certificate that has expired or is not valid yet. */
@Readiness
@ApplicationScoped
public class CertificateCheck implements HealthCheck {
  private final NodeObserver node;

  /** For the container's proxy only. */
  public CertificateCheck() {
    this(null);
  }

  /** Creates a check of the certificates that {@code node} knows. */
  @Inject
  public CertificateCheck(NodeObserver node) {
    this.node = node;
  }

  @Override
  public HealthCheckResponse call() {
    CertificateStatus status = node.certificates();
    HealthCheckResponseBuilder response = HealthCheckResponse.named("certificate");
    status.expiry().ifPresent(expiry -> response.withData("expires", expiry.toString()));
    status.problem().ifPresent(problem -> response.withData("reason", problem));
    return response.status(status.problem().isEmpty()).build();
  }
}
