package io.novakms.node;

import io.novakms.debt.StoreTrust;
import io.novakms.journal.DamageRemedy;
import io.novakms.journal.NodeJournal;
import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.process.ProcessWatch;
import io.novakms.sync.snapshot.ReplacementPull;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Opens the node's journal, and decides about a damaged one. That journal stays unread, unchanged
 * and salvageable until the store holds the records of enough whole members, and is only then
 * replaced. Until then, an operator can allow a {@link ClusterSalvage}.
 *
 * <p>Any thread may call {@link #salvageIfAllowed}. Only the tick uses the other methods.
 */
public final class JournalReading {
  private final NodeJournal journal;
  private final StaleData stale;
  private final StoreTrust trust;
  private final ProcessWatch process;
  private final ReplacementPull pull;

  /** Keeps a remedy from beginning while records are merged that it would not write. */
  private final AtomicBoolean isDeciding = new AtomicBoolean();

  private volatile boolean isCopying;

  /** Creates an instance that asks {@code stale} which members together can replace the journal. */
  public JournalReading(
      NodeJournal journal,
      StaleData stale,
      StoreTrust trust,
      ProcessWatch process,
      ReplacementPull pull) {
    this.journal = journal;
    this.stale = stale;
    this.trust = trust;
    this.process = process;
    this.pull = pull;
  }

  /** Returns why the journal is not open yet; empty if it is. */
  Optional<NotReady> missing(VerifiedSecret secret, PeerSet peers) {
    Optional<NotReady> missing = open(secret, peers);
    if (!journal.awaitsRemedy()) {
      isCopying = false;
      return missing;
    }
    decide(() -> replaceIfPossible(secret, peers));
    if (isCopying) {
      String progress = pull.progress().orElse("copying the records of the other members");
      return loading("this node's journal is damaged. Wait while it is " + progress);
    }
    salvageIfAllowed();
    missing = open(secret, peers);
    return journal.canBeSalvaged() ? awaitingConsent(peers) : missing;
  }

  /**
   * Begins to read the intact records if an operator has allowed that, and returns at once. Does
   * nothing while whole members are replacing the journal, which risks no deleted value.
   */
  public void salvageIfAllowed() {
    decide(
        () -> {
          if (trust.current().maySalvage() && !isCopying) {
            journal.beginSalvage();
          }
        });
  }

  /** Keeps the gate closed to salvaged records until the damaged members have exchanged them. */
  Optional<NotReady> unfinishedSalvage() {
    return trust.current().holdsSalvage() ? damaged("") : Optional.empty();
  }

  private Optional<NotReady> open(VerifiedSecret secret, PeerSet peers) {
    return journal.missing(secret.secret(), () -> stale.withUnreadJournal(secret, peers));
  }

  private void decide(Runnable decision) {
    if (isDeciding.compareAndSet(false, true)) {
      try {
        if (journal.awaitsRemedy()) {
          decision.run();
        }
      } finally {
        isDeciding.set(false);
      }
    }
  }

  private void replaceIfPossible(VerifiedSecret secret, PeerSet peers) {
    Map<Wallet, String> whole = wholeMembers(secret, peers);
    if (!stale.canReplaceJournal(whole.keySet())) {
      isCopying = false;
      pull.pause();
      return;
    }
    isCopying = pull.attempt(secret, peers, whole, stale::canReplaceJournal);
    // A member may have restarted, or learned of a loss, while its records were copied.
    if (stale.canReplaceJournal(pull.copied(secret, whole))
        && stale.canReplaceJournal(pull.copied(secret, wholeMembers(secret, peers)))) {
      pull.end();
      journal.apply(DamageRemedy.REPLACE);
    }
  }

  private Map<Wallet, String> wholeMembers(VerifiedSecret secret, PeerSet peers) {
    List<Peer> sources = stale.possibleSources(peers);
    return stale.canReplaceJournal(sources.stream().map(Peer::wallet).collect(Collectors.toSet()))
        ? process.wholeMembers(secret, sources)
        : Map.of();
  }

  private Optional<NotReady> awaitingConsent(PeerSet peers) {
    if (stale.hasAsked(peers)) {
      trust.damageFound(stale.awaitsMembers(peers) || pull.failure().isPresent());
    }
    String place = ". The damage is in " + journal.damage().orElse("KMS_DATA_DIR");
    String asking = "this node asks whether the other members can replace its damaged journal";
    return damaged(place + pull.failure().map(why -> ". " + why).orElse(""))
        .filter(any -> trust.current().hasUnreadDamage())
        .or(() -> loading(asking));
  }

  private Optional<NotReady> damaged(String detail) {
    return trust.problem().map(problem -> new NotReady(Reason.JOURNAL_DAMAGED, problem + detail));
  }

  private static Optional<NotReady> loading(String detail) {
    return Optional.of(new NotReady(Reason.JOURNAL_LOADING, detail));
  }
}
