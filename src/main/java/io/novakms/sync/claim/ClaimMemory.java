package io.novakms.sync.claim;

import io.novakms.message.Ballot;
import io.novakms.message.ClaimResponse.Verdict;
import io.novakms.message.RecentWrites;
import io.novakms.message.RecordKey;
import io.novakms.message.RecordStamp;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Ticker;
import io.novakms.store.DataRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * What a member keeps for the keys that conditional writes use: the latest ballot that it promised,
 * and the latest proposal that it accepted. Both are kept for {@link RecentWrites#KEPT} after their
 * last use, and a proposal until the store has its record; none is dropped earlier.
 *
 * <p>Each change is written to the journal first. If the journal refuses it, the method throws a
 * {@link KmsException} and nothing changes.
 *
 * <p>Of the room for keys and bytes an app may take as much as is left free. So one app alone takes
 * half of it at most, and each further one finds room. Safe for use by many threads; those that
 * only read take no lock.
 */
final class ClaimMemory {
  /** How many keys there are claims for, at most. */
  static final int MOST_KEYS = 100_000;

  /** How many bytes they take, at most, as far as requests of apps decide. */
  static final long MOST_BYTES = 64L << 20;

  /** What an entry takes beside its key, its record and its past. */
  private static final int BASE_BYTES = 400;

  /** What each write of a past takes. */
  private static final int EFFECT_BYTES = 200;

  static final Comparator<RecordKey> ORDER =
      Comparator.comparing((RecordKey recordKey) -> recordKey.app().value())
          .thenComparing(RecordKey::key);

  final ClaimWriter writer;

  private final Ticker ticker;
  private final ConcurrentNavigableMap<RecordKey, Kept> claims = new ConcurrentSkipListMap<>(ORDER);

  // Guarded by the lock of this object, which also orders all changes.
  private final Map<Account, Usage> apps = new HashMap<>();
  private long bytes;

  /**
   * What is kept for a key.
   *
   * @param usedAt when it was used last, by the ticker
   * @param preceding a record that was stored before every promise with a later time
   * @param isCopied whether {@code accepted} was copied from another member. This one may have
   *     promised a later ballot without showing it, so the copy is no vote for the proposal
   * @param durable completes once {@code accepted} is on the disk
   */
  record Kept(
      Ballot promised,
      Proposal accepted,
      long usedAt,
      RecordStamp preceding,
      boolean isCopied,
      CompletableFuture<Void> durable) {
    static final Kept NOTHING =
        new Kept(Ballot.NONE, Proposal.NONE, 0, RecordStamp.NONE, false, ClaimWriter.DONE);

    Kept promising(Ballot ballot, RecordStamp stored) {
      return new Kept(ballot, accepted, usedAt, stored, isCopied, durable);
    }

    Kept accepting(Proposal proposal, boolean isCopy) {
      return new Kept(promised, proposal, usedAt, preceding, isCopy, durable);
    }

    /** Returns this with a copy of another promise and proposal, as far as those are later. */
    Kept merged(long promisedMs, Proposal proposal) {
      Ballot latest = promisedMs > promised.timeMs() ? new Ballot(promisedMs, -1) : promised;
      boolean isLater = proposal.ballot().compareTo(accepted.ballot()) > 0;
      return (isLater ? accepting(proposal, true) : this).promising(latest, RecordStamp.NONE);
    }

    /** Returns whether the promise and the proposal here are at least as late as these. */
    boolean covers(long promisedMs, Proposal proposal) {
      return promisedMs <= promised.timeMs() && proposal.ballot().compareTo(accepted.ballot()) <= 0;
    }

    private Kept used(long nanos, CompletableFuture<Void> written) {
      return new Kept(promised, accepted, nanos, preceding, isCopied, written);
    }

    /** Returns whether a read may count this member among those that have accepted the proposal. */
    boolean isVote() {
      return !isCopied && durable.state() == Future.State.SUCCESS;
    }

    /**
     * Returns whether every claim with a later ballot is shown the record {@code stored} here, or a
     * successor. A record that arrived after such a promise may be displaced as if it had never
     * been written.
     */
    boolean isPrecededBy(RecordStamp stored) {
      return this == NOTHING || promised.timeMs() < stored.atMs() || preceding.equals(stored);
    }

    long bytes(RecordKey recordKey) {
      return BASE_BYTES
          + 2L * recordKey.key().length()
          + (long) EFFECT_BYTES * accepted.past().writes().size()
          + accepted.record().map(DataRecord::chargedBytes).orElse(0);
    }
  }

  /** An app's ledgers have their own share, so that its other claims never block a payment. */
  private record Account(AppId owner, boolean isLedgers) {
    static Account of(RecordKey recordKey) {
      return new Account(recordKey.owner(), recordKey.isLedger());
    }
  }

  /** What an app takes. */
  private record Usage(int keys, long bytes) {
    private static final Usage NONE = new Usage(0, 0);

    private Usage plus(int moreKeys, long moreBytes) {
      return new Usage(keys + moreKeys, bytes + moreBytes);
    }
  }

  /** How a request for a promise was taken, and the time of the latest one before. */
  record Promise(Verdict verdict, long formerMs) {}

  ClaimMemory(Ticker ticker, ClaimWriter writer) {
    this.writer = writer;
    this.ticker = ticker;
  }

  /** What is kept for {@code recordKey}. */
  Kept of(RecordKey recordKey) {
    return claims.getOrDefault(recordKey, Kept.NOTHING);
  }

  Ticker ticker() {
    return ticker;
  }

  boolean isEmpty() {
    return claims.isEmpty();
  }

  int keys() {
    return claims.size();
  }

  synchronized long bytes() {
    return bytes;
  }

  /**
   * Promises {@code ballot}, unless one that is as late was promised, and returns the former time.
   *
   * @param stored the record that the store had before this call
   */
  synchronized Promise promise(RecordKey recordKey, Ballot ballot, RecordStamp stored) {
    Kept kept = of(recordKey);
    long former = kept.promised().timeMs();
    if (!ballot.equals(kept.promised()) && ballot.timeMs() <= former) {
      return new Promise(Verdict.LATER, former);
    }
    RecordStamp preceding = kept.isPrecededBy(stored) ? stored : kept.preceding();
    Kept next = kept.promising(ballot, preceding);
    if (!hasRoom(recordKey, next)) {
      return new Promise(Verdict.FULL, former);
    }
    writer.write(() -> ClaimCodec.promised(recordKey, next));
    use(recordKey, next, kept.durable());
    return new Promise(Verdict.DONE, former);
  }

  /**
   * Returns the keys of {@code app} that start with {@code prefix} and have a proposal's record.
   */
  List<RecordKey> withProposals(AppId app, String prefix) {
    return claims.tailMap(new RecordKey(app, prefix)).entrySet().stream()
        .takeWhile(
            kept -> kept.getKey().app().equals(app) && kept.getKey().key().startsWith(prefix))
        .filter(kept -> kept.getValue().accepted().record().isPresent())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Accepts {@code proposal}, where its ballot was promised last. */
  synchronized Verdict accept(RecordKey recordKey, Proposal proposal) {
    Kept kept = of(recordKey);
    if (!proposal.ballot().equals(kept.promised())) {
      return Verdict.LATER;
    }
    Kept next = kept.accepting(proposal, false);
    if (!hasRoom(recordKey, next)) {
      return Verdict.FULL;
    }
    use(recordKey, next, writer.write(() -> ClaimCodec.accepted(recordKey, next)));
    return Verdict.DONE;
  }

  /** Takes over what another member keeps; whatever room there is. */
  synchronized void merge(RecordKey recordKey, long promisedMs, Proposal accepted) {
    Kept kept = of(recordKey);
    Kept next = kept.merged(promisedMs, accepted);
    if (!next.promised().equals(kept.promised()) || kept.preceding().exists()) {
      writer.write(() -> ClaimCodec.promised(recordKey, next));
    }
    if (next.accepted() != kept.accepted()) {
      writer.write(() -> ClaimCodec.accepted(recordKey, next));
    }
    use(recordKey, next, kept.durable());
  }

  /** Takes back what the journal has for a key. */
  synchronized void restore(RecordKey recordKey, UnaryOperator<Kept> change) {
    use(recordKey, change.apply(of(recordKey)), ClaimWriter.DONE);
  }

  /** Gives {@code action} what is kept for a key, if anything is, while that can't change. */
  synchronized void whileUnchanged(RecordKey recordKey, Consumer<Kept> action) {
    Optional.ofNullable(claims.get(recordKey)).ifPresent(action);
  }

  /**
   * The store holds {@code record} by now: a proposal that is no later takes no more room. Returns
   * whether none is left that is later.
   */
  boolean settle(RecordKey recordKey, Optional<DataRecord> record) {
    Kept kept = of(recordKey);
    Optional<DataRecord> waiting = kept.accepted().record();
    if (waiting.isEmpty()) {
      return true;
    }
    if (record.isEmpty() || waiting.get().isLaterThan(record.get())) {
      return false;
    }
    synchronized (this) {
      Kept now = of(recordKey);
      if (now.accepted() == kept.accepted()) {
        store(recordKey, now.accepting(now.accepted().stored(), false));
      }
    }
    return true;
  }

  /** Returns up to {@code most} keys in their order, including any that is just being added. */
  synchronized List<Map.Entry<RecordKey, Kept>> after(Optional<RecordKey> last, int most) {
    Map<RecordKey, Kept> rest = last.map(key -> claims.tailMap(key, false)).orElse(claims);
    return rest.entrySet().stream().limit(most).toList();
  }

  List<Map.Entry<RecordKey, Kept>> all() {
    return after(Optional.empty(), Integer.MAX_VALUE);
  }

  /**
   * Forgets what is of no more use.
   *
   * @param stored what the store has under a key
   * @return the keys with a proposal that the store lacks, unused for {@code staleNanos}
   */
  List<RecordKey> sweep(Function<RecordKey, Optional<DataRecord>> stored, long staleNanos) {
    List<RecordKey> left = new ArrayList<>();
    claims.forEach(
        (recordKey, kept) -> {
          long unused = ticker.nanos() - kept.usedAt();
          if (settle(recordKey, stored.apply(recordKey))) {
            forget(recordKey);
          } else if (unused >= staleNanos) {
            left.add(recordKey);
          }
        });
    return left;
  }

  private synchronized void forget(RecordKey recordKey) {
    Kept kept = of(recordKey);
    boolean isOver = ticker.nanos() - kept.usedAt() > RecentWrites.KEPT.toNanos();
    if (isOver && kept.accepted().record().isEmpty() && kept != Kept.NOTHING) {
      try {
        writer.write(() -> ClaimCodec.forgotten(recordKey));
        claims.remove(recordKey);
        count(recordKey, -1, -kept.bytes(recordKey));
      } catch (KmsException e) {
        // The journal reports its problem itself, and keeping a key for longer is safe.
      }
    }
  }

  /** Forgets everything: it was about records of another secret. */
  synchronized void clear() {
    claims.clear();
    apps.clear();
    bytes = 0;
  }

  private boolean hasRoom(RecordKey recordKey, Kept next) {
    Kept former = claims.get(recordKey);
    int keys = former == null ? 1 : 0;
    long growth = next.bytes(recordKey) - (former == null ? 0 : former.bytes(recordKey));
    Usage after = apps.getOrDefault(Account.of(recordKey), Usage.NONE).plus(keys, growth);
    boolean hasKeys = keys == 0 || after.keys() <= MOST_KEYS - claims.size() - keys;
    boolean hasBytes = growth <= 0 || after.bytes() <= MOST_BYTES - bytes - growth;
    return hasKeys && hasBytes;
  }

  private void use(RecordKey recordKey, Kept next, CompletableFuture<Void> durable) {
    store(recordKey, next.used(ticker.nanos(), durable));
  }

  private void store(RecordKey recordKey, Kept next) {
    Kept former = claims.put(recordKey, next);
    count(
        recordKey,
        former == null ? 1 : 0,
        next.bytes(recordKey) - (former == null ? 0 : former.bytes(recordKey)));
  }

  private void count(RecordKey recordKey, int keys, long growth) {
    bytes += growth;
    Account account = Account.of(recordKey);
    Usage now = apps.getOrDefault(account, Usage.NONE).plus(keys, growth);
    apps.compute(account, (_, _) -> now.keys() == 0 ? null : now);
  }
}
