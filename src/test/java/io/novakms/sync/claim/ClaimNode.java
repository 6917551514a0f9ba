package io.novakms.sync.claim;

import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static io.novakms.sync.claim.ClaimCluster.KEY;
import static io.novakms.sync.claim.ClaimCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.KmsConfig;
import io.novakms.journal.DurableLog;
import io.novakms.message.Ballot;
import io.novakms.message.ClaimPageRequest;
import io.novakms.message.ClaimRequest;
import io.novakms.message.ClaimResponse;
import io.novakms.message.ClaimResponse.Verdict;
import io.novakms.message.DeltaRequest;
import io.novakms.message.LookupRequest;
import io.novakms.message.ProposalData;
import io.novakms.message.ReadRequest;
import io.novakms.message.RecentWrites;
import io.novakms.message.RecentWrites.Effect;
import io.novakms.message.RecordKey;
import io.novakms.message.WriteName;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.peer.HolderStatement;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerTransport;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.ChainPosition;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Incarnations;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.quorum.MembershipLog;
import io.novakms.quorum.Roster;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.StoreLimits;
import io.novakms.store.TestStores;
import io.novakms.sync.ClaimedKeys;
import io.novakms.sync.DeltaHandler;
import io.novakms.sync.EarlierSeals;
import io.novakms.sync.NativeMembers;
import io.novakms.sync.Payload;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.Replica;
import io.novakms.sync.SkewedClock;
import io.novakms.sync.SyncContext;
import io.novakms.sync.SyncHandler;
import io.novakms.sync.SyncRequest;
import io.novakms.sync.lookup.LookupHandler;
import io.novakms.sync.lookup.LookupListener;
import io.novakms.sync.push.DeltaPush;
import io.novakms.sync.push.ReplicatedWrites;
import io.novakms.sync.push.WriteListener;
import io.novakms.sync.read.FreshReads;
import io.novakms.sync.read.ReadParts;
import io.novakms.testing.Members;
import io.novakms.testing.MemoryTrust;
import io.novakms.testing.ReportedStatus;
import io.novakms.testing.TestParts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A node of a {@link ClaimCluster}, with the faults that a test can give it. */
public final class ClaimNode {
  /** An app whose quota holds one short value, but not two. */
  static final AppId SMALL_APP = AppId.of(8);

  /** The sender of the requests that a test passes to the handlers itself. */
  static final IncarnationView PROPOSER =
      new IncarnationView(Members.wallet(99), 1, Incarnations.NONE);

  public final Wallet wallet;
  public final SkewedClock clock;
  public final DataStore store;
  public final DeltaPush push;
  public boolean isReachable = true;
  public LedgerRegisters registers;
  public ReadParts readParts;

  final List<ObjectNode> received = new ArrayList<>();
  public final Map<String, SyncHandler> handlers = new HashMap<>();
  final CatchUp records;
  public Peer peer;
  KmsConfig config = ClaimCluster.CONFIG;
  KmsConfig.Sync settings = Replica.SETTINGS;
  VerifiedSecret secret = SECRET;
  Set<String> dropped = Set.of();

  /** What the other nodes take it for. */
  PeerKind kind = PeerKind.OURS;

  Runnable onSendTo = () -> {};
  Duration latency = Duration.ZERO;
  Optional<Kind> diskFailure = Optional.empty();
  Runnable onTickerRead = () -> {};
  Claims claims;
  public ConditionalWrites writes;
  FreshReads fresh;

  private final ClaimCluster cluster;
  private final KnownIncarnations incarnations;
  private final SyncContext context;
  private RecordIntake intake;
  private ReplicatedWrites plain;
  private final Random random;
  private PeerSet peers = PeerSet.NONE;
  private boolean keepsJournal;

  ClaimNode(ClaimCluster cluster, int number) {
    this.cluster = cluster;
    EventLoop loop = cluster.loop;
    wallet = Members.wallet(number);
    peer = Members.peer(wallet, Members.KEY, "https://kms-" + number + ".example");
    clock = new SkewedClock(loop.time);
    random = new Random(number);
    StoreLimits limits = StoreLimits.of(Replica.LIMITS).except(Map.of(SMALL_APP, 500L));
    store = new DataStore(() -> wallet, limits, clock, clock, random, (app, record) -> append());
    store.switchTo(SECRET.hash());
    incarnations =
        new KnownIncarnations(
            () -> wallet,
            store.feed()::epoch,
            other -> !other.equals(wallet),
            clock,
            Optional.empty(),
            Optional.empty());
    records = new CatchUp(incarnations, new MemoryTrust());
    records.begin(SECRET.hash(), true, true);
    PeerTransport transport = cluster.transport(wallet);
    context =
        new SyncContext(
            () -> wallet, transport, () -> settings, TIMEOUT, loop, this::nanos, records);
    PeerHealthMonitor health =
        new PeerHealthMonitor(transport, loop, loop.time, clock, Replica.PROBE_TTL, 8);
    push = new DeltaPush(context, store.feed(), health, clock, random, Optional.empty());
    plain =
        new ReplicatedWrites(
            push, DurableLog.none(loop), config.writes(), new NoMetrics(), loop, loop.time);
    startClaims();
  }

