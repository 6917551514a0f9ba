package io.novakms.wiring;

import io.novakms.node.DrainSwitch;
import io.novakms.node.Duties;
import io.novakms.node.Heartbeat;
import io.novakms.node.Maintenance;
import io.novakms.node.NodeTick;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

/**
 * The periodic task {@code node_tick}, over the registry, secret and sync beans. A tick discovers
 * the peers with the first, checks the master secret with the second, opens or closes the gate, and
 * pushes deltas with the third. {@link NodeTick} has the steps, and {@link NodeDuties} the work
 * between them.
 */
@NodeScoped
public class TickBean {
  @Produces @Singleton final Heartbeat heartbeat;
  @Produces @Singleton final Maintenance maintenance;

  @Inject
  TickBean(
      RegistryBean registry,
      SecretBean secret,
      SyncBean sync,
      LocalGraph node,
      GraceGraph grace,
      ClockGraph clocks,
      CallerGraph access,
      ReplicationGraph replication) {
    DrainSwitch drain = new DrainSwitch(node.world::drainSetting, access.audit::write);
    Duties duties = new NodeDuties(secret, sync, grace, drain, this::maintenance).list();
    NodeTick tick =
        new NodeTick(
            registry,
            node.tee,
            node.members,
            secret::check,
            clocks.check,
            duties,
            node.config.tick().lease(),
            node.clock,
            node.ticker);
    this.heartbeat = newHeartbeat(node, tick, duties);
    this.maintenance = newMaintenance(node, replication);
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

  private Maintenance maintenance() {
    return maintenance;
  }

  private static Heartbeat newHeartbeat(LocalGraph node, NodeTick tick, Duties duties) {
    return new Heartbeat(
        node.world.substitutes().ticks(tick::run),
        node.gate,
        node.config.tick(),
        node.ticker,
        node.scheduler,
        node.metrics.ticks(),
        duties::tickEnded);
  }

  private Maintenance newMaintenance(LocalGraph node, ReplicationGraph replication) {
    return new Maintenance(
        node.gate,
        heartbeat,
        node.members,
        replication.push,
        node.config.writes().concern(),
        replication.snapshots,
        node.scheduler,
        node.ticker);
  }
}
