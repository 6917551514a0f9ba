package io.novakms.http.api;

import io.novakms.auth.Channels;
import io.novakms.auth.ClientAddress;
import io.novakms.auth.NonceStore;
import io.novakms.auth.RateLimits;
import io.novakms.http.guard.InboundRequest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;

/** {@code GET /nonce}: a nonce to sign, so many a minute for each client (protocol, section 5). */
@ApplicationScoped
@Path("/nonce")
@Produces(MediaType.APPLICATION_JSON)
public class NonceResource {
  private final NonceStore nonces;
  private final Channels channels;
  private final RateLimits limits;

  /**
   * The response.
   *
   * @param channels shows that this node offers channels; see {@link Channels#id}
   */
  public record NonceResponse(String nonce, String channels) {}

  /** For the container's proxy, which calls no method of it. */
  public NonceResource() {
    this(null, null, null);
  }

  /** A resource that hands out what {@code nonces} makes. */
  @Inject
  public NonceResource(NonceStore nonces, Channels channels, RateLimits limits) {
    this.channels = channels;
    this.nonces = nonces;
    this.limits = limits;
  }

  /** A fresh nonce; whether the gate is open does not matter. */
  @GET
  public NonceResponse nonce(@Context HttpServletRequest request) {
    ClientAddress client = new InboundRequest(request).client();
    limits.nonces().check(client);
    return new NonceResponse(nonces.issue(client), channels.id());
  }
}
