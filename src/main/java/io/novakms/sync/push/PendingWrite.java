package io.novakms.sync.push;

import io.novakms.message.Predecessor;
import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.CrashConsistentQuorum;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Incarnations;
import io.novakms.quorum.Quorum;
import io.novakms.store.DataRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * A write of an app that is answered once enough members hold it. It begins before the record is
 * stored, so that no acknowledgement is missed that comes before the writer goes on.
 *
 * <p>A peer holds the write once it acknowledged a record of the same key with this node's counter
 * of the write, or a higher one: the record itself, or one that replaced it here. Where a majority
 * is to hold it, there has to be a holder in each majority of the members that can be asked, too:
 * those decide by themselves whether a key has no value. Not thread-safe: {@link DeltaPush} guards
 * it.
 */
final class PendingWrite {
  private final Wallet self;
  private final long incarnation;
  private final WriteConcern concern;
  private final boolean heeds;
  private final Quorum quorum;
  private final CatchUp node;
  private final Map<Wallet, Ack> latest = new HashMap<>();
  private final CompletableFuture<WriteResult> result = new CompletableFuture<>();
  private final List<Ack> received = new ArrayList<>();
  private volatile boolean ignoresObjections;
  private DataRecord written;
  private boolean mayRestamp;
  private long counter;
  private int holders;
  private int needed;

  /**
   * A record of the key that a peer acknowledged.
   *
   * @param counter this node's counter in it
   * @param memory in which memory of the peer, as its replicator counts them
   * @param claimedMs until which time the peer counts no write of the key
   * @param predecessor what the peer held before it merged the record
   */
  private record Ack(
      long counter,
      int memory,
      IncarnationView view,
      long claimedMs,
      Optional<Predecessor> predecessor) {}

  /** A write in the present incarnation; see {@link DeltaPush#expect} for {@code heeds}. */
  PendingWrite(CatchUp node, WriteConcern concern, boolean heeds) {
    this.node = node;
    this.quorum = node.memberships().quorum();
    IncarnationView own = node.own();
    this.self = own.member();
    this.incarnation = own.incarnation();
    this.concern = concern;
    this.heeds = heeds;
  }

  /** It was stored as {@code record}. */
  void stored(DataRecord record) {
    counter = record.version().counter(self);
    written = record;
    if (concern == WriteConcern.LOCAL) {
      result.complete(new WriteResult.Held(1));
    }
  }

  /** Ends the wait as claimed if a member that has the write does not count. */
  void endClaimed() {
    if (written != null && (mayRestamp || latest.values().stream().anyMatch(this::isClaimed))) {
      result.complete(new WriteResult.Claimed());
    }
  }

  private boolean isClaimed(Ack ack) {
    return heeds && written.updatedAtMs() <= ack.claimedMs();
  }

  /**
   * A member acknowledged {@code record}, which has the same key.
   *
   * @param claimedMs until which time that member counts no write of the key as held
   * @param predecessor what it held before it merged the record
   */
  void acknowledged(
      DataRecord record,
      int memory,
      IncarnationView view,
      long claimedMs,
      Optional<Predecessor> predecessor) {
    Ack ack = new Ack(record.version().counter(self), memory, view, claimedMs, predecessor);
    Ack former = latest.get(view.member());
    if (former == null || former.memory() != memory || former.counter() <= ack.counter()) {
      latest.put(view.member(), ack);
    }
    received.add(ack);
  }

  /** Declares that the write's time is later than that of all writes acknowledged before it. */
  void ignoreObjections() {
    ignoresObjections = true;
  }

  Objections objections() {
    Map<Wallet, Predecessor> all = objectors();
    return new Objections(
        all.values().stream().mapToLong(held -> held.atMs() + 1).max().orElse(0),
        all.keySet().stream()
            .filter(member -> all.get(member).shownMs() < written.updatedAtMs())
            .filter(member -> !isClaimed(latest.get(member)))
            .collect(Collectors.toSet()));
  }

  /**
   * Returns the members that held a later record before the write reached them. That record may
   * have been acknowledged before the write began, stamped by a clock that is ahead. A member's
   * first acknowledgement that covers the write decides, since records that reach it afterwards are
   * concurrent with the write.
   */
  private Map<Wallet, Predecessor> objectors() {
    if (!heeds || ignoresObjections) {
      return Map.of();
    }
    Set<Wallet> decided = new HashSet<>();
    Map<Wallet, Predecessor> objectors = new HashMap<>();
    for (Ack ack : received) {
      Wallet member = ack.view().member();
      if (ack.counter() >= counter && decided.add(member)) {
        Optional<Predecessor> later = ack.predecessor().filter(held -> held.objectsTo(written));
        later.ifPresent(held -> objectors.put(member, held));
      }
    }
    return objectors;
  }

  /**
   * Returns whether the write's time is in doubt. It is not once every majority includes a holder
   * that had no later record, since an earlier acknowledged write is at a majority.
   */
  private boolean isDisputed(Set<Wallet> holding, Majority members) {
    Set<Wallet> objectors = objectors().keySet();
    Set<Wallet> witnesses = new HashSet<>(holding);
    witnesses.removeAll(objectors);
    if (objectors.isEmpty()
        || witnesses.size() >= members.recovery() && quorum.isMetBy(witnesses)) {
      mayRestamp = false;
      return false;
    }
    mayRestamp = 1 + objectors.size() >= members.recovery();
    if (objectors.size() >= members.size()) {
      result.complete(new WriteResult.Claimed());
    }
    return true;
  }

  /**
   * Completes {@link #result} where enough members hold it.
   *
   * @param known the incarnations that this node knows of, its own included
   * @param members how many members there are
   * @param askable how many of them can be asked for what they hold
   * @param memories the current memory of a peer, as its replicator counts them; negative where the
   *     wallet is no peer's. Acknowledgements of former ones do not count
   */
  void settle(
      Incarnations known, Majority members, Majority askable, ToIntFunction<Wallet> memories) {
    if (written == null || result.isDone()) {
      return;
    }
    List<IncarnationView> held =
        latest.values().stream()
            .filter(ack -> ack.counter() >= counter && !isClaimed(ack))
            .filter(ack -> ack.memory() == memories.applyAsInt(ack.view().member()))
            .map(Ack::view)
            .toList();
    needed = members.replicas(concern);
    Set<Wallet> holding =
        new HashSet<>(
            CrashConsistentQuorum.holders(new IncarnationView(self, incarnation, known), held));
    if (!node.trust().mayVouch()) {
      // The journal that ends this node's debt would not have the write.
      holding.remove(self);
    }
    holders = holding.size();
    if (isDisputed(holding, members) || holders < needed) {
      return;
    }
    int all = holders;
    if (concern.compareTo(WriteConcern.MAJORITY) >= 0) {
      if (!quorum.isHeldBy(holding)) {
        // A membership change is pending, and its other membership needs a further holder.
        needed = holders + 1;
        return;
      }
      // Lookups ask no legacy member, so each majority of the other members needs a holder too.
      needed = askable.recovery();
      holders -= (int) held.stream().filter(IncarnationView::isLegacy).count();
    }
    if (holders >= needed) {
      result.complete(new WriteResult.Held(all));
    }
  }

  /** Returns a future that completes when the wait for holders ends. */
  CompletableFuture<WriteResult> result() {
    return result;
  }

  /** How many members held it when that was last looked at, and how many have to, in words. */
  String holders() {
    if (needed == 0) {
      return "the members of the cluster are not known yet";
    }
    return holders >= needed
        ? "the members did not confirm the write in time"
        : holders + " of the " + needed + " required members hold the write";
  }
}
