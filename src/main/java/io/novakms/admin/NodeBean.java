package io.novakms.admin;

import static io.novakms.admin.NodeFields.DELIVERY;
import static io.novakms.admin.NodeFields.JOURNAL;
import static io.novakms.admin.NodeFields.LIMITS;
import static io.novakms.admin.NodeFields.PEER;
import static io.novakms.admin.NodeFields.PULL;
import static io.novakms.admin.NodeFields.REPLICATION;
import static io.novakms.admin.NodeFields.STORE;
import static io.novakms.admin.NodeFields.TICK;
import static io.novakms.admin.Shown.BOOLEAN;
import static io.novakms.admin.Shown.INTEGER;
import static io.novakms.admin.Shown.LONG;
import static io.novakms.admin.Shown.SECONDS;
import static io.novakms.admin.Shown.STRING;
import static io.novakms.admin.Shown.TIME;
import static io.novakms.admin.Shown.WALLET;
import static io.novakms.admin.Shown.all;

import io.novakms.admin.NodeFields.OtherNode;
import io.novakms.config.KmsConfig;
import io.novakms.diagnostics.BuildVersion;
import io.novakms.model.Measurement;
import io.novakms.node.GateSnapshot;
import io.novakms.node.GateState.Unavailable;
import io.novakms.node.NodeObserver;
import io.novakms.node.NodeSnapshot;
import io.novakms.peer.PeerSet;
import io.novakms.registry.rpc.ChainBlock;
import io.novakms.secret.custody.Custody;
import io.novakms.tee.TeeIdentity;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.management.openmbean.OpenMBeanParameterInfo;
import javax.management.openmbean.OpenMBeanParameterInfoSupport;
import javax.management.openmbean.SimpleType;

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

  /** The bean of the node that has these parts. */
  static OpenBean<NodeSnapshot> of(
      NodeObserver observer, NodeOperations operations, KmsConfig config, Custody custody) {
    OpenBean<NodeSnapshot> bean = new OpenBean<>("A node of the Nova KMS", observer::snapshot);
    addAttributes(bean, observer, config, custody);
    addOperations(bean, operations);
    addBackups(bean, operations.backups());
    addRotation(bean, operations.rotation(), custody);
    addAppData(bean, operations.appData());
    return bean;
  }

  private static void addAttributes(
      OpenBean<NodeSnapshot> bean, NodeObserver observer, KmsConfig config, Custody custody) {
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
                now ->
                    Optional.of(now.gate())
                        .filter(GateSnapshot::isOpen)
                        .map(GateSnapshot::leaseLeft)));
    bean.attribute(
            "Drained",
            "Whether an operator drained this node, even if it is also closed for another reason")
        .is(BOOLEAN.of(now -> now.gate().isDrained()));
    bean.attribute("Wallet", "The wallet of this node; null until its TEE reported it")
        .is(WALLET.maybe(now -> now.identity().map(TeeIdentity::wallet)));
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
        .is(
            STRING.maybe(
                now ->
                    custody.file().map(file -> new String(file.bytes(), StandardCharsets.UTF_8))));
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
    bean.attribute("Limits", "The limits that are set").is(LIMITS.of(now -> config));
  }

  private static void addOperations(OpenBean<?> bean, NodeOperations node) {
    bean.operation(
        "tickNow",
        "Starts a tick at once; returns false if one is already running",
        BOOLEAN,
        none -> node.tickNow());
    bean.operation(
        "pushNow",
        "Pushes all pending changes to all other nodes at once, whatever their back-off, and waits"
            + " up to 30 seconds for them",
        DELIVERY,
        none -> node.pushNow());
    bean.operation(
        "pullSnapshot",
        "Asks one other node for everything it has, for up to 60 seconds, and merges"
            + " it; if that is not enough, call it again to continue",
        PULL,
        wallet -> node.pullSnapshot((String) wallet),
        text("wallet", "The wallet of the other node: 0x and 40 hex digits"));
    bean.operation(
        "readOlderJournal",
        "Consents to reading a journal from before a rotation, which anyone who has that generation"
            + " of the master secret can forge. Returns whether it could start a tick at once",
        BOOLEAN,
        none -> node.readOlderJournal());
    bean.operation(
        "useSecret",
        "For one hour, lets this node serve that master secret even if it is unrelated to the"
            + " former one, and offer its hash if the chain has none. Returns the choice",
        STRING,
        hash -> node.useSecret((String) hash),
        text("hash", "The secret's hash, or 'new' to allow generating a secret"));
    bean.operation(
        "declareLost",
        "Declares members lost, so that this node stops waiting for them before it"
            + " opens or counts as caught up. Values that only they held are given up."
            + " Applies until the node restarts. Returns the members that it still waits"
            + " for",
        all(WALLET),
        wallets -> node.declareLost((String) wallets),
        text(
            "wallets",
            "The wallets of the members, separated by commas; 'awaited' for all that"
                + " this node waits for; or 'self' to accept the loss of its own journal"));
    bean.operation(
        "drain",
        "Closes the gate for apps until resume or a restart, waits until their requests have ended,"
            + " and pushes all pending changes",
        DELIVERY,
        seconds -> node.drain((Integer) seconds),
        new OpenMBeanParameterInfoSupport(
            "seconds", "The time limit in seconds, from 0 to 300", SimpleType.INTEGER));
    bean.operation(
        "resume",
        "Undoes drain, and starts a tick; returns true if the gate is open now",
        BOOLEAN,
        none -> node.resume());
  }

  private static void addBackups(OpenBean<?> bean, BackupOperations backups) {
    OpenMBeanParameterInfo file = text("file", "The name of the file in KMS_DATA_DIR");
    OpenMBeanParameterInfo older =
        flag("olderGeneration", "Whether to accept a backup from before a rotation");
    bean.operation(
        "backup",
        "Writes all values to a sealed file in KMS_DATA_DIR, for up to 5 minutes, and returns its"
            + " name. Unless the result is complete, the file may lack acknowledged writes",
        BackupOperations.MADE,
        none -> backups.backup(Optional.empty()));
    bean.operation(
        "backupAndPrune",
        "Writes a backup, and if it is complete, deletes this cluster's oldest ones",
        BackupOperations.MADE,
        keep -> backups.backup(Optional.of(keep == null ? 0 : (Integer) keep)),
        new OpenMBeanParameterInfoSupport(
            "keep", "How many complete backups to keep, at least 1", SimpleType.INTEGER));
    bean.operation(
        "restore",
        "Merges a backup and pushes it to the other members, for up to 5 minutes each. Newer records"
            + " are kept, and a damaged backup is refused as a whole",
        BackupOperations.RESTORATION,
        name -> backups.restore((String) name, false),
        file);
    bean.operation(
        "restoreOlderGeneration",
        "Restores a backup even if it is from before a rotation. Anyone who has that generation of"
            + " the master secret can forge one",
        BackupOperations.RESTORATION,
        name -> backups.restore((String) name, true),
        file);
    bean.operation(
        "checkBackup",
        "The dry run of restore: reads all of a backup, and counts each app's records",
        BackupOperations.REPORT,
        List.of(file, older),
        given -> backups.check((String) given[0], Boolean.TRUE.equals(given[1])));
    bean.operation(
        "restoreApp",
        "Copies an app's values from a backup to nova-kms/restored/NAME/, for a week",
        AppRestore.RESULT,
        List.of(
            file,
            older,
            text("app", "The app's id in the registry"),
            text("name", "The NAME in the keys of the copies"),
            text("prefix", "Only keys that start with this are copied; may be empty"),
            flag("dryRun", "Whether to count the values without copying them")),
        given ->
            backups.restoreApp(
                (String) given[0],
                Boolean.TRUE.equals(given[1]),
                () ->
                    AppRestore.of(
                        Objects.toString(given[2], ""),
                        Objects.toString(given[3], ""),
                        Objects.toString(given[4], ""),
                        Boolean.TRUE.equals(given[5]))));
  }

  private static void addRotation(
      OpenBean<NodeSnapshot> bean, RotationOperations rotation, Custody custody) {
    bean.attribute("Generation", "The newest generation of the master secret; null without one")
        .is(INTEGER.maybe(NodeSnapshot::generation));
    bean.attribute("SecretHash", "The hash of the master secret that this node last verified")
        .is(RotationOperations.HASH.maybe(now -> now.rotation().hash()));
    bean.attribute("Rotation", "The rotation that is held, prepared or cancelled here; else null")
        .is(RotationOperations.CANDIDATE.maybe(now -> now.rotation().candidate()));
    bean.attribute("Custodians", "The number of custodians", INTEGER, custody::custodians);
    bean.operation(
        "checkRotation",
        "Asks every member, and lists the unmet conditions for preparing (problems) and for"
            + " resetting the hash (commitProblems). Changes nothing",
        RotationOperations.CHECK,
        none -> rotation.check());
    bean.operation(
        "prepareRotation",
        "Creates the next generation and gives it to every member. Save the custody file in the"
            + " result, and then call confirmRotation at this node",
        RotationOperations.PROPOSAL,
        none -> rotation.prepare());
    bean.operation(
        "confirmRotation",
        "Tells every member that the rotation is prepared. It takes effect when the registry's owner"
            + " calls resetMasterSecretHash()",
        RotationOperations.HASH,
        hash -> rotation.confirm((String) hash),
        text("hash", "The hash that prepareRotation returned"));
    bean.operation(
        "abortRotation",
        "Cancels the rotation at every member, and lists the members that were not told",
        all(STRING),
        none -> rotation.abort());
  }

  private static void addAppData(OpenBean<?> bean, AppDataOperations apps) {
    bean.operation(
        "appUsage",
        "Lists the 1,000 apps that store most at this node and the 100 busiest, with their"
            + " recent requests, their limits and their status in the registry",
        UsageReport.SHOWN,
        none -> apps.usage());
    bean.operation(
        "checkAppDeletion",
        "The dry run of deleteAppData: checks that the app is revoked, and counts its values",
        AppDataOperations.DELETION,
        app -> apps.checkDeletion((String) app),
        text("app", "The app's id in the registry"));
    bean.operation(
        "deleteAppData",
        "Deletes up to 1,000 values and secrets of a revoked app at all members, and keeps its"
            + " budgets. Call it again until the result is complete",
        AppDataOperations.DELETION,
        app -> apps.delete((String) app),
        text("app", "The app's id in the registry"));
  }

  private static OpenMBeanParameterInfoSupport text(String name, String description) {
    return new OpenMBeanParameterInfoSupport(name, description, SimpleType.STRING);
  }

  private static OpenMBeanParameterInfo flag(String name, String description) {
    return new OpenMBeanParameterInfoSupport(name, description, SimpleType.BOOLEAN);
  }

  private static List<String> rejected(PeerSet members) {
    return Stream.of(members.rejected(), members.unusable())
        .flatMap(instances -> instances.entrySet().stream())
        .map(instance -> instance.getKey() + ": " + instance.getValue())
        .sorted()
        .toList();
  }
}
