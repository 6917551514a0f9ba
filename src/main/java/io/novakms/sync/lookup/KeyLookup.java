package io.novakms.sync.lookup;

import io.novakms.message.RecordKey;
import io.novakms.model.Wallet;
import io.novakms.quorum.CrashConsistentQuorum;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Majority;
import io.novakms.quorum.Members;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.sync.legacy.Coverage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A key that has no value here, and what other members say of it. Not thread-safe: {@link
 * AbsentReads} guards it.
 */
final class KeyLookup {
  private final VerifiedSecret secret;
  private final RecordKey recordKey;
  private final Map<Wallet, IncarnationView> caughtUp = new HashMap<>();
  private final Map<Wallet, Coverage> covered = new HashMap<>();
  private final Set<Wallet> awaited = new HashSet<>();
  private final Set<Wallet> unseen = new HashSet<>();
  private final CompletableFuture<Answer> result = new CompletableFuture<>();
  private volatile boolean isClaimed;

  /**
   * The end of it.
   *
   * @param isKnown whether it is known what there is
   * @param record the value, where there is one
   */
  record Answer(boolean isKnown, Optional<DataRecord> record) {
    static final Answer UNDECIDED = new Answer(false, Optional.empty());
  }

  KeyLookup(VerifiedSecret secret, RecordKey recordKey) {
    this.secret = secret;
    this.recordKey = recordKey;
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

  /** Nothing is absent before it is known what {@code member} is, or that it does not answer. */
  void awaitSight(Wallet member) {
    unseen.add(member);
  }

  /** That is known now. */
  void seen(Wallet member) {
    unseen.remove(member);
  }

  /** The member that {@code view} this holds nothing but what is merged here by now. */
  void addAbsence(IncarnationView view) {
    caughtUp.put(view.member(), view);
    awaited.remove(view.member());
  }

  /** {@code member} has not caught up, or gave no answer of use. */
  void addFailure(Wallet member) {
    caughtUp.remove(member);
    awaited.remove(member);
  }

  /** How far what {@code member}, a legacy one, holds is merged here by now. */
  void covered(Wallet member, Coverage coverage) {
    covered.put(member, coverage);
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
      result.complete(new Answer(true, held));
    } else if (!unseen.isEmpty()) {
      // A legacy member may hold it, and say so nowhere else.
      return;
    } else if (members.filter(known -> isAbsent(self, known, isLost)).isPresent()) {
      result.complete(new Answer(true, Optional.empty()));
    } else if (awaited.isEmpty()) {
      result.complete(Answer.UNDECIDED);
    }
  }

  private boolean isAbsent(
      Optional<IncarnationView> self, Members members, Predicate<Wallet> isLost) {
    Set<Wallet> merged =
        members.legacy().stream()
            .filter(member -> isLost.test(member) || isMerged(member))
            .collect(Collectors.toSet());
    // What a member is known to hold, and could not be taken, may be the value. One that does not
    // answer counts as any member that does not.
    boolean hasAnswered =
        members.legacy().stream()
            .filter(member -> !merged.contains(member))
            .allMatch(member -> covered.get(member) == Coverage.SILENT);
    return hasAnswered
        && CrashConsistentQuorum.isAbsent(
            self,
            caughtUp.values(),
            members.majority(),
            merged.size(),
            new Majority(members.all().size() + 1));
  }

  /** Whether all that {@code legacy} holds of the app is here. */
  private boolean isMerged(Wallet legacy) {
    Coverage known = covered.get(legacy);
    return known != null && known.isComplete(recordKey.app());
  }

  /** How it ends; fails where the cluster has another secret by now. */
  CompletableFuture<Answer> result() {
    return result;
  }

  /** What is known, in words. */
  String words(boolean isCaughtUp, Optional<Members> members) {
    int known = caughtUp.size() + (isCaughtUp ? 1 : 0);
    long unanswered =
        members.map(Members::legacy).orElse(Set.of()).stream()
            .filter(member -> !isMerged(member))
            .count();
    return "nothing is found here, and whether there is a value is not known: "
        + members
            .map(Members::majority)
            .map(all -> known + " of " + all.members() + " members confirm it, of " + all.size())
            .orElse("the members are not known yet")
        + (unanswered == 0
            ? ""
            : "; " + unanswered + " of the legacy members may hold more than is here");
  }
}
