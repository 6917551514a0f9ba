package io.novakms.sync.read;

import io.novakms.message.ReadResponse;
import io.novakms.message.RecordKey;
import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import io.novakms.quorum.CrashConsistentQuorum;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.MemoryState;
import io.novakms.quorum.Quorum;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.MemberWait;
import io.novakms.sync.claim.OwnCopies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;

/**
 * One request's poll of the members: whom it asks, whose answers count, and how long it waits. The
 * request's thread uses it. Other threads only call {@link #answered}, {@link #failed} and {@link
 * #isOver}.
 */
final class Poll implements AutoCloseable {
  private final ReadParts node;
  private final MemberLinks links;
  private final Reader reader;
  private final Quorum quorum;
  private final Wallet self;
  private final Set<Wallet> others;
  private final MemberWait time;
  private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();
  private volatile CompletableFuture<Boolean> arrival = new CompletableFuture<>();
  private volatile boolean isOver;

  private final Map<Wallet, IncarnationView> views = new HashMap<>();
  private final Set<Wallet> failed = new HashSet<>();
  private final Set<Wallet> withClaims = new HashSet<>();
  private final Set<Wallet> lost = new HashSet<>();
  private final Map<Set<Wallet>, Boolean> majorities = new HashMap<>();
  private final Map<Wallet, MemberPace.Rank> ranks = new TreeMap<>();
  private List<Wallet> nearest = List.of();

  /** Begins the poll for {@code keys}, whose long transfers lengthen its wait. */
  Poll(ReadParts node, MemberLinks links, Reader reader, Set<RecordKey> keys) {
    this.node = node;
    this.links = links;
    this.reader = reader;
    this.quorum = node.context().catchUp().memberships().quorum();
    this.self = node.context().self().get();
    this.others = node.peers().get().wallets();
    this.time = new MemberWait(node.context(), keys, () -> 0);
    others.remove(self);
    links.retain(others);
    OwnCopies.Standing own = node.copies().standing(reader.secret());
    admit(self, own.memory(), own.hasClaims());
    links.waiting.begin();
  }

  VerifiedSecret secret() {
    return reader.secret();
  }

  Wallet self() {
    return self;
  }

  /** Hands over a member's response. {@code replies} run only if the member counts. */
  void answered(ReadResponse response, List<Runnable> replies) {
    post(
        () -> {
          Wallet member = response.memory().view().member();
          if (admit(member, response.memory(), response.hasClaims())) {
            replies.forEach(Runnable::run);
          }
        });
  }

  /** Notes that {@code member} gave no answer. This poll does not ask it again. */
  void failed(Wallet member) {
    post(() -> failed.add(member));
  }

  boolean isOver() {
    return isOver;
  }

  private void post(Runnable event) {
    inbox.add(event);
    arrival.complete(true);
  }

  /** A member that restarts meanwhile has lost what it confirmed, so it no longer counts. */
  private boolean admit(Wallet member, MemoryState memory, boolean hasClaims) {
    IncarnationView former = views.get(member);
    boolean counts =
        memory.isCaughtUp()
            && (hasClaims || !reader.isConsistent())
            && (former == null
                ? !failed.contains(member)
                : former.incarnation() == memory.view().incarnation());
    if (counts) {
      views.put(member, memory.view());
      if (hasClaims) {
        withClaims.add(member);
      }
    } else {
      views.remove(member);
      failed.add(member);
    }
    return counts;
  }

  /** Takes the answers that have arrived, and ranks the members again. */
  void update() {
    arrival = new CompletableFuture<>();
    for (Runnable event = inbox.poll(); event != null; event = inbox.poll()) {
      event.run();
    }
    majorities.clear();
    lost.clear();
    ranks.clear();
    for (Wallet member : others) {
      MemberPace.Rank rank = links.to(member).pace.rank();
      boolean isAway = failed.contains(member) || rank.isSuspect();
      if (isAway && !reader.isConsistent() && node.context().catchUp().isGone(member)) {
        lost.add(member);
      }
      if (!failed.contains(member)) {
        ranks.put(member, rank);
      }
    }
    nearest = null;
  }

  /** Returns the members that have not failed. */
  Set<Wallet> askable() {
    return ranks.keySet();
  }

  /** Returns whether {@code member} is expected to answer in its usual time. */
  boolean isExpected(Wallet member) {
    return ranks.containsKey(member) && !ranks.get(member).isSuspect();
  }

