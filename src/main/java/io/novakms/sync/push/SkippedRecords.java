package io.novakms.sync.push;

import io.novakms.peer.Peer;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.repair.DeliveryCheck;

/**
 * The beginning of the change feed that was not pushed to a peer after a restart of either node,
 * because a snapshot has probably moved it already. None of it counts as acknowledged until a
 * {@link DeliveryCheck} that began afterwards confirms it. Not thread-safe: {@link DeltaPush}
 * guards it.
 */
final class SkippedRecords {
  /** Number of incomplete checks after which the records are pushed after all. */
  static final int MAX_INCOMPLETE = 3;

  private boolean isUnconfirmed;
  private boolean isDue;
  private boolean isUrgent;
  private int incomplete;
  private DeliveryCheck check;

  /** Forgets all checks. {@code areAny} says whether records are skipped from now on. */
  void reset(boolean areAny) {
    cancel();
    isUnconfirmed = areAny;
    isDue = true;
    isUrgent = false;
    incomplete = 0;
  }

  boolean isUnconfirmed() {
    return isUnconfirmed;
  }

  /** Allows a further check, and abandons one that hangs. */
  void tick() {
    if (check != null && check.hangs()) {
      cancel();
    }
    isDue = true;
  }

  /** Notes that a flush waits: unless the next check confirms the records, they are pushed. */
  void hurry() {
    isDue = true;
    isUrgent = true;
  }

  boolean isDue() {
    return isUnconfirmed && isDue && check == null;
  }

  boolean isChecking() {
    return check != null;
  }

  /** Returns the next check, which the caller starts. */
  DeliveryCheck begin(DeliveryCheck.Factory checks, VerifiedSecret secret, Peer peer) {
    isDue = false;
    check = checks.create(secret, peer, isUrgent);
    return check;
  }

  /** Notes the outcome of a check, and returns whether the records must be pushed after all. */
  boolean ended(DeliveryCheck ended, DeliveryCheck.Outcome outcome) {
    if (ended != check) {
      return false;
    }
    check = null;
    isUnconfirmed = outcome != DeliveryCheck.Outcome.DELIVERED;
    if (outcome == DeliveryCheck.Outcome.INCOMPLETE) {
      incomplete++;
    }
    return isUnconfirmed && (isUrgent || incomplete >= MAX_INCOMPLETE);
  }

  /** Cancels the check under way, whose outcome is then ignored. */
  void cancel() {
    DeliveryCheck cancelled = check;
    check = null;
    if (cancelled != null) {
      cancelled.cancel();
    }
  }
}
