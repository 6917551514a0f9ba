package io.novakms.sync;

import static io.novakms.store.TestStores.recordsOf;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.StoredValues;
import io.novakms.crypto.SyncMac;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Reason;
import io.novakms.model.Scheduler;
import io.novakms.model.SecretHolding;
import io.novakms.model.Wallet;
import io.novakms.node.ScriptedHeart;
import io.novakms.peer.PeerDetails;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.PeerStatus.SecretState;
import io.novakms.peer.PeerTransport;
import io.novakms.peer.ProtocolNumber;
import io.novakms.quorum.CatchUp;
import io.novakms.registry.RegisteredApps;
import io.novakms.registry.RegisteredApps.Standing;
import io.novakms.secret.SecretStatus.Origin;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.BatchLimit;
import io.novakms.store.Change;
import io.novakms.store.ChangeFeed;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.KeyRecordName;
import io.novakms.store.LedgerKeys;
import io.novakms.store.TestStores;
import io.novakms.store.VectorClock;
import io.novakms.sync.push.DeltaPush;
import io.novakms.sync.push.PeerProgress;
import io.novakms.sync.repair.Repair;
import io.novakms.sync.snapshot.SnapshotPull;
import io.novakms.tee.Envelope;
import io.novakms.tee.Tee;
import io.novakms.testing.FakeTee;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.testing.OfflineWorld;
import io.novakms.testing.TestSettings;
import io.novakms.wiring.NodeGraph;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A {@link NodeGraph} on a {@link FakeNetwork}. A test runs the replication of its ticks step by
 * step, and says what its status and its gate show to peers.
 */
public final class Replica implements FakeNetwork.Host {
  /** The app of each value for which a test names none. */
  public static final AppId APP = AppId.of(7);

  public static final VerifiedSecret SECRET = TestSecrets.verified(1);
  public static final StoredValues VALUES = new StoredValues(CryptoProviders.available());
  public static final Duration INTERVAL = Duration.ofSeconds(60);
  public static final Duration REQUEST_TIME = Duration.ofSeconds(10);
  public static final Duration PROBE_TTL = Duration.ofSeconds(30);
  public static final Duration SKEW = Duration.ofSeconds(30);
  public static final KmsConfig.Sync SETTINGS = settings(500, 50L << 20);
  public static final KmsConfig.Store LIMITS =
      new KmsConfig.Store(1L << 24, 1L << 30, 0, 1 << 20, Duration.ofDays(1), SKEW);

  /** A registry that has every app. */
  public static final RecordIntake.Apps ALL_APPS =
      (apps, member) ->
          apps.stream().collect(Collectors.toMap(app -> app, app -> Standing.REGISTERED));

  /** Read once: that takes longer than to build a node. */
  private static final KmsConfig CONFIG =
      TestSettings.with(
          Map.of(
              "MASTER_SECRET_HEX",
              "01".repeat(32),
              "KMS_WRITE_TIMEOUT_MS",
              "100",
              "PEER_REQUEST_TIMEOUT_SECONDS",
              Long.toString(REQUEST_TIME.toSeconds()),
              "PEER_CACHE_TTL_SECONDS",
              Long.toString(PROBE_TTL.toSeconds())));

  /** Whether the registry answers it; if so, it has every app. */
  public boolean registryAnswers = true;

  /** What a replica is built with; each test changes what it is about. */
  public record Setup(
      FakeNetwork network,
      Executor executor,
      ManualTime time,
      KmsConfig.Sync settings,
      KmsConfig.Store limits) {}

  public final Wallet wallet;
  public final SkewedClock clock;

  private final Setup setup;

  /** The master secret that it has verified. */
  public VerifiedSecret secret = SECRET;

  /** Where it counts long answers. */
  public LongConsumer responseMemory = bytes -> {};

  /** Returns once all that it stores is on its disk. */
  public Runnable disk = () -> {};

  /** Happens before each of its answers. */
  public Runnable onAnswer = () -> {};

  /** Whether its process runs. */
  public boolean up = true;

  /** Whether its gate is open. */
  public boolean serving = true;

  /** Whether its secret is verified, so that it lets peers in while its gate is closed. */
  public boolean verified;

  /** Whether its operator drained it: it serves other nodes only. */
  public boolean drained;

  /** Whether it is a legacy node, which tells no epoch and gives no pages. */
  public boolean isLegacy;

  /** Whether it compares digests. */
  private boolean compares = true;

