package io.novakms.http.guard;

import static io.novakms.http.guard.GuardStep.BODY;
import static io.novakms.http.guard.GuardStep.ENVELOPE;
import static io.novakms.http.guard.GuardStep.GATE;
import static io.novakms.http.guard.GuardStep.PROOF;
import static io.novakms.http.guard.GuardStep.RATE_LIMIT;
import static io.novakms.http.guard.GuardStep.REGISTRY;

import io.novakms.audit.Actor;
import io.novakms.audit.AuditLog;
import io.novakms.auth.CallerAuthentication;
import io.novakms.auth.CallerKind;
import io.novakms.auth.Channels;
import io.novakms.auth.NonceStore;
import io.novakms.auth.Proof;
import io.novakms.auth.ResponseSigner;
import io.novakms.auth.ResponseSigner.ProvenIdentity;
import io.novakms.http.message.Errors;
import io.novakms.metrics.AppLoads;
import io.novakms.metrics.NodeMetrics;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.node.Gate;
import io.novakms.node.GatePermit;
import io.novakms.peer.Peer;
import io.novakms.registry.AppCaller;
import io.novakms.tee.Envelopes;
import io.novakms.tee.TeeCaller;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.Response.ResponseBuilder;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/**
 * Admits requests of apps and peers. A route's handler runs only for a caller that is proven and
 * registered, with a body that the caller's own key sealed, while the gate is open; its answer is
 * sealed for the caller, signed unless it is in a channel, and brings a nonce for the next request.
 * {@link #answer} and {@link #answerSealed} list the steps in their order.
 */
@Dependent
public class RequestGuard {
  /** The header with a nonce for the caller's next request (protocol, section 5). */
  public static final String NEXT_NONCE = "X-KMS-Next-Nonce";

  private final Gate gate;
  private final CallerPolicies callers;
  private final GuardParts parts;
  private final AppLoads loads;

  /** A caller that has proven its wallet at an open gate, and that the registry knows. */
  private record Known<C>(
      CallerPolicy<C> policy,
      GatePermit permit,
      Proof proof,
      C caller,
      TeePublicKey key,
      Optional<AppId> app) {
    /** Returns the app, whose instances share their limits, or else the member's wallet. */
    Object owner() {
      return app.isPresent() ? app.get() : proof.wallet();
    }
  }

  /** The guard of this node. */
  @Inject
  public RequestGuard(
      Gate gate,
      CallerPolicies callers,
      CallerAuthentication authentication,
      Envelopes envelopes,
      Bindings bindings,
      Channels channels,
      ResponseSigner signer,
      NonceStore nonces,
      AuditLog log,
      NodeMetrics metrics) {
    this.gate = gate;
    this.callers = callers;
    this.parts =
        new GuardParts(authentication, envelopes, bindings, channels, signer, nonces, log, metrics);
    this.loads = metrics.appLoads();
  }

  /** Proves to anyone who this node is; see {@link ResponseSigner#identity}. */
  public ProvenIdentity identity(String nonce) {
    return parts.signer().identity(nonce);
  }

  /** Proves to a member that this node has left; see {@link ResponseSigner#removal}. */
  public ProvenIdentity removal(String nonce, long block) {
    return parts.signer().removal(nonce, block);
  }

  /** Proves to anyone what this node runs; see {@link ResponseSigner#attestation}. */
  public Optional<ResponseSigner.AttestedKey> attestation(byte[] nonce) {
    return parts.signer().attestation(nonce);
  }

  /**
   * What a route does for an authenticated caller.
   *
   * @param <C> what the registry knows of the caller
   */
  @FunctionalInterface
  public interface Handler<C> {
    /**
     * The answer, in plain.
     *
     * @throws KmsException where the request is refused
     */
    JsonNode answer(AuthenticatedRequest<C> request);
  }

  /**
   * Answers a request of an app whose body is an envelope, or is sealed in a channel.
   *
   * @param request as the server received it
   * @param action the name of the audit event
   * @param handler the route
   * @throws KmsException where the request is refused before the registry knows the caller
   */
  public Response answerApp(HttpServletRequest request, String action, Handler<AppCaller> handler) {
    return audited(callers.apps(), request, action, AcceptedForms.ENVELOPE_OR_CHANNEL, handler);
  }

  /** As {@link #answerApp}, for a route that exists only in channels. */
  public Response answerAppInChannel(
      HttpServletRequest request, String action, Handler<AppCaller> handler) {
    return audited(callers.apps(), request, action, AcceptedForms.CHANNEL, handler);
  }

  /** Answers an app's request to open a channel. */
  public Response openChannel(HttpServletRequest request) {
    return audited(
        callers.apps(),
        request,
        ChannelOpening.ACTION,
        AcceptedForms.OPENING,
        new ChannelOpening(parts.channels()));
  }

  /** As {@link #answerApp}, of a request whose body, if it has one, is not read. */
  public Response answerAppWithoutBody(
      HttpServletRequest request, String action, Handler<AppCaller> handler) {
    return audited(callers.apps(), request, action, AcceptedForms.WITHOUT_BODY, handler);
  }

  /** As {@link #answerApp}, of a request of a peer. */
  public Response answerPeer(HttpServletRequest request, String action, Handler<Peer> handler) {
    return audited(callers.peers(), request, action, AcceptedForms.ENVELOPE, handler);
  }

  private <C> Response audited(
      CallerPolicy<C> policy,
      HttpServletRequest received,
      String action,
      AcceptedForms accepted,
      Handler<C> handler) {
    CallerKind kind = policy.kind();
    GuardSteps steps = new GuardSteps(parts, kind, accepted, received, Actor.Kind.of(kind), action);
    return steps.audit().of(() -> metered(policy, steps, accepted, handler));
  }

