package io.novakms.http.api;

import io.novakms.http.guard.RequestGuard;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;

/** {@code POST /kms/channel}: opens a channel for an instance of an app (protocol, section 22). */
@ApplicationScoped
@Path(ChannelResource.PATH)
public class ChannelResource {
  static final String PATH = "/kms/channel";

  private final RequestGuard guard;

  /** Only for the container's proxy. */
  public ChannelResource() {
    this(null);
  }

  /** Creates the resource behind {@code guard}. */
  @Inject
  public ChannelResource(RequestGuard guard) {
    this.guard = guard;
  }

  /** Opens a channel. */
  @POST
  public Response open(@Context HttpServletRequest request) {
    return guard.openChannel(request);
  }
}
