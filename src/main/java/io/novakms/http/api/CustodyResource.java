package io.novakms.http.api;

import io.novakms.attestation.OriginRecord;
import io.novakms.audit.Actor;
import io.novakms.audit.AuditLog;
import io.novakms.auth.Binding;
import io.novakms.auth.RateLimits;
import io.novakms.crypto.CryptoProviders;
import io.novakms.handover.OriginRecords;
import io.novakms.http.guard.Bindings;
import io.novakms.http.guard.BodyLimit;
import io.novakms.http.guard.InboundRequest;
import io.novakms.http.guard.PubliclyLimited;
import io.novakms.http.guard.RequestAudit;
import io.novakms.http.message.Etags;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.secret.custody.Custody;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.secret.custody.CustodyFileReader;
import io.novakms.secret.custody.CustodyOrigins;
import io.novakms.secret.custody.ShareOffer;
import io.novakms.secret.custody.ShareVerdict;
import io.novakms.secret.custody.ShareVerdict.Result;
import io.novakms.tee.Envelope;
import io.novakms.tee.Envelopes;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Request;
import jakarta.ws.rs.core.Response;
import tools.jackson.databind.node.ObjectNode;

/** {@code /custody}: the custody file for everyone, and shares from custodians. */
@ApplicationScoped
@Path("/custody")
@Produces(MediaType.APPLICATION_JSON)
public class CustodyResource {
  private static final int MOST_BYTES = 1024 * 1024;
  private static final BodyLimit LIMIT =
      new BodyLimit(MOST_BYTES, MOST_BYTES + " bytes, the limit for a share with its custody file");
  private static final String ACTION = "custody.share";

  private final Custody custody;
  private final OriginRecords origins;
  private final Envelopes envelopes;
  private final Bindings bindings;
  private final RateLimits limits;
  private final AuditLog log;
  private final CustodyFileReader files = new CustodyFileReader(CryptoProviders.available());

  /** For the container's proxy, which calls no method of it. */
  public CustodyResource() {
    this(null, null, null, null, null, null);
  }

  /** A resource over {@code custody}. */
  @Inject
  public CustodyResource(
      Custody custody,
      OriginRecords origins,
      Envelopes envelopes,
      Bindings bindings,
      RateLimits limits,
      AuditLog log) {
    this.origins = origins;
    this.custody = custody;
    this.envelopes = envelopes;
    this.bindings = bindings;
    this.limits = limits;
    this.log = log;
  }

  /** The custody file of the master secret, which only custodians together can use. */
  @GET
  @PubliclyLimited
  public Response file(@Context Request request, @Context HttpServletResponse response) {
    byte[] file = custody.requireFile().bytes();
    return Etags.answer(
        request, response, Etags.of(file), Response.ok(file, MediaType.APPLICATION_JSON_TYPE));
  }

  /**
   * Returns the custody file with the origin records of its secret, as custodians should keep it.
   */
  @GET
  @Path("copy")
  @PubliclyLimited
  public Response copy() {
    CustodyFile file = custody.requireFile();
    byte[] copy = CustodyOrigins.copyOf(file, origins.from(file.cluster().secretHash()));
    return Response.ok(copy, MediaType.APPLICATION_JSON_TYPE).build();
  }

  /** Returns the hybrid key for which custodians seal their shares, signed by the node's wallet. */
  @GET
  @Path("key")
  @PubliclyLimited
  public Response key() {
    return Response.ok(custody.shareKey().receiver().toJson(), MediaType.APPLICATION_JSON_TYPE)
        .build();
  }

  /**
   * Takes a custodian's share: to recover the master secret on a node that lost it, or to rehearse
   * that on one that has it. The sender's key in the envelope is the custodian's own.
   */
  @POST
  @Path("shares")
  public Response give(@Context HttpServletRequest request) {
    InboundRequest incoming = new InboundRequest(request);
    RequestAudit audit = new RequestAudit(log, Actor.Kind.CUSTODIAN, incoming, ACTION);
    return audit.of(() -> take(incoming, audit));
  }

  private Response take(InboundRequest request, RequestAudit audit) {
    limits.requests().check(request.client());
    request.requireJsonType();
    ObjectNode body = request.json(LIMIT);
    Envelope envelope = Envelope.parse(body);
    TeePublicKey giver = envelope.sender();
    String name = custody.custodian(giver).name();
    limits.requests().checkCaller(request.client(), giver);
    Envelopes.Opened opened = envelopes.open(giver, body);
    // Only the holder of that key could seal it.
    audit.isCustodian(name);
    // An earlier refusal stays unsealed: a replayed envelope was accepted the first time.
    Binding binding = ShareOffer.bindingOf(envelope);
    ShareVerdict verdict;
    try {
      ShareOffer offer = ShareOffer.parse(opened.body(), files, custody.shareKey());
      verdict = custody.give(giver, offer);
      origins.learn(offer.file().cluster().secretHash(), OriginRecord.listIn(opened.body()));
      audit(audit, offer, verdict);
    } catch (KmsException e) {
      audit.failed(e);
      return bindings.refusal(binding, giver, opened.field(), e).build();
    }
    return Response.ok(
            envelopes.seal(giver, bindings.bound(binding, verdict.toJson()), opened.field()),
            MediaType.APPLICATION_JSON_TYPE)
        .build();
  }

  private static void audit(RequestAudit audit, ShareOffer offer, ShareVerdict verdict) {
    if (verdict.result() != Result.COUNTED) {
      audit.action("custody." + offer.purpose().word());
    }
    if (verdict.result() == Result.OF_ANOTHER_SECRET) {
      audit.cameToNothing(verdict.result().word());
    }
    audit.handled();
  }
}
