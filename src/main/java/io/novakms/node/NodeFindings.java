package io.novakms.node;

import io.novakms.audit.AuditStatus;
import io.novakms.config.KmsConfig;
import io.novakms.config.SettingsStatus;
import io.novakms.handover.HandoverAdvice;
import io.novakms.journal.JournalStatus;
import io.novakms.keys.apps.AppIds;
import io.novakms.keys.apps.Removals;
import io.novakms.model.Reason;
import io.novakms.model.Wallet;
import io.novakms.node.JournalSnapshot.State;
import io.novakms.peer.PeerKind;
import io.novakms.store.StoreTotals;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds what needs attention at this node. The thresholds are those of the shipped alerts. */
public final class NodeFindings {
  private static final int NEARLY_FULL_PERCENT = 90;
  private static final int PERCENT = 100;
  private static final int BYTES_PER_KIB = 1024;
  private static final String MAKE_ROOM =
      "Raise KMS_MAX_STORE_BYTES and -Xmx on one node at a time, or delete data. 'nova-kms"
          + " node apps' shows what each app uses.";

  /** More than a record takes beside its value: its key, its clock and its place in the store. */
  private static final int RECORD_OVERHEAD_BYTES = 2048;

  static final String UNFINISHED_CHANGE = "A change of the members has not finished.";

  private static final String RENEW =
      "Renew it. See 'Renew a certificate' in docs/guide/deploy.md.";

  /** The finding of a node that has {@code KMS_DEV_IDENTITY=true}. */
  public static final Finding DEV_IDENTITY =
      Finding.critical(
          "dev_identity",
          "KMS_DEV_IDENTITY is true.",
          "Anyone who reaches the node can act as any app, without a signature.",
          "Remove the setting and restart the node. If others could reach it, check the audit log for requests that the apps did not make.");

  /** The finding of a node that has no {@code KMS_CUSTODIANS}. */
  public static final Finding NO_CUSTODIANS =
      Finding.warning(
          "no_custodians",
          "There are no custodians.",
          "Once the nodes are lost, backups can't be read and every key is gone, unless you have"
              + " another copy of the master secret.",
          "Name custodians in KMS_CUSTODIANS on every node. See docs/guide/custody.md.");

  private static final Finding SECRET_REPLACED =
      Finding.critical(
          "secret_replaced",
          "An unrelated master secret has replaced the one that the node served.",
          "Every key has changed, and earlier values read as absent.",
          "If you did not intend this, do not restart the node. See 'An unrelated secret is on the"
              + " chain' in docs/guide/recover.md.");

  private static final Finding ID_REASSIGNED =
      Finding.critical(
          AppIds.REASSIGNED,
          "The registry has given an app's id to another app.",
          "The node refuses that app, because it would get the former one's keys and values.",
          "Find the id in the node's log, under "
              + AppIds.REASSIGNED
              + ". See 'If an id is assigned twice' in docs/guide/chain.md.");

  /** The finding of a node that refuses a caller whose removal the chain has lost. */
  public static final Finding REMOVAL_UNDONE =
      Finding.critical(
          Removals.UNDONE,
          "The chain has lost the removal of an app's instance or version, or of an app.",
          "The node keeps refusing it. Removals that no node saw, and those of nodes, are undone.",
          "Find it in the node's log, under "
              + Removals.UNDONE
              + ". See 'If a removal is undone' in docs/guide/chain.md.");

  private static final Finding NOT_LOADED =
      Finding.warning(
          "certificate_not_loaded",
          "A changed key store or KMS_CA_FILE could not be loaded.",
          "The node keeps its current certificates, but would fail after a restart.",
          "Repair the file. The node's log says what is wrong with it.");
  private static final Finding NOT_MONITORED =
      Finding.warning(
          "certificate_not_monitored",
          "The node cannot monitor its TLS certificate.",
          "It will not warn before the certificate expires, and will not load a renewed one.",
          "Remove the cause that the node's log names, or restart the node after each renewal.");

  private static final Finding LOOKUPS_FAILING =
      Finding.warning(
          "lookups_failing",
          "The node could not read the permissions of some app instances in the last minute.",
          "New instances get 503 and must retry. The node's log names the cause.",
          "Raise the providers' rate limits, give apps a provider account of their own, or start"
              + " fewer instances at once. See 'Tested sizes' in docs/guide/operate.md.");

  private static final Finding LEGACY_MEMBER_REFUSED =
      Finding.warning(
          "legacy_member_refused",
          "A member is a legacy node, to which this node does not give the master secret.",
          "After a restart, that member can get the secret only from another one.",
          HandoverAdvice.BESIDE_LEGACY_NODES + ". See docs/guide/native-nodes.md.");

  private NodeFindings() {}

