package io.novakms.http.guard;

import io.novakms.audit.Actor;
import io.novakms.audit.AuditEvent;
import io.novakms.audit.AuditEvent.Outcome;
import io.novakms.audit.AuditEvent.Target;
import io.novakms.audit.AuditLog;
import io.novakms.audit.SignatureFacts;
import io.novakms.grant.Grant;
import io.novakms.http.message.Errors;
import io.novakms.http.message.RequestId;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Collects what one request does, and writes it as one audit event when the request ends. Not
 * thread-safe.
 */
public final class RequestAudit {
  /** The detail of an event whose work was done, but whose answer could not be sealed or signed. */
  static final String ANSWER_NOT_SENT = "answer_not_sent";

  private final AuditLog log;
  private final String requestId;
  private final Supplier<Duration> elapsed;
  private final List<RequestAudit> operations = new ArrayList<>();
  private String action;
  private String secondAction;
  private Actor actor;
  private Target target;
  private SignatureFacts signature;
  private Outcome outcome = Outcome.OK;
  private String code;
  private boolean written = true;
  private boolean handled;

  /**
   * An audit of a request of which nothing is proven.
   *
   * @param log gets the event
   * @param kind what the caller came as
   * @param request as it was received
   * @param action the event's name
   */
  public RequestAudit(AuditLog log, Actor.Kind kind, InboundRequest request, String action) {
    String address = log.isOn() ? request.client().address().getHostAddress() : "";
    this.log = log;
    this.requestId = RequestId.of(request.servletRequest());
    this.elapsed = log.stopwatch();
    this.action = action;
    this.actor = Actor.unproven(kind, address);
  }

  private RequestAudit(RequestAudit batch, String action) {
    this.log = batch.log;
    this.requestId = batch.requestId;
    this.elapsed = batch.elapsed;
    this.action = action;
    this.actor = batch.actor;
  }

  /** Adds the event of one operation of a batch. It is written when the request ends. */
  RequestAudit operation(String name) {
    RequestAudit operation = new RequestAudit(this, name);
    operations.add(operation);
    return operation;
  }

  /** The caller has proven {@code wallet}. */
  void proven(Wallet wallet) {
    actor = actor.proven(wallet);
  }

  /** The registry knows the caller, as an instance of {@code app} where it is one. */
  void known(Optional<AppId> app) {
    actor = actor.known(app);
  }

  /** The caller holds {@code grant}, or has just issued it. */
  public void grant(Grant grant) {
    actor = actor.with(grant);
  }

  /** Returns the caller's app; empty until the registry has named one. */
  Optional<AppId> app() {
    return actor.app();
  }

  /** The caller holds the key of the custodian called {@code name}. */
  public void isCustodian(String name) {
    actor = actor.named(name);
  }

  /** The request was carried out, and came to nothing for the reason {@code code}. */
  public void cameToNothing(String code) {
    ended(Outcome.REFUSED, code);
  }

  /** Gives the event a more exact name. */
  public void action(String exactly) {
    action = exactly;
  }

  /** Follows the event with a copy named {@code meaning}, so that a search for either finds it. */
  public void alsoAs(String meaning) {
    secondAction = meaning;
  }

  /** Names what the request is about. */
  public void target(Target what) {
    target = what;
  }

  /**
   * Describes a signature, if the log may show that. {@code facts} runs at once or never. A refusal
   * leaves it out, because the signature is then not released.
   */
  public void signed(Supplier<SignatureFacts> facts) {
    signature = log.showsSignatures() ? facts.get() : null;
  }

  /** Adds a summary of the result to the event of a request that succeeds. */
  public void detail(String summary) {
    code = summary;
  }

  /** Writes the event only where the request is refused or fails. */
  public void onlyFailures() {
    written = false;
  }

  /**
   * The handler has done all that the request asks for. A later failure withholds the answer and
   * undoes nothing, so the event must not say that the request was refused.
   */
  public void handled() {
    handled = true;
  }

  /** The request was answered with a refusal, or with a fault of this node. */
  public void failed(Throwable failure) {
    if (failure instanceof KmsException error) {
      boolean fault = error.kind() == KmsException.Kind.INTERNAL;
      ended(fault ? Outcome.FAILED : Outcome.REFUSED, error.code());
    } else {
      ended(Outcome.FAILED, KmsException.Kind.INTERNAL.code());
    }
  }

  /**
   * Checks before a request is executed that its event can probably be written.
   *
   * @throws KmsException UNAVAILABLE if {@code KMS_AUDIT_REQUIRED} is set and the log is failing
   */
  void requireWritable() {
    if (log.refusesApps()) {
      throw KmsException.unavailable(
          "this node cannot write its audit log, so the request was not executed: try another node");
    }
  }

  /**
   * Writes the events of an executed request before its response leaves, if {@code
   * KMS_AUDIT_REQUIRED} is set. If the request fails afterwards, that is a second event.
   *
   * @throws KmsException UNAVAILABLE if they are not known to be written
   */
  void requireWritten() {
    if (log.isRequired() && !write()) {
      throw KmsException.unavailable(
          "this node could not write its audit log, so the result is withheld, and a write may have"
              + " taken effect: try another node");
    }
  }

  /** Does {@code work}, and writes the event, whatever comes of it. */
  public Response of(Supplier<Response> work) {
    try {
      return work.get();
    } catch (WebApplicationException e) {
      ended(Outcome.REFUSED, Errors.body(e.getResponse().getStatus()).path("code").asString(""));
      throw e;
    } catch (RuntimeException | Error e) {
      failed(e);
      throw e;
    } finally {
      write();
    }
  }

  private void ended(Outcome how, String why) {
    outcome = handled ? Outcome.FAILED : how;
    code = handled ? ANSWER_NOT_SENT : why;
    written = true;
    // Their results are lost with the response of the batch.
    operations.stream()
        .filter(one -> one.outcome == Outcome.OK)
        .forEach(one -> one.ended(how, why));
  }

  /** Writes the events that are due, and returns whether all of them are known to be written. */
  private boolean write() {
    List<AuditEvent> events = new ArrayList<>();
    operations.forEach(operation -> operation.takeEvent(events));
    takeEvent(events);
    return events.isEmpty() || log.writeAll(events);
  }

  private void takeEvent(List<AuditEvent> events) {
    if (written) {
      written = false;
      events.add(event(action));
      if (secondAction != null) {
        events.add(event(secondAction));
      }
    }
  }

  private AuditEvent event(String name) {
    return new AuditEvent(
        name,
        actor,
        Optional.ofNullable(target),
        outcome,
        Optional.ofNullable(code),
        Optional.of(requestId),
        Optional.ofNullable(signature).filter(facts -> outcome != Outcome.REFUSED),
        Optional.of(elapsed.get()));
  }
}
