package io.novakms.simulation;

import java.util.List;
import java.util.concurrent.Callable;

/** Deliberate faults in the handling of members, each of which {@link MembershipRun} must find. */
public final class MembershipMutants implements Callable<String> {
  static List<Mutant> all() {
    return List.of(
        mutant(
            "an unknown member is taken for one without conditional writes",
            "sync/NativeMembers.java",
            ".filter(peer -> kinds.apply(peer) == PeerKind.NATIVE)",
            ".filter(peer -> kinds.apply(peer) != PeerKind.OURS)"),
        mutant(
            "each node counts only its own reading of the membership",
            "quorum/Memberships.java",
            "return isCoordinated.getAsBoolean();",
            "return false;"),
        mutant(
            "a plain write needs a majority of only one membership",
            "sync/push/PendingWrite.java",
            "if (!quorum.isHeldBy(holding)) {",
            "if (quorum == null) {"),
        mutant(
            "a claim needs a majority of only one membership",
            "sync/claim/Operation.java",
            "!asked.quorum.isReached(counted, asked.members.size())",
            "counted.size() < asked.majority()"),
        mutant(
            "a read needs a majority of only one membership",
            "sync/read/Poll.java",
            "quorum.isReached(members, others.size() + 1)",
            "2 * members.size() > others.size() + 1"),
        mutant(
            "the memberships in a response are ignored",
            "sync/membership/MembershipGossip.java",
            "MembershipJson.log(response).ifPresent(known::learn);",
            ""),
        mutant(
            "a membership is retired without a majority of it",
            "quorum/StateTransfer.java",
            "if (roster.hasMajorityIn(sources)) {",
            "if (roster != null) {"),
        mutant(
            "a removed member is taken to have left its membership at once",
            "sync/membership/Departures.java",
            "return departure.isConfirmed\n",
            "return departure != null\n"));
  }

  private static Mutant mutant(String name, String file, String original, String mutated) {
    return new Mutant(name, List.of(new Mutant.Edit(file, original, mutated)));
  }

  /** Returns the first violation of any seed; empty if there is none. */
  @Override
  public String call() {
    for (long seed = 1; seed <= (long) MutantRuns.Search.number("sim.seeds", 200); seed++) {
      List<String> violations = new MembershipRun(seed).run();
      if (!violations.isEmpty()) {
        return "by seed " + seed + ", " + violations.get(0);
      }
    }
    return "";
  }
}
