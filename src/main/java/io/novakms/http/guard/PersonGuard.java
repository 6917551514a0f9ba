package io.novakms.http.guard;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.audit.Actor;
import io.novakms.audit.AuditLog;
import io.novakms.auth.Binding;
import io.novakms.auth.CallerAuthentication;
import io.novakms.auth.CallerKind;
import io.novakms.auth.Channels;
import io.novakms.auth.NonceStore;
import io.novakms.auth.NotAdminException;
import io.novakms.auth.Proof;
import io.novakms.auth.RateLimits;
import io.novakms.auth.ResponseSigner;
import io.novakms.config.KmsConfig;
import io.novakms.config.LiveSettings;
import io.novakms.http.message.Errors;
import io.novakms.metrics.EnvelopeCallers;
import io.novakms.metrics.NodeMetrics;
import io.novakms.metrics.RefusalMeters;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.node.Gate;
import io.novakms.node.GatePermit;
import io.novakms.registry.AppCaller;
import io.novakms.secret.VerifiedSecret;
import io.novakms.tee.Envelope;
import io.novakms.tee.Envelopes;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.Response.ResponseBuilder;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Admits requests that a person signed with a wallet: an app's admin, or an operator.
 *
 * <p>A person has no registered envelope key. Two checks tie the envelope to the wallet instead:
 * the signature covers the path and the body, and the plaintext names the signer. Without the
 * second, the party that terminates TLS could sign another person's envelope for an app of its own
 * and read the secret there. The TEE opens nothing before the signer's permission is known.
 */
@Dependent
public class PersonGuard {
  private static final CallerKind KIND = CallerKind.PERSON;

  private final Gate gate;
  private final CallerAuthentication authentication;
  private final RateLimits limits;
  private final Envelopes envelopes;
  private final Bindings bindings;
  private final Channels channels;
  private final EnvelopeCallers envelopeCallers;
  private final ResponseSigner signer;
  private final NonceStore nonces;
  private final AuditLog log;
  private final RefusalMeters refusals;
  private final BodyLimit bodyLimit;
  private final LiveSettings settings;
  private final WaitingCalls waiting;

  /**
   * An operator's request that has passed every check.
   *
   * @param body the plaintext
   * @param audit the request's audit event
   */
  public record OperatorRequest(JsonNode body, RequestAudit audit) {
    @Override
    public String toString() {
      return "OperatorRequest[body hidden]";
    }
  }

  /**
   * A request whose signer has permission. Its body is not yet opened.
   *
   * @param key the key that sealed the envelope, or that opened the channel
   */
  private record Permitted(
      InboundRequest request,
      RequestAudit audit,
      Proof proof,
      JsonNode envelope,
      TeePublicKey key,
      Optional<InChannel> channel) {}

  /** The refusal of a wallet that is not an admin, with this node's signature of that fact. */
  private static final class SignedRefusal extends KmsException {
    private static final long serialVersionUID = 1L;

    private final String signature;

    SignedRefusal(NotAdminException refusal, String signature) {
      super(refusal.kind(), refusal.getMessage(), refusal);
      this.signature = signature;
    }
  }

  /** Creates the guard of this node. */
  @Inject
  public PersonGuard(
      Gate gate,
      CallerAuthentication authentication,
      RateLimits limits,
      Envelopes envelopes,
      Bindings bindings,
      Channels channels,
      ResponseSigner signer,
      NonceStore nonces,
      AuditLog log,
      NodeMetrics metrics,
      LiveSettings settings,
      WaitingCalls waiting) {
    this.waiting = waiting;
    this.gate = gate;
    this.authentication = authentication;
    this.limits = limits;
    this.envelopes = envelopes;
    this.bindings = bindings;
    this.channels = channels;
    this.envelopeCallers = metrics.envelopeCallers();
    this.signer = signer;
    this.nonces = nonces;
    this.log = log;
    this.refusals = metrics.refusals();
    this.bodyLimit = BodyLimit.ofApps(settings.current());
    this.settings = settings;
  }

  /**
   * Answers a wallet in {@code KMS_OPERATORS}, whether the gate is open or closed.
   *
   * @param admitsBackupOperators whether a wallet in {@code KMS_BACKUP_OPERATORS} is answered, too
   */
  public Response answerOperator(
      HttpServletRequest received,
      String action,
      boolean admitsBackupOperators,
      Function<OperatorRequest, JsonNode> handler) {
    InboundRequest request = new InboundRequest(received);
    RequestAudit audit = new RequestAudit(log, Actor.Kind.OPERATOR, request, action);
    return audit.of(
        () ->
            answer(
                permit(
                    request,
                    audit,
                    Form.ENVELOPE,
                    Optional.empty(),
                    proof -> requireOperator(proof.wallet(), admitsBackupOperators)),
                (permitted, body) -> handler.apply(new OperatorRequest(body, audit))));
  }

