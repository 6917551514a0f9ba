package io.novakms.http.guard;

import static io.novakms.http.guard.GuardStep.BODY;
import static io.novakms.http.guard.GuardStep.ENVELOPE;
import static io.novakms.http.guard.GuardStep.GATE;
import static io.novakms.http.guard.GuardStep.PROOF;
import static io.novakms.http.guard.GuardStep.RATE_LIMIT;
import static io.novakms.http.guard.GuardStep.REGISTRY;

import io.novakms.audit.Actor;
import io.novakms.auth.BusyException;
import io.novakms.auth.NotAdminException;
import io.novakms.auth.Proof;
import io.novakms.auth.RateLimits;
import io.novakms.config.KmsConfig;
import io.novakms.config.LiveSettings;
import io.novakms.http.exchange.Deferral;
import io.novakms.http.guard.RequestGuard.Handler;
import io.novakms.http.message.Errors;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Permits;
import io.novakms.model.Wallet;
import io.novakms.node.Gate;
import io.novakms.node.GatePermit;
import io.novakms.registry.AppCaller;
import io.novakms.secret.VerifiedSecret;
import io.novakms.tee.TeeCaller;
import io.novakms.wiring.World;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.Response.ResponseBuilder;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/**
 * Admits requests that a person signed with a wallet: an app's admin, or an operator.
 *
 * <p>A person has no registered envelope key. Two checks tie the envelope to the wallet instead:
 * the signature covers the path and the body, and the plaintext names the signer. Without the
 * second, the party that terminates TLS could sign another person's envelope for an app of its own
 * and read the secret there. The TEE opens nothing before the signer's permission is known.
 *
 * <p>{@link #answer} and {@link #answerSealed} list the steps in their order.
 */
@Dependent
public class PersonGuard {
  /** Anyone can cause a check, which asks other members. */
  private static final int MAX_ADMIN_CHECKS = 32;

  /** These requests still hold the memory of their address, which may be everybody's. */
  private static final int MAX_QUEUED_CHECKS = 96;

  private static final Duration MAX_WAIT_FOR_CHECK = Duration.ofMillis(500);

  private final Gate gate;
  private final RateLimits limits;
  private final GuardParts parts;
  private final BodyLimit bodyLimit;
  private final LiveSettings settings;
  private final Permits adminChecks;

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

  /** Decides which people may act for an app. */
  @FunctionalInterface
  public interface Permission {
    /** Throws a {@link KmsException} unless {@code wallet} is known to have the permission. */
    void require(VerifiedSecret secret, AppId app, Wallet wallet);
  }

