package io.novakms.http.api;

import io.novakms.http.exchange.Deferral;
import io.novakms.http.guard.AuthenticatedRequest;
import io.novakms.http.guard.RequestGuard;
import io.novakms.metrics.NodeMetrics;
import io.novakms.registry.AppCaller;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import tools.jackson.databind.JsonNode;

/**
 * {@code POST /kms/batch}: up to 100 operations under one proof and in one envelope. Like {@link
 * DeriveResource}, it declares no media types.
 */
@ApplicationScoped
@Path(BatchResource.PATH)
public class BatchResource {
  static final String PATH = "/kms/batch";

  private final RequestGuard guard;
  private final KeyOperations keys;
  private final BatchOperations operations;

  /** Only for the container's proxy. */
  public BatchResource() {
    this.guard = null;
    this.keys = null;
    this.operations = null;
  }

  /** Creates the resource behind {@code guard}. */
  @Inject
  public BatchResource(RequestGuard guard, AppData data, KeyOperations keys, NodeMetrics metrics) {
    this.guard = guard;
    this.keys = keys;
    this.operations = new BatchOperations(data, keys, metrics);
  }

  /** Executes a batch. It is not a transaction: each operation succeeds or fails on its own. */
  @POST
  public Response batch(@Context HttpServletRequest request) {
    return Deferral.defer(request, copy -> guard.answerApp(copy, "batch", this::answer));
  }

  private JsonNode answer(AuthenticatedRequest<AppCaller> request) {
    BatchRequest batch = BatchRequest.of(request.body());
    request.countAs(batch.cost());
    keys.images().accept(request);
    // The operations have events of their own.
    request.audit().onlyFailures();
    return operations.execute(request, batch);
  }
}
