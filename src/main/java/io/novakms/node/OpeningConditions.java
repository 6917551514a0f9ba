package io.novakms.node;

import io.novakms.debt.TrustDuties;
import io.novakms.model.NotReady;
import io.novakms.peer.PeerSet;
import io.novakms.secret.SecondHolder;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.legacy.LegacyMembers;
import io.novakms.sync.process.ProcessWatch;
import io.novakms.sync.snapshot.LockPull;
import io.novakms.sync.snapshot.SnapshotPull;
import java.util.List;
import java.util.Optional;

/**
 * The conditions that a node with a verified secret must meet before its gate opens. {@link
 * #missing} lists the nine steps in their order. Not thread-safe: for the tick alone.
 *
 * @param members tells them apart first, since the conditions ask which have caught up
 * @param journal empty where {@code KMS_DATA_DIR} is {@code none}
 */
public record OpeningConditions(
    LegacyMembers members,
    StaleData stale,
    Optional<JournalReading> journal,
    SecondHolder second,
    SnapshotPull pull,
    LockPull locks,
    TrustDuties trust,
    ProcessWatch process,
    WarmUp warmUp) {
  /** Tries once, in bounded time. Returns what is missing, or empty if the node may open. */
  public Optional<NotReady> missing(VerifiedSecret secret, PeerSet peers, TickGuard guard) {
    members.classify(peers);
    return guard.firstMissing(
        List.of(
            () -> stale.missing(secret, peers),
            () -> pull.prepare(secret),
            () -> journal.flatMap(own -> own.missing(secret, peers)),
            () -> process.introduce(secret, peers),
            () -> journal.flatMap(JournalReading::unfinishedSalvage),
            () -> second.missing(secret, peers),
            () -> trust.missingSnapshot(secret, peers),
            () -> locks.missing(secret, peers),
            warmUp::missing));
  }
}
