package io.novakms.http.api;

import io.novakms.auth.CallerKind;
import io.novakms.crypto.SealedSecret;
import io.novakms.http.exchange.Deferral;
import io.novakms.http.guard.AuthenticatedRequest;
import io.novakms.http.guard.RequestAudit;
import io.novakms.http.guard.RequestGuard;
import io.novakms.message.CallerList;
import io.novakms.message.ClaimBatch;
import io.novakms.message.ClaimPageRequest;
import io.novakms.message.ClaimRequest;
import io.novakms.message.DeltaRequest;
import io.novakms.message.LookupRequest;
import io.novakms.message.MasterSecretRequest;
import io.novakms.message.MasterSecretResponse;
import io.novakms.message.OriginRequest;
import io.novakms.message.OutageReport;
import io.novakms.message.ReadRequest;
import io.novakms.message.RepairRequest;
import io.novakms.message.SnapshotPageRequest;
import io.novakms.message.SnapshotRequest;
import io.novakms.sync.SyncRequest;
import io.novakms.sync.SyncService;
import io.novakms.usage.UsePoll;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** {@code POST /sync}: what the other nodes ask (protocol, section 7). */
@ApplicationScoped
@Path("/sync")
@Produces(MediaType.APPLICATION_JSON)
public class SyncResource {
  private static final String SIGNATURE = "x-sync-signature";

  /** What takes the secret or whole copies from this node: always an event. */
  private static final Set<String> ALWAYS_AUDITED =
      Set.of(SnapshotRequest.TYPE, SnapshotPageRequest.TYPE, MasterSecretRequest.TYPE);

  /** What an app does where it is audited already: no events here, unless they fail. */
  private static final Set<String> FOLLOWING_APPS =
      Set.of(
          DeltaRequest.TYPE,
          RepairRequest.TYPE,
          LookupRequest.TYPE,
          ReadRequest.TYPE,
          ClaimRequest.CLAIM,
          ClaimRequest.ACCEPT,
          ClaimRequest.LEDGER_CLAIM,
          ClaimRequest.LEDGER_ACCEPT,
          ClaimBatch.TYPE,
          ClaimPageRequest.TYPE,
          CallerList.TYPE,
          OriginRequest.TYPE,
          UsePoll.TYPE,
          OutageReport.TYPE);

  /** The requests that are answered in the grace period. */
  private static final Set<String> IN_GRACE = Set.of(OutageReport.TYPE, ReadRequest.TYPE);

  private final RequestGuard guard;
  private final SyncService service;

  /** For the container's proxy, which calls no method of it. */
  public SyncResource() {
    this(null, null);
  }

  /** A resource that lets the members of the cluster ask {@code service}. */
  @Inject
  public SyncResource(RequestGuard guard, SyncService service) {
    this.guard = guard;
    this.service = service;
  }

  /**
   * Answers one request of a peer: takes what changed there, or gives what is stored here, or the
   * master secret.
   */
  @POST
  public Response sync(@Context HttpServletRequest request) {
    return Deferral.defer(request, copy -> guard.answerPeer(copy, "sync", this::answer));
  }

  private JsonNode answer(AuthenticatedRequest request) {
    String type = request.body().path("type").asString("");
    audit(request.audit(), type);
    if (!IN_GRACE.contains(type)) {
      request.requireChain("every request of a member except reads and reports of the outage");
    }
    JsonNode answer =
        service.answer(
            new SyncRequest(
                request.secret(),
                request.wallet(),
                request.header(CallerKind.PEER.signatureHeader()).orElseThrow(),
                request.envelope(),
                request.body(),
                request.header(SIGNATURE),
                request::reserveAnswer));
    if (type.equals(MasterSecretRequest.TYPE)
        && MasterSecretResponse.of(answer).sealed() instanceof SealedSecret) {
      request.audit().detail("protected by P-384 alone");
    }
    return answer;
  }

  /** Changes and reads are audited where an app made them; here, which peer asks for what. */
  private static void audit(RequestAudit audit, String type) {
    if (FOLLOWING_APPS.contains(type)) {
      audit.onlyFailures();
    }
    if (FOLLOWING_APPS.contains(type) || ALWAYS_AUDITED.contains(type)) {
      audit.action("sync." + type);
    }
  }
}
