package io.novakms.http.guard;

import io.novakms.grant.Grant;
import io.novakms.grant.NotGrantedException;
import io.novakms.grant.Right;
import io.novakms.http.exchange.MemoryBudget;
import io.novakms.http.message.Fields;
import io.novakms.model.AppId;
import io.novakms.registry.AppCaller;
import io.novakms.secret.VerifiedSecret;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * An admitted request of a caller that acts for an app: an instance, an admin or the holder of a
 * grant.
 *
 * <p>A holder gets neither the keys nor a response until the handler has {@linkplain #require
 * checked a right}. A route that knows nothing of grants therefore refuses all holders, and so does
 * each operation of a batch.
 */
public final class AppRequest extends AuthenticatedRequest {
  /**
   * What a byte of a value takes at most until it is sent, in bytes: the value, four times in
   * Base64 on its way into the envelope, there in hex, and once more in the response.
   */
  private static final int BYTES_OF_A_TEXTS_BYTE = 11;

  private final AppCaller caller;
  private final IntConsumer cost;
  private final LongConsumer texts;
  private final AtomicBoolean isAllowed;

  AppRequest(AuthenticatedRequest admitted, AppCaller caller, IntConsumer cost) {
    super(admitted, admitted.body(), admitted.audit());
    this.caller = caller;
    this.cost = cost;
    this.texts = bytes -> form.request.memory().add(BYTES_OF_A_TEXTS_BYTE * bytes);
    this.isAllowed = new AtomicBoolean();
  }

  private AppRequest(
      AppRequest whole,
      JsonNode body,
      RequestAudit audit,
      LongConsumer texts,
      AtomicBoolean isAllowed) {
    super(whole, body, audit);
    this.caller = whole.caller;
    this.cost = whole.cost;
    this.texts = texts;
    this.isAllowed = isAllowed;
  }

  /** Runs {@code handler}, unless the request's audit event is required and can't be written. */
  JsonNode answerWith(RequestGuard.Handler handler) {
    audit().requireWritable();
    JsonNode result = handler.answer(this);
    requireAllowed();
    return result;
  }

  /**
   * Returns one operation of this request as a request of the same caller, with an audit event of
   * its own.
   *
   * @param fields the operation's body
   * @param action the name of its audit event
   * @param reserve takes the place of {@link #reserveTexts}
   */
  public AppRequest operation(JsonNode fields, String action, LongConsumer reserve) {
    return new AppRequest(this, fields, audit().operation(action), reserve, new AtomicBoolean());
  }

  /** Returns the same request with another body, for a route that delegates to another one. */
  public AppRequest withBody(JsonNode fields) {
    return new AppRequest(this, fields, audit(), texts, isAllowed);
  }

  /** The caller, as the registry has it. */
  public AppCaller caller() {
    return caller;
  }

  /** Returns the app for which the caller acts. */
  public AppId app() {
    return caller.appId();
  }

  /** Returns the fields of the body, which must be a JSON object. */
  public Fields fields() {
    return new Fields(body());
  }

  /** Returns a new response, which has only the app's id. */
  public ObjectNode response() {
    return JsonNodeFactory.instance.objectNode().put("app_id", app().value());
  }

  @Override
  public VerifiedSecret secret() {
    requireAllowed();
    return super.secret();
  }

  /** Returns the grant that limits the caller; empty if it holds none. */
  public Optional<Grant> grant() {
    return caller.grant();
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
  private void requireAllowed() {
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
    return form.request.work();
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
    form.request.memory().reserveWait();
  }

  /** Returns the refusal of this request; see {@link MemoryBudget.Reservation#overload}. */
  public RuntimeException overload(String why, Duration retryAfter) {
    return form.request.memory().overload(why, retryAfter);
  }

  /**
   * Reserves memory for an answer whose texts have {@code bytes}, before they are built.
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
    form.request.memory().add(2 * bytes);
  }
}
