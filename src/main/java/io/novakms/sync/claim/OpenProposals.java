package io.novakms.sync.claim;

import io.novakms.message.ClaimPageResponse;
import io.novakms.message.NotAcknowledgedException;
import io.novakms.message.RecordKey;
import io.novakms.peer.Peer;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.KeyRecordName;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.sync.Waits;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Finds proposals that no store may have yet, and has them decided and stored. In a cluster without
 * journals a conditional write is acknowledged once a majority has accepted it, so for a moment it
 * can be missing from the stores of a majority. One object serves one backup. Thread-safe.
 */
public final class OpenProposals {
  private final Claims claims;
  private final VerifiedSecret secret;
  private final Map<RecordKey, DataRecord> found = new ConcurrentSkipListMap<>(ClaimMemory.ORDER);

  /** Begins with the proposals that this node has accepted. */
  public OpenProposals(Claims claims, VerifiedSecret secret) {
    this.claims = claims;
    this.secret = secret;
    claims.know();
    claims.memory.all().forEach(kept -> note(kept.getKey(), kept.getValue().accepted()));
  }

  /**
   * Returns whether this node remembers every proposal that a majority may have accepted with it.
   */
  public boolean areOwnKnown() {
    return !claims.areAllAble() || claims.memoryState().isCaughtUp();
  }

  /** Adds the proposals of {@code peer}. The future fails if the peer may have forgotten some. */
  public CompletableFuture<Void> addFrom(Peer peer) {
    return claims.fetch.readPages(secret, peer, this::note, Optional.empty(), 0);
  }

  /** Returns whether this node's store has all of them, or later records. */
  public boolean areStored() {
    return unstored().isEmpty();
  }

  /** Has a majority decide each key whose proposal the store lacks, and stores the results. */
  public CompletableFuture<Void> decide() {
    return Waits.all(
        unstored().stream().map(key -> claims.start(secret, key, new ChangeFunction.Read())));
  }

  private List<RecordKey> unstored() {
    RecordsUnderSecret stored = claims.member.current(secret);
    return found.keySet().stream()
        .filter(
            key ->
                stored.record(key.app(), key.key()).map(found.get(key)::isLaterThan).orElse(true))
        .toList();
  }

  private void note(ClaimPageResponse page) {
    if (claims.areAllAble() && !page.memory().isCaughtUp()) {
      throw new NotAcknowledgedException("it has not caught up");
    }
    for (ClaimPageResponse.KeyClaim claim : page.claims()) {
      RecordKey key = claim.recordKey();
      claim.accepted().ifPresent(data -> note(key, claims.member.read(secret, key, data)));
    }
  }

  /** A note of use must not make a backup incomplete. */
  private void note(RecordKey key, Proposal proposal) {
    proposal
        .record()
        .filter(record -> !KeyRecordName.isDispensable(key.app(), key.key()))
        .ifPresent(record -> found.merge(key, record, (a, b) -> a.isLaterThan(b) ? a : b));
  }
}
