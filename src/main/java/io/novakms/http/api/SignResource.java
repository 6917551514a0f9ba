package io.novakms.http.api;

import io.novakms.http.exchange.Deferral;
import io.novakms.http.guard.RequestGuard;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;

/**
 * {@code POST /kms/sign}: signs with a key of the app that nobody is ever given (protocol, sections
 * 3, 6). Declares no media types, as {@link DeriveResource}.
 */
@ApplicationScoped
@Path("/kms/sign")
public class SignResource {
  private final RequestGuard guard;
  private final KeyOperations keys;

  /** For the container's proxy, which calls no method of it. */
  public SignResource() {
    this(null, null);
  }

  /** A resource behind {@code guard}. */
  @Inject
  public SignResource(RequestGuard guard, KeyOperations keys) {
    this.guard = guard;
    this.keys = keys;
  }

  /** Signs with a key of the app: the same request gives the same signature on every node. */
  @POST
  public Response sign(@Context HttpServletRequest request) {
    return Deferral.defer(request, copy -> guard.answerApp(copy, "sign", keys::sign));
  }
}
