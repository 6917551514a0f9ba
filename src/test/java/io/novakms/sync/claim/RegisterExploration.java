package io.novakms.sync.claim;

import static io.novakms.sync.Replica.SECRET;
import static io.novakms.testing.Members.KEY;

import io.novakms.journal.ClaimDisk;
import io.novakms.journal.JournalException;
import io.novakms.journal.JournalException.Problem;
import io.novakms.message.ClaimPageRequest;
import io.novakms.message.ClaimPageResponse;
import io.novakms.message.ClaimPageResponse.KeyClaim;
import io.novakms.message.ClaimRequest;
import io.novakms.message.RecordKey;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Majority;
import io.novakms.model.Scheduler;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.CrashConsistentQuorum;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.quorum.MemoryState;
import io.novakms.simulation.RegisterHistory;
import io.novakms.simulation.RegisterHistory.Call;
import io.novakms.simulation.RegisterHistory.Kind;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.store.Stamping;
import io.novakms.store.StoreLimits;
import io.novakms.store.TestStores;
import io.novakms.store.VectorClock;
import io.novakms.sync.EarlierSeals;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.Replica;
import io.novakms.sync.SyncContext;
import io.novakms.sync.claim.ChangeFunction.Present;
import io.novakms.sync.claim.ChangeFunction.Seen;
import io.novakms.sync.claim.ChangeFunction.Written;
import io.novakms.sync.claim.ConditionalWrite.SealedValue;
import io.novakms.sync.claim.Operation.Decided;
import io.novakms.testing.Members;
import io.novakms.testing.MemoryTrust;
import io.novakms.testing.ScriptedPeers;
import io.novakms.testing.UtcClock;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One random history of one key among members that are nothing but their part in claims: thousands
 * of them take as long as one simulated cluster. Messages are lost, doubled and reordered, links
 * are cut, members lose their memory, clocks differ, values expire, and repair carries records. In
 * the end a majority is left, and says what the value is.
 *
 * <p>Members with journals also restart in any number, and lose the claim entries that were not
 * synced. Their journals are compacted, fill up and refuse entries. Records are durable at once.
 */
public final class RegisterExploration {
  private static final RecordKey RECORD_KEY = new RecordKey(AppId.of(2), "key");
  private static final List<SealedValue> VALUES =
      IntStream.range(0, 32).mapToObj(RegisterExploration::sealed).toList();
  private static final Map<String, Integer> UIDS =
      IntStream.range(0, VALUES.size())
          .boxed()
          .collect(Collectors.toMap(RegisterExploration::version, uid -> uid));

  private static final int SKEW = 12;
  private static final int PATIENCE = 500;
  private static final int TTL = 40;
  private static final Duration AHEAD = Duration.ofMillis(2 * SKEW);

  /** A process takes longer to start than clocks are apart; here it takes no time. */
  private static final Duration STARTED = AHEAD.multipliedBy(2);

  private final Random chance;
  private final RegisterHistory history = new RegisterHistory("key");
  private final List<Runnable> mail = new ArrayList<>();
  private final List<Timer> timers = new ArrayList<>();
  private final List<Member> members = new ArrayList<>();
  private final Set<List<Integer>> cut = new HashSet<>();
  private final List<Kind> kinds;
  private final int most;
  private double lost;
  private final double pace;
  private final boolean repeats;
  private final boolean expires;
  private final int crashes;
  private final boolean moves;
  private final int patience;
  private final boolean hasJournals;
  private boolean sendsIds;
  private int latency;
  private long time = 1_000_000;
  private int made;

  private record Timer(long due, Runnable task) {}

  private RegisterExploration(long seed, int size, int patience, boolean hasJournals) {
    this.hasJournals = hasJournals;
    this.chance = new Random(seed);
    this.patience = patience;
    for (int i = 0; i < size; i++) {
      members.add(new Member(i, size));
    }
    members.forEach(member -> member.begin(true));
    this.kinds =
        oneOf(
            List.of(
                List.of(Kind.SWAP),
                List.of(Kind.SWAP, Kind.READ),
                List.of(Kind.SWAP, Kind.SWAP, Kind.READ, Kind.REMOVE),
                List.of(Kind.SWAP, Kind.PUT, Kind.DELETE, Kind.READ),
                List.of(Kind.SWAP, Kind.PUT)));
    this.most = 2 + chance.nextInt(7);
    this.lost = oneOf(List.of(0.0, 0.1, 0.3));
    this.pace = oneOf(List.of(0.7, 0.8, 0.9));
    this.repeats = chance.nextBoolean();
    this.expires = chance.nextInt(3) == 0;
    this.crashes = chance.nextInt(3);
    this.moves = chance.nextBoolean();
  }

