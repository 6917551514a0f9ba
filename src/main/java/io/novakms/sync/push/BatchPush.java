package io.novakms.sync.push;

import io.novakms.crypto.SyncMac;
import io.novakms.message.DeltaRequest;
import io.novakms.message.DeltaResponse;
import io.novakms.message.RecordData;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.peer.Failures;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerKind;
import io.novakms.quorum.IncarnationView;
import io.novakms.store.BatchLimit;
import io.novakms.store.Change;
import io.novakms.store.ChangeBatch;
import io.novakms.store.ChangeFeed;
import io.novakms.store.DataRecord;
import io.novakms.store.RecordScope;
import io.novakms.sync.Payload;
import io.novakms.sync.SyncContext;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/** One batch of changes on its way to one peer. */
final class BatchPush implements PushWindow.Push {
  private final Order order;
  private final Tools tools;
  private final Signer signer;
  private final long begun;
  private final CompletableFuture<DeltaResponse> result = new CompletableFuture<>();
  private volatile List<Change> changes = List.of();
  private volatile Optional<FeedRange.Read> read = Optional.empty();
  private boolean passedLarge;

  /**
   * What to push.
   *
   * @param peer to whom
   * @param range which changes
   * @param everything whether to send what came from the peer itself, too
   * @param limit how much at once
   * @param kind the peer's. One that does not count gets an empty push, whose response shows its
   *     kind. A native one gets no ledgers, and also what came from other peers, since it can't be
   *     compared with. It gets no expired values, because it may have forgotten such a key and
   *     written it anew with an empty clock
   */
  record Order(Peer peer, FeedRange range, boolean everything, BatchLimit limit, PeerKind kind) {
    boolean isOurs() {
      return kind == PeerKind.OURS;
    }
  }

  /**
   * What every push needs.
   *
   * @param feed what changed
   * @param compares whether a peer compares digests with the others
   * @param clock says what has expired, and stamps what happened
   * @param random spreads the ends of back-offs; gives numbers from 0 to 1
   * @param skippableTo the position up to which a comparison may take the place of pushes; empty if
   *     this node does not compare
   */
  record Tools(
      SyncContext context,
      ChangeFeed feed,
      Predicate<Wallet> compares,
      Clock clock,
      DoubleSupplier random,
      Supplier<OptionalLong> skippableTo) {}

  /**
   * What signs a batch.
   *
   * @param mac of the master secret
   * @param epoch of the feed while it has what is stored under that secret
   */
  record Signer(SyncMac mac, UUID epoch) {}

  /** A push that is not on its way yet, begun at {@code begun} by the ticker. */
  BatchPush(Order order, Tools tools, Signer signer, long begun) {
    this.order = order;
    this.tools = tools;
    this.signer = signer;
    this.begun = begun;
  }

  /**
   * Sends it; returns at once. One thread reads, signs and sends, and the one that gets the answer
   * calls {@code ended}: each thread that has to wake up first costs a write time.
   *
   * @param ended is notified how it ended, unless that was by {@link #cancel}
   */
  void start(BiConsumer<DeltaResponse, Throwable> ended) {
    result.whenComplete(
        (ack, failure) -> {
          if (!result.isCancelled()) {
            ended.accept(ack, failure);
          }
        });
    try {
      CompletableFuture.supplyAsync(this::readFeed, tools.context().scheduler())
          .thenCompose(this::send)
          .whenComplete((ack, failure) -> Failures.pass(result, ack, failure));
    } catch (RejectedExecutionException e) {
      // Not on this thread: the next push begins where this one ends, and may have none, either.
      tools.context().scheduler().after(Duration.ZERO, () -> result.completeExceptionally(e));
    }
  }

  void cancel() {
    result.cancel(true);
  }

  @Override
  public FeedRange range() {
    return order.range();
  }

  @Override
  public Optional<FeedRange.Read> read() {
    return read;
  }

  /** Returns whether it is known to take long on a slow link. */
  boolean isBulk() {
    return read.filter(FeedRange.Read::isBulk).isPresent();
  }

  /** What it delivers, once it was read. */
  List<Change> changes() {
    return changes;
  }

  /** How many records it has, once it was read. */
  int records() {
    return changes.size();
  }

  /** When it began, by the ticker. */
  long begun() {
    return begun;
  }

  private List<Change> readFeed() {
    if (!order.kind().counts()) {
      read = Optional.of(new FeedRange.Read(range().from(), false, false));
      return changes;
    }
    // Every change up to here can be read, or is collected, so no change is missed by going on
    // from here where the feed has no more.
    long head = Math.min(tools.feed().head(), range().to());
    ChangeBatch batch =
        tools
            .feed()
            .between(
                range().from(), range().to(), this::isLeftOut, scope(), this::takes, order.limit());
    if (!tools.feed().epoch().equals(signer.epoch())) {
      throw new KmsException(
          Kind.UNAVAILABLE,
          "the master secret has changed: the next tick pushes under the new one");
    }
    long end = batch.more() ? batch.position() : Math.max(batch.position(), head);
    changes = order.isOurs() ? batch.changes() : unexpired(batch.changes());
    long bytes = changes.stream().map(Change::record).mapToLong(Payload::maxBytes).sum();
    read = Optional.of(new FeedRange.Read(end, passedLarge, Payload.isBulk(bytes)));
    return changes;
  }

  private RecordScope scope() {
    return order.isOurs() ? RecordScope.ALL : RecordScope.APPS;
  }

  private boolean takes(DataRecord record) {
    boolean isTaken = range().sizes().includes(record);
    passedLarge |= !isTaken && range().sizes() == FeedRange.Sizes.SMALL;
    return isTaken;
  }

  /**
   * Whether what came from {@code origin} is not sent: it came from the receiver itself, or from a
   * peer that sends it to the receiver itself, where comparing with the receiver repairs the rest.
   */
  private boolean isLeftOut(Wallet origin) {
    return !order.everything()
        && (origin.equals(wallet()) || order.isOurs() && tools.compares().test(origin));
  }

  private DeltaResponse known(DeltaResponse ack) {
    ack.view().ifPresent(tools.context().catchUp()::learn);
    return ack;
  }

  private Wallet wallet() {
    return order.peer().wallet();
  }

  private List<Change> unexpired(List<Change> changes) {
    long now = tools.clock().millis();
    return changes.stream().filter(change -> !change.record().isExpired(now)).toList();
  }

  private CompletableFuture<DeltaResponse> send(List<Change> batch) {
    if (batch.isEmpty() && order.kind().counts() || result.isDone()) {
      return CompletableFuture.completedFuture(DeltaResponse.ofNothing());
    }
    SyncContext context = tools.context();
    Optional<Wallet> self = Optional.of(context.self().get());
    Optional<IncarnationView> view =
        order.isOurs() ? context.catchUp().reported() : Optional.empty();
    ObjectNode delta = new DeltaRequest(self, RecordData.of(batch), order.isOurs(), view).toJson();
    Optional<SyncMac> mac = Optional.of(signer.mac());
    var call = context.transport().syncFromWorker(order.peer(), delta, mac, context.requestTime());
    result.whenComplete((ack, failure) -> call.cancel(true));
    return call.thenApply(answer -> known(DeltaResponse.of(answer, batch.size(), wallet())));
  }
}