  /** Returns the findings at the time of {@code now}, critical ones first. Reads only memory. */
  public static List<Finding> of(NodeObserver node, NodeSnapshot now, KmsConfig config) {
    SettingsStatus settings = node.settings().status();
    AuditStatus audit = node.vitals().audit().get();
    boolean isProduction = !node.vitals().isDevelopment();
    boolean needsCustodians = isProduction && !config.secret().custody().isOn();
    // These findings are public. Only the node's page tells outsiders about this setting anyway.
    boolean showsDevIdentity =
        isProduction && config.auth().devIdentity() && config.http().console();
    Optional<Duration> interval = node.vitals().blockInterval().get();
    KmsConfig.Chain chain = config.chain();
    Stream<Finding> own =
        Stream.of(
                node.dataProblem().map(NodeFindings::lostJournal),
                SECRET_REPLACED.onlyIf(now.standing().replaced().isPresent()),
                ID_REASSIGNED.onlyIf(node.vitals().hasReassignedId().getAsBoolean()),
                copying(node, now),
                DiskFindings.of(now.journal()),
                journal(now.journal()),
                writes(now),
                AuditFindings.notWritten(audit),
                AuditFindings.shortRetention(audit, now.takenAt()),
                node.urlProblem().map(NodeFindings::wrongUrl),
                certificate(node.certificates(), now.takenAt()),
                NOT_LOADED.onlyIf(node.certificates().reloadFailed()),
                NOT_MONITORED.onlyIf(node.certificates().unmonitored()),
                SettingsFindings.refused(settings),
                SettingsFindings.pendingRestart(settings),
                SettingsFindings.overridden(settings),
                SettingsFindings.ignored(settings),
                interval.flatMap(time -> BlockFindings.confirmations(time, chain.confirmations())),
                interval.flatMap(time -> BlockFindings.maxAge(time, chain.maxAge())),
                lookups(node, now),
                legacyMembers(now, config.secret()),
                outdatedMembers(now.cluster()),
                store(now.store(), config.store()),
                DEV_IDENTITY.onlyIf(showsDevIdentity),
                NO_CUSTODIANS.onlyIf(needsCustodians))
            .flatMap(Optional::stream);
    return Stream.concat(own, node.vitals().findings().get().stream())
        .sorted(Finding.BY_URGENCY)
        .toList();
  }

  /** Returns a finding that names the custodians who have no hybrid key, if there are any. */
  public static Optional<Finding> formerCustodianKeys(KmsConfig.Secret secret) {
    List<String> names = secret.custody().withFormerKeys();
    return Finding.warning(
            "former_custodian_keys",
            "These custodians have only a P-384 key: " + String.join(", ", names) + ".",
            "Anyone who keeps the public custody file gets their shares once P-384 is broken.",
            "Have them create new keys. See docs/guide/post-quantum.md.")
        .onlyIf(!names.isEmpty());
  }

  /** Returns a finding that names the {@code excluded} members, which can't enforce locks. */
  public static Optional<Finding> membersIgnoringLocks(Set<Wallet> excluded) {
    String wallets = excluded.stream().map(Wallet::address).collect(Collectors.joining(", "));
    return Finding.critical(
            "member_ignores_locks",
            "An app has locks on its keys, which these members cannot enforce: " + wallets + ".",
            "They get neither the master secret nor data, and count as down. One that already has"
                + " the secret may still serve locked keys.",
            "Upgrade them to release 2.0.0 or later, or remove them. Or lift the locks with"
                + " 'nova-kms key unlock': this node's log names the apps.")
        .onlyIf(!excluded.isEmpty());
  }

  private static Finding lostJournal(String problem) {
    return explained(
        "journal_lost",
        problem,
        "Until the data is back, apps get 503 for values that the node lacks.");
  }

  /** Shows a transfer that has outlasted a tick. A debtor's problem includes it already. */
  private static Optional<Finding> copying(NodeObserver node, NodeSnapshot now) {
    return now.gate()
        .closed()
        .filter(closed -> closed.reason() == Reason.AWAITING_SNAPSHOT)
        .flatMap(closed -> node.transfer())
        .map(
            progress ->
                Finding.warning(
                    "copying_data",
                    "The node is " + progress + ".",
                    "It serves no apps until it has them.",
                    "Wait, and do not restart either node."));
  }

  /** A closed gate and the grace period explain such failures already. */
  private static Optional<Finding> lookups(NodeObserver node, NodeSnapshot now) {
    boolean readsChain = now.gate().isOpen() && now.gate().graceLeft().isEmpty();
    return LOOKUPS_FAILING.onlyIf(readsChain && node.vitals().areLookupsFailing().getAsBoolean());
  }

  /** A legacy node proves no image and has no hybrid key, so either requirement locks it out. */
  private static Optional<Finding> legacyMembers(NodeSnapshot now, KmsConfig.Secret secret) {
    return LEGACY_MEMBER_REFUSED.onlyIf(
        (secret.attestation().required() || secret.requiresHybrid())
            && now.cluster().peers().stream()
                .flatMap(peer -> peer.status().stream())
                .anyMatch(status -> status.protocol().isEmpty()));
  }