  /**
   * Explores {@code histories} histories from the seed {@code first} on.
   *
   * @return the first that no order explains; empty where there is none
   */
  public static String search(long first, int histories) {
    return search(first, histories, false);
  }

  /** As {@link #search(long, int)}, among members of which most journal their claims. */
  public static String searchWithJournals(long first, int histories) {
    return search(first, histories, true);
  }

  private static String search(long first, int histories, boolean hasJournals) {
    for (long seed = first; seed < first + histories; seed++) {
      RegisterExploration one =
          new RegisterExploration(seed, seed % 4 == 0 ? 4 : 3, PATIENCE, hasJournals);
      one.sendsIds = seed % 2 == 0;
      if (!one.isExplained()) {
        return "history " + seed + ", no order explains " + one.history;
      }
    }
    return "";
  }

  /**
   * Has {@code writers} of {@code size} members create the key at once.
   *
   * @param latencyMs how long a message takes, on average
   * @param patienceMs {@code KMS_WRITE_TIMEOUT_MS}
   * @return what came of it; all operations are over
   */
  static RegisterHistory race(long seed, int size, int writers, int latencyMs, int patienceMs) {
    RegisterExploration race = new RegisterExploration(seed, size, patienceMs, false);
    race.latency = latencyMs;
    race.lost = 0;
    for (Member member : race.members.subList(0, writers)) {
      // Every fourth value expires.
      race.made += race.made % 4 == 3 ? 2 : 1;
      Call call = new Call(Kind.SWAP, race.made, 0, false, race.time);
      member.ask(race.history.add(call));
    }
    while (race.members.stream().anyMatch(member -> !member.pending.isEmpty())) {
      race.pass();
      race.members.forEach(Member::goOn);
    }
    return race.history;
  }

  private boolean isExplained() {
    int steps = (30 + chance.nextInt(70)) * members.size() * (hasJournals ? 2 : 1);
    for (int i = 0; i < steps; i++) {
      step(true);
    }
    List<Member> left = new ArrayList<>(members);
    while (left.size() > new Majority(members.size()).size()) {
      left.remove(chance.nextInt(left.size()));
    }
    cut.clear();
    for (Member member : members) {
      for (Member other : members) {
        if (!left.contains(member) || !left.contains(other)) {
          cut.add(List.of(member.number, other.number));
        }
      }
    }
    Call last = history.add(new Call(Kind.READ, 0, 0, false, time));
    for (int i = 0; i < 100 * members.size() && last.answer == RegisterHistory.UNKNOWN; i++) {
      if (i % 50 == 0) {
        left.get(0).ask(last);
      }
      step(false);
    }
    return history.isExplained();
  }

  private void pass() {
    time++;
    List<Timer> due = timers.stream().filter(timer -> timer.due() < time).toList();
    timers.removeAll(due);
    due.forEach(timer -> timer.task().run());
  }

  private void step(boolean acts) {
    pass();
    if (hasJournals && chance.nextInt(3) == 0) {
      oneOf(members).useDisk(acts);
      return;
    }
    if (!mail.isEmpty() && chance.nextDouble() < pace) {
      int at = chance.nextInt(mail.size());
      Runnable next = mail.get(at);
      if (chance.nextInt(20) != 0) {
        mail.set(at, mail.get(mail.size() - 1));
        mail.remove(mail.size() - 1);
      }
      next.run();
      return;
    }
    Member member = oneOf(members);
    int act = chance.nextInt(acts ? 14 : 4);
    if (act < 3) {
      members.forEach(Member::goOn);
    } else if (act == 3) {
      member.push(oneOf(members));
    } else if (act == 4) {
      member.look();
    } else if (act == 5) {
      member.sweep();
    } else if (act < 10) {
      member.call();
    } else if (act == 10 && moves) {
      member.offset = chance.nextInt(SKEW + 1) - SKEW / 2;
    } else if (act == 11 && moves) {
      cut.clear();
      double share = oneOf(List.of(0.0, 0.0, 0.2, 0.4));
      for (Member one : members) {
        members.stream()
            .filter(other -> chance.nextDouble() < share)
            .forEach(other -> cut.add(List.of(one.number, other.number)));
      }
    } else if (act > 11 && chance.nextInt(3) < crashes) {
      member.crash();
    }
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(chance.nextInt(choices.size()));
  }

