package io.novakms.wiring.server;

import io.novakms.audit.AuditOutput;
import io.novakms.audit.RunWitness;
import io.novakms.config.Egress;
import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.disk.Disk;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.peer.PeerHttp;
import io.novakms.registry.rpc.RpcTransport;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeFactory;
import io.novakms.transport.CapsuleHttp;
import io.novakms.transport.Outbound;
import io.novakms.transport.PeerHttpClient;
import io.novakms.transport.RpcHttp;
import io.novakms.transport.TrustedAuthorities;
import io.novakms.wiring.World;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The real world: the system's clocks, a server's threads, the network, and the TEE of the
 * settings.
 */
public class ServerWorld implements World {
  private final Outbound outbound;
  private final Scheduler scheduler;
  private final SecureRandom random = new SecureRandom();
  private final Executor diskThreads = DataDirectory.threads();

  /**
   * The world as it is.
   *
   * @param egress how connections leave this machine
   * @param caCertificates {@code KMS_CA_FILE}: authorities to trust beside Java's
   * @param workers the threads for the node's work
   * @param threads starts a thread for each task
   * @throws IllegalArgumentException where the file of authorities is of no use
   */
  public ServerWorld(
      Egress egress, Optional<Path> caCertificates, Executor workers, Executor threads) {
    this.outbound =
        new Outbound(
            egress, new TrustedAuthorities(caCertificates, BundledAuthorities.ofThisServer()));
    this.scheduler = new ExecutorScheduler(workers, threads);
  }

  /** Returns the authorities that the node's connections trust. */
  protected TrustedAuthorities authorities() {
    return outbound.tls();
  }

  @Override
  public Clock clock() {
    return Clock.systemUTC();
  }

  @Override
  public Ticker ticker() {
    return System::nanoTime;
  }

  @Override
  public Scheduler scheduler() {
    return scheduler;
  }

  @Override
  public SecureRandom random() {
    return random;
  }

  @Override
  public Optional<Disk> disk(KmsConfig config) {
    return config.dataDir().map(DataDirectory::open);
  }

  @Override
  public Executor diskExecutor() {
    return diskThreads;
  }

  @Override
  public RpcTransport.Factory chain() {
    return (url, timeout, most) -> new RpcHttp(outbound, url, timeout, most);
  }

  @Override
  public PeerHttp.Factory peers() {
    return (settings, policy) -> PeerHttpClient.open(outbound, settings, policy, scheduler());
  }

  @Override
  public Tee tee(KmsConfig config, CryptoProviders crypto) {
    return TeeFactory.create(
        config, crypto, (base, timeout) -> new CapsuleHttp(base, timeout, outbound));
  }

  @Override
  public AuditOutput auditOutput(KmsConfig config) {
    return AuditOutputs.open(config, ticker());
  }

  @Override
  public RunWitness runWitness(KmsConfig config, Tee tee) {
    return FileRunWitness.of(config, tee);
  }

  @Override
  public String runId() {
    return HexFormat.of().toHexDigits(random.nextLong());
  }

  @Override
  public boolean hasOwnJvm() {
    return true;
  }
}