  public NodeGraph graph;
  public DataStore store;
  public CatchUp catchUp;
  public DeltaPush push;
  public SnapshotPull pull;
  public Repair repair;

  public Replica(Wallet wallet, Setup setup) {
    this.wallet = wallet;
    this.setup = setup;
    this.clock = new SkewedClock(setup.time());
    start();
    openAlone();
    setup.network().add(this);
  }

  /** The usual settings, but for the records of a batch and the bytes of a payload. */
  public static KmsConfig.Sync settings(int batchSize, long maxPayloadBytes) {
    return new KmsConfig.Sync(INTERVAL, batchSize, maxPayloadBytes, false);
  }

  /** A new process with nothing in its memory, which needs no snapshot. */
  public void restart() {
    restartWithoutSnapshot(Origin.SEEDED);
    openAlone();
  }

  /** A new process that has its secret from {@code origin}, and has yet to pull a snapshot. */
  public void restartWithoutSnapshot(Origin origin) {
    push.stop();
    repair.stop();
    start();
    switch (origin) {
      case SEEDED -> {}
      case GENERATED -> TestSecrets.generated(graph.secret(), secret.secret());
      case SYNCED -> TestSecrets.synced(graph.secret(), secret.secret());
      default -> throw new IllegalArgumentException("no replica's secret is " + origin);
    }
  }

  private void start() {
    KmsConfig config =
        TestSettings.replacing(CONFIG, CONFIG.secret(), setup.settings(), setup.limits());
    graph = new NodeGraph(config, new ReplicaWorld());
    store = graph.store();
    catchUp = graph.catchUp();
    push = graph.push();
    pull = graph.replication().pull;
    repair = graph.repair();
    if (!compares) {
      stopComparing();
    }
  }

  /** Lets this replica bring its records to the others by pushes alone. */
  void stopComparing() {
    compares = false;
    push =
        new DeltaPush(
            graph.context(), store.feed(), graph.health(), clock, new Random(1), Optional.empty());
  }

  private void openAlone() {
    pull.missing(secret, Members.peers());
    reopen();
  }

  /** Its gate opens once more. */
  public void reopen() {
    ScriptedHeart.reopen(graph.gate(), secret, setup.time().nanos() + INTERVAL.toNanos());
  }

  /** For a part of this replica that a test builds itself, to run it on {@code scheduler}. */
  public SyncContext context(Scheduler scheduler) {
    return context(scheduler, setup.network().from(wallet));
  }

  /** Returns such a context, whose requests go through {@code transport}. */
  public SyncContext context(Scheduler scheduler, PeerTransport transport) {
    return new SyncContext(
        () -> wallet, transport, setup::settings, REQUEST_TIME, scheduler, setup.time(), catchUp);
  }

  /** The last step of a tick. */
  public void tick(PeerSet members) {
    know(members);
    store.collect();
    push.push(secret, members);
    graph.replication().legacy.pull(secret, members);
    if (compares) {
      repair.run(secret, members);
    }
  }

  /** What the first step of a tick finds. */
  public void know(PeerSet members) {
    graph.replication().legacy.classify(members);
  }

  public DataRecord put(String key, String value) {
    return put(APP, key, value);
  }

  public DataRecord put(AppId app, String key, String value) {
    return put(app, key, value, Duration.ZERO);
  }

  /** Writes a value that is valid for {@code ttl}; for ever, where that is zero. */
  public DataRecord put(AppId app, String key, String value, Duration ttl) {
    byte[] plain = value.getBytes(StandardCharsets.UTF_8);
    return TestStores.put(
        store, app, key, VALUES.seal(secret.keys().dataKey(app), plain), ttl.toMillis());
  }

  /** Stores the ledger of the wallet with this number, and returns its key. */
  public String putLedger(int number) {
    return putBesideLedgers(LedgerKeys.of(APP, Members.wallet(number)));
  }

  /** Stores a record of the kind that nodes write by themselves. */
  void putAutomatic() {
    putBesideLedgers(KeyRecordName.COVERAGE.key());
  }

  private String putBesideLedgers(String key) {
    byte[] sealed = VALUES.seal(secret.keys().dataKey(LedgerKeys.NAMESPACE), new byte[] {1});
    VectorClock version = VectorClock.EMPTY.raised(wallet, 1);
    recordsOf(store)
        .merge(
            LedgerKeys.NAMESPACE, new DataRecord(key, sealed, version, clock.millis(), 0), wallet);
    return key;
  }