  private static Optional<Finding> outdatedMembers(ClusterSnapshot cluster) {
    List<String> wallets =
        cluster.members().peers().stream()
            .filter(peer -> cluster.kinds().of(peer) == PeerKind.OUTDATED)
            .map(peer -> peer.wallet().address())
            .toList();
    return Finding.critical(
            "member_outdated",
            "These members run a release before 2.0.0: " + String.join(", ", wallets) + ".",
            "The node refuses them and counts them as down.",
            "Upgrade them to 2.0.0 first, or remove them. See docs/guide/upgrade-from.md.")
        .onlyIf(!wallets.isEmpty());
  }

  private static Finding wrongUrl(String problem) {
    return explained("url_problem", problem, "Apps and members may not reach this process.");
  }

  /** Splits a problem whose first sentence says what is wrong, and whose rest says what to do. */
  private static Finding explained(String code, String problem, String consequence) {
    String[] parts = problem.split("\\. ", 2);
    String nextStep = parts.length > 1 ? sentence(parts[1]) : "Read the node's log.";
    return Finding.critical(code, sentence(parts[0]), consequence, nextStep);
  }

  private static Optional<Finding> journal(JournalSnapshot journal) {
    boolean isFaulty = journal.state() != State.OPEN && journal.state() != State.NOT_OPEN;
    return journal
        .journal()
        .filter(_ -> isFaulty)
        .flatMap(JournalStatus::problem)
        .map(
            problem ->
                Finding.critical(
                    "journal_not_writing",
                    "The journal can't be written." + DiskFindings.failure(journal.disk()),
                    "The node refuses writes, and does not count in their majority.",
                    sentence(problem)));
  }

  /**
   * Explains why writes fail although a majority of the members answers. In the grace period they
   * fail even if all members answer, and no change of the members can finish.
   */
  private static Optional<Finding> writes(NodeSnapshot now) {
    MajoritySnapshot majority = now.majority();
    boolean isBlocked =
        now.gate().isOpen()
            && now.gate().graceLeft().isEmpty()
            && now.isOperator()
            && majority.reachable() >= majority.needed()
            && !majority.allows(now.replication().concern());
    return Finding.critical(
            "writes_blocked",
            majority.isAvailable()
                ? "KMS_WRITE_CONCERN requires more members than the node reaches."
                : UNFINISHED_CHANGE,
            "Writes at the node fail.",
            toUnblockWrites(majority)
                + " See 'Why an open node refuses writes' in docs/reference/errors.md.")
        .onlyIf(isBlocked);
  }

  private static String toUnblockWrites(MajoritySnapshot majority) {
    if (!majority.unreachable().isEmpty()) {
      return "Start the missing members.";
    }
    return majority.reachable() < majority.members()
        ? "All members run, but some are closed or have lost their data. 'nova-kms cluster status'"
            + " names them."
        : "All members run. Wait: the change ends once the removed nodes can no longer accept"
            + " writes, after KMS_GATE_LEASE_SECONDS plus CHAIN_MAX_AGE_SECONDS.";
  }

  private static Optional<Finding> certificate(CertificateStatus status, Instant now) {
    String refused = "Apps and members refuse to connect to the node.";
    if (status.problem().filter("certificate_not_yet_valid"::equals).isPresent()) {
      return Optional.of(
          Finding.critical(
              "certificate_not_yet_valid",
              "The TLS certificate is not valid yet.",
              refused,
              "Check the node's clock, or put the former certificate back."));
    }
    if (status.expiry().isEmpty() || status.renewal().filter(now::isAfter).isEmpty()) {
      return Optional.empty();
    }
    Instant expiry = status.expiry().get().truncatedTo(ChronoUnit.SECONDS);
    String expired = "The TLS certificate expired at " + expiry + ".";
    return Optional.of(
        expiry.isAfter(now)
            ? Finding.warning(
                "certificate_expiring",
                "The TLS certificate expires at " + expiry + ".",
                "Apps and members will then refuse to connect to the node.",
                RENEW)
            : Finding.critical("certificate_expired", expired, refused, RENEW));
  }

  /** A store counts as full once a value of the maximum size no longer fits. */
  private static Optional<Finding> store(StoreTotals store, KmsConfig.Store limits) {
    long used = store.bytes() - store.historyBytes() + store.formerBytes();
    long percent = PERCENT * used / limits.maxStoreBytes();
    long free = Math.max(0, limits.maxStoreBytes() - used);
    Finding finding =
        free < (long) limits.maxValueBytes() + RECORD_OVERHEAD_BYTES
            ? Finding.critical(
                "store_full",
                "The store is full: " + free / BYTES_PER_KIB + " KiB are left.",
                "Writes that need more room get 507. Deletes still work.",
                MAKE_ROOM)
            : Finding.warning(
                "store_nearly_full",
                "The store is " + percent + "% full.",
                "At the limit, the node refuses the writes of every app with 507.",
                MAKE_ROOM);
    return finding.onlyIf(percent >= NEARLY_FULL_PERCENT);
  }

  static String sentence(String text) {
    return text.isEmpty() ? "" : Character.toUpperCase(text.charAt(0)) + text.substring(1) + ".";
  }
}
