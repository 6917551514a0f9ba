package io.novakms.sync.lookup;

import io.novakms.message.RecordKey;
import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import io.novakms.quorum.CrashConsistentQuorum;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Members;
import io.novakms.quorum.Quorum;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.sync.legacy.LegacyHoldings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * A key that has no value here, and what other members say of it. Not thread-safe: {@link
 * AbsentReads} guards it.
 */
final class KeyLookup {
  private final VerifiedSecret secret;
  private final RecordKey recordKey;
  private final LegacyHoldings legacy;
  private final Quorum quorum;
  private final Map<Wallet, IncarnationView> caughtUp = new HashMap<>();
  private final Set<Wallet> awaited = new HashSet<>();
  private final CompletableFuture<Optional<DataRecord>> result = new CompletableFuture<>();
  private volatile boolean isClaimed;

  KeyLookup(VerifiedSecret secret, RecordKey recordKey, LegacyHoldings legacy, Quorum quorum) {
    this.quorum = quorum;
    this.secret = secret;
    this.recordKey = recordKey;
    this.legacy = legacy;
  }

  VerifiedSecret secret() {
    return secret;
  }

  RecordKey recordKey() {
    return recordKey;
  }

  /** A member has a proposal that may have been decided: only a claim can tell. */
  void claimed() {
    isClaimed = true;
  }

  boolean isClaimed() {
    return isClaimed;
  }

  /** The question waits for {@code member}. */
  void await(Wallet member) {
    awaited.add(member);
  }

  /** The member of {@code view} holds nothing but what is merged here by now. */
  void addAbsence(IncarnationView view) {
    caughtUp.put(view.member(), view);
    awaited.remove(view.member());
  }

  /** {@code member} has not caught up, or gave no answer of use. */
  void addFailure(Wallet member) {
    caughtUp.remove(member);
    awaited.remove(member);
  }

  /**
   * Completes {@link #result} where it is known what there is, or no answer is to come any more.
   *
   * @param self this node, where it has caught up; has to be asked for before {@code held}
   * @param held the value that is here now
   * @param members the other members, where they are known
   * @param isLost whether an operator declared of a member that what it held is lost
   */
  void settle(
      Optional<IncarnationView> self,
      Optional<DataRecord> held,
      Optional<Members> members,
      Predicate<Wallet> isLost) {
    caughtUp.keySet().retainAll(members.map(Members::askable).orElse(Set.of()));
    if (held.isPresent()) {
      result.complete(held);
    } else if (legacy.isProbing()) {
      // A legacy member may hold it, and say so nowhere else.
      return;
    } else if (members.filter(known -> isAbsent(self, known, isLost)).isPresent()) {
      result.complete(Optional.empty());
    } else if (awaited.isEmpty() && !legacy.isPulling()) {
      result.cancel(false);
    }
  }

  private boolean isAbsent(
      Optional<IncarnationView> self, Members members, Predicate<Wallet> isLost) {
    OptionalInt confirming = legacy.confirming(members, isLost);
    List<IncarnationView> views = new ArrayList<>(caughtUp.values());
    self.ifPresent(views::add);
    Majority all = new Majority(members.all().size() + 1);
    return confirming.isPresent()
        && quorum.isReached(CrashConsistentQuorum.members(views))
        && CrashConsistentQuorum.isAbsent(views, members.majority(), confirming.getAsInt(), all);
  }

  /**
   * Returns the value, which is empty if there is none. The future is cancelled if that can't be
   * known, and fails if the cluster has another secret by now.
   */
  CompletableFuture<Optional<DataRecord>> result() {
    return result;
  }

  /** What is known, in words. */
  String describe(boolean isCaughtUp, Optional<Members> members) {
    int known = caughtUp.size() + (isCaughtUp ? 1 : 0);
    String count = "%s of %s members confirm that there is none, but %s are needed";
    return "this node has no value for the key, and it is not known whether another member"
        + " has one: "
        + members
            .map(Members::majority)
            .map(all -> count.formatted(known, all.members(), all.size()))
            .orElse("the members are not known yet")
        + members.map(legacy::describe).orElse("")
        + (quorum.isJoint() ? "; a pending membership change needs the former majority too" : "");
  }
}
