package io.novakms.sync.lookup;

import io.novakms.message.LookupRequest;
import io.novakms.message.LookupResponse;
import io.novakms.message.RecordData;
import io.novakms.message.RecordKey;
import io.novakms.model.Attempt;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.Members;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.Merge;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.SyncContext;
import io.novakms.sync.WaitingRequests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Keeps a node whose disk has refused records from serving the values that they replace. For two
 * sync intervals after a refusal, a plain read first asks a majority for the key. The node's own
 * comparisons are refused too for as long as the fault lasts, and repair its data afterwards.
 *
 * <p>Without a majority, the node serves what it has, like any node that is cut off. Thread-safe.
 */
public final class OutdatedReads {
  /** After a majority has failed to respond, reads do not wait for it again for this long. */
  private static final Duration PAUSE = Duration.ofSeconds(10);

  private final Parts parts;
  private final SyncContext context;
  private final LongSupplier refusals;
  private volatile Doubt doubt;
  private volatile long pausedUntil;

  /** The parts of the node; {@code timeout} bounds the wait for the members. */
  record Parts(
      SyncContext context,
      DataStore store,
      Supplier<PeerSet> peers,
      RecordIntake intake,
      WaitingRequests waiting,
      Duration timeout) {}

  /** The count of refusals that was seen last, and until when it matters, on the ticker. */
  private record Doubt(long refusals, long until) {}

  OutdatedReads(Parts parts, LongSupplier refusals) {
    this.parts = parts;
    this.context = parts.context();
    this.refusals = refusals;
    this.pausedUntil = context.ticker().nanos();
    this.doubt = new Doubt(0, pausedUntil);
  }

  /** Returns whether a value must pass {@link #refresh} before it is served. Does not wait. */
  public boolean isInDoubt() {
    long count = refusals.getAsLong();
    if (count == 0) {
      return false;
    }
    long now = context.ticker().nanos();
    if (count != doubt.refusals()) {
      doubt = new Doubt(count, now + context.settings().interval().multipliedBy(2).toNanos());
    }
    return doubt.until() - now > 0 && now - pausedUntil >= 0;
  }

  /**
   * Stores any later records of {@code keys} that a majority of the members holds. The keys share
   * one request to each member, unless their records need several responses.
   *
   * @param keys at most {@link LookupRequest#MOST_KEYS}
   * @return each key, or UNAVAILABLE if it has a later record that this node can't store, or the
   *     time was over before it was asked for
   */
  public List<Attempt<RecordKey>> refresh(VerifiedSecret secret, List<RecordKey> keys) {
    long begun = context.ticker().nanos();
    List<Attempt<RecordKey>> results = new ArrayList<>();
    while (results.size() < keys.size()) {
      List<RecordKey> rest = keys.subList(results.size(), keys.size());
      if (isInDoubt() && context.ticker().nanos() - begun >= parts.timeout().toNanos()) {
        rest.forEach(key -> results.add(Attempt.failed(unavailable("may have changed"))));
      } else {
        Map<Wallet, LookupResponse> held = isInDoubt() ? ask(secret, rest) : Map.of();
        int answered =
            held.values().stream().mapToInt(LookupResponse::whole).min().orElse(rest.size());
        for (RecordKey key : rest.subList(0, Math.max(1, answered))) {
          results.add(Attempt.of(() -> store(secret, key, held)));
        }
      }
    }
    return results;
  }

  private RecordKey store(VerifiedSecret secret, RecordKey key, Map<Wallet, LookupResponse> held) {
    for (Wallet member : held.keySet()) {
      JsonNode ofApp = held.get(member).data().json().path(key.app().toString());
      Optional<JsonNode> later =
          ofApp
              .valueStream()
              .filter(json -> key.key().equals(json.path("key").stringValue(null)))
              .findFirst()
              .filter(json -> isLater(secret, key, json));
      if (later.isPresent() && !stores(secret, key, later.get(), member)) {
        throw unavailable("has changed");
      }
    }
    return key;
  }

  private static KmsException unavailable(String change) {
    return new KmsException(
        Kind.UNAVAILABLE,
        "this value "
            + change
            + ", and this node's disk did not store the change: ask another node");
  }

  private Map<Wallet, LookupResponse> ask(VerifiedSecret secret, List<RecordKey> keys) {
    Optional<Members> members = context.catchUp().members();
    Set<Wallet> askable = members.map(Members::askable).orElse(Set.of());
    List<Peer> asked =
        parts.peers().get().peers().stream().filter(one -> askable.contains(one.wallet())).toList();
    if (asked.isEmpty()) {
      return Map.of();
    }
    int needed = members.orElseThrow().majority().size() - 1;
    LookupRequest request = new LookupRequest(context.catchUp().state(secret.hash()), keys);
    Map<Wallet, LookupResponse> held = new ConcurrentSkipListMap<>();
    AtomicInteger open = new AtomicInteger(asked.size());
    CompletableFuture<Boolean> enough = new CompletableFuture<>();
    for (Peer peer : asked) {
      context
          .tryAsk(peer, request.toJson(), secret, parts.timeout())
          .thenAccept(
              json -> held.put(peer.wallet(), LookupResponse.of(json, request, peer.wallet())))
          .whenComplete(
              (none, failure) -> {
                if (open.decrementAndGet() == 0 || held.size() >= needed) {
                  enough.complete(true);
                }
              });
    }
    if (parts.waiting().await(enough, parts.timeout()).isEmpty()) {
      pausedUntil = context.ticker().nanos() + PAUSE.toNanos();
    }
    return new TreeMap<>(held);
  }

  private boolean stores(VerifiedSecret secret, RecordKey key, JsonNode json, Wallet member) {
    ObjectNode data = JsonNodeFactory.instance.objectNode();
    data.putArray(key.app().toString()).add(json);
    try {
      parts.intake().take(secret, new RecordData(data), member);
      return !isLater(secret, key, json);
    } catch (KmsException refused) {
      return false;
    }
  }

  private boolean isLater(VerifiedSecret secret, RecordKey key, JsonNode json) {
    DataRecord theirs;
    try {
      theirs = parts.intake().read(secret, key.app(), json);
    } catch (KmsException invalid) {
      // A working disk would not have got this record either, and the app's request is not at
      // fault.
      return false;
    }
    DataStore store = parts.store();
    Optional<DataRecord> own = store.under(secret.hash()).record(key.app(), key.key());
    return own.isEmpty()
        || Merge.join(own.get(), theirs, store.clock().millis()).outcome().isMerged();
  }
}
