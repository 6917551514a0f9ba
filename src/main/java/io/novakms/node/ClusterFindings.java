package io.novakms.node;

import io.novakms.model.Majority;
import io.novakms.model.Reason;
import io.novakms.model.WriteConcern;
import io.novakms.peer.PeerDetails;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.ServiceVerdict;
import io.novakms.peer.ServiceVerdict.Refusal;
import io.novakms.trust.LossRemedies;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds what the members' states mean for the cluster. A node supplies the states from its probes,
 * and the command from its own requests.
 */
public final class ClusterFindings {
  private static final int MAX_NAMED = 5;
  private static final String HEALS =
      "Start any member that is down. A member that has lost its data copies it from the others.";

  private final List<Member> members;
  private final int needed;
  private final WriteConcern concern;

  /** What an observer knows about a member. */
  public enum State {
    /** It serves, and does not say that it lacks data. */
    SERVING,
    /** It serves, but may still lack acknowledged writes. */
    CATCHING_UP,
    /** It serves, but has lost its data, and so counts in no majority. */
    WITHOUT_DATA,
    /** It serves and confirms reads, but holds no write, because of its disk. */
    DISK_FAULT,
    /** It says that it serves, but the observer's pushes to it fail. */
    REFUSING,
    /** Its gate is open, but its verdict is that apps get nothing. */
    REFUSING_APPS,
    /** It says that its gate is closed. */
    CLOSED,
    /** It is known not to answer. */
    DOWN,
    /** It may or may not serve. */
    UNKNOWN
  }

  /**
   * A member as one observer sees it.
   *
   * @param name its URL, or else its wallet
   * @param reason the code of the reason if it is closed or refuses apps. If it is down, any {@link
   *     ClusterSnapshot#rejection}
   * @param isStarting see {@link NodeSnapshot#isStarting}
   * @param isInGrace whether it is in its grace period, so that it could not open after a restart
   */
  public record Member(
      String name, State state, String reason, boolean isStarting, boolean isInGrace) {
    /** Describes a member that is not in its grace period. */
    public Member(String name, State state, String reason, boolean isStarting) {
      this(name, state, reason, isStarting, false);
    }

    /** Describes a member by its own status. */
    public static Member of(String name, PeerStatus status) {
      PeerDetails details = status.details();
      State ifOpen =
          ifOpen(details.isCaughtUp().orElse(true), details.hasLostData(), details.hasDiskFault());
      Optional<String> refusal = details.verdict().flatMap(ServiceVerdict::keys).map(Refusal::code);
      if (ifOpen == State.SERVING && refusal.isPresent()) {
        ifOpen = State.REFUSING_APPS;
      }
      return new Member(
          name,
          status.serviceAvailable() ? ifOpen : State.CLOSED,
          details.reason().or(() -> refusal).orElse("unknown"),
          details.isStarting(),
          details.isInGrace());
    }

    /** Describes this node. */
    public static Member of(String name, NodeSnapshot now) {
      ReplicationSnapshot data = now.replication();
      State ifOpen =
          ifOpen(data.catchUp().isCaughtUp(), data.hasLostData(), !now.journal().takesRecords());
      return new Member(
          name,
          now.gate().isOpen() ? ifOpen : State.CLOSED,
          now.gate().closed().map(why -> why.reason().code()).orElse(""),
          now.isStarting(),
          now.gate().graceLeft().isPresent());
    }

    /** Describes a member that is known to give no status. */
    public static Member down(String name, Optional<String> rejection) {
      return new Member(name, State.DOWN, rejection.orElse(""), false);
    }

    /** Describes a member without a current status. */
    public static Member unknown(String name) {
      return new Member(name, State.UNKNOWN, "", false);
    }

    private static State ifOpen(boolean isCaughtUp, boolean hasLostData, boolean hasDiskFault) {
      if (hasLostData) {
        return State.WITHOUT_DATA;
      }
      if (hasDiskFault) {
        return State.DISK_FAULT;
      }
      return isCaughtUp ? State.SERVING : State.CATCHING_UP;
    }

    private boolean isDrained() {
      return reason.equals(Reason.DRAINED.code());
    }

    private boolean isRejected() {
      return state == State.DOWN && !reason.isEmpty();
    }

    private boolean isDamaged() {
      return reason.equals(Reason.JOURNAL_DAMAGED.code());
    }

    /** Returns whether it may have its data, but does not serve the other members. */
    private boolean isAbsent() {
      boolean hasLoss = Reason.of(reason).filter(Reason::isLossOfData).isPresent();
      return state == State.DOWN || state == State.CLOSED && !hasLoss && !isDrained();
    }

    private String fault() {
      return switch (state) {
        case CLOSED -> name + " is closed (" + reason + ")";
        case WITHOUT_DATA -> name + " has lost its data";
        case DISK_FAULT -> name + " can't write to its disk";
        case REFUSING -> name + " does not acknowledge this node's writes";
        case REFUSING_APPS -> name + " refuses apps (" + reason + ")";
        default -> name + " can't be reached" + (isRejected() ? " (" + reason + ")" : "");
      };
    }

    private String step() {
      return name + " (" + (state == State.CLOSED ? reason : "catching up") + ")";
    }
  }

