package io.novakms.admin;

import static io.novakms.admin.NodeFields.JOURNAL;
import static io.novakms.admin.NodeFields.LIMITS;
import static io.novakms.admin.NodeFields.PEER;
import static io.novakms.admin.NodeFields.REPLICATION;
import static io.novakms.admin.NodeFields.STORE;
import static io.novakms.admin.NodeFields.TICK;
import static io.novakms.admin.Shown.BOOLEAN;
import static io.novakms.admin.Shown.INTEGER;
import static io.novakms.admin.Shown.LONG;
import static io.novakms.admin.Shown.SECONDS;
import static io.novakms.admin.Shown.STRING;
import static io.novakms.admin.Shown.TIME;
import static io.novakms.admin.Shown.UTF_8;
import static io.novakms.admin.Shown.WALLET;
import static io.novakms.admin.Shown.all;

import io.novakms.admin.NodeFields.OtherNode;
import io.novakms.config.KmsConfig;
import io.novakms.diagnostics.BuildVersion;
import io.novakms.model.Measurement;
import io.novakms.node.GateState.Unavailable;
import io.novakms.node.NodeObserver;
import io.novakms.node.NodeSnapshot;
import io.novakms.peer.PeerSet;
import io.novakms.registry.rpc.ChainBlock;
import io.novakms.secret.custody.Custody;
import io.novakms.secret.custody.CustodyFile;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * This node, as a JMX console sees it. Every attribute is read from memory. Every operation is
 * bounded in time, is an event in the audit log, and says in plain words what went wrong, as an
 * {@link IllegalArgumentException} or {@link IllegalStateException}.
 *
 * <p>Times are ISO 8601 in UTC. What is not known is null. What was released keeps its name and
 * type.
 */
final class NodeBean {
  private NodeBean() {}

