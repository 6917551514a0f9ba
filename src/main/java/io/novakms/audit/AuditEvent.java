package io.novakms.audit;

import java.time.Duration;
import java.util.Optional;

/**
 * An action of a caller or operator, carried out or refused.
 *
 * @param action what, such as {@code data.write}
 * @param actor who
 * @param target to which of the app's keys: the name of a value, or the path of a derivation; to
 *     which peer, where an operator acts on one
 * @param outcome what came of it
 * @param detail why it was refused, as the code that the answer has; or what else there is to say,
 *     in this node's own words
 * @param request names the request in all logs
 * @param signature what was signed
 * @param duration how long the node worked on the call
 */
public record AuditEvent(
    String action,
    Actor actor,
    Optional<Target> target,
    Outcome outcome,
    Optional<String> detail,
    Optional<String> request,
    Optional<SignatureFacts> signature,
    Optional<Duration> duration) {
  /** Creates an event that is not about a signature, and has no duration. */
  public AuditEvent(
      String action,
      Actor actor,
      Optional<Target> target,
      Outcome outcome,
      Optional<String> detail,
      Optional<String> request) {
    this(action, actor, target, outcome, detail, request, Optional.empty(), Optional.empty());
  }

  /** Returns the event of something that was done outside a request, and has no target. */
  public static AuditEvent done(String action, Actor actor, String detail) {
    return new AuditEvent(
        action, actor, Optional.empty(), Outcome.OK, Optional.of(detail), Optional.empty());
  }

  /** Returns this event as that of a call which took {@code time}. */
  public AuditEvent taking(Duration time) {
    return new AuditEvent(
        action, actor, target, outcome, detail, request, signature, Optional.of(time));
  }

  /** What came of it. */
  public enum Outcome {
    /** It was done. */
    OK,
    /** This node did not do it, and said why. */
    REFUSED,
    /** A fault of this node, which may have come after it was done: the detail says so. */
    FAILED
  }

  /**
   * What something was done to.
   *
   * @param field what it is: {@code key}, {@code path}, {@code peer}
   * @param name as the caller says it
   * @param ofApp whether only the app's own may know that name
   * @param generation the generation of the master secret that an app's key comes from
   */
  public record Target(String field, String name, boolean ofApp, int generation) {
    /** Creates a target of generation 0. */
    public Target(String field, String name, boolean ofApp) {
      this(field, name, ofApp, 0);
    }

    /** Returns the same key in generation {@code other}. */
    public Target inGeneration(int other) {
      return new Target(field, name, ofApp, other);
    }

    /** The app's value of this name. */
    public static Target key(String name) {
      return new Target("key", name, true);
    }

    /** The app's derived key of this path. */
    public static Target path(String path) {
      return new Target("path", path, true);
    }

    /** Another node, by its wallet. */
    public static Target peer(String wallet) {
      return new Target("peer", wallet, false);
    }
  }
}