  /** Reads the members, runs the upkeep of claims, and delivers the resulting messages. */
  public void tick() {
    List<ClaimNode> others = cluster.members.stream().filter(node -> node != this).toList();
    peers = Members.peers(others.stream().map(node -> node.peer).toArray(Peer[]::new));
    for (ClaimNode other : others.stream().filter(node -> node.isReachable).toList()) {
      ObjectNode response = JsonNodeFactory.instance.objectNode();
      HolderStatement.add(response, new HolderStatement.State(other.keepsJournal, true));
      claims.journals.told(other.peer, response);
    }
    records.know(new io.novakms.quorum.Members(peers.wallets(), Set.of()));
    push.push(secret, peers);
    claims.tick(secret, peers);
    cluster.deliver();
  }

  /** Forgets all claims but keeps the records, like a restart with a journal. */
  void restart() {
    cluster.deliver();
    records.end();
    records.begin(SECRET.hash(), true, false);
    startClaims();
  }

  /** Makes this node say that it keeps a journal. */
  void keepJournal() {
    keepsJournal = true;
    startWrites();
    cluster.members.forEach(ClaimNode::tick);
  }

  /** Tells this node of a pending change from the membership {@code former} to the present one. */
  public void beginChangeFrom(Wallet... former) {
    Set<Wallet> present =
        cluster.members.stream().map(node -> node.wallet).collect(Collectors.toSet());
    records.memberships().coordinateWhile(() -> true);
    records
        .memberships()
        .merge(
            MembershipLog.EMPTY
                .with(new Roster(Set.of(former), new ChainPosition(1, 1)))
                .with(new Roster(present, new ChainPosition(2, 2))));
  }

  Outcome write(TestWrite write) {
    return writes.write(secret, write.build());
  }

  /** Makes a plain write that waits for a majority. */
  void put(String value) {
    TestParts.write(
        plain,
        APP,
        KEY.key(),
        WriteConcern.MAJORITY,
        () -> Optional.of(TestStores.put(store, APP, KEY.key(), ClaimCluster.seal(APP, value), 0)));
  }

  /** Continues a plain write that met a promise, and returns its final record. */
  DataRecord settle(DataRecord record) {
    ClaimedKeys.Unsettled write =
        new ClaimedKeys.Unsettled(
            APP, record, EarlierSeals.NONE, WriteConcern.MAJORITY, claims.context.ticker().nanos());
    return writes.settleAll(List.of(write)).get(0).get().record();
  }

  /** Returns the result of a consistent read. */
  Optional<String> read() {
    return writes.read(secret, APP, KEY.key()).map(record -> ClaimCluster.open(APP, record));
  }

  /** Returns the value in this node's store. */
  public Optional<String> stored(RecordKey key) {
    return recordsOf(store)
        .get(key.app(), key.key())
        .map(record -> ClaimCluster.open(key.app(), record));
  }

  /** Makes the disk refuse every further record. */
  public void failDisk() {
    diskFailure = Optional.of(Kind.UNAVAILABLE);
  }

  /** Makes the disk refuse every further record for lack of room. */
  public void fillDisk() {
    diskFailure = Optional.of(Kind.STORAGE_FULL);
  }

  public void merge(DataRecord record) {
    recordsOf(store).merge(APP, record, wallet);
  }

  ClaimResponse prepare(RecordKey key, long timeMs) {
    return ask(
        new ClaimRequest(
            PROPOSER, key, Optional.of(new Ballot(timeMs, 1)), Optional.empty(), WriteName.NONE));
  }

  ClaimResponse propose(RecordKey key, DataRecord record, RecentWrites past) {
    ProposalData proposal =
        new Proposal(new Ballot(record.updatedAtMs(), 1), Optional.of(record), past).toData();
    return ask(
        new ClaimRequest(PROPOSER, key, Optional.empty(), Optional.of(proposal), WriteName.NONE));
  }

