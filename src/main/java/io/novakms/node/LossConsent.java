package io.novakms.node;

import io.novakms.debt.StoreTrust;
import io.novakms.model.KmsException;
import io.novakms.trust.TrustEvent;
import java.time.Duration;
import java.util.Optional;

/**
 * Carries out an operator's consent to the loss of this node's data. Thread-safe.
 *
 * @param journal empty if this node keeps none
 */
public record LossConsent(
    StoreTrust trust,
    Optional<JournalReading> journal,
    Gate gate,
    Maintenance maintenance,
    OtherMembers members) {
  /** Maximum duration of a consent that keeps making progress. A repeated one continues it. */
  public static final Duration TIME_LIMIT = Duration.ofMinutes(5);

  /**
   * Accepts the loss of this node's data. If a damaged journal caused it, the consent also applies
   * to the members that report a damaged journal now: no volume can bring their data back either.
   *
   * @throws KmsException UNAVAILABLE if their {@link ClusterSalvage} stalls, or exceeds {@link
   *     #TIME_LIMIT}
   */
  public void accept() {
    ClusterSalvage salvage = new ClusterSalvage(this, TIME_LIMIT);
    salvage.awaitOwnReading();
    if (trust.current().isDamaged()) {
      salvage.salvageAll();
      salvage.acceptLosses();
    } else {
      trust.apply(TrustEvent.Simple.LOSS_ACCEPTED);
    }
    trust.awaitConsentStored();
  }
}
