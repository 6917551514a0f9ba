package io.novakms.metrics;

import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.novakms.auth.NonceStore;
import io.novakms.auth.RateLimits;
import io.novakms.crypto.CryptoProviders;
import io.novakms.diagnostics.BuildVersion;
import io.novakms.diagnostics.CacheCounts;
import io.novakms.diagnostics.Counts;
import io.novakms.diagnostics.LogOutput;
import io.novakms.disk.DiskListener;
import io.novakms.handover.Handovers;
import io.novakms.handover.Handovers.Judged;
import io.novakms.journal.Backups;
import io.novakms.model.Ticker;
import io.novakms.node.ClockSkewMonitor;
import io.novakms.node.Gate;
import io.novakms.node.NodeObserver;
import io.novakms.node.TickListener;
import io.novakms.quorum.CatchUp;
import io.novakms.registry.AppAuthorizer;
import io.novakms.registry.rpc.ChainListener;
import io.novakms.secret.custody.Custody;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.secret.custody.Purpose;
import io.novakms.sync.SyncService;
import io.novakms.sync.claim.ConditionalWrites;
import io.novakms.sync.lookup.AbsentReads;
import io.novakms.sync.lookup.LookupListener;
import io.novakms.sync.push.ReplicatedWrites;
import io.novakms.sync.push.WriteListener;
import io.novakms.sync.read.FreshReads;
import io.novakms.sync.repair.ReceivedRecords;
import io.novakms.sync.repair.RefusedRecords;
import io.novakms.sync.repair.Repair;
import io.novakms.tee.Tee;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Everything that is measured of one node. What happens is recorded as it happens; what is known
 * elsewhere is read when it is scraped, which calls no other machine and walks over nothing but the
 * members of the cluster. Labels come from short lists that no caller can add to. Safe for use by
 * many threads.
 */
