package io.novakms.http.api;

import io.novakms.model.KmsException;
import io.novakms.node.Gate;
import io.novakms.node.NodeObserver;
import io.novakms.wiring.server.ServerSupport;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.Optional;

/**
 * {@code GET /health}: 200 if the node is ready, and otherwise 503 with the reason. It is not ready
 * if its gate is closed, it leaves writes to other members ({@link
 * NodeObserver#leavesWritesToOthers}), its required audit log fails, its TLS certificate is not
 * valid, or its server is not supported. If the server puts MicroProfile Health on the
 * application's port, as Payara does, that answers instead, with the same status.
 */
@ApplicationScoped
@Path("/health")
@Produces(MediaType.APPLICATION_JSON)
public class HealthResource {
  private final Gate gate;
  private final NodeObserver node;
  private final ServerSupport server;

  /** The answer of an open gate; a closed one is an error. */
  public record HealthResponse(String status) {}

  /** For the container's proxy, which calls no method of it. */
  public HealthResource() {
    this(null, null, null);
  }

  /** A resource that asks {@code gate}, {@code node} and {@code server}. */
  @Inject
  public HealthResource(Gate gate, NodeObserver node, ServerSupport server) {
    this.gate = gate;
    this.node = node;
    this.server = server;
  }

  /** Whether this node serves. */
  @GET
  public HealthResponse health() {
    gate.serving();
    if (node.leavesWritesToOthers()) {
      throw KmsException.unavailable(
          "this node serves reads but cannot take writes, while other members can: check its journal");
    }
    if (node.vitals().audit().get().refusesApps()) {
      throw KmsException.unavailable(
          "this node refuses apps, because it cannot write its audit log");
    }
    Optional<String> certificate = node.certificates().problem();
    if (certificate.isPresent()) {
      throw KmsException.unavailable(
          "clients reject this node's TLS certificate: " + certificate.get());
    }
    if (server.missingMethod().isPresent()) {
      throw KmsException.unavailable(
          "this node does not support its server's version (unsupported_server): see its log");
    }
    return new HealthResponse("UP");
  }
}
