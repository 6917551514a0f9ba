package io.novakms.admin;

import static io.novakms.admin.Shown.BOOLEAN;
import static io.novakms.admin.Shown.INTEGER;
import static io.novakms.admin.Shown.LONG;
import static io.novakms.admin.Shown.MILLIS;
import static io.novakms.admin.Shown.STRING;
import static io.novakms.admin.Shown.TIME;
import static io.novakms.admin.Shown.WALLET;
import static io.novakms.admin.Shown.WORD;

import io.novakms.config.KmsConfig;
import io.novakms.config.SettingsProblem;
import io.novakms.config.SettingsStatus;
import io.novakms.journal.JournalStatus;
import io.novakms.model.Wallet;
import io.novakms.node.DrainResult;
import io.novakms.node.JournalSnapshot;
import io.novakms.node.NodeSnapshot;
import io.novakms.node.PeerSnapshot;
import io.novakms.node.ReplicationSnapshot;
import io.novakms.node.TickReport;
import io.novakms.node.TickReport.StepReport;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.Probe;
import io.novakms.registry.rpc.ChainBlock;
import io.novakms.store.StoreTotals;
import io.novakms.sync.push.PeerProgress;
import io.novakms.sync.snapshot.PullReport;
import java.util.List;
import java.util.Optional;

/**
 * The composite data of a node, field by field. What a field means, its source says. One that was
 * released keeps its name and type.
 */
final class NodeFields {
  private static final Shown<StepReport> STEP =
      new Fields<StepReport>()
          .with("step", STRING.of(step -> step.step().word()))
          .with("outcome", WORD.of(StepReport::outcome))
          .with("millis", MILLIS.of(StepReport::duration))
          .with("detail", STRING.of(StepReport::detail))
          .as("StepData");

  static final Shown<TickReport> TICK =
      new Fields<TickReport>()
          .with("number", LONG.of(TickReport::number))
          .with("startedAt", TIME.of(TickReport::startedAt))
          .with("millis", MILLIS.of(TickReport::duration))
          .with("block", LONG.maybe(tick -> tick.block().map(ChainBlock::number)))
          .with("chainRoundTrips", INTEGER.of(TickReport::chainRoundTrips))
          .with("steps", Shown.all(STEP).of(TickReport::steps))
          .as("TickData");

  static final Shown<ReplicationSnapshot> REPLICATION =
      new Fields<ReplicationSnapshot>()
          .with("waitingWrites", INTEGER.of(ReplicationSnapshot::waitingWrites))
          .with("notReplicatedWrites", LONG.of(ReplicationSnapshot::notReplicated))
          .with("waitingReads", INTEGER.of(ReplicationSnapshot::waitingReads))
          .with("undecidedReads", LONG.of(ReplicationSnapshot::undecidedReads))
          .with("differingPeers", LONG.of(ReplicationSnapshot::differingPeers))
          .with("uncomparedPeers", LONG.of(ReplicationSnapshot::uncomparedPeers))
          .with("repairedRecords", LONG.of(ReplicationSnapshot::repairedRecords))
          .as("ReplicationData");

  static final Shown<StoreTotals> STORE =
      new Fields<StoreTotals>()
          .with("namespaces", LONG.of(StoreTotals::namespaces))
          .with("keys", LONG.of(StoreTotals::values))
          .with("tombstones", LONG.of(StoreTotals::tombstones))
          .with("bytes", LONG.of(StoreTotals::bytes))
          .with("setAsideBytes", LONG.of(StoreTotals::formerBytes))
          .as("StoreData");

  static final Shown<JournalSnapshot> JOURNAL =
      new Fields<JournalSnapshot>()
          .with("state", WORD.of(JournalSnapshot::state))
          .with("rewrite", WORD.maybe(JournalSnapshot::rewrite))
          .with("problem", STRING.maybe(JournalSnapshot::problem))
          .with("bytes", LONG.maybe(now -> now.journal().map(JournalStatus::bytes)))
          .with("segments", INTEGER.maybe(now -> now.journal().map(JournalStatus::segments)))
          .with("queuedRecords", LONG.maybe(now -> now.journal().map(JournalStatus::queuedRecords)))
          .with("queuedBytes", LONG.maybe(now -> now.journal().map(JournalStatus::queuedBytes)))
          .with("lastSync", TIME.maybe(now -> now.journal().flatMap(JournalStatus::lastSync)))
          .with("loadedRecords", LONG.maybe(now -> now.journal().map(JournalStatus::loadedRecords)))
          .with("tornBytes", LONG.maybe(now -> now.journal().map(JournalStatus::tornBytes)))
          .as("JournalData");

  static final Shown<KmsConfig> LIMITS =
      new Fields<KmsConfig>()
          .with("appStorageBytes", LONG.of(set -> set.store().maxAppBytes()))
          .with("storeBytes", LONG.of(set -> set.store().maxStoreBytes()))
          .with("valueBytes", LONG.of(set -> (long) set.store().maxValueBytes()))
          .with("requestBodyBytes", LONG.of(set -> (long) set.http().maxBodyBytes()))
          .with("syncPayloadBytes", LONG.of(set -> set.sync().maxPayloadBytes()))
          .with("syncBatchRecords", INTEGER.of(set -> set.sync().batchSize()))
          .with("requestsPerMinute", INTEGER.of(set -> set.auth().rateLimitPerMinute()))
          .with("noncesPerMinute", INTEGER.of(set -> set.auth().nonceRateLimitPerMinute()))
          .with("nonces", INTEGER.of(set -> set.auth().maxNonces()))
          .with("tickSeconds", LONG.of(set -> set.tick().interval().toSeconds()))
          .with("leaseSeconds", LONG.of(set -> set.tick().lease().toSeconds()))
          .with("syncIntervalSeconds", LONG.of(set -> set.sync().interval().toSeconds()))
          .as("LimitsData");

