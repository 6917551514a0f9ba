package io.novakms.http.guard;

import io.novakms.auth.Proof;
import io.novakms.grant.Grant;
import io.novakms.grant.NotGrantedException;
import io.novakms.grant.Right;
import io.novakms.http.exchange.MemoryBudget;
import io.novakms.node.GatePermit;
import io.novakms.registry.AppCaller;
import io.novakms.secret.VerifiedSecret;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import tools.jackson.databind.JsonNode;

/**
 * A request that the {@link RequestGuard} admitted. Only the guard makes one, so having one means:
 * the gate was open, the caller has proven its wallet for this one request, the registry knows it,
 * and the caller's own key sealed the body, which was never seen before. It is also the only way to
 * the keys.
 *
 * <p>The holder of a grant gets neither the keys nor a response until the handler has {@linkplain
 * #require checked a right}. A route that knows nothing of grants therefore refuses all holders,
 * and so does each operation of a batch.
 *
 * @param <C> what the registry knows of the caller
 */
public final class AuthenticatedRequest<C> {
  /**
   * What a byte of a value takes at most until it is sent, in bytes: the value, four times in
   * Base64 on its way into the envelope, there in hex, and once more in the response.
   */
  private static final int BYTES_OF_A_TEXTS_BYTE = 11;

  /** The same of a byte of the envelope: the text of its body, its bytes, and the envelope. */
  private static final int BYTES_OF_AN_ANSWERS_BYTE = 3;

  private final C caller;
  private final Proof proof;
  private final GatePermit permit;
  private final InboundRequest request;
  private final JsonNode envelope;
  private final JsonNode body;
  private final RequestAudit audit;
  private final IntConsumer cost;
  private final LongConsumer texts;
  private final AtomicBoolean isAllowed;

  AuthenticatedRequest(
      C caller,
      Proof proof,
      GatePermit permit,
      InboundRequest request,
      JsonNode envelope,
      JsonNode body,
      RequestAudit audit,
      IntConsumer cost) {
    this.caller = caller;
    this.proof = proof;
    this.permit = permit;
    this.request = request;
    this.envelope = envelope;
    this.body = body;
    this.audit = audit;
    this.cost = cost;
    this.isAllowed = new AtomicBoolean();
    this.texts = bytes -> request.memory().add(BYTES_OF_A_TEXTS_BYTE * bytes);
  }

  private AuthenticatedRequest(
      AuthenticatedRequest<C> batch,
      JsonNode body,
      RequestAudit audit,
      LongConsumer texts,
      AtomicBoolean isAllowed) {
    this.isAllowed = isAllowed;
    this.caller = batch.caller;
    this.proof = batch.proof;
    this.permit = batch.permit;
    this.request = batch.request;
    this.envelope = batch.envelope;
    this.body = body;
    this.audit = audit;
    this.cost = batch.cost;
    this.texts = texts;
  }

  /**
   * Returns one operation of this request as a request of the same caller, with an audit event of
   * its own.
   *
   * @param fields the operation's body
   * @param action the name of its audit event
   * @param reserve takes the place of {@link #reserveTexts}
   */
  public AuthenticatedRequest<C> operation(JsonNode fields, String action, LongConsumer reserve) {
    return new AuthenticatedRequest<>(
        this, fields, audit.operation(action), reserve, new AtomicBoolean());
  }

  /** Returns the same request with another body, for a route that delegates to another one. */
  public AuthenticatedRequest<C> withBody(JsonNode fields) {
    return new AuthenticatedRequest<>(this, fields, audit, texts, isAllowed);
  }

  /** Returns the grant that limits the caller; empty if it holds none. */
  public Optional<Grant> grant() {
    return caller instanceof AppCaller app ? app.grant() : Optional.empty();
  }

  /** Returns whether the caller has the right {@code needed}, as an instance always has. */
  public boolean has(Right needed) {
    return grant().map(held -> held.rights().cover(needed)).orElse(true);
  }

  /**
   * Lets the request go on if the caller has a right.
   *
   * @param name empty for a kind that has no names
   * @throws NotGrantedException if it is a holder without that right
   */
  public void require(Right.Kind kind, String name) {
    Right needed = new Right(kind, name, false);
    if (!has(needed)) {
      throw NotGrantedException.lacking(needed);
    }
    isAllowed.set(true);
  }

  /** Lets a request go on that needs no right, or whose parts are checked one by one. */
  public void allowEveryGrant() {
    isAllowed.set(true);
  }

  /** Refuses {@code what} to a holder, whatever its rights. It must contain no name. */
  public void refuseHolder(String what) {
    if (grant().isPresent()) {
      throw NotGrantedException.never(what);
    }
  }

  /** Refuses a holder whose right has not been checked. */
  void requireAllowed() {
    if (!isAllowed.get()) {
      refuseHolder("this request");
    }
  }

  /**
   * Counts this request as {@code requests} requests against its caller's rate limit.
   *
   * @throws io.novakms.auth.RateLimitedException if that is over the limit
   */
  public void countAs(int requests) {
    cost.accept(requests);
  }

  /** Returns the work of this request, which is counted once it has been answered. */
  public Work work() {
    return request.work();
  }

  /**
   * Lets this request wait for other members or the disk; see {@link
   * MemoryBudget.Reservation#reserveWait}. The first call must precede every change, because a
   * refusal tells the client that nothing was executed.
   *
   * @throws io.novakms.model.KmsException if too many requests are waiting. Once a call has
   *     succeeded, later ones do too
   */
  public void reserveWait() {
    request.memory().reserveWait();
  }

  /** Returns the refusal of this request; see {@link MemoryBudget.Reservation#overload}. */
  public RuntimeException overload(String why, Duration retryAfter) {
    return request.memory().overload(why, retryAfter);
  }

  /** The caller, as the registry has it. */
  public C caller() {
    return caller;
  }

  /** Returns the proof of the caller's wallet. */
  Proof proof() {
    return proof;
  }

  /** The master secret that the open gate held. */
  public VerifiedSecret secret() {
    requireAllowed();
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

  /**
   * Reserves memory for an answer to an app whose texts have {@code bytes}, before they are built.
   *
   * @throws io.novakms.model.KmsException as {@link MemoryBudget.Reservation#add} does
   */
  public void reserveTexts(long bytes) {
    texts.accept(bytes);
  }

  /**
   * Reserves memory for {@code bytes} of JSON that only add to the response, where they are hex.
   */
  public void reserveCopies(long bytes) {
    request.memory().add(2 * bytes);
  }

  /** As above, for an answer that has {@code bytes} when it is sent. */
  public void reserveAnswer(long bytes) {
    request.memory().add(BYTES_OF_AN_ANSWERS_BYTE * bytes);
  }

  /** A further header of the request. */
  public Optional<String> header(String name) {
    return request.header(name);
  }
}
