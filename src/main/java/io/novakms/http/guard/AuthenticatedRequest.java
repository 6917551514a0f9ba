package io.novakms.http.guard;

import io.novakms.model.Wallet;
import io.novakms.node.GatePermit;
import io.novakms.secret.VerifiedSecret;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * A request that a guard has admitted. Only a guard makes one, so having one means: the gate was
 * open, the caller has proven its wallet for this one request, the registry knows it, and the
 * caller's own key sealed the body, which was never seen before. It is also the only way to the
 * keys.
 */
public sealed class AuthenticatedRequest permits AppRequest {
  /**
   * What a byte of the envelope takes at most: the text of its body, its bytes, and the envelope.
   */
  private static final int BYTES_OF_AN_ANSWERS_BYTE = 3;

  final Form form;
  private final GatePermit permit;
  private final JsonNode envelope;
  private final JsonNode body;
  private final RequestAudit audit;

  AuthenticatedRequest(
      Form form, GatePermit permit, JsonNode envelope, JsonNode body, RequestAudit audit) {
    this.form = form;
    this.permit = permit;
    this.envelope = envelope;
    this.body = body;
    this.audit = audit;
  }

  AuthenticatedRequest(AuthenticatedRequest whole, JsonNode body, RequestAudit audit) {
    this(whole.form, whole.permit, whole.envelope, body, audit);
  }

  /** Returns the wallet that the caller has proven. */
  public Wallet wallet() {
    return form.proof.wallet();
  }

  /** The master secret that the open gate held. */
  public VerifiedSecret secret() {
    return permit.secret();
  }

  /** Returns whether the node serves this request without the chain, in its grace period. */
  public boolean isInGrace() {
    return permit.isInGrace();
  }

  /** Refuses an operation that needs other members; see {@link GatePermit#requireChain}. */
  public void requireChain(String operation) {
    permit.requireChain(operation);
  }

  /** The body as it was sent; missing where the route takes none. */
  public JsonNode envelope() {
    return envelope;
  }

  /** What the envelope held; missing where the route takes none. */
  public JsonNode body() {
    return body;
  }

  /** The audit event of this request. */
  public RequestAudit audit() {
    return audit;
  }

  /** Reserves memory for an answer that has {@code bytes} when it is sent. */
  public void reserveAnswer(long bytes) {
    form.request.memory().add(BYTES_OF_AN_ANSWERS_BYTE * bytes);
  }

  /** A further header of the request. */
  public Optional<String> header(String name) {
    return form.request.header(name);
  }
}