  private ClusterFindings(List<Member> members, WriteConcern concern) {
    this.concern = concern;
    this.members = members;
    this.needed = new Majority(members.size()).size();
  }

  /** Returns the findings about exactly these members, under that write concern. */
  public static List<Finding> of(List<Member> members, WriteConcern concern) {
    return members.isEmpty() ? List.of() : new ClusterFindings(members, concern).all();
  }

  private List<Finding> all() {
    List<Finding> found = new ArrayList<>();
    Set<State> notFailed = Set.of(State.SERVING, State.CATCHING_UP, State.UNKNOWN);
    List<Member> failed = members.stream().filter(one -> !notFailed.contains(one.state())).toList();
    List<Member> unknown = in(State.UNKNOWN);
    List<Member> behind = in(State.CATCHING_UP);
    int spare = members.size() - failed.size() - needed;
    boolean isBehind = forReads(spare) >= 0 && behind.size() > forReads(spare);
    List<Member> awaited = Stream.concat(failed.stream(), behind.stream()).toList();
    boolean areStarting = awaited.stream().allMatch(Member::isStarting);
    if (areStarting && (!failed.isEmpty() || isBehind)) {
      found.add(starting(awaited, isBehind ? needCatchingUp() : consequence(spare)));
    } else if (!failed.isEmpty()) {
      found.add(failed(failed, spare));
    }
    if (!unknown.isEmpty()) {
      found.add(
          Finding.warning(
              "members_unknown",
              "There is no current status of " + list(unknown, Member::name) + ".",
              "In the worst case: " + margin(spare - unknown.size()),
              "Check again in a minute. If this stays, check the node, its certificate and the"
                  + " network from here."));
    }
    if (isBehind && !areStarting) {
      found.add(
          Finding.critical(
              "not_caught_up",
              "Too few members have caught up. Still waiting: " + list(behind, Member::name) + ".",
              needCatchingUp(),
              "Start every member, and restart none. If this stays, see docs/guide/recover.md."));
    }
    return found;
  }

  private static Finding starting(List<Member> starting, String consequence) {
    return Finding.warning(
        "members_starting",
        "Still starting: " + list(starting, Member::step) + ".",
        consequence,
        "Wait, and restart no node meanwhile. If a step lasts for minutes, look up its reason in"
            + " docs/reference/errors.md.");
  }

