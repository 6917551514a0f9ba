package io.novakms.node;

import io.novakms.journal.DamageRemedy;
import io.novakms.journal.NodeJournal;
import io.novakms.model.NotReady;
import io.novakms.model.Ticker;
import io.novakms.peer.PeerSet;
import io.novakms.secret.VerifiedSecret;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Opens the node's journal, and chooses the remedy if it is damaged. Not thread-safe: only the tick
 * uses it.
 */
public final class JournalReading {
  /** For how long a node waits for members that start at the same time before it salvages. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final NodeJournal journal;
  private final StaleData stale;
  private final Ticker ticker;
  private OptionalLong damagedSince = OptionalLong.empty();

  /** Creates an instance that asks {@code stale} whether other members can replace the journal. */
  public JournalReading(NodeJournal journal, StaleData stale, Ticker ticker) {
    this.journal = journal;
    this.stale = stale;
    this.ticker = ticker;
  }

  /** Returns why the journal is not open yet; empty if it is. */
  Optional<NotReady> missing(VerifiedSecret secret, PeerSet peers) {
    Optional<NotReady> missing = open(secret, peers);
    if (missing.isEmpty()) {
      damagedSince = OptionalLong.empty();
    }
    if (!journal.awaitsRemedy()) {
      return missing;
    }
    remedy(secret, peers).ifPresent(journal::apply);
    return open(secret, peers);
  }

  private Optional<NotReady> open(VerifiedSecret secret, PeerSet peers) {
    return journal.missing(secret.secret(), () -> stale.withUnreadJournal(secret, peers));
  }

  private Optional<DamageRemedy> remedy(VerifiedSecret secret, PeerSet peers) {
    if (stale.isJournalIrreplaceable(peers)) {
      return Optional.of(DamageRemedy.SALVAGE);
    }
    if (stale.canOthersReplaceJournal(secret, peers)) {
      return Optional.of(DamageRemedy.DISCARD);
    }
    if (stale.mayHaveForgottenDeletions(peers)) {
      return Optional.empty();
    }
    damagedSince = OptionalLong.of(damagedSince.orElse(ticker.nanos()));
    return ticker.nanos() - damagedSince.getAsLong() >= PATIENCE.toNanos()
        ? Optional.of(DamageRemedy.SALVAGE)
        : Optional.empty();
  }
}