  /** Accepts {@code value} from a proposer that then fails, and returns the proposed record. */
  public DataRecord accept(RecordKey key, String value) {
    return adopt(key, cluster.record(key, value));
  }

  /** Accepts the proposal of {@code record} from a proposer that then fails. */
  DataRecord adopt(RecordKey key, DataRecord record) {
    Effect effect = new Effect(record.updatedAtMs(), record.valueVersion());
    prepare(key, record.updatedAtMs());
    assertThat(propose(key, record, new RecentWrites(0, Map.of("own 1", effect))).verdict())
        .isEqualTo(Verdict.DONE);
    return record;
  }

  ClaimResponse ask(ClaimRequest request) {
    return ClaimResponse.of(answer(request.view().member(), request.toJson()), wallet);
  }

  ObjectNode answer(Wallet from, ObjectNode body) {
    return handlers
        .get(type(body))
        .answer(new SyncRequest(secret, from, "", body, body, Optional.empty(), bytes -> {}));
  }

  JsonNode receive(Wallet from, ObjectNode body) {
    received.add(body);
    if (dropped.contains(type(body))) {
      throw new PeerException(PeerException.Fault.UNREACHABLE, "the request was dropped");
    }
    return answer(from, body);
  }

  /** Returns how many requests of {@code type} other nodes have sent to this one. */
  public long count(String type) {
    return received.stream().filter(body -> type(body).equals(type)).count();
  }

  /** Runs {@code action} once, just before the next request of {@code type} is handled. */
  void beforeNext(String type, Runnable action) {
    SyncHandler handler = handlers.get(type);
    handlers.put(
        type,
        request -> {
          handlers.put(type, handler);
          action.run();
          return handlers.get(type).answer(request);
        });
  }

  /** Makes the first page of claims list more than any honest member has, and announce another. */
  void listTooManyClaims() {
    prepare(KEY, cluster.nowMs());
    SyncHandler honest = handlers.get(ClaimPageRequest.TYPE);
    handlers.put(
        ClaimPageRequest.TYPE,
        request -> {
          handlers.put(ClaimPageRequest.TYPE, honest);
          ObjectNode page = honest.answer(request);
          page.withArrayProperty("claims")
              .addAll(Collections.nCopies(2 * ClaimMemory.MOST_KEYS, page.at("/claims/0")));
          return page.put("more", true);
        });
  }

  ReportedStatus status() {
    return ReportedStatus.serving(true).wallet(wallet).epoch(store.feed().epoch().toString());
  }

  private void startClaims() {
    intake =
        new RecordIntake(store, Replica.VALUES, Replica.LIMITS, clock, Replica.ALL_APPS, () -> {});
    Claims.Surroundings around =
        new Claims.Surroundings(
            () -> peers,
            cluster::probe,
            new NativeMembers(context.transport()::kind),
            new MemberJournals(() -> peers, cluster::probe, () -> false),
            clock,
            random,
            Claims.Durability.none(context.scheduler()));
    claims = new Claims(context, store, intake, push, around, config);
    handlers.putAll(claims.handlers());
    handlers.put(
        DeltaRequest.TYPE,
        claims.deltas(new DeltaHandler(intake, store, incarnations, () -> true)));
    handlers.put(
        LookupRequest.TYPE,
        claims.lookups(new LookupHandler(store, records, Payload.batch(500, 1 << 20))));
    startWrites();
  }

  private void startWrites() {
    writes = new ConditionalWrites(claims, plain, keepsJournal, config.writes());
    registers = new LedgerRegisters(claims, plain, keepsJournal, TIMEOUT);
    plain = plain.respecting(writes);
    readParts =
        new ReadParts(
            context,
            () -> peers,
            cluster::probe,
            store,
            writes.copies(),
            intake,
            TIMEOUT,
            new NoMetrics());
    fresh = new FreshReads(readParts, writes, () -> true);
    handlers.put(ReadRequest.TYPE, fresh.handler());
  }

  private void append() {
    if (diskFailure.isPresent()) {
      throw new KmsException(diskFailure.get(), "the disk takes no record");
    }
  }

  private long nanos() {
    onTickerRead.run();
    return cluster.loop.time.nanos();
  }

  private static String type(ObjectNode body) {
    return body.path("type").asString();
  }

  private static final class NoMetrics implements WriteListener, LookupListener {
    @Override
    public void ended(Result result, Duration waited) {}

    @Override
    public void asked(int keys) {}

    @Override
    public void replicated(Duration waited) {}

    @Override
    public void notReplicated(Duration waited) {}
  }
}
