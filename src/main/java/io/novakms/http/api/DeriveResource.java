package io.novakms.http.api;

import io.novakms.http.guard.RequestGuard;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;

/**
 * {@code POST /kms/derive}: the same key of the same app on every node (protocol, sections 3, 6).
 *
 * <p>It does not declare which media types it takes and gives, here as at {@link DataResource}: a
 * server would look at those first, and a closed gate comes before everything.
 */
@ApplicationScoped
@Path("/kms/derive")
public class DeriveResource {
  private final RequestGuard guard;
  private final KeyOperations keys;

  /** For the container's proxy, which calls no method of it. */
  public DeriveResource() {
    this(null, null);
  }

  /** A resource behind {@code guard}. */
  @Inject
  public DeriveResource(RequestGuard guard, KeyOperations keys) {
    this.guard = guard;
    this.keys = keys;
  }

  /** Derives one key of the app: the same on every node. */
  @POST
  public Response derive(@Context HttpServletRequest request) {
    return guard.answerApp(request, "derive", keys::derive);
  }
}
