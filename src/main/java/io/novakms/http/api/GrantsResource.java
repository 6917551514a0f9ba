package io.novakms.http.api;

import io.novakms.audit.AuditLog;
import io.novakms.http.guard.RequestGuard;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;

/** {@code /kms/grants}: an instance issues and revokes its app's grants (protocol, section 23). */
@ApplicationScoped
@Path("/kms/grants")
public class GrantsResource {
  private final RequestGuard guard;
  private final GrantRequests grants;
  private final LockRequests locks;
  private final KeyListing listing;

  /** Only for the container's proxy. */
  public GrantsResource() {
    this(null, null, null, null);
  }

  /** Creates the resource behind {@code guard}. */
  @Inject
  public GrantsResource(
      RequestGuard guard, GrantRequests grants, LockRequests locks, KeyListing listing) {
    this.guard = guard;
    this.grants = grants;
    this.locks = locks;
    this.listing = listing;
  }

  /** Issues a grant, which the caller then signs. */
  @POST
  @Path("issue")
  public Response issue(@Context HttpServletRequest request) {
    return guard.answerApp(request, AuditLog.GRANT_ISSUE, grants::issue);
  }

  /** Ends all grants of a name. */
  @POST
  @Path("revoke")
  public Response revoke(@Context HttpServletRequest request) {
    return guard.deferApp(request, "grant.revoke", listing.checkingName(locks::revoke));
  }
}