  /** Writes so many values, under {@code key-0} and on. */
  public void fill(int records) {
    for (int i = 0; i < records; i++) {
      put("key-" + i, "v" + i);
    }
  }

  public String get(String key) {
    return get(APP, key);
  }

  /** The value in plain; null where there is none. */
  public String get(AppId app, String key) {
    return recordsOf(store).get(app, key).map(found -> plain(app, found)).orElse(null);
  }

  /**
   * The value in plain, as an app gets it, also where this node lacks it; empty where there is
   * none.
   *
   * @throws io.novakms.sync.lookup.UndecidedException where nobody can tell
   */
  public Optional<String> find(String key) {
    return graph
        .absent()
        .findAll(secret, APP, List.of(key))
        .get(0)
        .get()
        .map(found -> plain(APP, found));
  }

  private String plain(AppId app, DataRecord record) {
    byte[] plain = VALUES.open(secret.keys().dataKey(app), record.ciphertext());
    return new String(plain, StandardCharsets.UTF_8);
  }

  /** Everything that it holds, deletions included. */
  public Map<String, DataRecord> contents() {
    Map<String, DataRecord> contents = new TreeMap<>();
    changes(store).forEach(c -> contents.put(c.app() + "/" + c.record().key(), c.record()));
    return contents;
  }

  /** Everything in the feed of {@code store}. */
  public static List<Change> changes(DataStore store) {
    BatchLimit all = new BatchLimit(Integer.MAX_VALUE, Long.MAX_VALUE, record -> 0);
    return store.feed().after(ChangeFeed.START, all).changes();
  }

  /** How its pushes to {@code peer} go. */
  public PeerProgress progress(Replica peer) {
    return push.status().stream()
        .filter(progress -> progress.peer().equals(peer.wallet))
        .findFirst()
        .orElseThrow();
  }

  @Override
  public Wallet wallet() {
    return wallet;
  }

  @Override
  public boolean isUp() {
    return up;
  }

  @Override
  public long maxPayloadBytes() {
    return setup.settings().maxPayloadBytes();
  }

  @Override
  public PeerStatus status() {
    return new PeerStatus(
        Optional.of(wallet),
        serving && !drained,
        serving,
        SecretState.SEEDED,
        true,
        SecretHolding.VERIFIED,
        isLegacy ? Optional.empty() : Optional.of(store.feed().epoch().toString()),
        isLegacy ? List.of() : ProtocolNumber.NAMES,
        details(),
        Optional.empty());
  }

  private PeerDetails details() {
    return new PeerDetails(
        Optional.of(Reason.AWAITING_SNAPSHOT.code())
            .filter(code -> !serving && !pull.isComplete(secret.hash())),
        Optional.empty(),
        OptionalLong.empty(),
        Optional.empty(),
        Optional.empty(),
        OptionalLong.empty(),
        false,
        Optional.empty(),
        false,
        OptionalLong.empty(),
        false,
        false,
        false,
        false,
        Optional.empty(),
        Set.of());
  }

  /** Answers a request as the HTTP entry would, behind the gate. */
  @Override
  public ObjectNode answer(Wallet from, ObjectNode inner, SyncMac mac) {
    if (!serving && !verified) {
      throw new KmsException(KmsException.Kind.UNAVAILABLE, "the gate is closed");
    }
    onAnswer.run();
    ObjectNode envelope =
        JsonNodeFactory.instance
            .objectNode()
            .put("nonce", "00")
            .put(Envelope.SENDER, Members.KEY.hex());
    return graph
        .sync()
        .answer(
            new SyncRequest(
                secret,
                from,
                "",
                envelope,
                inner,
                Optional.of(mac.sign(envelope)),
                responseMemory::accept));
  }

  private final class ReplicaWorld extends OfflineWorld {
    ReplicaWorld() {
      super(Replica.this.clock, setup.time(), setup.executor());
    }

    @Override
    public Tee tee(KmsConfig config, CryptoProviders crypto) {
      return new FakeTee(wallet, Members.KEY);
    }

    @Override
    public PeerTransport peers(PeerTransport real) {
      return setup.network().from(wallet);
    }

    @Override
    public RegisteredApps.Register register(RegisteredApps.Register real) {
      return apps -> registryAnswers ? super.register(real).registered(apps) : Map.of();
    }

    @Override
    public Runnable durable(Runnable real) {
      return () -> disk.run();
    }
  }
}