  private Finding failed(List<Member> failed, int spare) {
    List<String> steps = new ArrayList<>();
    boolean isDamage = failed.stream().anyMatch(Member::isDamaged);
    long rejected = failed.stream().filter(Member::isRejected).count();
    if (isDamage) {
      steps.add(LossRemedies.step(true, failed.stream().anyMatch(Member::isAbsent)) + ".");
    } else if (!in(State.WITHOUT_DATA).isEmpty()) {
      // The usual advice, to remove a member that is gone, would not end the loss.
      steps.add(spare < 0 ? LossRemedies.step(false, !in(State.DOWN).isEmpty()) + "." : HEALS);
    } else if (in(State.DOWN).size() > rejected) {
      steps.add("Start the node, or repair the network." + ifGone(spare));
    }
    if (rejected > 0) {
      steps.add("Correct the certificate, record or setting that the cause names.");
    }
    if (!in(State.DISK_FAULT).isEmpty()) {
      steps.add("Free space on the disk, or repair it. That node's page names the error.");
    }
    if (!in(State.REFUSING).isEmpty()) {
      steps.add("The table of members and that node's log say why.");
    }
    int refusing = in(State.REFUSING_APPS).size();
    if (refusing > 0) {
      steps.add("The page of a node that refuses apps says what to do.");
    }
    boolean isOutage = members.stream().anyMatch(Member::isInGrace);
    long drained = failed.stream().filter(Member::isDrained).count();
    if (drained > 0) {
      String first = isOutage ? "Restore the providers in NODE_URL. Then end" : "End";
      steps.add(first + " a drain with 'nova-kms node resume'.");
    }
    if (!isDamage && in(State.CLOSED).size() > drained) {
      steps.add("A closed node's page and docs/reference/errors.md say what to do for its reason.");
    }
    if (isOutage) {
      steps.add("Restart no node until the chain can be read.");
    } else if (spare <= 0) {
      steps.add("Until then, restart no other node.");
    }
    String summary = list(failed, Member::fault) + ".";
    String nextStep = String.join(" ", steps);
    if (noneServes()) {
      return Finding.critical("no_majority", summary, consequence(spare), nextStep);
    }
    if (spare + drained + refusing < 0) {
      return Finding.critical("no_majority", summary, margin(spare), nextStep);
    }
    if (refusing > 0) {
      Finding.Severity severity =
          spare + drained < 0 ? Finding.Severity.CRITICAL : Finding.Severity.WARNING;
      String without = "Nodes that refuse apps may still store writes. Without them: ";
      return new Finding("members_down", severity, summary, without + margin(spare), nextStep);
    }
    String condition =
        drained == 0 || isOutage ? "" : "Drained nodes still store writes. Once they stop: ";
    return Finding.warning("members_down", summary, condition + margin(spare), nextStep);
  }

  /** Removing a majority can lose writes, and no removal makes up for a faulty disk. */
  private String ifGone(int spare) {
    if (forReads(spare) < 0) {
      return " If it is gone for good, see 'Most nodes are lost' in docs/guide/recover.md.";
    }
    return spare < 0
        ? ""
        : " If it is gone for good, remove its record with 'nova-kms registry remove WALLET'.";
  }

  private boolean noneServes() {
    return in(State.CLOSED, State.DOWN).size() == members.size();
  }

  private String consequence(int spare) {
    return noneServes() ? "No member serves apps." : margin(spare);
  }

  /** Members with a faulty disk still confirm reads. */
  private int forReads(int spareForWrites) {
    return spareForWrites + in(State.DISK_FAULT).size();
  }

  /** Returns whether plain writes and default reads do without a majority. */
  private boolean isWeak() {
    return concern.compareTo(WriteConcern.MAJORITY) < 0;
  }

  private String needCatchingUp() {
    return (isWeak() ? "Conditional writes" : "Reads, conditional writes")
        + " and budgets need a majority that has caught up.";
  }

  private String margin(int spare) {
    return concern == WriteConcern.ALL && spare >= 0
        ? "Writes fail, because the write concern is 'all'."
        : marginOfMajority(spare);
  }

  private String marginOfMajority(int spare) {
    String writes = isWeak() ? "conditional writes and payments" : "writes";
    if (spare < 0) {
      String plain = forReads(spare) < 0 ? "Writes and reads" : "Writes";
      String failing = isWeak() ? "Conditional writes and payments" : plain;
      return failing + " fail, because they need " + needed + " of " + members.size() + " members.";
    }
    String end = forReads(spare) == 0 && !isWeak() ? " and reads." : ".";
    return spare == 0
        ? "One more failure stops " + writes + end
        : spare + 1 + " more failures stop " + writes + ".";
  }

  private List<Member> in(State... states) {
    Set<State> wanted = Set.of(states);
    return members.stream().filter(member -> wanted.contains(member.state())).toList();
  }

  private static String list(List<Member> some, Function<Member, String> text) {
    String named =
        some.stream().map(text).sorted().limit(MAX_NAMED).collect(Collectors.joining(", "));
    return some.size() > MAX_NAMED ? named + ", and " + (some.size() - MAX_NAMED) + " more" : named;
  }
}