  private static SealedValue sealed(int uid) {
    byte[] plain = ByteBuffer.allocate(Integer.BYTES).putInt(uid).array();
    byte[] value = Replica.VALUES.seal(SECRET.keys().dataKey(RECORD_KEY.app()), plain);
    return new SealedValue(value, uid % 4 == 0 ? TTL : 0);
  }

  private static int uid(Optional<DataRecord> record) {
    return record.map(found -> UIDS.get(found.valueVersion())).orElse(0);
  }

  private static String version(int uid) {
    byte[] value = VALUES.get(uid).ciphertext();
    return new DataRecord("key", value, VectorClock.EMPTY, 0, 0).valueVersion();
  }

  /** One member, in one incarnation after the other. */
  private final class Member implements Scheduler {
    private final int number;
    private final Wallet wallet;
    private final PeerSet peers;
    private final Clock clock = new MemberClock();
    private final List<Pending> pending = new ArrayList<>();
    private int offset;
    private int incarnation;
    private DataStore store;
    private KnownIncarnations incarnations;
    private CatchUp records;
    private ClaimMemory memory;
    private ClaimRecovery recovery;
    private ClaimMember part;
    private ClaimNetwork network;
    private ClaimDisk disk;
    private ClaimJournal journal;

    /** An operation that was asked for here, and is not over. */
    private final class Pending {
      private final Call call;
      private final long since = time;
      private Operation operation;
      private DataRecord plain;
      private final Map<Wallet, IncarnationView> acks = new HashMap<>();

      Pending(Call call) {
        this.call = call;
      }

      void end(int answer) {
        if (pending.remove(this)) {
          if (call.kind == Kind.PUT || call.kind == Kind.DELETE) {
            part.shown.countWrite(RECORD_KEY, -1);
          }
          call.answered(answer, time);
          if (call.expires && answer == RegisterHistory.DONE) {
            // The clocks of who stamps it and of who reads it may differ.
            call.endsBy = time + TTL + AHEAD.toMillis() + SKEW;
          }
        }
      }

      void run(ChangeFunction wish) {
        operation = new Operation(SECRET, RECORD_KEY, wish, network);
        Operation begun = operation;
        begun.result().thenAccept(decided -> decided(begun, decided));
        if (call.kind == Kind.READ) {
          operation.look();
        } else {
          operation.claim();
        }
      }

      private void decided(Operation from, Decided decided) {
        if (hasJournals && decided.result() instanceof Written && chance.nextBoolean()) {
          leaveTheOthersToRestart();
        }
        decided.record().ifPresent(Member.this::commit);
        if (from != operation) {
          return;
        }
        if (decided.result() instanceof Written written) {
          call.written = Optional.ofNullable(plain).map(own -> decided.record().orElse(own));
          end(RegisterHistory.DONE);
        } else if (decided.result() instanceof Present there) {
          end(uid(there.live()));
        } else if (decided.result() instanceof Seen there) {
          end(uid(there.live()));
        } else {
          end(RegisterHistory.UNKNOWN);
        }
      }

      void write() {
        part.shown.countWrite(RECORD_KEY, 1);
        plain =
            call.kind == Kind.PUT
                ? stored()
                    .put(
                        RECORD_KEY.app(),
                        RECORD_KEY.key(),
                        VALUES.get(call.uid).ciphertext(),
                        0,
                        Stamping.ANY)
                : stored().delete(RECORD_KEY.app(), RECORD_KEY.key(), Stamping.ANY).orElse(null);
        if (plain == null) {
          end(RegisterHistory.UNKNOWN);
        } else if (part.isClaimed(RECORD_KEY, plain.updatedAtMs())) {
          run(new ChangeFunction.Replace(plain, EarlierSeals.NONE));
        } else {
          push();
        }
      }

      private void push() {
        // What the feed has by now: the record, or what took its place.
        DataRecord latest = held().orElseThrow();
        for (Member other : members) {
          if (other != Member.this) {
            send(
                other,
                () -> {
                  other.merge(latest);
                  boolean isClaimed = other.part.isClaimed(RECORD_KEY, plain.updatedAtMs());
                  IncarnationView view = other.records.own();
                  other.send(Member.this, () -> acknowledged(latest, view, isClaimed));
                });
          }
        }
      }

