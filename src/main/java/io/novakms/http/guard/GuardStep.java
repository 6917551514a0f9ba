package io.novakms.http.guard;

import io.novakms.auth.ChannelRoute;
import io.novakms.auth.Refusal;
import io.novakms.auth.UnprovenException;
import io.novakms.model.KmsException;
import io.novakms.tee.TeeException;
import java.util.Optional;

/**
 * The steps of the guards whose refusals are counted, and the meter of each refusal. A handler's
 * refusals are the route's own, and are not counted here.
 */
enum GuardStep {
  /** The gate is open to the caller's kind. */
  GATE,
  /**
   * The client's address is within its rate limit; or, where that is shared, the caller, once it is
   * proven.
   */
  RATE_LIMIT,
  /** The caller proves its wallet. */
  PROOF,
  /** The registry knows the wallet. */
  REGISTRY,
  /** The body is a JSON object within its limit, and there is memory for it. */
  BODY,
  /** The body is an envelope that the caller's registered key sealed. */
  ENVELOPE;

  /** The meter of {@code error}, which this step threw; empty where the guard refused nothing. */
  Optional<Refusal> refusal(KmsException error) {
    return Optional.ofNullable(
        switch (this) {
          case GATE -> Refusal.GATE_CLOSED;
          case RATE_LIMIT -> Refusal.RATE_LIMITED;
          case PROOF -> ofProof(error);
          case REGISTRY ->
              switch (error.kind()) {
                case UNAUTHORIZED, FORBIDDEN -> Refusal.NOT_REGISTERED;
                case RATE_LIMITED -> Refusal.RATE_LIMITED;
                default -> Refusal.REGISTRY_UNAVAILABLE;
              };
          case BODY ->
              switch (error.kind()) {
                case TOO_LARGE -> Refusal.BODY_TOO_LARGE;
                case UNAVAILABLE -> Refusal.NO_ROOM_FOR_BODY;
                case RATE_LIMITED -> Refusal.RATE_LIMITED;
                default -> Refusal.ENVELOPE_INVALID;
              };
          case ENVELOPE -> ofEnvelope(error);
        });
  }

  private static Refusal ofProof(KmsException error) {
    if (error instanceof UnprovenException unproven) {
      return unproven.flaw();
    }
    // The TEE could not name this node's wallet; or a header is missing or repeated.
    return error instanceof TeeException ? Refusal.TEE_UNAVAILABLE : Refusal.PROOF_MALFORMED;
  }

  private static Refusal ofEnvelope(KmsException error) {
    if (error.code().equals(ChannelRoute.EXPIRED)) {
      // The caller opens a new channel and repeats the request, so nothing is wrong.
      return null;
    }
    if (error instanceof TeeException) {
      return Refusal.TEE_UNAVAILABLE;
    }
    return switch (error.kind()) {
      case FORBIDDEN -> Refusal.ENVELOPE_FOREIGN_KEY;
      case UNAUTHORIZED -> Refusal.ENVELOPE_REPLAYED;
      case TOO_LARGE -> Refusal.BODY_TOO_LARGE;
      default -> Refusal.ENVELOPE_INVALID;
    };
  }
}
