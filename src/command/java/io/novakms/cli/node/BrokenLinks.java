package io.novakms.cli.node;

import io.novakms.caller.CallException;
import io.novakms.caller.Transport;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.ServiceVerdict.Refusal;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the members that can't reach another member, by their own reports. */
final class BrokenLinks {
  private static final int MAX_RECHECKS = 5;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final Set<String> ABOUT_OTHERS = Set.of("no_majority", "not_caught_up");

  private BrokenLinks() {}

  /** The running member {@code from} says that it can't reach {@code to}. */
  record Link(MemberReport from, MemberReport to) {
    /** Returns the fault in words, with its cause if {@code from} knows it. */
    String describe() {
      String cause = from.rejectionOf(to.wallet()).map(why -> " (" + why + ")").orElse("");
      return from.url() + " can't reach " + to.url() + cause;
    }
  }

  /**
   * Returns the members' reports, without the faults that have ended.
   *
   * <p>A report can be older than the start of the member that it misses. A member that misses a
   * running one, or lacks a majority that the others report, is therefore asked to probe again, for
   * a few seconds.
   *
   * @param pause waits for the probes
   */
  static List<MemberReport> rechecked(
      List<MemberReport> members, Transport transport, Runnable pause) {
    List<MemberReport> reports = members;
    for (int i = 0; i < MAX_RECHECKS; i++) {
      List<MemberReport> doubtful = doubtful(reports);
      if (doubtful.isEmpty()) {
        break;
      }
      doubtful.forEach(member -> requestProbes(member, transport));
      pause.run();
      reports =
          reports.stream()
              .map(member -> doubtful.contains(member) ? askAgain(member, transport) : member)
              .toList();
    }
    return reports;
  }

  private static List<MemberReport> doubtful(List<MemberReport> members) {
    boolean hasMajority = 2 * members.stream().filter(BrokenLinks::counts).count() > members.size();
    return Stream.concat(
            among(members).stream().filter(link -> link.to().isRunning()).map(Link::from),
            members.stream().filter(member -> hasMajority && blamesOthers(member)))
        .distinct()
        .toList();
  }

  private static boolean counts(MemberReport member) {
    return member.isOpen()
        && !member.isCatchingUp()
        && !PeerStatus.of(member.status()).details().hasDiskFault();
  }

  private static boolean blamesOthers(MemberReport member) {
    return member.refusal().map(Refusal::code).filter(ABOUT_OTHERS::contains).isPresent();
  }

  /** Returns the broken links that {@code members} report. */
  static List<Link> among(List<MemberReport> members) {
    return members.stream()
        .filter(MemberReport::isRunning)
        .flatMap(
            from ->
                members.stream()
                    .filter(to -> !to.wallet().equals(from.wallet()) && from.misses(to.wallet()))
                    .map(to -> new Link(from, to)))
        .toList();
  }

  private static void requestProbes(MemberReport member, Transport transport) {
    try {
      transport.get(URI.create(member.url()), "/nodes", TIMEOUT);
    } catch (CallException e) {
      // The member's last report stands.
    }
  }

  private static MemberReport askAgain(MemberReport member, Transport transport) {
    MemberReport again = MemberReport.ask(member.wallet(), URI.create(member.url()), transport);
    return again.isRunning() ? again : member;
  }
}
