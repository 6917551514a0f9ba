package io.novakms.sync.lookup;

import io.novakms.diagnostics.LogContext;
import io.novakms.message.LookupRequest;
import io.novakms.message.LookupResponse;
import io.novakms.message.RecordKey;
import io.novakms.model.AppId;
import io.novakms.model.Attempt;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Members;
import io.novakms.quorum.MemoryState;
import io.novakms.quorum.Quorum;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.sync.ClaimedKeys;
import io.novakms.sync.MemberWait;
import io.novakms.sync.PushFailure;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.SyncContext;
import io.novakms.sync.WaitingRequests;
import io.novakms.sync.legacy.LegacyHoldings;
import io.novakms.sync.legacy.LegacyMembers;
import io.novakms.sync.lookup.LookupListener.Result;
import io.novakms.sync.lookup.PeerLookups.Batch;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/**
 * Says whether a key that has no live value here has one at all. It has none where a majority of
 * the members that can be asked confirm that, this node included where it has caught up ({@link
 * CatchUp}); a value that one of them holds is merged and returned. A tombstone here decides
 * nothing: there may be a later value. Safe for use by many threads.
 *
 * <p>What {@link LegacyMembers} hold is merged first, and there is a value where that finds one.
 * Those that do not answer must be fewer than a majority of all.
 *
 * <p>Every member that can be asked is asked at once; questions that arrive while a member answers
 * go to it together. A question waits for {@code KMS_WRITE_TIMEOUT_MS} ({@link MemberWait}), and no
 * longer than an answer is to be expected.
 */
public final class AbsentReads {
  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");

  private final SyncContext context;
  private final CatchUp catchUp;
  private final DataStore store;
  private final Supplier<PeerSet> peers;
  private final LegacyMembers legacy;
  private final RecordIntake intake;
  private final Duration timeout;
  private final LookupListener listener;
  private final WaitingRequests waiting;
  private final LongAdder undecided = new LongAdder();
  private final ClaimedKeys claimed;

  // Guarded by the lock of this object, and all that is in it.
  private final Map<Wallet, PeerLookups> lanes = new HashMap<>();

  /**
   * Reads that have asked nothing yet.
   *
   * @param store what this node holds
   * @param peers the other members
   * @param legacy takes what those hold that can't be asked for a key
   * @param intake where records of members go
   * @param claimed reads the keys that have an open proposal
   * @param timeout how long a question may take: {@code KMS_WRITE_TIMEOUT_MS}
   * @param listener is notified how questions end
   */
  public AbsentReads(
      SyncContext context,
      DataStore store,
      Supplier<PeerSet> peers,
      LegacyMembers legacy,
      RecordIntake intake,
      ClaimedKeys claimed,
      Duration timeout,
      LookupListener listener) {
    this.context = context;
    this.catchUp = context.catchUp();
    this.store = store;
    this.peers = peers;
    this.legacy = legacy;
    this.intake = intake;
    this.claimed = claimed;
    this.timeout = timeout;
    this.listener = listener;
    this.waiting = new WaitingRequests(context.scheduler(), context.ticker());
  }

  /**
   * Finds the live values that any member has under {@code keys}, and merges them here. The keys
   * share one request to each member and one time-out.
   *
   * @return the result for each key, in the same order; empty if the key is known to have no value.
   *     It fails with {@link UndecidedException} if that can't be said now, and with UNAVAILABLE if
   *     the cluster has another master secret by now
   */
  public List<Attempt<Optional<DataRecord>>> findAll(
      VerifiedSecret secret, AppId app, List<String> keys) {
    long begun = context.ticker().nanos();
    Set<RecordKey> asked = new HashSet<>();
    keys.forEach(key -> asked.add(new RecordKey(app, key)));
    MemberWait wait = new MemberWait(context, asked, () -> 0);
    List<String> unclaimed =
        keys.stream().distinct().filter(key -> !claimed.isOpen(secret, app, key)).toList();
    Map<String, Attempt<Optional<DataRecord>>> found =
        unclaimed.isEmpty() ? new HashMap<>() : lookUp(secret, app, unclaimed, begun, wait);
    for (String key : keys) {
      found.computeIfAbsent(
          key, open -> Attempt.of(() -> readClaimed(secret, app, open, begun, wait)));
    }
    return keys.stream().map(found::get).toList();
  }

  private Map<String, Attempt<Optional<DataRecord>>> lookUp(
      VerifiedSecret secret, AppId app, List<String> keys, long begun, MemberWait wait) {
    Map<String, Attempt<Optional<DataRecord>>> found = new HashMap<>();
    waiting.begin();
    try {
      LegacyHoldings holdings = legacy.holdings(app);
      Quorum quorum = catchUp.memberships().quorum();
      List<KeyLookup> questions =
          keys.stream()
              .map(key -> new KeyLookup(secret, new RecordKey(app, key), holdings, quorum))
              .toList();
      ask(questions);
      legacy.fetch(secret, holdings, change -> apply(change, questions));
      for (KeyLookup question : questions) {
        found.put(question.recordKey().key(), Attempt.of(() -> await(question, begun, wait)));
      }
      return found;
    } finally {
      waiting.end();
    }
  }

  private Optional<DataRecord> await(KeyLookup question, long begun, MemberWait wait) {
    Optional<Optional<DataRecord>> known =
        waiting.await(question.result(), () -> wait.left(timeout));
    Duration waited = context.ticker().since(begun);
    if (known.isEmpty() && question.isClaimed()) {
      RecordKey asked = question.recordKey();
      return readClaimed(question.secret(), asked.app(), asked.key(), begun, wait);
    }
    if (known.isEmpty()) {
      count(waited);
      throw undecided(question);
    }
    listener.ended(known.get().isPresent() ? Result.FOUND : Result.ABSENT, waited);
    return known.get();
  }