public final class NodeMetrics implements AutoCloseable {
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT).throwExceptionOnRegistrationFailure();
  private final Meters meters = new Meters(registry);
  private final JvmGcMetrics collections = new JvmGcMetrics();
  private final TickMeters ticks = new TickMeters(meters);
  private final ChainMeters chain = new ChainMeters(meters);
  private final DiskMeters disk = new DiskMeters(meters);
  private final WriteMeters writes = new WriteMeters(meters);
  private final LookupMeters lookups = new LookupMeters(meters);
  private final RefusalMeters refusals = new RefusalMeters(meters);
  private final SignatureMeters signatures = new SignatureMeters(meters);
  private final Counts<ExchangeFailure> exchanges =
      meters.counts(
          "exchanges.failed",
          "Requests that were cut off because the client sent or read too slowly, or"
              + " refused for lack of memory, by cause",
          "cause",
          ExchangeFailure.values());
  private final BatchMeters batches = new BatchMeters(meters);
  private final Counts<SecretOperation> secrets =
      meters.counts(
          "secret.operations",
          "Successful operations of apps' admins on secrets",
          "operation",
          SecretOperation.values());
  private final RequestMeters requests;
  private final AppLoads appLoads;
  private final EnvelopeCallers envelopeCallers;

  /** Watches no part of the node yet. */
  public NodeMetrics(CryptoProviders crypto, Ticker ticker) {
    this.requests = new RequestMeters(meters, ticker);
    this.appLoads = new AppLoads(ticker);
    this.envelopeCallers = new EnvelopeCallers(ticker);
    String[] build = {"version", BuildVersion.VERSION, "java", System.getProperty("java.version")};
    String[] libraries = {"provider", crypto.providerName(), "secp256k1", crypto.secp256k1Name()};
    // Micrometer shows a gauge whose name ends in ".info" as an info metric.
    meters.gauge(
        "build.info", "The version of this node, and the Java that it runs on", () -> 1, build);
    meters.gauge("crypto.info", "The cryptographic libraries in use", () -> 1, libraries);
    String name = "crypto.native";
    String help =
        "1 if the cryptography runs in native code; 0 if it runs in Java, which is"
            + " several times slower";
    meters.flag(name, help, crypto::isProviderNative, "part", "p384_and_aes");
    meters.flag(name, help, crypto::isSecp256k1Native, "part", "secp256k1");
  }

  /** To be notified of ticks. */
  public TickListener ticks() {
    return ticks;
  }

  /** To be notified of requests to the chain. */
  public ChainListener chain() {
    return chain;
  }

  /** Returns the listener for operations on the node's files. */
  public DiskListener disk() {
    return disk;
  }

  /** To be notified of how lookups end. */
  public LookupListener lookups() {
    return lookups;
  }

  /** Watches the lookups that wait, and whether this node has caught up. */
  public void watch(AbsentReads reads, FreshReads fresh, CatchUp catchUp) {
    meters.gauge(
        "lookups.waiting",
        "Reads that wait for other members",
        () -> reads.waiting() + fresh.waiting());
    meters.flag(
        "fresh.reads",
        "1 if a majority confirms default reads, 0 if they return this node's own copy",
        fresh::isAvailable);
    meters.flag(
        "vouching",
        "1 if this node has caught up, and so counts toward the majority that"
            + " confirms a missing key, else 0",
        () -> catchUp.status().isCaughtUp());
    meters.gauge(
        "vouching.awaited.members",
        "Members that this node waits for to catch up",
        () -> catchUp.status().waitingFor().size());
  }

  /** To be notified of how writes of apps end. */
  public WriteListener writes() {
    return writes;
  }

  /** Watches the writes that wait. */
  public void watch(ReplicatedWrites waiting) {
    meters.gauge("writes.waiting", "Writes of apps that wait for other members", waiting::waiting);
  }

  /** Watches conditional writes and strong reads. */
  public void watch(ConditionalWrites claims) {
    meters.counter(
        "conditional.conflicts",
        "Writes of apps that were refused because their condition did not hold",
        () -> claims.counts().conflicts());
    meters.counter(
        "conditional.undecided",
        "Conditional writes and consistent reads that were not decided in time",
        () -> claims.counts().undecided());
    meters.counter(
        "claim.rounds",
        "Prepare and accept rounds of conditional writes and consistent reads",
        () -> claims.counts().rounds());
    meters.gauge(
        "claims.keys", "Keys that this node keeps claims for", () -> claims.counts().keys());
    meters.gauge("claims.bytes", "Bytes of memory that claims take", () -> claims.counts().bytes());
  }

  /** To be notified of requests to this node. */
  public RequestMeters requests() {
    return requests;
  }

  /** Returns each app's latest requests, which no scrape includes. */
  public AppLoads appLoads() {
    return appLoads;
  }

  /** Returns the apps that still call without a channel. */
  public EnvelopeCallers envelopeCallers() {
    return envelopeCallers;
  }

  /** To be notified of signatures that were made for apps. */
  public SignatureMeters signatures() {
    return signatures;
  }

  /** To be notified of requests that ended without their answer. */
  public Counts<ExchangeFailure> exchanges() {
    return exchanges;
  }

  /** Counts batches and the pages of key lists. */
  public BatchMeters batches() {
    return batches;
  }

  /** Returns the counters of operations on apps' secrets. */
  public Counts<SecretOperation> secrets() {
    return secrets;
  }

  /** Counts rejected requests. */
  public RefusalMeters refusals() {
    return refusals;
  }

  /** Shows the state of the node, from one snapshot for each scrape. */
  public void watch(NodeObserver observer, Gate gate) {
    registry.getPrometheusRegistry().register(new NodeCollector(observer, gate));
    meters.gauge(
        "tls.certificate.expiry.timestamp.seconds",
        "When the server's TLS chain expires, in Unix seconds; NaN if it has none",
        () -> Meters.seconds(observer.certificates().expiry()));
    meters.gauge(
        "tls.certificate.renewal.timestamp.seconds",
        "When the server's TLS chain is due for renewal, in Unix seconds; NaN if it has none",
        () -> Meters.seconds(observer.certificates().renewal()));
    meters.flag(
        "tls.reload.failed",
        "1 if the TLS key store or KMS_CA_FILE could not be put into service, else 0",
        () -> observer.certificates().reloadFailed());
    meters.flag(
        "tls.unmonitored",
        "1 if the node can neither monitor nor reload a TLS certificate of its server, else 0",
        () -> observer.certificates().unmonitored());
  }

  /** Watches how far this node's clock is off. */
  public void watch(ClockSkewMonitor clocks) {
    meters.gauge(
        "clock.offset.seconds",
        "How far this node's clock is ahead of its peers' clocks or, without peers,"
            + " of the chain's blocks; 0 if both are unknown",
        clocks::offsetSeconds);
  }

  /** Watches what callers may do. */
  public void watch(NonceStore nonces, RateLimits limits) {
    meters.gauge("nonces", "Nonces that are handed out and not used yet", nonces::size);
    String name = "rate.limited";
    String help = "Requests that exceeded a client's rate limit";
    meters.counter(name, help, limits::refusedRequests, "limit", "requests");
    meters.counter(name, help, () -> limits.nonces().refused(), "limit", "nonces");
    meters.counter(name, help, () -> limits.looks().refused(), "limit", "public");
    meters.counter(name, help, () -> limits.pace().refused(), "limit", "delayed");
  }

  /** Watches the output of the log called {@code log}. */
  public void watchLog(String log, Supplier<LogOutput.Status> status) {
    String failing = "1 if the log's output is blocked, or its latest write failed";
    String lost = "Log lines that were dropped or could not be written";
    meters.flag("log.failing", failing, () -> status.get().failing(), "log", log);
    meters.counter("log.lines.lost", lost, () -> status.get().lostLines(), "log", log);
  }

  /** Watches what is kept so that it need not be asked for or computed again. */
  public void watch(
      AppAuthorizer apps,
      Supplier<CacheCounts> extractions,
      Supplier<CacheCounts> dataKeys,
      Tee tee) {
    watchCache("app_permissions", apps::counts);
    watchCache("extracted_keys", extractions);
    watchCache("data_keys", dataKeys);
    if (tee.agreements().isPresent()) {
      watchCache("key_agreements", () -> tee.agreements().orElse(CacheCounts.NONE));
    }
  }

  private void watchCache(String cache, Supplier<CacheCounts> counts) {
    String name = "cache.requests";
    String help = "Cache lookups, by hit or miss";
    meters.counter(name, help, () -> counts.get().hits(), "cache", cache, "result", "hit");
    meters.counter(name, help, () -> counts.get().misses(), "cache", cache, "result", "miss");
  }

  /**
   * Watches the JVM that the node shares with its server, which keeps the node until {@link
   * #close}; to be called once.
   */
  public void watchJvm() {
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    collections.bindTo(registry);
  }

  /** Watches custody of the master secret. */
  public void watch(Custody custody) {
    meters.gauge(
        "custody.custodians", "The number of custodians in KMS_CUSTODIANS", custody::custodians);
    meters.gauge(
        "custody.file.timestamp.seconds",
        "When the custody file was made, in Unix seconds; NaN if there is none",
        () -> Meters.seconds(custody.file().map(CustodyFile::createdAt)));
    meters.gauge(
        "custody.rehearsal.timestamp.seconds",
        "When a rehearsal of the custodians last succeeded at this node, in Unix"
            + " seconds; NaN if none has since its start",
        () -> Meters.seconds(custody.rehearsedAt()));
    meters.gauge(
        "custody.rehearsal.generation",
        "The generation that shares last produced in a rehearsal or recovery at this process; NaN"
            + " if there was none",
        () -> custody.rehearsedGeneration().stream().asDoubleStream().findAny().orElse(Double.NaN));
    String help = "Shares of one custody file that this node currently holds, by purpose";
    for (Purpose purpose : Purpose.values()) {
      meters.gauge(
          "custody.shares", help, () -> custody.shares(purpose), "purpose", purpose.word());
    }
  }

  /** Exports when the last backup was made. */
  public void watch(Backups backups) {
    meters.gauge(
        "backup.timestamp.seconds",
        "When this process last saved a complete backup, in Unix seconds; NaN if it has made none",
        () -> Meters.seconds(backups.lastCompleted()));
  }

  /** Watches what other nodes prove where the master secret goes from one to another. */
  public void watch(Handovers handovers) {
    String help = "Attestations checked, of nodes that request or supply the master secret";
    for (Judged judged : handovers.judged().keys()) {
      String[] tags = {"side", judged.side().word(), "result", judged.verdict().word()};
      meters.counter("attestations", help, () -> handovers.judged().of(judged), tags);
    }
    meters.flag(
        "attestation.required",
        "Whether the secret goes only to nodes that prove that they run an allowed image",
        () -> handovers.snapshot().policy().required());
    meters.flag(
        "attestation.image.known",
        "Whether the TEE has attested this node's image",
        () -> handovers.snapshot().image().isPresent());
  }

  /**
   * Watches what peers ask of this node.
   *
   * @param outcomes what became of their records, by word
   */
  public void watch(SyncService service, Counts<String> outcomes) {
    String name = "sync.requests";
    String help = "Requests of peers, by type and by whether they were answered";
    Function<String, String> word = Function.identity();
    meters.counters(name, help, "type", service.served(), word, "result", "answered");
    meters.counters(name, help, "type", service.refused(), word, "result", "refused");
    meters.counters(
        "merge.records", "Records that peers sent, by outcome", "outcome", outcomes, word);
  }

  /** Watches repair by digests. */
  public void watch(Repair repair, ReceivedRecords received, RefusedRecords refused) {
    meters.counter(
        "repair.records",
        "Records that were missing or older here, and came by repair",
        received::repaired);
    meters.gauge(
        "repair.differing.peers",
        "Peers whose data differed from this node's at the last comparison",
        repair::differingPeers);
    meters.gauge(
        "repair.failing.peers",
        "Peers that this node could not compare with the last time it tried",
        repair::failingPeers);
    meters.gauge(
        "repair.refused.records",
        "Records of other members that exceed a limit of this node, and will be tried again",
        refused::lacking);
  }

  /** All of it, as {@code format} has it, in UTF-8. */
  public byte[] scrape(ScrapeFormat format) {
    return registry.scrape(format.contentType()).getBytes(StandardCharsets.UTF_8);
  }

  /** Measures nothing any more, and lets go of the JVM. */
  @Override
  public void close() {
    // Takes back the listeners that the JVM would keep, and this application with them.
    collections.close();
    registry.close();
  }
}
