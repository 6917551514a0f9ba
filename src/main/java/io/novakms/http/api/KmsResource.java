package io.novakms.http.api;

import io.novakms.http.guard.RequestGuard;
import io.novakms.metrics.NodeMetrics;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;

/**
 * The routes of apps directly under {@code /kms} (protocol, sections 3, 6, 22 and 23).
 *
 * <p>It does not declare which media types it takes and gives, here as at {@link DataResource}: a
 * server would look at those first, and a closed gate comes before everything.
 */
@ApplicationScoped
@Path("/kms")
public class KmsResource {
  private final RequestGuard guard;
  private final KeyOperations keys;
  private final MessageKeys messageKeys;
  private final BatchOperations batches;

  /** Only for the container's proxy. */
  public KmsResource() {
    this(null, null, null, null);
  }

  /** Creates the resource behind {@code guard}. */
  @Inject
  public KmsResource(RequestGuard guard, AppData data, KeyOperations keys, NodeMetrics metrics) {
    this.guard = guard;
    this.keys = keys;
    this.messageKeys = new MessageKeys(data, keys);
    this.batches = new BatchOperations(data, keys, metrics);
  }

  /** Opens a channel for an instance of an app. */
  @POST
  @Path("channel")
  public Response openChannel(@Context HttpServletRequest request) {
    return guard.openChannel(request);
  }

  /** Derives one key of the app: the same on every node. */
  @POST
  @Path("derive")
  public Response derive(@Context HttpServletRequest request) {
    return guard.answerApp(request, "derive", keys::derive);
  }

  /** Gives the public half of a signing key of the app, and its address. */
  @POST
  @Path("public-key")
  public Response publicKey(@Context HttpServletRequest request) {
    return guard.deferApp(request, "public_key", keys::publicKey);
  }

  /** Signs with a key of the app that nobody is ever given, in the same way on every node. */
  @POST
  @Path("sign")
  public Response sign(@Context HttpServletRequest request) {
    return guard.deferApp(request, "sign", keys::sign);
  }

  /** Returns the key for a new message, or for the one with the request's salt. */
  @POST
  @Path("message-key")
  public Response messageKey(@Context HttpServletRequest request) {
    return guard.deferApp(request, "message_key", messageKeys::answer);
  }

  /** Executes up to 100 operations under one proof. Each succeeds or fails on its own. */
  @POST
  @Path("batch")
  public Response batch(@Context HttpServletRequest request) {
    return guard.deferApp(request, "batch", batches::execute);
  }
}
