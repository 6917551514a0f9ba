package io.novakms.wiring;

import io.novakms.audit.AuditOutput;
import io.novakms.audit.LoggerOutput;
import io.novakms.audit.RunWitness;
import io.novakms.config.KmsConfig;
import io.novakms.config.LiveSettings;
import io.novakms.crypto.CryptoProviders;
import io.novakms.diagnostics.LogOutput;
import io.novakms.disk.Disk;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.peer.PeerHttp;
import io.novakms.registry.rpc.RpcTransport;
import io.novakms.tee.Tee;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Every source of nondeterminism of a node: time, threads, randomness, and its connections. No
 * class below this room reads a clock, waits, starts a thread, draws a random number or opens a
 * connection in any other way. A server's is {@code ServerWorld}; tests bring their own, and a
 * simulated world makes a run of a whole cluster a function of its seed.
 */
public interface World {
  /** Wall time, which may step. */
  Clock clock();

  /** Monotonic time, for leases, deadlines and time-outs. */
  Ticker ticker();

  /** Runs the node's work, and waits. */
  Scheduler scheduler();

  /** Makes keys and nonces, and jitters back-offs. */
  SecureRandom random();

  /** The libraries of cryptography; they draw from {@link #random} what they need. */
  default CryptoProviders crypto() {
    return CryptoProviders.available();
  }

  /** Opens connections to providers of the chain. */
  RpcTransport.Factory chain();

  /** Opens connections to peers. */
  PeerHttp.Factory peers();

  /**
   * The TEE of the node.
   *
   * @throws io.novakms.model.KmsException where something local can't be used, such as the keystore
   */
  Tee tee(KmsConfig config, CryptoProviders crypto);

  /**
   * The directory {@code KMS_DATA_DIR}; empty if it is {@code none}.
   *
   * @throws io.novakms.model.KmsException where it can't be made, or is none
   */
  Optional<Disk> disk(KmsConfig config);

  /**
   * Runs each task that reads or writes the node's files, for as long as the disk takes, and never
   * interrupts it. {@link io.novakms.disk.NodeFiles} bounds their number.
   */
  default Executor diskExecutor() {
    return scheduler();
  }

  /** Returns the destination of audit events. A node asks for it once. */
  default AuditOutput auditOutput(KmsConfig config) {
    return new LoggerOutput(LogOutput.DIRECT);
  }

  /** Returns what remembers the runs of the node with this TEE. A node asks for it once. */
  default RunWitness runWitness(KmsConfig config, Tee tee) {
    return RunWitness.ABSENT;
  }

  /** Returns hexadecimal digits that tell this start of the node from its other starts. */
  default String runId() {
    return Long.toHexString(clock().millis());
  }

  /** Whether no other node is in this JVM, so that the node measures it, too. */
  default boolean hasOwnJvm() {
    return false;
  }

  /** Returns the settings of a node that has started with {@code config}, as they change. */
  default LiveSettings settings(KmsConfig config) {
    return LiveSettings.fixed(config);
  }

  /** Whether the node's keys and chain are those of {@code nova-kms dev}. */
  default boolean isDevelopment() {
    return false;
  }

  /** Replacements for parts of the node: none, except in tests. */
  default Substitutes substitutes() {
    return Substitutes.NONE;
  }
}