      private void acknowledged(DataRecord record, IncarnationView view, boolean isClaimed) {
        records.learn(view);
        if (operation != null || !pending.contains(this)) {
          return;
        }
        if (isClaimed) {
          run(new ChangeFunction.Replace(plain, EarlierSeals.NONE));
        } else if (record.version().counter(wallet) >= plain.version().counter(wallet)) {
          acks.put(view.member(), view);
          int holders = CrashConsistentQuorum.holders(records.own(), acks.values()).size();
          if (holders >= new Majority(members.size()).size()) {
            call.written = Optional.of(plain);
            end(RegisterHistory.DONE);
          }
        }
      }
    }

    private final class MemberClock extends UtcClock {
      @Override
      public Instant instant() {
        return Instant.ofEpochMilli(time + offset);
      }
    }

    Member(int number, int size) {
      this.number = number;
      this.wallet = Members.wallet(number + 1);
      this.peers =
          Members.peers(
              IntStream.range(0, size)
                  .filter(other -> other != number)
                  .mapToObj(
                      other -> Members.peer(Members.wallet(other + 1), KEY, "http://node-" + other))
                  .toArray(Peer[]::new));
    }

    void begin(boolean isFirst) {
      store = TestStores.inMemory(wallet, StoreLimits.of(Replica.LIMITS), clock, chance);
      store.switchTo(SECRET.hash());
      records = new CatchUp(newIncarnations(), new MemoryTrust());
      records.begin(SECRET.hash(), true, isFirst);
      records.know(new io.novakms.quorum.Members(peers.byWallet().keySet(), Set.of()));
      disk = new ClaimDisk();
      beginClaims(hasJournals && chance.nextInt(8) != 0);
    }

    private void beginClaims(boolean mayWrite) {
      incarnations = newIncarnations();
      memory = new ClaimMemory(this::nanos, new ClaimWriter(disk::log, Runnable::run, () -> {}));
      recovery =
          new ClaimRecovery(
              incarnations,
              records,
              () -> true,
              clock,
              this::nanos,
              STARTED,
              Duration.ofSeconds(1));
      recovery.know(peers, wallet);
      RecordIntake intake =
          new RecordIntake(
              store, Replica.VALUES, Replica.LIMITS, clock, Replica.ALL_APPS, () -> {});
      part = new ClaimMember(store, intake, records, incarnations, memory, recovery, clock, AHEAD);
      SyncContext context =
          new SyncContext(
              () -> wallet,
              ScriptedPeers.answering((peer, body, mac, deadline) -> sync(peer, body)),
              () -> Replica.SETTINGS,
              Replica.REQUEST_TIME,
              this,
              this::nanos,
              records);
      network = new ClaimNetwork(context, part, () -> peers, Duration.ofMillis(patience), chance);
      journal = new ClaimJournal(this, part, has -> has || mayWrite);
      journal.tryToKeep(SECRET);
    }

    void useDisk(boolean fails) {
      int act = fails ? chance.nextInt(40) : 0;
      if (act < 30) {
        journal.tryToKeep(SECRET);
        disk.sync();
      } else if (act < 32) {
        restart();
      } else if (act < 37) {
        tolerating(disk::compact);
      } else {
        boolean isRefusing = act == 37 && chance.nextInt(3) == 0;
        disk.refuse(
            Optional.of(oneOf(List.of(Problem.FULL, Problem.BUSY))).filter(_ -> isRefusing));
      }
    }

    /** Any number of members may restart, if their journals say that they have all claims. */
    private void restart() {
      boolean isComplete =
          disk.durable()
                  .standing()
                  .map(ClaimCodec::readStanding)
                  .filter(one -> one.incarnation() > 0)
                  .isPresent()
              && disk.log().isFollowing();
      if (isComplete && isWell()) {
        pending.clear();
        incarnation++;
        disk.restart(chance.nextBoolean() ? disk.unsynced() : chance.nextInt(disk.unsynced() + 1));
        // The incarnation of the records continues, but this process has not made the secret.
        records.end();
        records.begin(SECRET.hash(), true, false);
        beginClaims(true);
        if (!isWell()) {
          throw new AssertionError("a member with a whole journal must vote without the others");
        }
      }
    }