  static final Shown<SettingsStatus> SETTINGS =
      new Fields<SettingsStatus>()
          .with("problem", STRING.maybe(status -> status.problem().map(SettingsProblem::summary)))
          .with("pendingRestart", Shown.all(STRING).of(SettingsStatus::pendingRestart))
          .with("overridden", Shown.all(STRING).of(SettingsStatus::overridden))
          .with("ignored", Shown.all(STRING).of(SettingsStatus::ignored))
          .as("SettingsData");

  static final Shown<DrainResult> DELIVERY =
      new Fields<DrainResult>()
          .with("complete", BOOLEAN.of(DrainResult::complete))
          .with("requestsEnded", BOOLEAN.of(DrainResult::requestsEnded))
          .with("peers", INTEGER.of(result -> result.members().size()))
          .with("lacking", Shown.all(STRING).of(NodeFields::lacking))
          .with("delivered", Shown.all(STRING).of(NodeFields::delivered))
          .with("notReplicated", LONG.of(DrainResult::notReplicated))
          .with("summary", STRING.of(DrainResult::summary))
          .as("DeliveryData");

  static final Shown<PullReport> PULL =
      new Fields<PullReport>()
          .with("complete", BOOLEAN.of(PullReport::complete))
          .with("detail", STRING.of(PullReport::detail))
          .with("records", LONG.of(PullReport::records))
          .with("merged", LONG.of(PullReport::merged))
          .with("rejected", LONG.of(PullReport::rejected))
          .as("PullData");

  static final Shown<OtherNode> PEER =
      new Fields<OtherNode>()
          .with("wallet", WALLET.of(peer -> peer.seen().peer().wallet()))
          .with("url", STRING.of(peer -> peer.seen().peer().shownUrl()))
          .with("connection", STRING.maybe(peer -> connection(peer.seen().state())))
          .with("probedAt", TIME.maybe(peer -> peer.seen().probe().map(Probe::checkedAt)))
          .with("probeMillis", MILLIS.maybe(peer -> peer.seen().probe().map(Probe::took)))
          .with("secretState", WORD.maybe(peer -> peer.seen().status().map(PeerStatus::secret)))
          .with("attestation", STRING.maybe(OtherNode::program))
          .with(
              "vouches",
              BOOLEAN.maybe(
                  peer -> peer.seen().status().flatMap(its -> its.details().isCaughtUp())))
          .with("position", LONG.maybe(peer -> peer.push().map(PeerProgress::position)))
          .with("lag", LONG.maybe(peer -> peer.push().map(PeerProgress::lag)))
          .with(
              "pushUnderWay",
              BOOLEAN.of(peer -> peer.push().filter(PeerProgress::underWay).isPresent()))
          .with("lastSuccess", TIME.maybe(peer -> peer.push().flatMap(PeerProgress::lastSuccess)))
          .with("lastFailure", TIME.maybe(peer -> peer.push().flatMap(PeerProgress::lastFailure)))
          .with("failure", STRING.maybe(peer -> peer.push().flatMap(PeerProgress::failureDetail)))
          .with("backOffUntil", TIME.maybe(peer -> peer.push().flatMap(PeerProgress::backOffUntil)))
          .with("recordsSent", LONG.maybe(peer -> peer.push().map(PeerProgress::recordsSent)))
          .with(
              "recordsRejected", LONG.maybe(peer -> peer.push().map(PeerProgress::recordsRejected)))
          .as("PeerData");

  private NodeFields() {}

  /** Another node: how it was last reached, how far pushes to it came, and what it runs. */
  record OtherNode(PeerSnapshot seen, Optional<PeerProgress> push, Optional<String> program) {
    static List<OtherNode> all(NodeSnapshot now) {
      return now.cluster().peers().stream().map(seen -> of(seen, now)).toList();
    }

    private static OtherNode of(PeerSnapshot seen, NodeSnapshot now) {
      Wallet wallet = seen.peer().wallet();
      return new OtherNode(
          seen, now.cluster().push(wallet), now.handover().words(wallet, seen.image()));
    }
  }

  /** As last probed. */
  private static Optional<String> connection(PeerSnapshot.State state) {
    return switch (state) {
      case SERVING -> Optional.of("available");
      case CLOSED, FAULTY -> Optional.of("unavailable");
      case UNREACHABLE, UNUSABLE -> Optional.of("unreachable");
      case UNKNOWN -> Optional.empty();
    };
  }

  private static List<String> lacking(DrainResult result) {
    return result.lacking().entrySet().stream()
        .map(peer -> peer.getKey() + ": " + peer.getValue())
        .toList();
  }

  private static List<String> delivered(DrainResult result) {
    return result.members().entrySet().stream()
        .map(peer -> peer.getKey() + ": " + peer.getValue().records() + " records")
        .toList();
  }
}