  /** Each claimed key needs quorum rounds of its own, so their total time needs a bound. */
  private Optional<DataRecord> readClaimed(
      VerifiedSecret secret, AppId app, String key, long begun, MemberWait wait) {
    if (wait.left(timeout.multipliedBy(2)).isNegative()) {
      count(context.ticker().since(begun));
      throw new UndecidedException("the other members did not answer in time: read the key again");
    }
    return claimed.read(secret, app, key);
  }

  /** Returns the check for present values, given how often the node's disk has refused records. */
  public OutdatedReads outdated(LongSupplier refusals) {
    return new OutdatedReads(
        new OutdatedReads.Parts(context, store, peers, intake, waiting, timeout), refusals);
  }

  /** How many questions wait for members now. */
  public int waiting() {
    return waiting.count();
  }

  /** How many questions since the start were not decided in time. */
  public long undecided() {
    return undecided.sum();
  }

  private void count(Duration waited) {
    undecided.increment();
    listener.ended(Result.UNDECIDED, waited);
  }

  private void ask(List<KeyLookup> questions) {
    List<Peer> asked = new ArrayList<>();
    PeerSet all = peers.get();
    synchronized (this) {
      Set<Wallet> askable = catchUp.members().map(Members::askable).orElse(Set.of());
      lanes.keySet().retainAll(askable);
      for (Peer peer : all.peers()) {
        if (askable.contains(peer.wallet())) {
          PeerLookups lane =
              lanes.computeIfAbsent(peer.wallet(), none -> new PeerLookups(context.ticker()));
          for (KeyLookup question : questions) {
            if (lane.add(question)) {
              question.await(peer.wallet());
            }
          }
          asked.add(peer);
        }
      }
      settle(questions);
    }
    asked.forEach(this::send);
  }

  private synchronized void apply(Runnable change, List<KeyLookup> questions) {
    change.run();
    settle(questions);
  }

  private void send(Peer peer) {
    Batch batch;
    synchronized (this) {
      PeerLookups lane = lanes.get(peer.wallet());
      batch = lane == null ? new Batch(Map.of()) : lane.next();
    }
    if (batch.questions().isEmpty()) {
      return;
    }
    VerifiedSecret secret = batch.all().get(0).secret();
    LookupRequest request = new LookupRequest(catchUp.state(secret.hash()), batch.recordKeys());
    listener.asked(request.keys().size());
    context
        .tryAsk(peer, request.toJson(), secret, timeout)
        .thenAcceptAsync(json -> take(peer, secret, request, batch, json), context.scheduler())
        .whenComplete((done, failure) -> ended(peer, batch, failure));
  }

  private void take(
      Peer peer, VerifiedSecret secret, LookupRequest request, Batch batch, JsonNode json) {
    LookupResponse answer = LookupResponse.of(json, request, peer.wallet());
    if (answer.whole() == 0) {
      throw new IllegalStateException("the peer answered to no key");
    }
    catchUp.learn(answer.memory().view());
    if (LookupResponse.isClaimed(json)) {
      batch.all().forEach(KeyLookup::claimed);
    }
    // Whatever a record is refused for, that the member has it does not speak for there being none.
    Set<AppId> refused = intake.takeByApp(secret, answer.data(), peer.wallet());
    List<RecordKey> recordKeys = request.keys().subList(0, answer.whole());
    List<KeyLookup> rest = new ArrayList<>(batch.all());
    synchronized (this) {
      for (RecordKey recordKey : recordKeys) {
        boolean caughtUp = answer.memory().isCaughtUp() && !refused.contains(recordKey.app());
        for (KeyLookup question : batch.questions().get(recordKey)) {
          if (caughtUp) {
            question.addAbsence(answer.memory().view());
          } else {
            question.addFailure(peer.wallet());
          }
          rest.remove(question);
        }
        settle(batch.questions().get(recordKey));
      }
      PeerLookups lane = lanes.get(peer.wallet());
      if (lane != null) {
        lane.answered(rest);
      } else {
        rest.forEach(question -> question.addFailure(peer.wallet()));
        settle(rest);
      }
    }
  }

  private void ended(Peer peer, Batch batch, Throwable failure) {
    if (failure != null) {
      LOG.log(
          Level.DEBUG, "lookup at peer {0}: {1}", peer.wallet(), PushFailure.of(failure).detail());
      synchronized (this) {
        List<KeyLookup> given = new ArrayList<>(batch.all());
        PeerLookups lane = lanes.get(peer.wallet());
        if (lane != null) {
          given.addAll(lane.failed());
        }
        given.forEach(question -> question.addFailure(peer.wallet()));
        settle(given);
      }
    }
    send(peer);
  }

  private void settle(List<KeyLookup> questions) {
    for (KeyLookup question : questions) {
      try {
        // Before the store is read: what lets this node catch up is in the store first.
        Optional<IncarnationView> self =
            Optional.of(catchUp.voting(question.secret().hash()))
                .filter(MemoryState::isCaughtUp)
                .map(MemoryState::view);
        RecordKey recordKey = question.recordKey();
        Optional<DataRecord> held =
            store.under(question.secret().hash()).get(recordKey.app(), recordKey.key());
        question.settle(self, held, catchUp.members(), member -> catchUp.isLost(Set.of(member)));
      } catch (KmsException e) {
        question.result().completeExceptionally(e);
      }
    }
  }

  private UndecidedException undecided(KeyLookup question) {
    boolean isCaughtUp = catchUp.voting(question.secret().hash()).isCaughtUp();
    String consent = claimed.awaitedConsent();
    synchronized (this) {
      return new UndecidedException(question.describe(isCaughtUp, catchUp.members()) + consent);
    }
  }
}
