package io.novakms.node;

import io.novakms.model.NotReady;
import io.novakms.peer.PeerSet;
import io.novakms.secret.VerifiedSecret;
import java.util.Optional;

/**
 * The calls of a {@link NodeTick} to {@code SyncBean}, in the order in which a tick makes them.
 * Each returns in bounded time, and passes its duties through the {@link TickGuard} if it has
 * several.
 */
public interface SyncSteps {
  /** Notes that the registry does not list this node, whose records therefore grow stale. */
  void noteAbsence(PeerSet members);

  /** Reads the notes that say how far this node's journal, and the members', once reached. */
  void readJournalNote();

  /** Starts asking the peers for their status. */
  void probePeers(PeerSet members);

  /**
   * Takes this node's place among the members, and settles the claims that are open.
   *
   * @return the reason why the gate must stay closed, if there is one
   */
  Optional<NotReady> joinMembers(VerifiedSecret secret, PeerSet members, TickGuard guard);

  /**
   * Loads the journal and a peer's snapshot, unless something is missing already.
   *
   * @param missing the result of {@link #joinMembers}
   * @return the first reason why the gate must stay closed, if there is one
   */
  Optional<NotReady> catchUp(
      VerifiedSecret secret, PeerSet members, Optional<NotReady> missing, TickGuard guard);

  /**
   * Starts sending each peer the records that it lacks, and does not wait for the responses.
   *
   * @return a few words for the tick's report
   */
  String pushDeltas(VerifiedSecret secret, PeerSet members, TickGuard guard);
}
