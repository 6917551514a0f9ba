package io.novakms.testing;

import io.novakms.audit.AuditOutput;
import io.novakms.audit.LoggerOutput;
import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.diagnostics.LogOutput;
import io.novakms.message.LookupRequest;
import io.novakms.message.MasterSecretRequest;
import io.novakms.message.SnapshotRequest;
import io.novakms.message.SyncJson;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.node.Heartbeat;
import io.novakms.node.ScriptedHeart;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.PeerTransport;
import io.novakms.registry.AppCaller;
import io.novakms.registry.AppDirectory;
import io.novakms.registry.AppOwners;
import io.novakms.registry.ChainFacts;
import io.novakms.registry.Enrollment;
import io.novakms.store.ChangeFeed;
import io.novakms.sync.Payload;
import io.novakms.sync.SyncHandler;
import io.novakms.sync.SyncRequest;
import io.novakms.sync.legacy.SnapshotHandler;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeKeys;
import java.math.BigInteger;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A world for tests of entries: the keys are real, and a test says what time it is, what the
 * registry and the peers answer, and what ticks do. Requests of the type {@code echo} are answered
 * with the text that they sent, and {@code snapshot_request} with what is stored.
 */
public final class TestWorld extends OfflineWorld {
  /** The TEE, which fails when a test says so. */
  public final FailingTee tee;

  /** What ticks do. */
  public final ScriptedHeart heart;

  /** The chain's id and time. */
  public final FakeChainFacts chainFacts = new FakeChainFacts();

  private static final Enrollment ENROLLMENT =
      new Enrollment(BigInteger.ONE, new Enrollment.Label("app", ""), Optional.empty());

  private volatile SyncHandler snapshots;

  /** What peers say when they are asked for their status; at first they say nothing. */
  public volatile Function<Peer, CompletableFuture<PeerStatus>> statuses =
      peer -> new CompletableFuture<>();

  /** What the sealed responses of every peer have shown. */
  public volatile PeerKind peerKind = PeerKind.OURS;

  /** What a handler does with a request of the type {@code hold}. */
  public volatile Runnable held = () -> {};

  /** Every request that reached the handler of {@code echo}. */
  public final List<SyncRequest> answered = new CopyOnWriteArrayList<>();

  /** What the registry says of each app's wallet, when it is asked. */
  public final Map<Wallet, Supplier<AppCaller>> registry = new ConcurrentHashMap<>();

  /** The owners of the active apps. */
  public final Map<AppId, Wallet> owners = new ConcurrentHashMap<>();

  /** Runs when a reading of {@link #owners} has its result, before the node gets it. */
  public volatile Runnable afterReadingAnOwner = () -> {};

  /** How often the registry was asked. */
  public final AtomicInteger readings = new AtomicInteger();

  /** The way of audit events. A node reads this once, when it is built. */
  LogOutput auditOutput = LogOutput.DIRECT;

  /** A world with new keys, in which ticks close the gate. */
  public TestWorld(KmsConfig config, Clock clock, Ticker ticker, Executor executor) {
    super(clock, ticker, executor);
    CryptoProviders crypto = CryptoProviders.available();
    this.tee = new FailingTee(new KeystoreTee(TeeKeys.generate(crypto), crypto));
    this.heart = new ScriptedHeart(config.tick(), clock, ticker);
  }

  @Override
  public AuditOutput auditOutput(KmsConfig config) {
    return new LoggerOutput(auditOutput);
  }

  @Override
  public Tee tee(KmsConfig config, CryptoProviders crypto) {
    return tee;
  }

  @Override
  public AppDirectory apps(AppDirectory real) {
    return this::find;
  }

  @Override
  public AppOwners.Source owners(AppOwners.Source real) {
    return app -> {
      Optional<Wallet> found = Optional.ofNullable(owners.get(app));
      afterReadingAnOwner.run();
      return found.map(owner -> new AppOwners.ActiveApp(owner, ENROLLMENT));
    };
  }

  @Override
  public ChainFacts chainFacts(ChainFacts real) {
    return chainFacts;
  }

  @Override
  public PeerTransport peers(PeerTransport real) {
    return ScriptedPeers.telling(peer -> statuses.apply(peer)).ofKinds(peer -> peerKind);
  }

  @Override
  public Heartbeat.Work ticks(Heartbeat.Work real) {
    return heart.work();
  }

  /**
   * Gives what is in the store of {@code feed} for a whole snapshot, as if a tick had caught up.
   */
  void giveSnapshotsOf(ChangeFeed feed, KmsConfig config) {
    long most = Payload.onePiece(config.sync().maxPayloadBytes(), config.inEnclave());
    snapshots = new SnapshotHandler(feed, most, hash -> true, clock());
  }

  @Override
  public Map<String, SyncHandler> handlers(Map<String, SyncHandler> real) {
    return Map.of(
        SnapshotRequest.TYPE,
        request -> snapshots.answer(request),
        MasterSecretRequest.TYPE,
        real.get(MasterSecretRequest.TYPE),
        LookupRequest.TYPE,
        request -> ok(),
        "echo",
        request -> {
          answered.add(request);
          return ok().put("text", request.inner().path("text").stringValue(null));
        },
        "hold",
        request -> {
          held.run();
          return ok();
        },
        "fault",
        request -> {
          throw new IllegalStateException("what nobody may read");
        },
        "known-fault",
        request -> {
          throw new KmsException(KmsException.Kind.INTERNAL, "what nobody may read");
        });
  }

  private AppCaller find(Wallet wallet) {
    readings.incrementAndGet();
    return registry
        .getOrDefault(
            wallet,
            () -> {
              throw new KmsException(KmsException.Kind.FORBIDDEN, "this wallet may not call");
            })
        .get();
  }

  private static ObjectNode ok() {
    return JsonNodeFactory.instance.objectNode().put("status", SyncJson.OK);
  }
}
