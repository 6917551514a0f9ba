package io.novakms.node;

import io.novakms.debt.StoreTrust;
import io.novakms.journal.DamageRemedy;
import io.novakms.journal.NodeJournal;
import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.peer.PeerSet;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.process.ProcessWatch;
import java.util.Optional;

/**
 * Opens the node's journal. A damaged one is discarded if the other members can replace it, and
 * otherwise stays unread until an operator allows a {@link ClusterSalvage}. Not thread-safe: only
 * the tick uses it.
 */
public final class JournalReading {
  private final NodeJournal journal;
  private final StaleData stale;
  private final StoreTrust trust;
  private final ProcessWatch process;

  /** Creates an instance that asks {@code stale} whether other members can replace the journal. */
  public JournalReading(
      NodeJournal journal, StaleData stale, StoreTrust trust, ProcessWatch process) {
    this.journal = journal;
    this.stale = stale;
    this.trust = trust;
    this.process = process;
  }

  /** Returns why the journal is not open yet; empty if it is. */
  Optional<NotReady> missing(VerifiedSecret secret, PeerSet peers) {
    Optional<NotReady> missing = open(secret, peers);
    if (journal.awaitsRemedy()) {
      remedy(secret, peers).ifPresent(journal::apply);
      missing = open(secret, peers);
    }
    return journal.canBeSalvaged() ? Optional.of(awaitingConsent(peers)) : missing;
  }

  /** Keeps the gate closed to salvaged records until the damaged members have exchanged them. */
  Optional<NotReady> unfinishedSalvage() {
    return trust.current().holdsSalvage() ? damaged("") : Optional.empty();
  }

  private Optional<NotReady> open(VerifiedSecret secret, PeerSet peers) {
    return journal.missing(secret.secret(), () -> stale.withUnreadJournal(secret, peers));
  }

  private Optional<DamageRemedy> remedy(VerifiedSecret secret, PeerSet peers) {
    if (stale.canOthersReplaceJournal(
        secret, peers, serving -> process.withTheirJournals(secret, serving))) {
      return Optional.of(DamageRemedy.DISCARD);
    }
    return Optional.of(DamageRemedy.SALVAGE).filter(any -> trust.current().maySalvage());
  }

  private NotReady awaitingConsent(PeerSet peers) {
    if (stale.hasAsked(peers)) {
      trust.damageFound(stale.awaitsMembers(peers));
    }
    String place = ". The damage is in " + journal.damage().orElse("KMS_DATA_DIR");
    return damaged(place)
        .filter(any -> trust.current().hasUnreadDamage())
        .orElseGet(
            () ->
                new NotReady(
                    Reason.JOURNAL_LOADING,
                    "this node asks whether the other members can replace its damaged journal"));
  }

  private Optional<NotReady> damaged(String place) {
    return trust.problem().map(problem -> new NotReady(Reason.JOURNAL_DAMAGED, problem + place));
  }
}