    /** Only the votes in the others' journals are then left of what this member has decided. */
    private void leaveTheOthersToRestart() {
      cut.clear();
      for (Member other : members) {
        if (other != this) {
          cut.add(List.of(number, other.number));
          cut.add(List.of(other.number, number));
          other.restart();
        }
      }
    }

    private void tolerating(Runnable work) {
      try {
        work.run();
      } catch (JournalException e) {
        // The disk refuses entries, and the work is repeated later.
      }
    }

    private KnownIncarnations newIncarnations() {
      return new KnownIncarnations(
          () -> wallet,
          store.feed()::epoch,
          other -> !other.equals(wallet),
          clock,
          Optional.empty(),
          Optional.empty());
    }

    private long nanos() {
      return Duration.ofMillis(time).toNanos();
    }

    private RecordsUnderSecret stored() {
      return store.under(SECRET.hash());
    }

    private Optional<DataRecord> held() {
      return stored().record(RECORD_KEY.app(), RECORD_KEY.key());
    }

    private boolean isWell() {
      return recovery.state().isCaughtUp() && records.caughtUpView(SECRET.hash()).isPresent();
    }

    /** Has {@code work} done at {@code to}, where neither has ended by then. */
    private void send(Member to, Runnable work) {
      if (to != this && chance.nextDouble() < lost) {
        return;
      }
      int mine = incarnation;
      Runnable arrival =
          () -> {
            if (incarnation == mine && !cut.contains(List.of(number, to.number))) {
              work.run();
            }
          };
      if (latency > 0) {
        timers.add(new Timer(time + latency / 2 + chance.nextInt(latency), arrival));
      } else {
        mail.add(arrival);
      }
    }

    /** As {@link #send}, for the answer to something that this incarnation of {@code to} asked. */
    private void reply(Member to, int asked, Runnable work) {
      send(
          to,
          () -> {
            if (to.incarnation == asked) {
              work.run();
            }
          });
    }

    private void merge(DataRecord record) {
      stored().merge(RECORD_KEY.app(), record, wallet);
      part.hides(SECRET, RECORD_KEY);
    }

    private void commit(DataRecord record) {
      merge(record);
      members.forEach(this::push);
    }

    void push(Member to) {
      held().ifPresent(record -> send(to, () -> to.merge(record)));
    }

    void look() {
      stored()
          .get(RECORD_KEY.app(), RECORD_KEY.key())
          .ifPresent(record -> history.shown(UIDS.get(record.valueVersion()), time));
    }

    void sweep() {
      memory
          .sweep(recordKey -> stored().record(recordKey.app(), recordKey.key()), 0)
          .forEach(
              recordKey -> {
                Operation left =
                    new Operation(SECRET, recordKey, new ChangeFunction.Read(), network);
                left.result()
                    .thenAccept(decided -> decided.record().ifPresent(Member.this::commit));
                left.claim();
              });
    }

    void call() {
      if (history.calls().size() >= most) {
        return;
      }
      Kind kind = oneOf(kinds);
      List<Call> open =
          history.calls().stream()
              .filter(call -> call.kind == Kind.SWAP && call.answer == RegisterHistory.UNKNOWN)
              .toList();
      if (kind == Kind.SWAP && repeats && !open.isEmpty() && chance.nextInt(5) < 2) {
        Call former = oneOf(open);
        ask(history.add(new Call(kind, former.uid, former.expected, former.expires, time)));
        return;
      }
      List<Integer> there = new ArrayList<>(List.of(0, 0));
      history.calls().stream()
          .filter(call -> call.kind == Kind.SWAP || call.kind == Kind.PUT)
          .forEach(call -> there.add(call.uid));
      int expected = kind == Kind.SWAP || kind == Kind.REMOVE ? oneOf(there) : 0;
      if (kind == Kind.REMOVE && expected == 0) {
        return;
      }
      // Every fourth value expires.
      made++;
      if (made % 4 == 0 && !(expires && kind == Kind.SWAP)) {
        made++;
      }
      int uid = kind == Kind.READ ? 0 : made;
      ask(history.add(new Call(kind, uid, expected, uid > 0 && uid % 4 == 0, time)));
    }

