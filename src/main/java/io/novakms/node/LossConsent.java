package io.novakms.node;

import io.novakms.debt.StoreTrust;
import io.novakms.model.KmsException;
import io.novakms.trust.TrustEvent;
import java.time.Duration;
import java.util.Optional;

/** Carries out an operator's consent to the loss of this node's data. Thread-safe. */
public record LossConsent(Local local, OtherMembers members) {
  /** Maximum duration of a consent that keeps making progress. A repeated one continues it. */
  public static final Duration TIME_LIMIT = Duration.ofMinutes(5);

  /** The parts of this node; {@code journal} is empty if it keeps none. */
  public record Local(
      StoreTrust trust, Optional<JournalReading> journal, Gate gate, Maintenance maintenance) {}

  /**
   * Accepts the loss of this node's data. If a damaged journal caused it, the consent also applies
   * to the members that report a damaged journal now: no volume can bring their data back either.
   *
   * @throws KmsException UNAVAILABLE if their {@link ClusterSalvage} stalls, or exceeds {@link
   *     #TIME_LIMIT}
   */
  public void accept() {
    ClusterSalvage salvage = salvage(TIME_LIMIT);
    salvage.awaitOwnReading();
    if (local.trust().current().isDamaged()) {
      salvage.salvageAll();
      salvage.acceptLosses();
    } else {
      local.trust().apply(TrustEvent.Simple.LOSS_ACCEPTED);
    }
    local.trust().awaitConsentStored();
  }

  /** Begins a salvage whose steps may take {@code time} together. */
  ClusterSalvage salvage(Duration time) {
    return new ClusterSalvage(local, members, time);
  }
}
