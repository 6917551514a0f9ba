package io.novakms.message;

import io.novakms.model.KmsException;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One step of a rotation of the master secret (extensions, section 14). The request never contains
 * the candidate itself: a member fetches it with a {@link MasterSecretRequest}.
 *
 * @param action what the member is asked to do
 * @param candidate the hash of the candidate; a cancellation without one applies to any candidate
 * @param recipients all members that receive the candidate; used only by {@link Action#HOLD}
 */
public record RotationRequest(
    Action action, Optional<SecretHash> candidate, List<Wallet> recipients) {
  /** The value of {@code type}. */
  public static final String TYPE = "rotation";

  /** The largest cluster that can rotate. */
  public static final int MAX_RECIPIENTS = 1_000;

  static final String CANDIDATE = "candidate";
  private static final String ACTION = "action";
  private static final String RECIPIENTS = "recipients";

  /** What a member is asked to do. */
  public enum Action {
    /** Only report its state. */
    STATUS,
    /** Fetch the candidate from the sender and keep it. */
    HOLD,
    /** Note that all recipients hold the candidate. */
    CONFIRM,
    /** Stop offering the candidate. */
    CANCEL
  }

  /** Checks that the action has the fields that it needs. */
  public RotationRequest {
    recipients = List.copyOf(recipients);
    if (candidate.isEmpty() && (action == Action.HOLD || action == Action.CONFIRM)
        || recipients.size() > MAX_RECIPIENTS) {
      throw new IllegalArgumentException("a candidate is missing, or the list is too long");
    }
  }

  /** Creates a request without recipients. */
  public RotationRequest(Action action, Optional<SecretHash> candidate) {
    this(action, candidate, List.of());
  }

  /**
   * Reads a request.
   *
   * @throws KmsException BAD_REQUEST if it is malformed
   */
  public static RotationRequest of(JsonNode body) {
    try {
      return new RotationRequest(
          Action.valueOf(SyncJson.text(body, ACTION).toUpperCase(Locale.ROOT)),
          candidate(body),
          body.path(RECIPIENTS)
              .valueStream()
              .map(wallet -> Wallet.parse(wallet.asString("")))
              .toList());
    } catch (IllegalArgumentException e) {
      throw KmsException.badRequest(
          "a rotation request must have a known 'action', a 'candidate' for hold and confirm, and"
              + " at most "
              + MAX_RECIPIENTS
              + " addresses in 'recipients'");
    }
  }

  /** Reads the optional field {@code candidate} of any message. */
  static Optional<SecretHash> candidate(JsonNode message) {
    return KmsException.parse(
        () -> message.optional(CANDIDATE).map(hash -> new SecretHash(hash.asString(""))),
        "'candidate' must be a hash of 32 bytes in hex");
  }

  /** Returns the request as it goes into the envelope. */
  public ObjectNode toJson() {
    ObjectNode json = SyncJson.request(TYPE).put(ACTION, action.name().toLowerCase(Locale.ROOT));
    candidate.ifPresent(hash -> json.put(CANDIDATE, hash.toString()));
    if (action == Action.HOLD) {
      recipients.stream().map(Wallet::address).forEach(json.putArray(RECIPIENTS)::add);
    }
    return json;
  }
}
