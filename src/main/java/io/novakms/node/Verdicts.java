package io.novakms.node;

import io.novakms.model.Reason;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.node.GateState.Unavailable;
import io.novakms.peer.PeerKind;
import io.novakms.peer.Service;
import io.novakms.peer.ServiceVerdict;
import io.novakms.peer.ServiceVerdict.Refusal;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Works out what apps get from this node now. It estimates which members would answer, and leaves
 * the decision to the {@link ServiceRules}. Reads only memory.
 */
public final class Verdicts {
  private static final String CAN_CLAIM = "can decide a conditional write, payment or lock";
  private static final Refusal NO_CHAIN =
      new Refusal(
          Reason.CHAIN_UNREACHABLE.code(),
          "A majority can't read the chain. New instances and consistent reads also get 503.");

  private final ServiceRules rules;
  private final NodeSnapshot now;
  private final List<Finding> findings;
  private final MajoritySnapshot majority;

  private Verdicts(ServiceRules rules, NodeSnapshot now, List<Finding> findings) {
    this.rules = rules;
    this.now = now;
    this.findings = findings;
    this.majority = now.majority();
  }

  /**
   * Returns the verdict at the time of {@code now}.
   *
   * @param findings must include those of {@link NodeFindings}
   */
  public static ServiceVerdict of(ServiceRules rules, NodeSnapshot now, List<Finding> findings) {
    Verdicts node = new Verdicts(rules, now, findings);
    Optional<Refusal> all = node.ofEverything();
    Optional<Refusal> reads = all.or(() -> node.ofMajority(Service.READS, "can confirm a read"));
    return new ServiceVerdict(
        all,
        reads,
        all.or(() -> node.ofStoring(now.replication().concern())).or(node::ofRoom),
        Map.of(
            Service.CONDITIONAL_WRITES,
            all.or(() -> node.ofClaims(Service.CONDITIONAL_WRITES)).or(node::ofRoom),
            Service.PAYMENTS,
            all.or(() -> node.ofClaims(Service.PAYMENTS)),
            Service.LOCKS,
            all.or(() -> node.ofClaims(Service.LOCKS))),
        reads.isEmpty() && !node.confirmsAbsence(),
        node.caution().or(() -> reads.isEmpty() ? node.cautionAboutMembers() : Optional.empty()));
  }

  private Optional<Refusal> ofEverything() {
    return now.gate()
        .closed()
        .map(closed -> new Refusal(closed.reason().code(), NodeFindings.sentence(closed.detail())))
        .or(
            () ->
                critical("certificate_expired", "certificate_not_yet_valid", "audit_not_written"));
  }

  private Optional<Refusal> ofStoring(WriteConcern concern) {
    if (now.gate().graceLeft().isPresent()) {
      return Optional.of(NO_CHAIN);
    }
    if (!now.journal().takesRecords()) {
      return critical("disk_stalled", "journal_not_writing")
          .or(() -> Optional.of(new Refusal("journal_not_writing", "The journal is not open.")));
    }
    if (majority.allows(concern)) {
      return Optional.empty();
    }
    String ability = majority.allows(now.replication().concern()) ? CAN_CLAIM : "can store a write";
    return critical("writes_blocked")
        .or(() -> Optional.of(tooFew("no_majority", majority.reachable(), ability)));
  }

  /** Ledgers and locks have their own room. */
  private Optional<Refusal> ofRoom() {
    return critical("store_full");
  }

  /** A claim needs a majority whatever the write concern is, and only a value may need more. */
  private Optional<Refusal> ofClaims(Service service) {
    WriteConcern concern =
        service == Service.CONDITIONAL_WRITES
            ? now.replication().concern().atLeast(WriteConcern.MAJORITY)
            : WriteConcern.MAJORITY;
    return ofStoring(concern).or(() -> ofMajority(service, CAN_CLAIM));
  }

