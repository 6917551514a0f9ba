package io.novakms.sync.snapshot;

import io.novakms.diagnostics.LogContext;
import io.novakms.message.NotAcknowledgedException;
import io.novakms.message.Responder;
import io.novakms.message.TransferJson;
import io.novakms.model.KmsException;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerStatus;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.MergeStats;
import io.novakms.sync.Payload;
import io.novakms.sync.PushFailure;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.SyncContext;
import io.novakms.sync.TransferSize;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Brings all records of one peer to this node, over any number of calls of {@link #run}: by a
 * {@link ComparedSnapshot} if it can, and otherwise by a {@link SnapshotDownload}. A request stays
 * in flight between two calls, and the transfer resumes after a failure. Not thread-safe.
 */
final class SnapshotTransfer {
  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");

  private static final End RUNNING =
      new End(Outcome.RUNNING, "it did not arrive completely in time");
  private static final PushFailure LATE =
      new PushFailure(PushFailure.Kind.TIMED_OUT, "no answer in time");

  private final SyncContext context;
  private final RecordIntake intake;
  private final VerifiedSecret secret;
  private final Source source;
  private final SourceTurn turn;
  private final SnapshotDownload download;
  private final TransferSize size;

  private Optional<ComparedSnapshot> comparison = Optional.empty();
  private boolean mustChoose = true;

  /** The request in flight; null if there is none. */
  private CompletableFuture<JsonNode> call;

  private long askedAt;
  private End lastEnd = RUNNING;
  private boolean isDelivering;
  private boolean isRetry;
  private boolean isFromDebtor;
  private long records;

  /**
   * The peer, and how it is used.
   *
   * @param mayCompare whether the records that this node holds need not come again
   * @param longestTurn how long it may deliver before other peers are asked
   */
  record Source(Peer peer, PeerStatus status, boolean mayCompare, Duration longestTurn) {}

  /** How a call of {@link #run} ends. */
  enum Outcome {
    COMPLETE,
    /** The caller's time is over, and the transfer continues. */
    RUNNING,
    FAILED,
    /** The data is more than this node, or its TEE, can take. */
    TOO_LARGE
  }

  /** An outcome, and the same in words for an operator. */
  record End(Outcome outcome, String detail) {}

  /** Creates a transfer whose pages begin at {@code cursor}. */
  SnapshotTransfer(
      SyncContext context,
      RecordIntake intake,
      VerifiedSecret secret,
      Source source,
      Optional<String> cursor) {
    this.context = context;
    this.intake = intake;
    this.secret = secret;
    this.source = source;
    this.size = new TransferSize(context.settings().maxPayloadBytes());
    this.turn = new SourceTurn(context.ticker(), source.longestTurn());
    this.download = new SnapshotDownload(context, intake, source.peer(), cursor);
  }

  /**
   * Continues until {@code end}, in nanoseconds of the ticker, at most.
   *
   * @param peer the source, with its present record in the registry
   * @param onProgress receives {@link #progress} before each wait
   */
  End run(Peer peer, long end, Consumer<String> onProgress) throws InterruptedException {
    if (!turn.begin()) {
      return lastEnd;
    }
    Optional<End> ended = Optional.empty();
    while (ended.isEmpty()) {
      progress().ifPresent(onProgress);
      Duration left = Duration.ofNanos(end - context.ticker().nanos());
      ended = left.compareTo(Duration.ZERO) > 0 ? step(peer, left) : Optional.of(RUNNING);
    }
    return ended.get();
  }

  boolean isComplete() {
    return lastEnd.outcome() == Outcome.COMPLETE;
  }

  /** Returns whether the peer has its turn. */
  boolean isRunning() {
    return turn.isRunning();
  }

  /** Returns whether this transfer was planned for the kind that {@code peer} now has. */
  boolean fits(Peer peer) {
    return download.isInPages() == (context.transport().kind(peer) != PeerKind.NATIVE);
  }

  /** Returns how many records have come. */
  long records() {
    return records;
  }

  boolean isComparison() {
    return comparison.isPresent();
  }

  /** Returns whether the peer stated a debt in its last response. */
  boolean isFromDebtor() {
    return isFromDebtor;
  }

  SnapshotDownload download() {
    return download;
  }

  /** Notes that another peer has sent records, which further pages would repeat. */
  void overtaken() {
    mustChoose = true;
  }

  /** Aborts the request in flight. */
  void cancel() {
    if (call != null) {
      call.cancel(true);
      call = null;
    }
  }

  /** Describes the transfer; empty unless the peer delivers, or serves and has never failed. */
  Optional<String> progress() {
    if (!isDelivering && !(lastEnd == RUNNING && source.status().servesPeers())) {
      return Optional.empty();
    }
    long keys = source.status().details().keys().orElse(0);
    double share =
        comparison.map(ComparedSnapshot::share).orElse(keys == 0 ? 0 : (double) records / keys);
    return Optional.of(
        String.format(
            Locale.ROOT,
            "copying %s from member %s: %d received, about %d%% done",
            isComparison() ? "the missing records" : "the records",
            source.peer().wallet(),
            records,
            Math.min(99, (int) (100 * share))));
  }

  private Optional<End> step(Peer peer, Duration left) throws InterruptedException {
    if (call == null) {
      ObjectNode request = request();
      askedAt = context.ticker().nanos();
      call = context.ask(peer, request, secret);
    }
    try {
      JsonNode response = context.scheduler().await(call, left);
      call = null;
      return take(response);
    } catch (TimeoutException e) {
      return context.hangs(askedAt) ? failed(LATE) : Optional.of(RUNNING);
    } catch (ExecutionException e) {
      return failed(PushFailure.logged("a snapshot", e.getCause()));
    }
  }

  private ObjectNode request() {
    if (mustChoose) {
      mustChoose = false;
      comparison =
          canCompare()
              ? Optional.of(new ComparedSnapshot(context, intake, secret, source.peer().wallet()))
              : Optional.empty();
    }
    long bytes = size.limit(1).weight();
    return comparison
        .map(running -> TransferJson.limit(running.request(bytes), bytes))
        .orElseGet(() -> download.request(bytes));
  }

  private boolean canCompare() {
    return source.mayCompare()
        && download.isInPages()
        && intake.storedBytes() > 0
        && intake.hasDigest(secret);
  }

  private Optional<End> take(JsonNode response) {
    long before = records;
    isFromDebtor = Responder.of(response).loss() != 0;
    Optional<End> ended = isComparison() ? compare(response) : takePage(response);
    if (ended.isPresent()) {
      return ended;
    }
    isDelivering = true;
    isRetry = false;
    if (records > before) {
      size.delivered(Duration.ofNanos(context.ticker().nanos() - askedAt));
    }
    turn.delivered(Payload.jsonBytes(response), records - before);
    return turn.whyOver().flatMap(why -> end(Outcome.FAILED, why, false));
  }

  private Optional<End> compare(JsonNode response) {
    ComparedSnapshot running = comparison.orElseThrow();
    try {
      records += running.take(response);
    } catch (NotAcknowledgedException e) {
      LOG.log(
          Level.INFO,
          "taking the whole snapshot of peer {0}: {1}",
          source.peer().wallet(),
          e.getMessage());
      comparison = Optional.empty();
    } catch (KmsException e) {
      return end(Outcome.FAILED, "its records could not be stored: " + e.getMessage(), true);
    }
    return running.isComplete() ? complete() : Optional.empty();
  }

  private Optional<End> takePage(JsonNode response) {
    boolean isLast;
    try {
      isLast = download.take(secret, response);
    } catch (NotAcknowledgedException e) {
      download.rewind();
      return end(Outcome.FAILED, e.getMessage(), true);
    }
    MergeStats page = download.lastPage();
    if (page.withoutRoom() > 0) {
      return end(
          Outcome.TOO_LARGE, "this node has no space for it: raise KMS_MAX_STORE_BYTES", true);
    }
    if (page.ofUnknownApps() > 0) {
      return end(
          Outcome.FAILED, "the apps of its records could not be looked up in the registry", true);
    }
    records += page.total();
    mustChoose = download.hasBegunAgain();
    return isLast ? complete() : Optional.empty();
  }

  private Optional<End> failed(PushFailure failure) {
    cancel();
    if (failure.kind() == PushFailure.Kind.TIMED_OUT) {
      return timedOut();
    }
    if (failure.kind() != PushFailure.Kind.UNREACHABLE) {
      // A peer that gives pages but keeps refusing to compare uses up the beginnings.
      comparison.ifPresent(ComparedSnapshot::beginAgain);
    }
    if (failure.kind() == PushFailure.Kind.NOT_TAKEN) {
      download.rewind();
    }
    boolean isTooLarge = failure.kind() == PushFailure.Kind.TOO_LARGE;
    return end(isTooLarge ? Outcome.TOO_LARGE : Outcome.FAILED, failure.detail(), isTooLarge);
  }

  /** A source that was delivering keeps its turn for one smaller request. */
  private Optional<End> timedOut() {
    size.timedOut();
    download.shrink();

    if (isDelivering && !isRetry) {
      isRetry = true;
      return Optional.empty();
    }
    return end(Outcome.FAILED, LATE.detail(), true);
  }

  private Optional<End> complete() {
    return end(Outcome.COMPLETE, "the snapshot is complete", false);
  }

  private Optional<End> end(Outcome outcome, String detail, boolean wasCostly) {
    turn.end(wasCostly);
    isDelivering = false;
    lastEnd = new End(outcome, detail);
    return Optional.of(lastEnd);
  }
}
