package io.novakms.http.guard;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.audit.Actor;
import io.novakms.audit.AuditLog;
import io.novakms.auth.Binding;
import io.novakms.auth.CallerAuthentication;
import io.novakms.auth.CallerKind;
import io.novakms.auth.Channels;
import io.novakms.auth.NonceStore;
import io.novakms.auth.Proof;
import io.novakms.auth.ResponseSigner;
import io.novakms.auth.ResponseSigner.ProvenIdentity;
import io.novakms.http.message.Errors;
import io.novakms.metrics.AppLoads;
import io.novakms.metrics.EnvelopeCallers;
import io.novakms.metrics.NodeMetrics;
import io.novakms.metrics.RefusalMeters;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.node.Gate;
import io.novakms.node.GatePermit;
import io.novakms.peer.Peer;
import io.novakms.registry.AppCaller;
import io.novakms.tee.Envelope;
import io.novakms.tee.Envelopes;
import io.novakms.tee.PackedBodies;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.Response.ResponseBuilder;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Admits requests of apps and peers. A route's handler runs only for a caller that is proven and
 * registered, with a body that the caller's own key sealed, while the gate is open; its answer is
 * sealed for the caller, signed unless it is in a channel, and brings a nonce for the next request.
 * {@link #answer} has the steps in their order.
 */
@Dependent
public class RequestGuard {
  /** The header with a nonce for the caller's next request (protocol, section 5). */
  public static final String NEXT_NONCE = "X-KMS-Next-Nonce";

  private static final JsonNode NONE = MissingNode.getInstance();

  private final Gate gate;
  private final CallerPolicies callers;
  private final CallerAuthentication authentication;
  private final Envelopes envelopes;
  private final Bindings bindings;
  private final Channels channels;
  private final ResponseSigner signer;
  private final NonceStore nonces;
  private final AuditLog log;
  private final RefusalMeters refusals;
  private final AppLoads loads;
  private final EnvelopeCallers envelopeCallers;
  private final WaitingCalls waiting;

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
      NodeMetrics metrics,
      WaitingCalls waiting) {
    this.waiting = waiting;
    this.gate = gate;
    this.callers = callers;
    this.authentication = authentication;
    this.envelopes = envelopes;
    this.bindings = bindings;
    this.channels = channels;
    this.signer = signer;
    this.nonces = nonces;
    this.log = log;
    this.refusals = metrics.refusals();
    this.loads = metrics.appLoads();
    this.envelopeCallers = metrics.envelopeCallers();
  }

  /** Proves to anyone who this node is; see {@link ResponseSigner#identity}. */
  public ProvenIdentity identity(String nonce) {
    return signer.identity(nonce);
  }

  /** Proves to a member that this node has left; see {@link ResponseSigner#removal}. */
  public ProvenIdentity removal(String nonce, long block) {
    return signer.removal(nonce, block);
  }

  /** Proves to anyone what this node runs; see {@link ResponseSigner#attestation}. */
  public Optional<ResponseSigner.AttestedKey> attestation(byte[] nonce) {
    return signer.attestation(nonce);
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
    return audited(callers.apps(), request, action, Form.ENVELOPE_OR_CHANNEL, handler);
  }

  /** As {@link #answerApp}, for a route that exists only in channels. */
  public Response answerAppInChannel(
      HttpServletRequest request, String action, Handler<AppCaller> handler) {
    return audited(callers.apps(), request, action, Form.CHANNEL, handler);
  }

  /** Answers an app's request to open a channel. */
  public Response openChannel(HttpServletRequest request) {
    return audited(
        callers.apps(), request, ChannelOpening.ACTION, Form.OPENING, new ChannelOpening(channels));
  }

  /** As {@link #answerApp}, of a request whose body, if it has one, is not read. */
  public Response answerAppWithoutBody(
      HttpServletRequest request, String action, Handler<AppCaller> handler) {
    return audited(callers.apps(), request, action, Form.WITHOUT_BODY, handler);
  }

  /** As {@link #answerApp}, of a request of a peer. */
  public Response answerPeer(HttpServletRequest request, String action, Handler<Peer> handler) {
    return audited(callers.peers(), request, action, Form.ENVELOPE, handler);
  }

  private <C> Response audited(
      CallerPolicy<C> policy,
      HttpServletRequest received,
      String action,
      Form form,
      Handler<C> handler) {
    InboundRequest request = new InboundRequest(received);
    RequestAudit audit = new RequestAudit(log, Actor.Kind.of(policy.kind()), request, action);
    return audit.of(() -> answer(policy, request, audit, form, handler));
  }

  private <C> Response answer(
      CallerPolicy<C> policy,
      InboundRequest request,
      RequestAudit audit,
      Form form,
      Handler<C> handler) {
    GuardStep step = GuardStep.GATE;
    boolean hasBody = form != Form.WITHOUT_BODY;
    Optional<AppId> app = Optional.empty();
    try (GatePermit permit = policy.enter().apply(gate)) {
      if (hasBody) {
        request.requireJsonType();
      }

      step = GuardStep.RATE_LIMIT;
      policy.rates().received(request);

      step = GuardStep.PROOF;
      Proof proof = authenticate(policy.kind(), form, request);
      audit.proven(proof.wallet());

      step = GuardStep.RATE_LIMIT;
      policy.rates().proven(request, proof.wallet());

      step = GuardStep.REGISTRY;
      C caller = registered(policy, permit, request, proof.wallet());
      TeePublicKey key = policy.key().apply(caller);
      app = policy.app().apply(caller);
      audit.known(app);
      step = GuardStep.PROOF;
      Optional<InChannel> channel = InChannel.of(channels, proof, Optional.of(key));
      if (proof.channelRoute().isEmpty()) {
        app.ifPresent(envelopeCallers::record);
      }

      // From here on every answer is sealed, that of an error, too. Outside a channel it is also
      // signed. The signature covers the request's alone, so the TEE makes it meanwhile.
      step = GuardStep.ANSWER;
      Optional<Supplier<String>> signature =
          channel.isPresent() ? Optional.empty() : Optional.of(signer.begin(proof));
      Binding binding = request.binding(proof);
      Sealer sealer =
          channel.isPresent() ? channel.get() : bindings.envelopeFor(key, Envelope.FIELD);
      ResponseBuilder answer;
      step = GuardStep.RATE_LIMIT;
      try {
        if (form == Form.OPENING) {
          policy.rates().opening(request, proof.wallet());
        } else {
          policy.rates().registered(request, proof.wallet(), caller);
        }

        step = GuardStep.BODY;
        policy.share().accept(caller, request.memory());
        JsonNode envelope = hasBody ? request.json(policy.bodyLimit(), proof) : NONE;
        step = GuardStep.ENVELOPE;
        JsonNode body;
        if (channel.isPresent()) {
          body = channel.get().open(envelope, policy.bodyLimit());
        } else {
          sealer = bindings.envelopeFor(key, Envelope.field(envelope));
          body = hasBody ? open(policy.kind(), key, envelope, binding, proof) : NONE;
        }

        step = GuardStep.HANDLER;
        if (policy.kind() == CallerKind.APP) {
          // Replication goes on without the audit log, since most of it causes no events.
          audit.requireWritable();
        }
        IntConsumer cost =
            requests -> policy.rates().weighed(request, proof.wallet(), caller, requests);
        JsonNode plain;
        try (WaitingCalls.Place place = place(app, proof.wallet(), request)) {
          plain =
              handler.answer(
                  new AuthenticatedRequest<>(
                      caller, proof, permit, request, envelope, body, audit, cost, place));
        }
        audit.handled();

        step = GuardStep.ANSWER;
        JsonNode bound = bindings.bound(policy.kind(), binding, body, plain);
        ObjectNode sealed =
            policy.kind() == CallerKind.PEER
                ? sealForPeer(request, key, Envelope.field(envelope), body, bound)
                : sealer.seal(HttpServletResponse.SC_OK, bound);
        audit.requireWritten();
        answer = Response.ok(sealed, MediaType.APPLICATION_JSON_TYPE);
      } catch (KmsException e) {
        count(policy.kind(), step, e);
        audit.refused(e);
        answer = bindings.refusal(binding, sealer, e);
      } catch (RuntimeException e) {
        audit.failed();
        answer = bindings.refusal(binding, sealer, Errors.fault(e));
      }

      step = GuardStep.ANSWER;
      request.memory().coverAnswer();
      if (signature.isPresent()) {
        answer.header(policy.kind().responseHeader(), signature.get().get());
      }
      Response response = answer.header(NEXT_NONCE, nonces.issueNext(proof)).build();
      if (form != Form.OPENING || response.getStatus() != HttpServletResponse.SC_OK) {
        app.ifPresent(id -> loads.record(id, response.getStatus()));
      }
      return response;
    } catch (KmsException e) {
      count(policy.kind(), step, e);
      app.ifPresent(id -> loads.record(id, Errors.answer(e).getStatus()));
      throw e;
    }
  }

  private WaitingCalls.Place place(Optional<AppId> app, Wallet caller, InboundRequest request) {
    return app.isPresent() ? waiting.ofApp(app.get(), request.memory()) : waiting.ofMember(caller);
  }

  private Proof authenticate(CallerKind kind, Form form, InboundRequest request) {
    UnaryOperator<String> header = name -> request.header(name).orElse(null);
    return form.channelRoute(request)
        .map(route -> authentication.authenticate(kind, header, route))
        .orElseGet(() -> authentication.authenticate(kind, header));
  }

  /** Returns the plaintext of {@code envelope}, which must be bound to no other request. */
  private JsonNode open(
      CallerKind kind, TeePublicKey key, JsonNode envelope, Binding binding, Proof proof) {
    JsonNode body =
        (kind == CallerKind.PEER
                ? envelopes.openPacked(key, envelope)
                : envelopes.open(key, envelope))
            .body();
    if (proof.channelRoute().isPresent()) {
      bindings.checkSigned(binding, body, proof);
    } else {
      bindings.check(binding, body);
    }
    return body;
  }

  private ObjectNode sealForPeer(
      InboundRequest request, TeePublicKey key, String field, JsonNode body, JsonNode response) {
    ObjectNode sealed =
        body.path(PackedBodies.ACCEPTED).booleanValue()
            ? envelopes.sealPacked(key, response, field)
            : envelopes.seal(key, response, field);
    // Handlers of apps have reserved this before they changed anything.
    request
        .memory()
        .addAnswer(
            (long) sealed.path(field).asText().length()
                + sealed.path(PackedBodies.PACKED).asText().length());
    return sealed;
  }

  /** Returns what the registry knows of {@code wallet}, and counts a refusal against its rate. */
  private static <C> C registered(
      CallerPolicy<C> policy, GatePermit permit, InboundRequest request, Wallet wallet) {
    try {
      return policy.registered().apply(permit, wallet);
    } catch (KmsException e) {
      if (e.kind() == KmsException.Kind.UNAUTHORIZED || e.kind() == KmsException.Kind.FORBIDDEN) {
        policy.rates().unregistered(request, wallet);
      } else {
        policy.rates().unanswered(request);
      }
      throw e;
    }
  }

  private void count(CallerKind kind, GuardStep step, KmsException error) {
    step.refusal(error).ifPresent(refusal -> refusals.count(kind, refusal));
  }
}
