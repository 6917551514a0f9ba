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
 * {@code POST /kms/public-key}: whose signatures {@link SignResource} makes (protocol, sections 3,
 * 6). Declares no media types, as {@link DeriveResource}.
 */
@ApplicationScoped
@Path("/kms/public-key")
public class PublicKeyResource {
  private final RequestGuard guard;
  private final KeyOperations keys;

  /** For the container's proxy, which calls no method of it. */
  public PublicKeyResource() {
    this(null, null);
  }

  /** A resource behind {@code guard}. */
  @Inject
  public PublicKeyResource(RequestGuard guard, KeyOperations keys) {
    this.guard = guard;
    this.keys = keys;
  }

  /** Gives the public half of a signing key of the app, and its address. */
  @POST
  public Response publicKey(@Context HttpServletRequest request) {
    return Deferral.defer(request, copy -> guard.answerApp(copy, "public_key", keys::publicKey));
  }
}