  private Optional<Refusal> ofMajority(Service service, String ability) {
    List<PeerSnapshot> answering =
        now.cluster().peers().stream().filter(peer -> answers(peer, service)).toList();
    Set<Wallet> counting = new HashSet<>();
    answering.stream()
        .filter(peer -> peer.countsIn(service))
        .forEach(peer -> counting.add(peer.peer().wallet()));
    if (rules.counts(service)) {
      now.wallet().ifPresent(counting::add);
    }
    Optional<Refusal> obstacle = rules.obstacle(service);
    if (obstacle.isPresent() || rules.isEnough(service, counting)) {
      return obstacle.map(one -> new Refusal(one.code(), NodeFindings.sentence(one.why())));
    }
    if (counting.size() >= majority.needed()) {
      return Optional.of(new Refusal("no_majority", NodeFindings.UNFINISHED_CHANGE));
    }
    int running = answering.size() + (now.replication().hasLostData() ? 0 : 1);
    return Optional.of(
        running < majority.needed()
            ? tooFew("no_majority", running, ability)
            : tooFew("not_caught_up", counting.size(), ability));
  }

  /** A 404 needs a majority even if a read does not. Native members confirm by their snapshots. */
  private boolean confirmsAbsence() {
    long others =
        now.cluster().peers().stream()
            .filter(
                peer ->
                    answers(peer, Service.READS)
                        ? peer.countsIn(Service.READS)
                        : now.cluster().participation(peer) == Participation.FULL)
            .count();
    return now.gate().graceLeft().isEmpty()
        && others + (rules.counts(Service.READS) ? 1 : 0) >= majority.needed();
  }

  /** In the grace period, members refuse pushes and still answer reads. */
  private boolean answers(PeerSnapshot peer, Service service) {
    PeerKind kind = now.cluster().kinds().of(peer.peer());
    return (kind == PeerKind.OURS || kind == PeerKind.UNKNOWN)
        && switch (now.cluster().participation(peer)) {
          case FULL -> true;
          case DISK_FAULT -> service == Service.READS;
          case REFUSING -> now.gate().graceLeft().isPresent();
          case EXCLUDED, SILENT -> false;
        };
  }

  private Refusal tooFew(String code, int count, String ability) {
    String members = "only " + count + " of " + majority.members() + " members ";
    String cause = members + ability + ", which needs " + majority.needed() + rules.remedy().get();
    return new Refusal(code, NodeFindings.sentence(cause.replaceFirst("\\.$", "")));
  }

  private Optional<String> caution() {
    GateSnapshot gate = now.gate();
    Optional<Unavailable> doubt =
        gate.doubt().filter(its -> its.reason() == Reason.CHAIN_UNREACHABLE);
    return gate.graceCause()
        .or(() -> doubt.map(Unavailable::detail))
        .map(
            cause ->
                "Do not restart nodes: a node can't open again until it reads the chain. Restore"
                    + " the providers in NODE_URL. "
                    + NodeFindings.sentence(cause));
  }

  private Optional<String> cautionAboutMembers() {
    return cautionAboutCertificates().or(this::cautionAboutDisks);
  }

  /** A connection that is open outlasts its certificate. */
  private Optional<String> cautionAboutCertificates() {
    long invalid =
        now.cluster().peers().stream()
            .filter(peer -> now.cluster().participation(peer) == Participation.FULL)
            .flatMap(peer -> peer.status().stream())
            .flatMap(status -> status.details().verdict().flatMap(ServiceVerdict::keys).stream())
            .filter(refusal -> refusal.code().startsWith("certificate_"))
            .count();
    return invalid > 0 && majority.reachable() - invalid < majority.needed()
        ? Optional.of(
            "The node loses its majority once its connections to the members with invalid"
                + " certificates end.")
        : Optional.empty();
  }

  /** If copies differ, a read needs a claim, and a member whose disk has failed does not vote. */
  private Optional<String> cautionAboutDisks() {
    long working =
        now.cluster().peers().stream().filter(peer -> answers(peer, Service.PAYMENTS)).count();
    long readable =
        now.cluster().peers().stream().filter(peer -> answers(peer, Service.READS)).count();
    boolean isShort =
        working + (now.journal().takesRecords() ? 1 : 0) < majority.needed()
            && readable + 1 >= majority.needed()
            && majority.members() > 1;
    return isShort
        ? Optional.of("Reads of recently changed keys may fail until more disks work.")
        : Optional.empty();
  }

  private Optional<Refusal> critical(String... codes) {
    return Stream.of(codes)
        .flatMap(code -> findings.stream().filter(finding -> finding.code().equals(code)))
        .filter(finding -> finding.severity() == Finding.Severity.CRITICAL)
        .map(finding -> new Refusal(finding.code(), finding.summary()))
        .findFirst();
  }
}
