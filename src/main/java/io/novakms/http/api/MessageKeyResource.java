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

/** {@code POST /kms/message-key}: the key of one ciphertext (protocol, section 23). */
@ApplicationScoped
@Path(MessageKeyResource.PATH)
public class MessageKeyResource {
  static final String PATH = "/kms/message-key";

  private final RequestGuard guard;
  private final MessageKeys keys;

  /** Only for the container's proxy. */
  public MessageKeyResource() {
    this(null, null, null);
  }

  /** Creates the resource behind {@code guard}. */
  @Inject
  public MessageKeyResource(RequestGuard guard, AppData data, KeyOperations keys) {
    this.guard = guard;
    this.keys = new MessageKeys(data, keys);
  }

  /** Returns the key for a new message, or for the one with the request's salt. */
  @POST
  public Response messageKey(@Context HttpServletRequest request) {
    return Deferral.defer(request, copy -> guard.answerApp(copy, "message_key", keys::answer));
  }
}
