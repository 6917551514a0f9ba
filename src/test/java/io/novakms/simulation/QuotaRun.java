package io.novakms.simulation;

import io.novakms.config.KmsConfig;
import io.novakms.model.AppId;
import io.novakms.simulation.AppClient.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One app fills a small store, with quotas that differ between the members and change at their
 * restarts. No quota may keep a member closed, cost another app its majority, or leave a restore
 * incomplete. The seed decides everything.
 */
final class QuotaRun {
  private static final int STORE_BYTES = 100_000;
  private static final int USUAL_QUOTA = 10_000;
  private static final int LARGEST_QUOTA = 90_000;
  private static final int MEMBERS = 3;
  private static final int RESTARTS = 4;
  private static final Duration RECOVERY = Duration.ofMinutes(2);

  private final long seed;
  private final Chance chance;

  QuotaRun(long seed) {
    this.seed = seed;
    this.chance = new Chance(seed).of("quotas");
  }

  /** Returns the first violation. */
  Optional<String> run() {
    QuietNodes nodes = new QuietNodes(seed, 0, Map.of());
    nodes.add(settings(true, LARGEST_QUOTA), settings(true, anyQuota()));
    for (int i = 1; i < MEMBERS; i++) {
      nodes.add(settings(false, anyQuota()), settings(false, anyQuota()));
    }
    try (DataCalls calls = new DataCalls(nodes)) {
      AppClient other = nodes.app(AppId.of(7));
      calls.awaitWell();
      for (int i = chance.between(50, 70); i > 0; i--) {
        calls.send(0, DataCalls.value("key-" + i, "v".repeat(1_000)));
      }
      Optional<String> violation = Optional.empty();
      for (int i = 0; i < RESTARTS && violation.isEmpty(); i++) {
        violation = restart(calls).or(() -> checkOtherApp(calls, other));
      }
      return violation.or(() -> restoreAfterTotalLoss(calls));
    }
  }

  private Optional<String> restart(DataCalls calls) {
    Machine machine = calls.node(chance.below(MEMBERS));
    machine.kill();
    machine.reconfigure();
    if (chance.once(0.5)) {
      machine.disk().removeAll();
    }
    machine.start();
    calls.nodes.pass(RECOVERY);
    return machine.isOpen()
        ? Optional.empty()
        : Optional.of("progress: " + machine.name() + " stays " + machine.node().gate().state());
  }

  private Optional<String> checkOtherApp(DataCalls calls, AppClient other) {
    Machine machine = calls.node(chance.below(MEMBERS));
    Reply read = calls.nodes.within(other.process(), () -> other.get(machine, "/kms/data?key=k"));
    return read.status() == 404
        ? Optional.empty()
        : Optional.of("standing: another app's read of a missing key got " + read.message());
  }

  private Optional<String> restoreAfterTotalLoss(DataCalls calls) {
    Machine node = calls.node(chance.below(MEMBERS));
    BackupCalls.Backup backup =
        calls.nodes.within(node.process(), () -> BackupCalls.download(node.node()));
    calls.nodes.machines().forEach(Machine::kill);
    for (Machine machine : calls.nodes.machines()) {
      machine.disk().removeAll();
      machine.reconfigure();
      machine.start();
    }
    calls.nodes.pass(RECOVERY);
    new Remedies(calls.nodes).restore(node, backup);
    calls.nodes.pass(RECOVERY);
    long ofApps = backup.records().keySet().stream().filter(key -> !key.startsWith("0/")).count();
    return calls.nodes.machines().stream()
        .filter(machine -> machine.contents().size() < ofApps)
        .map(machine -> "noticed: " + machine.name() + " lacks records of a complete backup")
        .findFirst();
  }

  private int anyQuota() {
    return chance.oneOf(List.of(USUAL_QUOTA, USUAL_QUOTA, STORE_BYTES / 2, LARGEST_QUOTA));
  }

  private static KmsConfig settings(boolean isFirst, int quota) {
    Map<String, String> settings = SimulatedChain.settings();
    settings.put("KMS_BOOTSTRAP", isFirst ? "generate" : "wait");
    settings.put("KMS_DATA_DIR", "/data");
    settings.put("KMS_NODE_TICK_SECONDS", "5");
    settings.put("RATE_LIMIT_PER_MINUTE", "100000");
    settings.put("MAX_KV_VALUE_SIZE_BYTES", "1000");
    settings.put("KMS_MAX_STORE_BYTES", Integer.toString(STORE_BYTES));
    settings.put("MAX_APP_STORAGE_BYTES", Integer.toString(USUAL_QUOTA));
    settings.put("KMS_APP_STORAGE_EXCEPTIONS", "2=" + quota);
    return SimulatedSettings.load(settings);
  }
}