  /**
   * Answers an admin of {@code app} while the gate is open.
   *
   * @param requireAdmin throws a {@link KmsException} unless the wallet is known to be an admin
   * @param handler sees the admin as a caller of the app, and must limit what the admin can reach
   */
  public Response answerAppAdmin(
      HttpServletRequest received,
      String action,
      AppId app,
      BiConsumer<VerifiedSecret, Wallet> requireAdmin,
      RequestGuard.Handler<AppCaller> handler) {
    return answerAppAdmin(received, action, Form.ENVELOPE_OR_CHANNEL, app, requireAdmin, handler);
  }

  private Response answerAppAdmin(
      HttpServletRequest received,
      String action,
      Form form,
      AppId app,
      BiConsumer<VerifiedSecret, Wallet> requireAdmin,
      RequestGuard.Handler<AppCaller> handler) {
    InboundRequest request = new InboundRequest(received);
    RequestAudit audit = new RequestAudit(log, Actor.Kind.APP_ADMIN, request, action);
    return audit.of(
        () -> {
          try (GatePermit open = enter();
              WaitingCalls.Place place = waiting.ofApp(app, request.memory())) {
            open.requireChain("requests of an app's admins");
            Consumer<Proof> permission = proof -> admit(requireAdmin, open.secret(), proof);
            return answer(
                permit(request, audit, form, Optional.of(app), permission),
                (permitted, body) -> audited(handler, asApp(permitted, body, app, open, place)));
          } catch (SignedRefusal e) {
            audit.refused(e);
            return Response.fromResponse(Errors.answer(e))
                .header(NotAdminException.HEADER, e.signature)
                .build();
          }
        });
  }

  /** Answers the request of an admin of {@code app} to open a channel. */
  public Response openChannel(
      HttpServletRequest received, AppId app, BiConsumer<VerifiedSecret, Wallet> requireAdmin) {
    return answerAppAdmin(
        received,
        ChannelOpening.ACTION,
        Form.OPENING,
        app,
        requireAdmin,
        new ChannelOpening(channels));
  }

  /**
   * Signs a refusal instead of sealing it. Callers take a sealed error as proof that a write did
   * not happen, and a front could obtain this one with an altered copy of a request that it
   * delivered.
   */
  private void admit(
      BiConsumer<VerifiedSecret, Wallet> requireAdmin, VerifiedSecret secret, Proof proof) {
    try (WaitingCalls.Place place = waiting.ofUnknownPerson()) {
      place.take();
      requireAdmin.accept(secret, proof.wallet());
    } catch (NotAdminException e) {
      throw new SignedRefusal(e, signer.notAdmin(proof));
    }
  }

  /**
   * Operators are exempt from {@code KMS_AUDIT_REQUIRED}, so that they can drain a failing node.
   */
  private static JsonNode audited(
      RequestGuard.Handler<AppCaller> handler, AuthenticatedRequest<AppCaller> request) {
    request.audit().requireWritable();
    JsonNode plain = handler.answer(request);
    request.audit().handled();
    request.audit().requireWritten();
    return plain;
  }

  private GatePermit enter() {
    try {
      return gate.enter();
    } catch (KmsException e) {
      throw counted(GuardStep.GATE, e);
    }
  }

  private void requireOperator(Wallet wallet, boolean admitsBackupOperators) {
    KmsConfig.Auth now = settings.current().auth();
    List<Wallet> operators = now.operators();
    List<Wallet> backupOperators = now.backupOperators();
    boolean isBackupOperator = backupOperators.contains(wallet);
    if (operators.contains(wallet) || isBackupOperator && admitsBackupOperators) {
      return;
    }
    if (operators.isEmpty() && backupOperators.isEmpty()) {
      throw new KmsException(
          Kind.FORBIDDEN,
          "the /admin routes are disabled on this node: set KMS_OPERATORS to enable them");
    }
    throw new KmsException(
        Kind.FORBIDDEN,
        ("the request is signed by " + wallet + ", which is not in KMS_OPERATORS")
            + (isBackupOperator
                ? ". A wallet in KMS_BACKUP_OPERATORS can only read the status and download backups"
                : admitsBackupOperators ? " or KMS_BACKUP_OPERATORS" : ""));
  }

