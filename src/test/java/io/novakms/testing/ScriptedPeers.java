package io.novakms.testing;

import io.novakms.crypto.SyncMac;
import io.novakms.message.RecordKey;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.ProtocolNumber;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Peers that say what a test says.
 *
 * @param statuses what each answers when it is asked for its status
 * @param answers what each answers to a request of {@code /sync}
 * @param longTransfer returns the time since the last long transfer
 * @param travelling returns the requests of the long transfers that are running
 * @param kinds what the responses of each have shown it to be
 * @param number the protocol number that all have stated
 */
public record ScriptedPeers(
    Function<Peer, CompletableFuture<PeerStatus>> statuses,
    Answers answers,
    Supplier<Optional<Duration>> longTransfer,
    Supplier<List<JsonNode>> travelling,
    Function<Peer, PeerKind> kinds,
    IntSupplier number)
    implements TestTransport {
  /** The proof of every request. */
  public static final String SIGNATURE = "0x" + "5a".repeat(65);

  /** What a peer answers. */
  @FunctionalInterface
  public interface Answers {
    CompletableFuture<JsonNode> answer(
        Peer peer, ObjectNode body, Optional<SyncMac> mac, Duration deadline);
  }

  /** Creates peers that have stated no protocol number. */
  public ScriptedPeers(
      Function<Peer, CompletableFuture<PeerStatus>> statuses,
      Answers answers,
      Supplier<Optional<Duration>> longTransfer,
      Supplier<List<JsonNode>> travelling,
      Function<Peer, PeerKind> kinds) {
    this(statuses, answers, longTransfer, travelling, kinds, () -> ProtocolNumber.NONE);
  }

  /** Creates peers of ours with which there has been no long transfer. */
  public ScriptedPeers(Function<Peer, CompletableFuture<PeerStatus>> statuses, Answers answers) {
    this(statuses, answers, Optional::empty, List::of, peer -> PeerKind.OURS);
  }

  /** Returns the same peers, of other kinds. */
  public ScriptedPeers ofKinds(Function<Peer, PeerKind> others) {
    return new ScriptedPeers(statuses, answers, longTransfer, travelling, others, number);
  }

  @Override
  public PeerKind kind(Peer peer) {
    return kinds.apply(peer);
  }

  @Override
  public int protocol(Peer peer) {
    return number.getAsInt();
  }

  /** Peers that tell their status, and answer nothing else. */
  public static ScriptedPeers telling(Function<Peer, CompletableFuture<PeerStatus>> statuses) {
    return new ScriptedPeers(statuses, (peer, body, mac, deadline) -> new CompletableFuture<>());
  }

  /** Peers that answer, and don't tell their status. */
  public static ScriptedPeers answering(Answers answers) {
    return new ScriptedPeers(peer -> new CompletableFuture<>(), answers);
  }

  @Override
  public CompletableFuture<PeerStatus> status(Peer peer) {
    return statuses.apply(peer);
  }

  @Override
  public CompletableFuture<JsonNode> syncProven(
      Peer peer, Function<String, ObjectNode> body, Duration deadline) {
    return sync(peer, body.apply(SIGNATURE), Optional.empty(), deadline);
  }

  @Override
  public CompletableFuture<JsonNode> sync(
      Peer peer, ObjectNode body, Optional<SyncMac> mac, Duration deadline) {
    return answers.answer(peer, body, mac, deadline);
  }

  /** Returns what a transport reports while a lookup of {@code key} is a long transfer. */
  public static List<JsonNode> transferOf(RecordKey key) {
    ObjectNode lookup = JsonNodeFactory.instance.objectNode();
    lookup.putArray("keys").addObject().put("app_id", key.app().toString()).put("key", key.key());
    return List.of(lookup);
  }

  @Override
  public List<JsonNode> longTransfers() {
    return travelling.get();
  }

  @Override
  public Optional<Duration> sinceLongTransfer() {
    return longTransfer.get();
  }
}
