package io.novakms.admin;

import static io.novakms.admin.Shown.LONG;
import static io.novakms.admin.Shown.STRING;
import static io.novakms.admin.Shown.WORD;
import static io.novakms.admin.Shown.all;

import io.novakms.config.KmsConfig;
import io.novakms.disk.DiskStalledException;
import io.novakms.disk.FileLane;
import io.novakms.disk.NodeFiles;
import io.novakms.journal.JournalIdentity;
import io.novakms.journal.RewriteState;
import io.novakms.model.SecretHash;
import io.novakms.node.Finding;
import io.novakms.node.NodeFindings;
import io.novakms.node.NodeObserver;
import io.novakms.node.NodeSnapshot;
import io.novakms.peer.Peer;
import io.novakms.safety.Inspection;
import io.novakms.safety.JvmRules;
import io.novakms.safety.KeyFileRules;
import io.novakms.safety.LeftoverFiles;
import io.novakms.safety.ProcessRules;
import io.novakms.safety.SettingRules;
import io.novakms.safety.SharedSettings;
import io.novakms.wiring.server.ServerRules;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** One node's part of {@code nova-kms cluster check}. Only operators may see the result. */
@Dependent
final class SafetyCheck {
  private static final Path CONFIGURATION = Path.of("/etc/nova-kms");

  private static final Shown<Finding> FINDING =
      new Fields<Finding>()
          .with("code", STRING.of(Finding::code))
          .with("severity", WORD.of(Finding::severity))
          .with("summary", STRING.of(Finding::summary))
          .with("consequence", STRING.of(Finding::consequence))
          .with("nextStep", STRING.of(Finding::nextStep))
          .as("FindingData");

  private static final Shown<Map.Entry<String, String>> SETTING =
      new Fields<Map.Entry<String, String>>()
          .with("name", STRING.of(Map.Entry::getKey))
          .with("value", STRING.of(Map.Entry::getValue))
          .as("SettingData");

  static final Shown<Report> REPORT =
      new Fields<Report>()
          .with("revision", LONG.of(report -> Inspection.REVISION))
          .with("findings", all(FINDING).of(Report::findings))
          .with("notChecked", all(STRING).of(Report::unchecked))
          .with("settings", all(SETTING).of(report -> report.settings().entrySet()))
          .with(
              "backupAgeSeconds", LONG.maybe(report -> report.backupAge().map(Duration::toSeconds)))
          .as("SafetyData");

  private final NodeObserver node;
  private final KmsConfig config;
  private final FileLane lane;

  /**
   * The result.
   *
   * @param settings the settings that all members must share
   * @param backupAge the time since this process last saved a complete backup
   */
  record Report(
      List<Finding> findings,
      List<String> unchecked,
      Map<String, String> settings,
      Optional<Duration> backupAge) {}

  @Inject
  SafetyCheck(NodeObserver node, KmsConfig config, NodeFiles files) {
    this.lane = files.newLane("the files of the safety check");
    this.node = node;
    this.config = config;
  }

  Report run() {
    NodeSnapshot now = node.snapshot();
    Inspection found = new Inspection();
    KmsConfig live = node.settings().current();
    NodeFindings.of(node, now, live).forEach(found::add);
    SettingRules.check(live, node.vitals().isDevelopment()).forEach(found::add);
    SettingRules.checkQuotas(live).ifPresent(found::add);
    ServerRules.check(found);
    JvmRules.check(found);
    found.addAll(checkFilesInTime(now));
    if (config.inEnclave()) {
      found.skip("That only the front reaches the enclave, and no other cluster has its signer.");
    }
    return new Report(
        found.findings(),
        found.unchecked(),
        SharedSettings.of(live),
        node.vitals().lastBackup().get().map(saved -> Duration.between(saved, now.takenAt())));
  }

  private Inspection checkFilesInTime(NodeSnapshot now) {
    try {
      return lane.call(() -> checkFiles(now));
    } catch (DiskStalledException | IOException e) {
      Inspection found = new Inspection();
      found.warn(
          "files_not_checked",
          "The node's disk did not respond to the check.",
          "Exposed key files, leftover journals and an unsafe process would go unnoticed.",
          "Check the node's volumes, and run the check again.");
      return found;
    }
  }

  private Inspection checkFiles(NodeSnapshot now) {
    Inspection found = new Inspection();
    dataDir()
        .ifPresent(data -> LeftoverFiles.check(data, journalsInUse(now), now.takenAt(), found));
    if (!config.inEnclave()) {
      checkPermissions(found);
      new ProcessRules(Path.of("/"), found).check();
    }
    return found;
  }

  private void checkPermissions(Inspection found) {
    boolean isPod = System.getenv("KUBERNETES_SERVICE_HOST") != null;
    Path keystore = config.tee().keystore().toAbsolutePath().normalize();
    KeyFileRules.check(keystore, CONFIGURATION, isPod, found);
    if (isPod) {
      // Kubernetes mounts Secrets and many kinds of volumes with mode 777, for this pod alone.
      found.skip("Who can reach the pod's volumes from its host or from other pods.");
    } else {
      Stream.concat(Stream.of(keystore.getParent(), CONFIGURATION), dataDir().stream())
          .forEach(directory -> KeyFileRules.checkDirectory(directory, found));
    }
  }

  private Optional<Path> dataDir() {
    return config.dataDir().map(path -> path.toAbsolutePath().normalize());
  }

  /** Includes the journals of other members, because they may share the directory. */
  private List<JournalIdentity> journalsInUse(NodeSnapshot now) {
    boolean hasAllData =
        now.gate().isOpen()
            && now.replication().catchUp().isCaughtUp()
            && now.journal().rewrite().equals(Optional.of(RewriteState.COMPLETE));
    Optional<SecretHash> secret = now.standing().served().filter(any -> hasAllData);
    return Stream.concat(now.wallet().stream(), now.members().peers().stream().map(Peer::wallet))
        .flatMap(wallet -> secret.map(hash -> new JournalIdentity(wallet, hash)).stream())
        .toList();
  }
}
