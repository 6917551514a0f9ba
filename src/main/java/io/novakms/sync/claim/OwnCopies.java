package io.novakms.sync.claim;

import io.novakms.message.ReadResponse;
import io.novakms.message.RecordKey;
import io.novakms.message.RecordStamp;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.quorum.MemoryState;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.RecordsUnderSecret;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Tells fresh reads what this member has under a key, in its store and in its claims. It promises
 * nothing and waits for nothing, so it delays no write, and a hanging disk does not delay it.
 * Thread-safe.
 */
public final class OwnCopies {
  private final Claims claims;
  private final ClaimMember member;
  private final Predicate<RecordKey> isClaiming;
  private final boolean hasJournal;

  /** A record that {@code from} has sent, and that this member should store. */
  public record Offer(DataRecord record, Wallet from) {}

  /**
   * Whether this member counts in reads.
   *
   * @param memory its incarnation, and whether it counts in default reads
   * @param hasClaims whether it remembers every promise and proposal, as consistent reads require
   */
  public record Standing(MemoryState memory, boolean hasClaims) {}

  /**
   * What this member has under a key.
   *
   * @param copy its answer
   * @param stored the record in its store
   * @param accepted a proposal that is later than {@code stored}
   * @param settled a record that is known to have taken effect with its present time
   */
  public record Held(
      ReadResponse.Copy copy,
      Optional<DataRecord> stored,
      Optional<DataRecord> accepted,
      Optional<DataRecord> settled) {
    /** Returns the stored and the settled record, if they may win over {@code named}. */
    public List<DataRecord> rivalsOf(RecordStamp named) {
      return rivals(stored, settled, named);
    }
  }

  OwnCopies(Claims claims, Predicate<RecordKey> isClaiming, boolean hasJournal) {
    this.claims = claims;
    this.member = claims.member;
    this.isClaiming = isClaiming;
    this.hasJournal = hasJournal;
  }

  /**
   * Returns whether this member counts. Call it before looking at a key, because the records that
   * let a member catch up arrive first.
   *
   * <p>A member with a journal also counts if it could not copy the others' claims, once those that
   * it forgot have ended. Beside it, no proposal is acknowledged before a majority has stored it.
   */
  public Standing standing(VerifiedSecret secret) {
    claims.know();
    boolean hasClaims = claims.recovery.state().isCaughtUp();
    MemoryState records = claims.context.catchUp().voting(secret.hash());
    boolean counts =
        records.isCaughtUp() && (hasClaims || hasJournal && member.haveForgottenClaimsEnded());
    return new Standing(
        new MemoryState(records.view(), counts, records.isInDebt()),
        hasClaims && records.isCaughtUp());
  }

  /**
   * Merges {@code offers}, and returns what this member then has under {@code key}.
   *
   * @param named the reader's record; empty if this node is the reader, and knows no other yet
   */
  public Held look(
      VerifiedSecret secret, RecordKey key, Optional<RecordStamp> named, List<Offer> offers) {
    RecordsUnderSecret stored = member.current(secret);
    Optional<RecordStamp> forgotten = merge(stored, key, offers);
    // The proposal before the record, because it moves from the claims to the store.
    ClaimMemory.Kept before = claims.memory.of(key);
    Proposal accepted = before.accepted();
    ShownRecords.Look look = member.shown.showToRead(stored, key);
    Optional<DataRecord> record = look.record();
    RecordStamp stamp = RecordStamp.of(record);
    ClaimMemory.Kept kept = claims.memory.of(key);

    Optional<DataRecord> open =
        accepted.record().filter(one -> record.map(one::isLaterThan).orElse(true));
    // A member without all claims accepts no proposal, and would count if it had no promises.
    boolean counts =
        look.isShown()
            && (record.isEmpty() || kept.isPrecededBy(stamp) || claims.recovery.forgottenMs() >= 0);
    Optional<DataRecord> settled = record.filter(accepted::isDecidedAs);
    boolean isAgreed = counts && open.isEmpty() && named.orElse(stamp).equals(stamp);
    if (settled.isEmpty() && !isAgreed) {
      settled = member.settled.watch(key).filter(one -> record.isPresent());
    }
    RecordStamp confirmed = forgotten.filter(_ -> record.isEmpty()).orElse(stamp);
    List<DataRecord> rivals = rivals(record, settled, named.orElse(stamp));
    ReadResponse.Copy copy =
        new ReadResponse.Copy(
            stamp,
            counts ? Optional.of(confirmed) : Optional.empty(),
            RecordStamp.of(open),
            open.isPresent() && !before.isVote(),
            RecordStamp.of(settled),
            rivals.stream().mapToInt(DataRecord::chargedBytes).sum(),
            kept.promised().timeMs() > Math.max(0, stamp.atMs()),
            isClaiming.test(key) || member.shown.isWriting(key));
    return new Held(copy, record, open, settled);
  }

  /** Returns the keys with a proposal that the store lacks. Call it before listing the store. */
  public List<String> openKeys(VerifiedSecret secret, AppId app, String prefix) {
    return claims.memory.withProposals(app, prefix).stream()
        .filter(key -> member.hides(secret, key))
        .map(RecordKey::key)
        .toList();
  }

  /** Stores and pushes a proposal that a majority has accepted. */
  public void commit(VerifiedSecret secret, RecordKey key, DataRecord decided) {
    claims.commitIfThereIsRoom(secret, key, decided);
  }

  /** Merges the offers, and returns one that every member had and this one has forgotten. */
  private static Optional<RecordStamp> merge(
      RecordsUnderSecret stored, RecordKey key, List<Offer> offers) {
    Optional<RecordStamp> forgotten = Optional.empty();
    for (Offer offer : offers) {
      try {
        stored.merge(key.app(), offer.record(), offer.from());
        if (stored.record(key.app(), key.key()).isEmpty()) {
          forgotten = Optional.of(RecordStamp.of(offer.record()));
        }
      } catch (KmsException refused) {
        // A full store or a failing disk: this member does not count for the record, but others do.
      }
    }
    return forgotten;
  }

  private static List<DataRecord> rivals(
      Optional<DataRecord> stored, Optional<DataRecord> settled, RecordStamp named) {
    List<DataRecord> rivals = new ArrayList<>();
    stored.ifPresent(rivals::add);
    settled
        .filter(one -> !RecordStamp.of(one).equals(RecordStamp.of(stored)))
        .ifPresent(rivals::add);
    rivals.removeIf(record -> !RecordStamp.of(record).mayWinOver(named));
    return rivals;
  }
}
