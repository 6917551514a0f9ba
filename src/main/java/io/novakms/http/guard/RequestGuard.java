package io.novakms.http.guard;

import static io.novakms.http.guard.GuardStep.BODY;
import static io.novakms.http.guard.GuardStep.ENVELOPE;
import static io.novakms.http.guard.GuardStep.GATE;
import static io.novakms.http.guard.GuardStep.PROOF;
import static io.novakms.http.guard.GuardStep.RATE_LIMIT;
import static io.novakms.http.guard.GuardStep.REGISTRY;

import io.novakms.audit.Actor;
import io.novakms.auth.CallerKind;
import io.novakms.auth.Proof;
import io.novakms.auth.RateLimits;
import io.novakms.http.exchange.Deferral;
import io.novakms.http.guard.CallerPolicies.Known;
import io.novakms.http.message.Errors;
import io.novakms.metrics.AppLoads;
import io.novakms.model.KmsException;
import io.novakms.node.Gate;
import io.novakms.node.GatePermit;
import io.novakms.tee.TeeCaller;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.Response.ResponseBuilder;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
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

  /** Returns the plaintext of the response to an admitted request. */
  private interface Route extends BiFunction<Known, AuthenticatedRequest, JsonNode> {}

  /** The guard of this node. */
  @Inject
  public RequestGuard(Gate gate, CallerPolicies callers, GuardParts parts) {
    this.gate = gate;
    this.callers = callers;
    this.parts = parts;
  }

  /** What a route does for a caller that acts for an app. */
  @FunctionalInterface
  public interface Handler {
    /**
     * The answer, in plain.
     *
     * @throws KmsException where the request is refused
     */
    JsonNode answer(AppRequest request);
  }

  /**
   * Answers a request of an app whose body is an envelope, or is sealed in a channel.
   *
   * @param request as the server received it
   * @param action the name of the audit event
   * @param handler the route
   * @throws KmsException where the request is refused before the registry knows the caller
   */
  public Response answerApp(HttpServletRequest request, String action, Handler handler) {
    return audited(request, action, AcceptedForms.ENVELOPE_OR_CHANNEL, handler);
  }

  /** As {@link #answerApp}, for a route that may wait; see {@link Deferral}. */
  public Response deferApp(HttpServletRequest request, String action, Handler handler) {
    return Deferral.defer(request, copy -> answerApp(copy, action, handler));
  }

  /** As {@link #answerApp}, for a route that exists only in channels. */
  public Response answerAppInChannel(HttpServletRequest request, String action, Handler handler) {
    return audited(request, action, AcceptedForms.CHANNEL, handler);
  }

  /** Answers an app's request to open a channel. */
  public Response openChannel(HttpServletRequest request) {
    Handler opening = new ChannelOpening(parts.channels());
    return audited(request, ChannelOpening.ACTION, AcceptedForms.OPENING, opening);
  }

  /** As {@link #answerApp}, of a request whose body, if it has one, is not read. */
  public Response answerAppWithoutBody(HttpServletRequest request, String action, Handler handler) {
    return audited(request, action, AcceptedForms.WITHOUT_BODY, handler);
  }

  /** As {@link #answerApp}, of a request of a peer. */
  public Response answerPeer(
      HttpServletRequest request, String action, Function<AuthenticatedRequest, JsonNode> handler) {
    GuardSteps steps =
        new GuardSteps(parts, Actor.Kind.PEER, AcceptedForms.ENVELOPE, request, action);
    // Replication goes on without the audit log, since most of it causes no events.
    return steps.audit().of(() -> answer(steps, (_, admitted) -> handler.apply(admitted)));
  }

  private Response audited(
      HttpServletRequest request, String action, AcceptedForms accepted, Handler handler) {
    GuardSteps steps = new GuardSteps(parts, Actor.Kind.APP, accepted, request, action);
    Route route =
        (known, admitted) -> {
          CallerRates rates = known.rates().orElseThrow();
          return new AppRequest(admitted, rates.caller(), rates::weighed).answerWith(handler);
        };
    return steps.audit().of(() -> metered(steps, accepted, route));
  }

  /** Answers, and counts the response as load of the caller's app, unless it opens a channel. */
  private Response metered(GuardSteps steps, AcceptedForms accepted, Route route) {
    AppLoads loads = parts.metrics().appLoads();
    try {
      Response response = answer(steps, route);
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
  private Response answer(GuardSteps steps, Route route) {
    InboundRequest request = steps.request();
    CallerKind kind = steps.kind();
    RateLimits limits = callers.limits();
    try (GatePermit permit = steps.get(GATE, () -> callers.enter(kind, gate))) {
      steps.requireJsonType();
      if (kind == CallerKind.APP) {
        steps.check(RATE_LIMIT, () -> limits.requests().check(request.client()));
      }
      Proof proof = steps.get(PROOF, () -> steps.authenticate(Optional.empty()));
      if (kind == CallerKind.APP) {
        steps.check(RATE_LIMIT, () -> limits.checkInstance(request.client(), proof.wallet()));
      }
      Known known = steps.get(REGISTRY, () -> callers.lookUp(permit, proof, steps));
      steps.audit().known(known.app());
      Form form =
          steps.get(PROOF, () -> steps.chooseForm(proof, known.app(), Optional.of(known.key())));
      return TeeCaller.as(known.owner(), () -> answerSigned(known, steps, form, route));
    }
  }

  private Response answerSigned(Known known, GuardSteps steps, Form form, Route route) {
    // The signature covers only that of the request, so the TEE makes it meanwhile.
    Consumer<ResponseBuilder> signature = form.beginSignature();
    ResponseBuilder response = answerSealed(known, steps, form, route);
    known.rates().ifPresent(CallerRates::answered);
    steps.request().memory().coverAnswer();
    signature.accept(response);
    return steps.withNextNonce(response, form.proof);
  }

  /** Runs the steps whose refusals and faults are sealed for the caller. */
  private ResponseBuilder answerSealed(Known known, GuardSteps steps, Form form, Route route) {
    BodyLimit limit = callers.bodyLimit(steps.kind());
    SealedBody sealed;
    try {
      steps.check(
          RATE_LIMIT, () -> known.rates().ifPresent(own -> own.registered(form.opensChannel())));
      steps.check(BODY, () -> known.enterShare(steps.request().memory()));
      sealed = steps.get(BODY, () -> form.read(known.key(), limit));
    } catch (RuntimeException e) {
      steps.request().memory().ofRefused(known.owner());
      return steps.sealFailure(form, SealedBody.unread(known.key()), e);
    }

    // From here on, a response gives its ciphertext the same name as the request did.
    try {
      JsonNode body = steps.get(ENVELOPE, () -> form.open(sealed, limit));
      known.app().ifPresent(app -> steps.request().size().addRequest(body));
      JsonNode result =
          route.apply(
              known,
              new AuthenticatedRequest(form, known.permit(), sealed.json(), body, steps.audit()));
      known.app().ifPresent(app -> steps.request().size().addResponse(result));
      steps.audit().handled();
      ResponseBuilder response = steps.sealSuccess(form, sealed, body, result);
      steps.audit().requireWritten();
      return response;
    } catch (RuntimeException e) {
      return steps.sealFailure(form, sealed, e);
    }
  }
}
