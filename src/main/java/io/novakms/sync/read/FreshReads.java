package io.novakms.sync.read;

import io.novakms.message.ReadRequest;
import io.novakms.model.Attempt;
import io.novakms.model.Wallet;
import io.novakms.quorum.CatchUp;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.sync.ClaimedKeys;
import io.novakms.sync.MemberWait;
import io.novakms.sync.SyncHandler;
import io.novakms.sync.lookup.LookupListener.Result;
import io.novakms.sync.lookup.UndecidedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Reads and lists that show every write that was acknowledged before they began, or fail. If the
 * nearest majority has the same records as this node, they take one round trip and move no value.
 * {@code docs/design/reads.md} has the protocol. Thread-safe.
 */
public final class FreshReads {
  private final ReadParts node;
  private final MemberLinks links;
  private final ClaimedKeys claims;
  private final BooleanSupplier isAvailable;

  /**
   * The result of a read.
   *
   * @param live the key's value, if it has one
   * @param isConfirmed false if members that were declared lost took the place of a majority
   */
  public record Found(Optional<DataRecord> live, boolean isConfirmed) {}

  /**
   * The result of a list.
   *
   * @param keys in the order of their UTF-8 bytes
   * @param isConfirmed as in {@link Found}
   */
  public record Listed(List<String> keys, boolean isConfirmed) {
    @Override
    public String toString() {
      return "Listed[" + keys.size() + " keys]";
    }
  }

  /**
   * Creates the reads of a node.
   *
   * @param claims decides a key whose writer has abandoned it
   * @param isAvailable see {@link #isAvailable}
   */
  public FreshReads(ReadParts node, ClaimedKeys claims, BooleanSupplier isAvailable) {
    this.node = node;
    this.links = new MemberLinks(node);
    this.claims = claims;
    this.isAvailable = isAvailable;
  }

  /** Returns whether every write waits for a majority, and no member is known to lack reads. */
  public boolean isAvailable() {
    return isAvailable.getAsBoolean();
  }

  /** Returns whether this member counts in default reads, at whichever node. */
  public boolean counts(VerifiedSecret secret) {
    return node.copies().standing(secret).memory().isCaughtUp();
  }

  /** Returns whether a default read succeeds if exactly the members in {@code counting} count. */
  public boolean isEnough(Set<Wallet> counting) {
    CatchUp catchUp = node.context().catchUp();
    Wallet self = node.context().self().get();
    Set<Wallet> others = node.peers().get().wallets();
    others.remove(self);
    return !isAvailable()
        || catchUp.memberships().quorum().isReached(counting, others.size() + 1)
        || others.stream().anyMatch(catchUp::isGone)
            && Poll.areAllBut(catchUp::isGone, counting, self, others);
  }

  /** Returns the handler of the other members' {@link ReadRequest}s. */
  public SyncHandler handler() {
    return new ReadHandler(node);
  }

  /** Returns how many requests wait for members now. */
  public int waiting() {
    return links.waiting.count();
  }

  /**
   * Reads {@code keys}, and stores any later records that members have for them.
   *
   * @return the result of each key, in the same order. It fails with {@link UndecidedException} if
   *     no majority confirms it in time
   */
  public List<Attempt<Found>> readAll(Reader reader, List<String> keys) {
    long begun = node.nanos();
    Map<String, Attempt<Found>> results = read(reader, keys);
    Duration waited = Duration.ofNanos(node.nanos() - begun);
    for (Attempt<Found> result : results.values()) {
      Optional<Result> known =
          result.result().map(found -> found.live().isPresent() ? Result.FOUND : Result.ABSENT);
      node.listener().ended(known.orElse(Result.UNDECIDED), waited);
    }
    return keys.stream().map(results::get).toList();
  }

  private Map<String, Attempt<Found>> read(Reader reader, List<String> keys) {
    return new KeyReads(node, claims, reader).run(links, keys);
  }

  /**
   * Lists the first {@code limit} keys that have a value, start with {@code prefix}, and sort after
   * {@code after}. Each key's presence is fresh, but the list is not a snapshot of one moment.
   *
   * @throws UndecidedException if no majority confirms the list in time
   */
  public Listed list(Reader reader, String prefix, Optional<String> after, int limit) {
    long begun = node.nanos();
    List<String> keys = new ArrayList<>();
    boolean isConfirmed = true;
    Optional<String> from = after;
    do {
      requireTime(begun);
      PagePoll.Result page = poll(reader, prefix, from, limit - keys.size(), begun);
      Listed live = live(reader, page.keys(), begun);
      keys.addAll(live.keys());
      isConfirmed &= page.isConfirmed() && live.isConfirmed();
      from = page.last();
    } while (from.isPresent() && keys.size() < limit);
    return new Listed(keys.subList(0, Math.min(limit, keys.size())), isConfirmed);
  }

  private PagePoll.Result poll(
      Reader reader, String prefix, Optional<String> after, int limit, long begun) {
    Duration left = Collections.max(List.of(node.timeout(), timeLeft(begun)));
    try (Poll poll = new Poll(node, links, reader, Set.of())) {
      PagePoll page = new PagePoll(node, poll, reader.app(), prefix, after, limit);
      Optional<PagePoll.Result> result = page.advance();
      while (result.isEmpty()
          && !poll.isHopeless()
          && poll.await(Long.MAX_VALUE, page.movesKeys() ? left : node.timeout())) {
        result = page.advance();
      }
      return result.orElseThrow(() -> KeyReads.undecided(claims, poll.whyUndecided()));
    }
  }

  /** Returns the keys on which the members agree, and those others that a read finds. */
  private Listed live(Reader reader, Map<String, Boolean> agreed, long begun) {
    List<String> disputed = agreed.keySet().stream().filter(key -> !agreed.get(key)).toList();
    Set<String> absent = new HashSet<>();
    boolean isConfirmed = true;
    for (int i = 0; i < disputed.size(); i += ReadRequest.MAX_QUESTIONS) {
      requireTime(begun);
      List<String> some =
          disputed.subList(i, Math.min(disputed.size(), i + ReadRequest.MAX_QUESTIONS));
      Map<String, Attempt<Found>> found = read(reader, some);
      some.stream().filter(key -> found.get(key).get().live().isEmpty()).forEach(absent::add);
      isConfirmed &= some.stream().allMatch(key -> found.get(key).get().isConfirmed());
    }
    return new Listed(
        agreed.keySet().stream().filter(key -> !absent.contains(key)).toList(), isConfirmed);
  }

  private Duration timeLeft(long begun) {
    return node.timeout().multipliedBy(MemberWait.MAX_TIMEOUTS).minusNanos(node.nanos() - begun);
  }

  private void requireTime(long begun) {
    if (!timeLeft(begun).isPositive()) {
      throw KeyReads.undecided(
          claims, "the members' lists differ too much to compare them in time");
    }
  }
}