    void ask(Call call) {
      Pending asked = new Pending(call);
      pending.add(asked);
      if (call.kind == Kind.PUT || call.kind == Kind.DELETE) {
        asked.write();
        return;
      }
      Condition condition =
          call.expected == 0 ? Condition.ABSENT : Condition.version(version(call.expected));
      asked.run(
          call.kind == Kind.READ
              ? new ChangeFunction.Read()
              : new ChangeFunction.Change(
                  "request " + call.uid,
                  new ConditionalWrite(
                      RECORD_KEY.app(),
                      RECORD_KEY.key(),
                      condition,
                      call.kind == Kind.SWAP ? Optional.of(VALUES.get(call.uid)) : Optional.empty(),
                      Optional.of("request " + call.uid).filter(id -> sendsIds),
                      WriteConcern.MAJORITY,
                      new WriteIdentity("", true, Optional.empty(), Optional.empty(), 0))));
    }

    /** Time-outs: of requests, and of the memory of others that is waited for. */
    void goOn() {
      for (Pending one : List.copyOf(pending)) {
        if (time - one.since > patience) {
          if (one.operation != null) {
            one.operation.giveUp();
          }
          one.end(RegisterHistory.UNKNOWN);
        } else if (one.operation == null && time - one.since > 20) {
          one.push();
        }
      }
      if (!isWell()) {
        members.stream().filter(other -> other != this).forEach(this::recover);
      }
    }

    /** Records and claims come apart, in any order. */
    private void recover(Member from) {
      recoverRecords(from);
      recoverClaims(from);
    }

    private void recoverRecords(Member from) {
      int asked = incarnation;
      long begun = records.incarnation();
      IncarnationView mine = records.own();
      send(
          from,
          () -> {
            from.records.learn(mine);
            MemoryState given = from.records.state(SECRET.hash());
            Optional<DataRecord> record = from.held();
            from.reply(
                this,
                asked,
                () -> {
                  records.learn(given.view());
                  record.ifPresent(this::merge);
                  records.merged(begun, given);
                });
          });
    }

    private void recoverClaims(Member from) {
      int asked = incarnation;
      long begun = incarnations.incarnation();
      ClaimPageRequest request = new ClaimPageRequest(incarnations.own(), Optional.empty());
      send(
          from,
          () -> {
            ClaimPageResponse page = from.part.page(SECRET, request);
            Runnable take = () -> tolerating(() -> take(page, from.wallet, begun));
            tolerating(
                () -> from.journal.keep(SECRET).thenRun(() -> from.reply(this, asked, take)));
          });
    }

    private void take(ClaimPageResponse page, Wallet from, long begun) {
      incarnations.learn(page.memory().view());
      part.take(SECRET, page, from);
      for (KeyClaim claim : page.claims()) {
        memory.merge(
            claim.recordKey(),
            claim.promisedMs(),
            claim
                .accepted()
                .map(data -> part.read(SECRET, claim.recordKey(), data))
                .orElse(Proposal.NONE));
      }
      recovery.merged(begun, page.memory());
    }

    /** At most as many members as a majority can do without have no memory at once. */
    void crash() {
      int spare = members.size() - new Majority(members.size()).size();
      boolean isBusy = !pending.isEmpty() && chance.nextInt(10) < 7;
      if (isWell() && !isBusy && members.stream().filter(one -> !one.isWell()).count() < spare) {
        pending.clear();
        incarnation++;
        begin(false);
      }
    }

    private CompletableFuture<JsonNode> sync(Peer peer, ObjectNode body) {
      CompletableFuture<JsonNode> result = new CompletableFuture<>();
      Member to =
          members.stream().filter(one -> one.wallet.equals(peer.wallet())).findFirst().get();
      int asked = incarnation;
      send(
          to,
          () -> {
            try {
              ClaimWriter.Written<ObjectNode> answer =
                  to.memory.writer.run(
                      () -> to.part.answer(SECRET, ClaimRequest.of(body, wallet)).toJson());
              answer
                  .durable()
                  .thenRun(() -> to.reply(this, asked, () -> result.complete(answer.result())));
            } catch (KmsException e) {
              to.reply(this, asked, () -> result.completeExceptionally(e));
            }
          });
      return result;
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public Task after(Duration delay, Runnable task) {
      int mine = incarnation;
      timers.add(
          new Timer(
              time + delay.toMillis(),
              () -> {
                if (incarnation == mine) {
                  task.run();
                }
              }));
      return () -> {};
    }

    @Override
    public <T> T await(CompletableFuture<T> future, Duration span) {
      throw new UnsupportedOperationException("nobody waits");
    }

    @Override
    public Task start(Runnable task) {
      throw new UnsupportedOperationException("nobody starts a thread");
    }
  }
}