  /** Answers, and counts the response as load of the caller's app, unless it opens a channel. */
  private <C> Response metered(
      CallerPolicy<C> policy, GuardSteps steps, AcceptedForms accepted, Handler<C> handler) {
    try {
      Response response = answer(policy, steps, handler);
      if (accepted != AcceptedForms.OPENING || response.getStatus() != HttpServletResponse.SC_OK) {
        steps.audit().app().ifPresent(app -> loads.record(app, response.getStatus()));
      }
      return response;
    } catch (KmsException e) {
      steps.audit().app().ifPresent(app -> loads.record(app, Errors.answer(e).getStatus()));
      throw e;
    }
  }

  /** Runs all steps. A refusal outside {@link #answerSealed} is thrown, and is not sealed. */
  private <C> Response answer(CallerPolicy<C> policy, GuardSteps steps, Handler<C> handler) {
    InboundRequest request = steps.request();
    try (GatePermit permit = steps.get(GATE, () -> policy.enter().apply(gate))) {
      steps.requireJsonType();
      steps.check(RATE_LIMIT, () -> policy.rates().received(request));
      Proof proof = steps.get(PROOF, () -> authenticate(policy.kind(), steps));
      steps.check(RATE_LIMIT, () -> policy.rates().proven(request, proof.wallet()));
      Known<C> known = steps.get(REGISTRY, () -> lookUp(policy, permit, steps, proof));
      steps.audit().known(known.app());
      Form form =
          steps.get(PROOF, () -> steps.chooseForm(proof, known.app(), Optional.of(known.key())));
      return TeeCaller.as(known.owner(), () -> answerSigned(known, steps, form, handler));
    }
  }

  private <C> Response answerSigned(
      Known<C> known, GuardSteps steps, Form form, Handler<C> handler) {
    // The signature covers only that of the request, so the TEE makes it meanwhile.
    Consumer<ResponseBuilder> signature = form.beginSignature();
    ResponseBuilder response = answerSealed(known, steps, form, handler);
    known.policy().rates().answered(steps.request(), known.proof().wallet(), known.caller());
    steps.request().memory().coverAnswer();
    signature.accept(response);
    return steps.withNextNonce(response, known.proof());
  }

  /** Runs the steps whose refusals and faults are sealed for the caller. */
  private <C> ResponseBuilder answerSealed(
      Known<C> known, GuardSteps steps, Form form, Handler<C> handler) {
    CallerPolicy<C> policy = known.policy();
    SealedBody sealed;
    try {
      steps.check(RATE_LIMIT, () -> form.countRate(policy.rates(), known.caller()));
      steps.check(BODY, () -> policy.share().accept(known.caller(), steps.request().memory()));
      sealed = steps.get(BODY, () -> form.read(known.key(), policy.bodyLimit()));
    } catch (RuntimeException e) {
      steps.request().memory().ofRefused(known.owner());
      return steps.sealFailure(form, SealedBody.unread(known.key()), e);
    }

    // From here on, a response gives its ciphertext the same name as the request did.
    try {
      JsonNode body = steps.get(ENVELOPE, () -> form.open(sealed, policy.bodyLimit()));
      known.app().ifPresent(app -> steps.request().size().addRequest(body));
      JsonNode result = handle(known, steps, sealed, body, handler);
      known.app().ifPresent(app -> steps.request().size().addResponse(result));
      steps.audit().handled();
      ResponseBuilder response = steps.sealSuccess(form, sealed, body, result);
      steps.audit().requireWritten();
      return response;
    } catch (RuntimeException e) {
      return steps.sealFailure(form, sealed, e);
    }
  }

  private Proof authenticate(CallerKind kind, GuardSteps steps) {
    return steps.authenticate(header -> parts.authentication().authenticate(kind, header));
  }

  private static <C> Known<C> lookUp(
      CallerPolicy<C> policy, GatePermit permit, GuardSteps steps, Proof proof) {
    C caller = registered(policy, permit, steps, proof);
    return new Known<>(
        policy, permit, proof, caller, policy.key().apply(caller), policy.app().apply(caller));
  }

  /** Returns what the registry knows of the caller, and counts a refusal against its rate. */
  private static <C> C registered(
      CallerPolicy<C> policy, GatePermit permit, GuardSteps steps, Proof proof) {
    InboundRequest request = steps.request();
    try {
      return policy.registered().find(permit, proof, steps.audit());
    } catch (KmsException e) {
      if (e.kind() == KmsException.Kind.UNAUTHORIZED || e.kind() == KmsException.Kind.FORBIDDEN) {
        policy.rates().unregistered(request, proof.wallet());
      } else {
        policy.rates().unanswered(request);
      }
      throw e;
    }
  }

  private <C> JsonNode handle(
      Known<C> known, GuardSteps steps, SealedBody sealed, JsonNode body, Handler<C> handler) {
    InboundRequest request = steps.request();
    Wallet wallet = known.proof().wallet();
    if (known.policy().kind() == CallerKind.APP) {
      // Replication goes on without the audit log, since most of it causes no events.
      steps.audit().requireWritable();
    }
    AuthenticatedRequest<C> authenticated =
        new AuthenticatedRequest<>(
            known.caller(),
            known.proof(),
            known.permit(),
            request,
            sealed.json(),
            body,
            steps.audit(),
            cost -> known.policy().rates().weighed(request, wallet, known.caller(), cost));
    JsonNode result = handler.answer(authenticated);
    authenticated.requireAllowed();
    return result;
  }
}
