package io.novakms.http.guard;

import io.novakms.audit.Actor;
import io.novakms.auth.Binding;
import io.novakms.auth.CallerKind;
import io.novakms.auth.ChannelRoute;
import io.novakms.auth.Proof;
import io.novakms.auth.ProofOfPossession;
import io.novakms.http.message.Errors;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.Response.ResponseBuilder;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The steps that {@link RequestGuard} and {@link PersonGuard} share, for one request. Each guard
 * calls them in its own order. Not thread-safe.
 */
final class GuardSteps {
  private final GuardParts parts;
  private final CallerKind kind;
  private final AcceptedForms accepted;
  private final InboundRequest request;
  private final RequestAudit audit;

  /**
   * Begins a request and its audit event.
   *
   * @param actor the caller's role in the event
   * @param action the name of the event
   */
  GuardSteps(
      GuardParts parts,
      Actor.Kind actor,
      AcceptedForms accepted,
      HttpServletRequest received,
      String action) {
    this.parts = parts;
    this.kind =
        switch (actor) {
          case APP -> CallerKind.APP;
          case PEER -> CallerKind.PEER;
          default -> CallerKind.PERSON;
        };
    this.accepted = accepted;
    this.request = new InboundRequest(received);
    this.audit = new RequestAudit(parts.log(), actor, request, action);
  }

  CallerKind kind() {
    return kind;
  }

  InboundRequest request() {
    return request;
  }

  RequestAudit audit() {
    return audit;
  }

  /** Returns the result of {@code work}, and counts its refusal as one of {@code step}. */
  <T> T get(GuardStep step, Supplier<T> work) {
    try {
      return work.get();
    } catch (KmsException e) {
      step.refusal(e).ifPresent(refusal -> parts.metrics().refusals().count(kind, refusal));
      throw e;
    }
  }

  /** Runs {@code check}, and counts its refusal as one of {@code step}. */
  void check(GuardStep step, Runnable check) {
    get(
        step,
        () -> {
          check.run();
          return null;
        });
  }

  /** Rejects a body that is declared as something other than JSON, if the route reads one. */
  void requireJsonType() {
    if (accepted != AcceptedForms.WITHOUT_BODY) {
      request.requireJsonType();
    }
  }

  /**
   * Verifies the caller's proof, which uses up its nonce, and notes the wallet in the audit event.
   *
   * @param signedBody the body of a person, whose signature covers it also outside a channel
   */
  Proof authenticate(Optional<byte[]> signedBody) {
    UnaryOperator<String> header = name -> request.header(name).orElse(null);
    Optional<ChannelRoute> route = accepted.channelRoute(request);
    String suffix =
        route.isEmpty() && signedBody.isPresent()
            ? ProofOfPossession.coveredRequest(request.path(), signedBody.get())
            : "";
    Proof proof = parts.authentication().authenticate(kind, header, route, suffix);
    audit.proven(proof.wallet());
    return proof;
  }

  /**
   * Returns the form that {@code proof} covers, and notes an app that uses no channel.
   *
   * @param registered the registered key of an app or a peer; empty for a person
   * @throws KmsException UNAUTHORIZED if a ticket is not one of this process for this caller
   */
  Form chooseForm(Proof proof, Optional<AppId> app, Optional<TeePublicKey> registered) {
    if (proof.channelRoute().isPresent()) {
      return proof.channelRoute().get().ticket().isPresent()
          ? InChannel.resume(parts.channels(), request, proof, registered)
          : new InEnvelope(parts, request, proof);
    }
    app.ifPresent(id -> parts.metrics().envelopeCallers().record(id, proof.wallet()));
    return accepted == AcceptedForms.WITHOUT_BODY
        ? new InEnvelope.WithoutBody(parts, request, proof)
        : new InEnvelope(parts, request, proof);
  }

  /** Binds the handler's {@code result} to the request with {@code body}, and seals it. */
  ResponseBuilder sealSuccess(Form form, SealedBody sealed, JsonNode body, JsonNode result) {
    // The response to a peer is bound only if its request was, since legacy nodes don't know that.
    if (kind != CallerKind.PEER || body.has(Binding.FIELD)) {
      parts.bindings().bound(form.binding, (ObjectNode) result);
    }
    return Response.ok(form.sealSuccess(sealed, body, result), MediaType.APPLICATION_JSON_TYPE);
  }

  /** Notes a refusal or a fault in the audit event, and returns its sealed response. */
  ResponseBuilder sealFailure(Form form, SealedBody sealed, RuntimeException failure) {
    audit.failed(failure);
    // A person's sealed refusal says no more than the plain one: it has no values of a policy.
    ObjectNode twin =
        kind == CallerKind.PERSON ? Errors.body(failure) : Errors.bodyInEnvelope(failure);
    return parts.bindings().refusal(form.binding, form.sealer(sealed), failure, twin);
  }

  /** Completes {@code response} with a nonce for the caller's next request. */
  Response withNextNonce(ResponseBuilder response, Proof proof) {
    return response.header(RequestGuard.NEXT_NONCE, parts.nonces().issueNext(proof)).build();
  }
}
