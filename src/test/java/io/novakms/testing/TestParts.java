package io.novakms.testing;

import io.novakms.audit.AuditLog;
import io.novakms.audit.AuditRun;
import io.novakms.audit.LoggerOutput;
import io.novakms.audit.RunWitness;
import io.novakms.config.Egress;
import io.novakms.config.KmsConfig;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.diagnostics.LogOutput;
import io.novakms.model.AppId;
import io.novakms.model.Pcr;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.WriteConcern;
import io.novakms.peer.ClusterClock;
import io.novakms.peer.PeerClocks;
import io.novakms.peer.UrlPolicy;
import io.novakms.store.DataRecord;
import io.novakms.sync.ClaimedKeys.Replicated;
import io.novakms.sync.push.ReplicatedWrites;
import io.novakms.sync.push.ReplicatedWrites.Write;
import io.novakms.transport.CapsuleHttp;
import io.novakms.transport.Outbound;
import io.novakms.transport.PeerHttpClient;
import io.novakms.transport.RpcHttp;
import io.novakms.transport.TrustedAuthorities;
import io.novakms.wiring.server.ExecutorScheduler;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Creates single parts of a node with the defaults that most tests need. */
public final class TestParts {
  private TestParts() {}

  /** Returns a scheduler that takes all threads from {@code executor}. */
  public static ExecutorScheduler scheduler(Executor executor) {
    return new ExecutorScheduler(executor, executor);
  }

  /** Returns an audit log that writes without a queue. */
  public static AuditLog auditLog(boolean plainNames, Clock clock, Ticker ticker) {
    KmsConfig config =
        TestSettings.with(
            Map.of(
                "KMS_AUDIT_NAMES",
                plainNames ? "plain" : "sha256",
                "KMS_AUDIT_SIGNATURES",
                Boolean.toString(plainNames)));
    AuditRun run =
        new AuditRun(
            "1f",
            () -> Optional.of(Members.wallet(1)),
            new LoggerOutput(LogOutput.DIRECT),
            RunWitness.ABSENT,
            clock);
    return new AuditLog(config.auth(), run, ticker);
  }

  /** Returns readings of peers' clocks that never correct the node's own time. */
  public static PeerClocks peerClocks(Clock clock, Ticker ticker) {
    return new PeerClocks(
        clock, ticker, new ClusterClock(clock, ticker, Duration.ZERO, wallet -> false));
  }

  /** Returns the outbound settings of a server that has no trust store of its own. */
  public static Outbound outbound(Egress egress, Optional<Path> authorities) {
    return new Outbound(egress, new TrustedAuthorities(authorities, authority -> false));
  }

  /** Returns a transport to a Capsule API. */
  public static CapsuleHttp capsuleHttp(String base, Duration timeout) {
    return new CapsuleHttp(base, timeout, outbound(Egress.DIRECT, Optional.empty()));
  }

  /** Returns a transport to a provider, without a proxy. */
  public static RpcHttp rpcHttp(URI url, Duration timeout, long maxResponseBytes) {
    return new RpcHttp(outbound(Egress.DIRECT, Optional.empty()), url, timeout, maxResponseBytes);
  }

  /** Returns a transport to peers, without a proxy. */
  public static PeerHttpClient peerHttp(
      KmsConfig.Peers settings, UrlPolicy policy, Scheduler scheduler) {
    return PeerHttpClient.open(
        outbound(Egress.DIRECT, settings.caCertificates()), settings, policy, scheduler);
  }

  /** Replicates a batch of one write, and throws its failure. */
  public static Optional<Replicated> write(
      ReplicatedWrites writes,
      AppId app,
      String key,
      WriteConcern concern,
      Supplier<Optional<DataRecord>> store) {
    return writes.writeAll(List.of(new Write(app, key, concern, store))).get(0).get();
  }

  /** Returns the registers of an enclave in debug mode, whatever image it runs. */
  public static EnclaveImage debugImage() {
    Pcr zero = Pcr.of(new byte[Pcr.BYTES]);
    return new EnclaveImage(zero, zero, zero, zero);
  }
}