  /** Returns the plaintext of the response to a request whose signer has permission. */
  private interface Route {
    JsonNode answer(Form form, SealedBody sealed, JsonNode body);
  }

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
      Gate gate, RateLimits limits, GuardParts parts, LiveSettings settings, World world) {
    this.adminChecks = new Permits(MAX_ADMIN_CHECKS, MAX_QUEUED_CHECKS, world.scheduler());
    this.gate = gate;
    this.limits = limits;
    this.parts = parts;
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
    GuardSteps steps =
        new GuardSteps(parts, Actor.Kind.OPERATOR, AcceptedForms.ENVELOPE, received, action);
    Consumer<Proof> permission = proof -> requireOperator(proof.wallet(), admitsBackupOperators);
    // Operators are exempt from KMS_AUDIT_REQUIRED, so that they can drain a failing node.
    Route route = (_, _, body) -> handler.apply(new OperatorRequest(body, steps.audit()));
    return steps.audit().of(() -> answer(steps, Optional.empty(), permission, route));
  }

  /**
   * Answers an admin of {@code app} while the gate is open.
   *
   * @param handler sees the admin as a caller of the app, and must limit what the admin can reach
   */
  public Response answerAppAdmin(
      HttpServletRequest received,
      String action,
      AppId app,
      Permission permission,
      Handler handler) {
    return defer(received, AcceptedForms.ENVELOPE_OR_CHANNEL, action, app, permission, handler);
  }

  /** Answers the request of an admin of {@code app} to open a channel. */
  public Response openChannel(HttpServletRequest received, AppId app, Permission permission) {
    Handler opening = new ChannelOpening(parts.channels());
    return defer(received, AcceptedForms.OPENING, ChannelOpening.ACTION, app, permission, opening);
  }

  /** Every request of an admin may wait, because its permission is read consistently. */
  private Response defer(
      HttpServletRequest received,
      AcceptedForms accepted,
      String action,
      AppId app,
      Permission permission,
      Handler handler) {
    return Deferral.defer(
        received,
        copy -> {
          GuardSteps steps = new GuardSteps(parts, Actor.Kind.APP_ADMIN, accepted, copy, action);
          return steps.audit().of(() -> answerAtOpenGate(steps, app, permission, handler));
        });
  }

  private Response answerAtOpenGate(
      GuardSteps steps, AppId app, Permission permission, Handler handler) {
    try (GatePermit permit = steps.get(GATE, gate::enter)) {
      permit.requireChain("requests of an app's admins");
      Consumer<Proof> isAdmin = proof -> admit(permission, permit.secret(), app, proof);
      return answer(steps, Optional.of(app), isAdmin, asApp(app, permit, steps.audit(), handler));
    } catch (SignedRefusal e) {
      steps.audit().failed(e);
      return Response.fromResponse(Errors.answer(e))
          .header(NotAdminException.HEADER, e.signature)
          .build();
    }
  }

  /**
   * Runs all steps after the gate. A refusal outside {@link #answerSealed} is thrown, and is not
   * sealed. The body is read early, because the proof covers it and it names the key for responses.
   */
  private Response answer(
      GuardSteps steps, Optional<AppId> app, Consumer<Proof> permission, Route route) {
    InboundRequest request = steps.request();
    steps.requireJsonType();
    steps.check(RATE_LIMIT, () -> limits.requests().check(request.client()));
    byte[] bytes = steps.get(BODY, () -> request.bytes(bodyLimit));

    Proof proof = steps.get(PROOF, () -> steps.authenticate(Optional.of(bytes)));
    steps.check(RATE_LIMIT, () -> limits.checkProven(request.client(), proof.wallet()));
    steps.check(REGISTRY, () -> permission.accept(proof));
    limits.known().add(proof.wallet());
    steps.audit().known(app);
    Form form = steps.get(PROOF, () -> steps.chooseForm(proof, app, Optional.empty()));
    steps.check(BODY, () -> app.ifPresent(request.memory()::ofApp));
    SealedBody sealed = steps.get(BODY, () -> form.parse(bytes));

    // Not as the app, so that an admin can disable a key while the app has a backlog.
    ResponseBuilder response =
        TeeCaller.as(proof.wallet(), () -> answerSealed(steps, form, sealed, route));
    // Operators are spared, because a backup is a long series of large responses.
    app.ifPresent(
        _ -> limits.charge(proof.wallet(), request.size().requests(), request.work().requests()));
    request.memory().coverAnswer();
    return TeeCaller.as(proof.wallet(), () -> signed(steps, form, response));
  }

  private static Response signed(GuardSteps steps, Form form, ResponseBuilder response) {
    form.beginSignature().accept(response);
    return steps.withNextNonce(response, form.proof);
  }

  /** Runs the steps whose refusals and faults are sealed for the caller. */
  private ResponseBuilder answerSealed(
      GuardSteps steps, Form form, SealedBody sealed, Route route) {
    InboundRequest request = steps.request();
    try {
      steps.check(RATE_LIMIT, () -> limits.checkRegistered(request.client(), form.proof.wallet()));
      JsonNode body = steps.get(ENVELOPE, () -> form.open(sealed, bodyLimit));
      request.size().addRequest(body);
      JsonNode result = route.answer(form, sealed, body);
      request.size().addResponse(result);
      steps.audit().handled();
      return steps.sealSuccess(form, sealed, body, result);
    } catch (RuntimeException e) {
      return steps.sealFailure(form, sealed, e);
    }
  }

  /**
   * Signs a refusal instead of sealing it. Callers take a sealed error as proof that a write did
   * not happen, and a front could obtain this one with an altered copy of a request that it
   * delivered.
   */
  private void admit(Permission permission, VerifiedSecret secret, AppId app, Proof proof) {
    if (!adminChecks.tryAcquire(MAX_WAIT_FOR_CHECK)) {
      throw new BusyException(
          "too many permission checks at this node are waiting for other members, so this request"
              + " was not executed",
          Duration.ofSeconds(1));
    }
    try {
      permission.require(secret, app, proof.wallet());
    } catch (NotAdminException e) {
      throw new SignedRefusal(e, parts.signer().notAdmin(proof));
    } finally {
      adminChecks.release();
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
      throw KmsException.forbidden(
          "the /admin routes are disabled on this node: set KMS_OPERATORS to enable them");
    }
    throw KmsException.forbidden(
        ("the request is signed by " + wallet + ", which is not in KMS_OPERATORS")
            + (isBackupOperator
                ? ". A wallet in KMS_BACKUP_OPERATORS can only read the status and download backups"
                : admitsBackupOperators ? " or KMS_BACKUP_OPERATORS" : ""));
  }

  private Route asApp(AppId app, GatePermit permit, RequestAudit audit, Handler handler) {
    return (form, sent, body) -> {
      Wallet wallet = form.proof.wallet();
      AppRequest request =
          new AppRequest(
              new AuthenticatedRequest(form, permit, sent.json(), body, audit),
              // A person has no instance, so the instance id is 0.
              new AppCaller(app, BigInteger.ZERO, sent.key(), wallet),
              cost -> limits.checkCost(form.request.client(), wallet, cost));
      JsonNode plain = request.answerWith(handler);
      audit.handled();
      audit.requireWritten();
      return plain;
    };
  }
}