  /** Returns a bean that has only the attributes. */
  static OpenBean<NodeSnapshot> attributes(
      NodeObserver observer, KmsConfig config, Custody custody) {
    OpenBean<NodeSnapshot> bean = new OpenBean<>("A node of the Nova KMS", observer::snapshot);
    bean.attribute("Serving", "Whether this node serves apps: whether its gate is open")
        .is(BOOLEAN.of(now -> now.gate().isOpen()));
    bean.attribute("Reason", "Why the gate is closed, as a code; null if it is open")
        .is(STRING.maybe(now -> now.gate().closed().map(closed -> closed.reason().code())));
    bean.attribute("ReasonDetail", "The details of why the gate is closed; null if it is open")
        .is(STRING.maybe(now -> now.gate().closed().map(Unavailable::detail)));
    bean.attribute("Since", "Since when the gate is open, or closed for this reason")
        .is(TIME.of(now -> now.gate().since()));
    bean.attribute(
            "LeaseLeftSeconds",
            "In how many seconds an open gate closes unless a tick renews it; null if it"
                + " is closed")
        .is(
            SECONDS.maybe(
                now -> Optional.of(now.gate().leaseLeft()).filter(_ -> now.gate().isOpen())));
    bean.attribute(
            "Drained",
            "Whether an operator drained this node, even if it is also closed for another reason")
        .is(BOOLEAN.of(now -> now.gate().isDrained()));
    bean.attribute("Wallet", "The wallet of this node; null until its TEE reported it")
        .is(WALLET.maybe(NodeSnapshot::wallet));
    bean.attribute("Url", "Where this node listens, as set or as registered")
        .is(STRING.maybe(NodeSnapshot::url));
    bean.attribute("Version", "The version of the build")
        .is(STRING.of(now -> BuildVersion.VERSION));
    bean.attribute(
        "BootEpoch", "Changes with each start of this node", STRING, observer::bootEpoch);
    bean.attribute(
            "SecretState",
            "Where the master secret came from: uninitialized, generated, seeded, synced or recovered")
        .is(STRING.of(now -> now.secret().origin().word()));
    bean.attribute(
            "SecretSyncedFrom",
            "The wallet of the node that gave the master secret; null if none did")
        .is(WALLET.maybe(now -> now.secret().syncedFrom()));
    bean.attribute(
            "Measurement",
            "PCR 0, 1 and 2 of the image that this node runs; null until its TEE has proven it")
        .is(STRING.maybe(now -> now.handover().image().map(Measurement::toString)));
    bean.attribute(
            "AttestationRequired",
            "Whether the master secret goes only to nodes that prove that they run an allowed image")
        .is(BOOLEAN.of(now -> config.secret().attestation().required()));
    bean.attribute("CustodyFile", "The custody file, which is public; null if there is none yet")
        .is(UTF_8.maybe(now -> custody.file().map(CustodyFile::bytes)));
    bean.attribute("ChainBlock", "The height of the block that the membership was last read at")
        .is(LONG.maybe(now -> now.members().block().map(ChainBlock::number)));
    bean.attribute("ChainBlockTime", "The timestamp of that block")
        .is(TIME.maybe(now -> now.members().block().map(ChainBlock::timestamp)));
    bean.attribute("ChainReadAgeSeconds", "How many seconds ago the chain was last read")
        .is(SECONDS.maybe(NodeSnapshot::chainAge));
    bean.attribute(
            "HeartAlive", "Whether ticks are still completing. If false, restart the process")
        .is(BOOLEAN.of(NodeSnapshot::isAlive));
    bean.attribute("LastTick", "The latest completed tick").is(TICK.maybe(NodeSnapshot::lastTick));
    bean.attribute("Ticks", "The latest completed ticks, oldest first")
        .is(all(TICK).of(NodeSnapshot::ticks));
    bean.attribute(
            "Peers",
            "The other nodes: the result of the latest request to each, and the progress"
                + " of pushes")
        .is(all(PEER).of(OtherNode::all));
    bean.attribute(
            "RejectedInstances",
            "Listed instances that this node does not talk to, each with the reason")
        .is(all(STRING).of(now -> rejected(now.members())));
    bean.attribute(
            "Vouching",
            "Whether this node has caught up, and so counts toward the majority that a 404 needs")
        .is(BOOLEAN.of(now -> now.replication().catchUp().isCaughtUp()));
    bean.attribute(
            "AwaitedMembers", "The wallets of the members that this node waits for to catch up")
        .is(all(WALLET).of(now -> now.replication().catchUp().waitingFor()));
    bean.attribute("LostMembers", "The wallets of the members that an operator has declared lost")
        .is(all(WALLET).of(now -> now.replication().catchUp().lost()));
    bean.attribute(
            "Replication",
            "Writes and reads that wait for other nodes, those that failed because too"
                + " few responded, nodes that differ from this one, and repaired records")
        .is(REPLICATION.of(NodeSnapshot::replication));
    bean.attribute("Store", "What this node stores").is(STORE.of(NodeSnapshot::store));
    bean.attribute(
            "Journal",
            "The journal: off, not_open, open, full, no_segment or failed; its size and its lag")
        .is(JOURNAL.of(NodeSnapshot::journal));
    bean.attribute("Limits", "The limits that are set")
        .is(LIMITS.of(now -> observer.settings().current()));
    bean.attribute("Settings", "The settings that are set, but not in effect")
        .is(NodeFields.SETTINGS.of(now -> observer.settings().status()));
    bean.attribute(
            "GraceLeftSeconds",
            "The rest of the grace period, in which writes are refused; null at other times")
        .is(SECONDS.maybe(now -> now.gate().graceLeft()));
    bean.attribute("GraceCause", "Why the chain can't be read; null outside the grace period")
        .is(STRING.maybe(now -> now.gate().graceCause()));
    bean.attribute("Generation", "The newest generation of the master secret; null without one")
        .is(INTEGER.maybe(NodeSnapshot::generation));
    bean.attribute("SecretHash", "The hash of the master secret that this node last verified")
        .is(RotationOperations.HASH.maybe(now -> now.rotation().hash()));
    bean.attribute("Rotation", "The rotation that is held, prepared or cancelled here; else null")
        .is(RotationOperations.CANDIDATE.maybe(now -> now.rotation().candidate()));
    bean.attribute("Custodians", "The number of custodians", INTEGER, custody::custodians);
    return bean;
  }

  private static List<String> rejected(PeerSet members) {
    return Stream.of(members.rejected(), members.unusable())
        .flatMap(instances -> instances.entrySet().stream())
        .map(instance -> instance.getKey() + ": " + instance.getValue())
        .sorted()
        .toList();
  }
}
