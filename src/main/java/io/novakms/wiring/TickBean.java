package io.novakms.wiring;

import io.novakms.audit.AuditLog;
import io.novakms.disk.NodeFiles;
import io.novakms.node.DrainSwitch;
import io.novakms.node.Heartbeat;
import io.novakms.node.Maintenance;
import io.novakms.node.NodeTick;
import io.novakms.node.OperatorSteps;
import io.novakms.node.SettingsReload;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

/**
 * The periodic task {@code node_tick}, over the registry, secret and sync beans. A tick discovers
 * the peers with the first, checks the master secret with the second, opens or closes the gate, and
 * pushes deltas with the third. {@link NodeTick} has the steps.
 */
@NodeScoped
public class TickBean implements OperatorSteps {
  @Produces @Singleton final Heartbeat heartbeat;
  @Produces @Singleton final Maintenance maintenance;
  private final SecretBean secret;
  private final SyncBean sync;
  private final DrainSwitch drain;
  private final SettingsReload reload;
  private final AuditLog audit;
  private final NodeFiles files;

  @Inject
  TickBean(
      RegistryBean registry,
      SecretBean secret,
      SyncBean sync,
      LocalGraph node,
      GraceGraph grace,
      CallerGraph access,
      ReplicationGraph replication,
      UsageGraph usage) {
    this.secret = secret;
    this.sync = sync;
    this.audit = access.audit;
    this.files = node.files;
    this.drain = new DrainSwitch(node.settings::drainText, access.audit::write);
    this.reload =
        new SettingsReload(node.settings, access.audit::write, node.scheduler, node.ticker);
    NodeTick.Parts parts =
        new NodeTick.Parts(
            registry, node.tee, node.members, secret, grace.clocks, sync, grace, this);
    NodeTick tick = new NodeTick(parts, node.config.tick().lease(), node.clock, node.ticker);
    this.heartbeat =
        new Heartbeat(
            node.world.substitutes().ticks(tick::run),
            node.gate,
            node.config.tick(),
            node.ticker,
            node.scheduler,
            node.metrics.ticks(),
            this::afterTick);
    this.maintenance =
        new Maintenance(
            node.gate,
            heartbeat,
            node.members,
            replication.push,
            node.config.writes().concern(),
            replication.snapshots,
            usage.run,
            node.scheduler,
            node.ticker);
    node.ticks.sendTo(heartbeat);
    node.shutdown.register(
        NodeShutdown.Part.TICKS_AND_REQUESTS, () -> maintenance.stop(NodeShutdown.FLUSH));
  }

  /** Starts a tick if one is due, and returns at once; see {@link Heartbeat#beat}. */
  public void beat() {
    heartbeat.beat();
  }

  /** Does the same as {@link #beat} if the server's timer is late. */
  public void watch() {
    heartbeat.watch();
  }

  /** Interrupts the running tick, starts no further one, and closes the gate. */
  public void stop() {
    heartbeat.stop();
  }

  @Override
  public void followSettings() {
    reload.start();
    drain.obey(maintenance);
    maintenance.followDrain();
  }

  @Override
  public void handOverRecords() {
    maintenance.removed(NodeShutdown.FLUSH);
  }

  /**
   * Runs after every tick, even one that failed, hung or found no thread. Each call must return at
   * once, because the {@link Heartbeat} holds its lock.
   */
  private void afterTick() {
    secret.destroyExpiredShares();
    secret.paceRotation();
    sync.reportWriteOnceKeys();
    secret.learnImage();
    audit.maintain();
    files.logChange();
  }
}