  /** Returns the nearest members that complete a majority, or all if too few are expected. */
  List<Wallet> nearest() {
    if (nearest == null) {
      List<Wallet> order = new ArrayList<>(ranks.keySet());
      order.sort(Comparator.comparing(ranks::get));
      Set<Wallet> enough = new HashSet<>(views.containsKey(self) ? Set.of(self) : Set.of());
      nearest = new ArrayList<>();
      for (int i = 0; i < order.size() && !wouldBeMajority(enough); i++) {
        nearest.add(order.get(i));
        if (isExpected(order.get(i))) {
          enough.add(order.get(i));
        }
      }
    }
    return nearest;
  }

  /** Sends questions to {@code member}. */
  void ask(Wallet member, List<MemberLink.Waiting> questions) {
    if (!questions.isEmpty()) {
      links.to(member).ask(questions);
    }
  }

  /** Returns whether the answers of {@code members} include one of every majority. */
  boolean isMajority(Set<Wallet> members) {
    return majorities.computeIfAbsent(members, all -> wouldBeMajority(counted(all)));
  }

  /**
   * Returns whether the answers of {@code members} may end a read: they are a majority, or an
   * operator has declared every other member lost.
   */
  boolean isEnough(Set<Wallet> members) {
    return isMajority(members) || !lost.isEmpty() && areAllButTheLost(counted(members));
  }

  /** Returns whether a majority has answered that it remembers every claim. */
  boolean canDecideClaims() {
    return isMajority(Set.copyOf(withClaims));
  }

  private Set<Wallet> counted(Set<Wallet> members) {
    Set<Wallet> counted = new HashSet<>(CrashConsistentQuorum.members(views.values()));
    counted.retainAll(members);
    return counted;
  }

  private boolean wouldBeMajority(Set<Wallet> members) {
    return quorum.isReached(members, others.size() + 1);
  }

  private boolean areAllButTheLost(Set<Wallet> members) {
    return areAllBut(lost::contains, members, self, others);
  }

  /** Returns whether {@code members} are this node and all {@code others} that are not lost. */
  static boolean areAllBut(
      Predicate<Wallet> isLost, Set<Wallet> members, Wallet self, Set<Wallet> others) {
    return members.contains(self) && others.stream().allMatch(isLost.or(members::contains));
  }

  /** Returns whether so many members have failed that further answers can't end a read. */
  boolean isHopeless() {
    Set<Wallet> possible = new HashSet<>(views.keySet());
    possible.addAll(ranks.keySet());
    return !wouldBeMajority(possible) && !areAllButTheLost(possible);
  }

  /**
   * Waits until an answer arrives, a member is overdue, or {@code maxNanos} have passed.
   *
   * @param timeout the time of the whole poll, without long transfers of its keys
   * @return false if that time is over
   */
  boolean await(long maxNanos, Duration timeout) {
    long left = time.left(timeout).toNanos();
    long nanos = Math.min(Math.min(left, maxNanos), MemberWait.CHECK_INTERVAL.toNanos());
    for (Wallet member : nearest()) {
      if (isExpected(member)) {
        nanos = Math.min(nanos, links.to(member).pace.untilOverdueNanos());
      }
    }
    links.waiting.await(arrival, Duration.ofNanos(nanos));
    return left > 0 && !Thread.currentThread().isInterrupted();
  }

  /** Explains to a client why the poll has no result. */
  String whyUndecided() {
    Set<Wallet> counted = counted(views.keySet());
    if (wouldBeMajority(counted)) {
      return canDecideClaims()
          ? "the members did not agree on it in time"
          : "the members did not agree on it, and too few can decide an interrupted write"
              + missingFrom(withClaims);
    }
    Majority all = new Majority(others.size() + 1);
    return "%s of %s members confirm their copy, but %s are needed"
            .formatted(counted.size(), all.members(), all.size())
        + (quorum.isJoint()
            ? ", and a pending membership change needs the former majority too"
            : "")
        + missingFrom(counted);
  }

  private String missingFrom(Set<Wallet> present) {
    Set<Wallet> missing = new TreeSet<>(others);
    missing.add(self);
    missing.removeAll(present);
    return "; these did not answer or have not caught up: " + missing;
  }

  @Override
  public void close() {
    isOver = true;
    links.waiting.end();
  }
}