  private Permitted permit(
      InboundRequest request,
      RequestAudit audit,
      Form form,
      Optional<AppId> app,
      Consumer<Proof> permission) {
    GuardStep step = GuardStep.RATE_LIMIT;
    try {
      request.requireJsonType();
      limits.requests().check(request.client());

      step = GuardStep.BODY;
      byte[] body = request.bytes(bodyLimit);

      step = GuardStep.PROOF;
      UnaryOperator<String> header = name -> request.header(name).orElse(null);
      Proof proof =
          form.channelRoute(request)
              .map(route -> authentication.authenticate(KIND, header, route))
              .orElseGet(() -> authentication.authenticatePerson(header, request.path(), body));
      audit.proven(proof.wallet());

      step = GuardStep.RATE_LIMIT;
      limits.checkProven(request.client(), proof.wallet());

      step = GuardStep.REGISTRY;
      permission.accept(proof);
      limits.known().add(proof.wallet());
      audit.known(app);
      step = GuardStep.PROOF;
      Optional<InChannel> channel = InChannel.of(channels, proof, Optional.empty());
      if (proof.channelRoute().isEmpty()) {
        app.ifPresent(envelopeCallers::record);
      }
      step = GuardStep.BODY;
      app.ifPresent(request.memory()::ofApp);
      JsonNode envelope = request.json(body, proof);
      TeePublicKey key =
          channel.map(InChannel::callerKey).orElseGet(() -> Envelope.parse(envelope).sender());
      return new Permitted(request, audit, proof, envelope, key, channel);
    } catch (KmsException e) {
      throw counted(step, e);
    }
  }

  /** Opens the body and runs the handler. From here on, errors are sealed, too. */
  private Response answer(Permitted permitted, BiFunction<Permitted, JsonNode, JsonNode> handler) {
    InboundRequest request = permitted.request();
    Proof proof = permitted.proof();
    Optional<InChannel> channel = permitted.channel();
    Sealer sealer =
        channel.isPresent()
            ? channel.get()
            : bindings.envelopeFor(permitted.key(), Envelope.field(permitted.envelope()));
    Binding binding = request.binding(proof);
    ResponseBuilder response;
    GuardStep step = GuardStep.RATE_LIMIT;
    try {
      limits.checkRegistered(request.client(), proof.wallet());

      step = GuardStep.ENVELOPE;
      JsonNode body = open(permitted, binding);

      step = GuardStep.HANDLER;
      JsonNode plain = handler.apply(permitted, body);
      permitted.audit().handled();

      step = GuardStep.ANSWER;
      ObjectNode sealed =
          sealer.seal(HttpServletResponse.SC_OK, bindings.bound(KIND, binding, body, plain));
      response = Response.ok(sealed, MediaType.APPLICATION_JSON_TYPE);
    } catch (KmsException e) {
      permitted.audit().refused(counted(step, e));
      response = bindings.refusal(binding, sealer, Errors.answer(e));
    } catch (RuntimeException e) {
      permitted.audit().failed();
      response = bindings.refusal(binding, sealer, Errors.fault(e));
    }
    request.memory().coverAnswer();
    if (channel.isEmpty()) {
      response.header(KIND.responseHeader(), signer.begin(proof).get());
    }
    return response.header(RequestGuard.NEXT_NONCE, nonces.issueNext(proof)).build();
  }

  private JsonNode open(Permitted permitted, Binding binding) {
    if (permitted.channel().isPresent()) {
      return permitted.channel().get().open(permitted.envelope(), bodyLimit);
    }
    JsonNode body = envelopes.open(permitted.key(), permitted.envelope()).body();
    bindings.checkSigned(binding, body, permitted.proof());
    return body;
  }

  private AuthenticatedRequest<AppCaller> asApp(
      Permitted permitted, JsonNode body, AppId app, GatePermit permit, WaitingCalls.Place place) {
    Wallet wallet = permitted.proof().wallet();
    // A person has no instance, so the instance id is 0.
    return new AuthenticatedRequest<>(
        new AppCaller(app, BigInteger.ZERO, permitted.key(), wallet),
        permitted.proof(),
        permit,
        permitted.request(),
        permitted.envelope(),
        body,
        permitted.audit(),
        cost -> limits.checkCost(permitted.request().client(), wallet, cost),
        place);
  }

  private KmsException counted(GuardStep step, KmsException error) {
    step.refusal(error).ifPresent(refusal -> refusals.count(KIND, refusal));
    return error;
  }
}
