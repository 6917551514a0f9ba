package io.novakms.sync.claim;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.config.KmsConfig;
import io.novakms.message.RecentWrites;
import io.novakms.message.RecordKey;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerTransport;
import io.novakms.peer.Probe;
import io.novakms.peer.ProtocolNumber;
import io.novakms.store.DataRecord;
import io.novakms.store.LedgerKeys;
import io.novakms.store.VectorClock;
import io.novakms.sync.Replica;
import io.novakms.sync.lookup.UndecidedException;
import io.novakms.testing.Members;
import io.novakms.testing.ScriptedPeers;
import io.novakms.testing.TestSettings;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import tools.jackson.databind.JsonNode;

/**
 * Nodes that have only a store, pushes and claims. Unlike a simulated cluster, it starts within
 * milliseconds, and does nothing that the test has not asked for: no ticks and no repair.
 */
public final class ClaimCluster {
  public static final Duration TIMEOUT = Duration.ofSeconds(1);
  public static final RecordKey KEY = new RecordKey(APP, "key");
  public static final RecordKey LEDGER =
      new RecordKey(LedgerKeys.NAMESPACE, LedgerKeys.of(APP, Members.wallet(1)));

  static final KmsConfig CONFIG =
      TestSettings.with(Map.of("KMS_WRITE_TIMEOUT_MS", Long.toString(TIMEOUT.toMillis())));

  public final EventLoop loop = new EventLoop();

  /** The registered nodes. A node notices a change at its next tick. */
  public final List<ClaimNode> members = new ArrayList<>();

  /** The protocol number that every node's transport reports for the others. */
  public int protocol = ProtocolNumber.NONE;

  /** The requests of the long transfers that every node's transport reports as running. */
  List<JsonNode> longTransfers = List.of();

  /** Creates a cluster whose nodes caught up a minute ago. */
  public ClaimCluster(int size) {
    for (int number = 1; number <= size; number++) {
      members.add(new ClaimNode(this, number));
    }
    members.forEach(ClaimNode::tick);
    loop.pass(Duration.ofMinutes(1));
  }

  public static void assertUndecided(ThrowingCallable call) {
    assertThatThrownBy(call).isInstanceOf(UndecidedException.class);
  }

  public ClaimNode get(int index) {
    return members.get(index);
  }

  public long nowMs() {
    return loop.time.millis();
  }

  /** Lets a millisecond pass, in which all messages without a delay are answered. */
  public void deliver() {
    loop.pass(Duration.ofMillis(1));
  }

  /** Makes the requests of these types fail at every node, and no others. */
  public void drop(String... types) {
    members.forEach(node -> node.dropped = Set.of(types));
  }

  /** Makes every request take {@code latency} to arrive. */
  public void delay(Duration latency) {
    members.forEach(node -> node.latency = latency);
  }

  /** Decides a value whose history lacks all earlier outcomes, as after many further writes. */
  void displaceHistory() {
    loop.pass(Duration.ofMillis(10));
    DataRecord record = record(KEY, "latest");
    for (ClaimNode node : members) {
      node.prepare(KEY, nowMs());
      node.propose(KEY, record, new RecentWrites(nowMs() - 1, Map.of()));
    }
  }

  /** Gives {@code record} to every store, as a plain write does, and lets a millisecond pass. */
  void storeEverywhere(DataRecord record) {
    members.forEach(node -> node.merge(record));
    deliver();
  }

  /** Returns a record of the present time, which no node has stored. */
  public DataRecord record(RecordKey key, String value) {
    return new DataRecord(key.key(), seal(key.app(), value), VectorClock.EMPTY, nowMs(), 0);
  }

  static byte[] seal(AppId app, String value) {
    return Replica.VALUES.seal(SECRET.keys().dataKey(app), value.getBytes(StandardCharsets.UTF_8));
  }

  static String open(AppId app, DataRecord record) {
    return new String(
        Replica.VALUES.open(SECRET.keys().dataKey(app), record.ciphertext()),
        StandardCharsets.UTF_8);
  }

  static List<RecordKey> keys(int count) {
    return IntStream.range(0, count).mapToObj(i -> new RecordKey(APP, "key-" + i)).toList();
  }

  Optional<ClaimNode> reachable(Wallet wallet) {
    return members.stream()
        .filter(node -> node.wallet.equals(wallet) && node.isReachable)
        .findAny();
  }

  Optional<Probe> probe(Wallet wallet) {
    return reachable(wallet).map(node -> node.status().probe(loop.time.instant()));
  }

  PeerTransport transport(Wallet from) {
    return new ScriptedPeers(
        peer -> call(peer, node -> node.status().status()),
        (peer, body, mac, deadline) -> call(peer, node -> node.receive(from, body)),
        () -> longTransfers.stream().findAny().map(running -> Duration.ZERO),
        () -> longTransfers,
        this::kind,
        () -> protocol);
  }

  private PeerKind kind(Peer peer) {
    return members.stream()
        .filter(node -> node.wallet.equals(peer.wallet()))
        .map(node -> node.kind)
        .findAny()
        .orElse(PeerKind.UNKNOWN);
  }

  private <T> CompletableFuture<T> call(Peer peer, Function<ClaimNode, T> request) {
    reachable(peer.wallet()).ifPresent(node -> node.onSendTo.run());
    return reachable(peer.wallet())
        .map(
            node ->
                CompletableFuture.supplyAsync(
                    () -> request.apply(node), task -> loop.after(node.latency, task)))
        .orElseGet(
            () ->
                CompletableFuture.failedFuture(
                    new PeerException(PeerException.Fault.UNREACHABLE, "the node is down")));
  }
}
