package io.novakms.http.api;

import io.novakms.grant.GrantToken;
import io.novakms.grant.NotGrantedException;
import io.novakms.http.guard.PersonGuard;
import io.novakms.http.guard.RequestGuard;
import io.novakms.http.guard.RequestGuard.Handler;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;

/**
 * The routes under {@code /apps}, which an app's admins call with their own wallets. The holder of
 * a grant calls them as it calls those under {@code /kms}.
 */
@ApplicationScoped
@Path("/apps/{app}")
public class AppsResource {
  private static final String INVALID_ID = "the app id in the path must be a positive whole number";

  private final PersonGuard guard;
  private final RequestGuard holders;
  private final AppAdmins admins;
  private final AppSecrets secrets;
  private final LockRequests locks;
  private final KeyListing listing;
  private final KeyOperations keys;

  /** Only for the container's proxy. */
  public AppsResource() {
    this(null, null, null, null, null, null, null);
  }

  /** Creates the resource behind {@code guard}. */
  @Inject
  public AppsResource(
      PersonGuard guard,
      RequestGuard holders,
      AppAdmins admins,
      AppSecrets secrets,
      LockRequests locks,
      KeyListing listing,
      KeyOperations keys) {
    this.guard = guard;
    this.holders = holders;
    this.admins = admins;
    this.secrets = secrets;
    this.locks = locks;
    this.listing = listing;
    this.keys = keys;
  }

  /** Stores a secret. */
  @POST
  @Path("secrets/set")
  public Response setSecret(@Context HttpServletRequest request, @PathParam("app") String app) {
    return answerAdmin(request, app, "secret.set", secrets::set);
  }

  /** Stores several secrets. Each succeeds or fails on its own. */
  @POST
  @Path("secrets/batch")
  public Response setSecrets(@Context HttpServletRequest request, @PathParam("app") String app) {
    return answerAdmin(request, app, "batch", secrets::setAll);
  }

  /** Deletes a secret. */
  @POST
  @Path("secrets/delete")
  public Response deleteSecret(@Context HttpServletRequest request, @PathParam("app") String app) {
    return answerAdmin(request, app, "secret.delete", secrets::delete);
  }

  /** Lists the names and versions of the secrets. */
  @POST
  @Path("secrets/list")
  public Response listSecrets(@Context HttpServletRequest request, @PathParam("app") String app) {
    return answerAdmin(request, app, "secret.list", secrets::list);
  }

  /** Returns the public half of one of the app's signing keys. */
  @POST
  @Path("public-key")
  public Response publicKey(@Context HttpServletRequest request, @PathParam("app") String app) {
    return answerAdmin(request, app, "public_key", keys::publicKeyForAdmin);
  }

  /** Lists the app's keys and secrets, with their state and last use. */
  @POST
  @Path("keys/list")
  public Response listKeys(@Context HttpServletRequest request, @PathParam("app") String app) {
    return answerManager(request, app, "key.list", listing::list);
  }

  /** Lists the app's locks. */
  @POST
  @Path("locks/list")
  public Response listLocks(@Context HttpServletRequest request, @PathParam("app") String app) {
    return answerManager(request, app, "key.locks", locks::list);
  }

  /** Disables the keys with a name. */
  @POST
  @Path("locks/disable")
  public Response disable(@Context HttpServletRequest request, @PathParam("app") String app) {
    return answerManager(request, app, "key.disable", locks::disable);
  }

  /** Lifts locks on a name. */
  @POST
  @Path("locks/enable")
  public Response enable(@Context HttpServletRequest request, @PathParam("app") String app) {
    return answerManager(request, app, "key.enable", locks::enable);
  }

  /** Sets or lifts a minimum generation. */
  @POST
  @Path("locks/min-generation")
  public Response setMinimum(@Context HttpServletRequest request, @PathParam("app") String app) {
    return answerManager(request, app, "key.min_generation", locks::setMinimum);
  }

  /** Lifts all locks of some wallets. */
  @POST
  @Path("locks/lift")
  public Response lift(@Context HttpServletRequest request, @PathParam("app") String app) {
    return answerManager(request, app, "key.unlock", locks::lift);
  }

  /** Ends all grants of a name. */
  @POST
  @Path("grants/revoke")
  public Response revoke(@Context HttpServletRequest request, @PathParam("app") String app) {
    return answerManager(request, app, "grant.revoke", listing.checkingName(locks::revokeAsPerson));
  }

  /** Opens a channel for the other routes of this class. Each checks the permission again. */
  @POST
  @Path("channel")
  public Response openChannel(@Context HttpServletRequest request, @PathParam("app") String id) {
    return guard.openChannel(request, app(id), admins::requireManager);
  }

  private Response answerAdmin(
      HttpServletRequest request, String id, String action, Handler handler) {
    return answer(request, app(id), action, admins::require, handler);
  }

  private Response answerManager(
      HttpServletRequest request, String id, String action, Handler handler) {
    return answer(request, app(id), action, admins::requireManager, handler);
  }

  /** Answers the holder of a grant, or else a person whom {@code permission} admits. */
  private Response answer(
      HttpServletRequest request,
      AppId app,
      String action,
      PersonGuard.Permission permission,
      Handler handler) {
    if (request.getHeader(GrantToken.HEADER) == null) {
      return guard.answerAppAdmin(request, action, app, permission, handler);
    }
    Handler ofApp =
        holder -> {
          if (holder.grant().filter(grant -> grant.app().equals(app)).isEmpty()) {
            throw NotGrantedException.never("a request for another app than its own");
          }
          return handler.answer(holder);
        };
    return holders.deferApp(request, action, ofApp);
  }

  private static AppId app(String id) {
    AppId app = KmsException.parse(() -> AppId.parse(id), INVALID_ID);
    if (app.equals(AppId.CLUSTER)) {
      throw KmsException.badRequest(INVALID_ID);
    }
    return app;
  }
}
