package io.novakms.sync.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.diagnostics.LogContext;
import io.novakms.message.NotAcknowledgedException;
import io.novakms.message.RecordData;
import io.novakms.message.SnapshotPageRequest;
import io.novakms.message.SnapshotPageResponse;
import io.novakms.message.SnapshotRequest;
import io.novakms.message.SnapshotResponse;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerStatus;
import io.novakms.quorum.MemoryState;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.MergeStats;
import io.novakms.sync.PushFailure;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.SyncContext;
import io.novakms.sync.SyncExtensions;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * Downloads the snapshot of one peer, request by request: in pages where the peer gives them, else
 * as a whole. Received records are in the store already; a download's cursor marks where it ended,
 * and another one continues from it at any time. Not thread-safe.
 */
public final class SnapshotDownload {
  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");

  /** Many times as long as the cursors that this node gives. */
  private static final int MAX_CURSOR_CHARS = 1024;

  private final SyncContext context;
  private final RecordIntake intake;
  private final Peer peer;
  private final boolean inPages;
  private final MergeStats total = new MergeStats();
  private final long incarnation;
  private final boolean isWhole;
  private final Set<AppId> refused = new HashSet<>();
  private Optional<String> cursor;
  private int records;
  private MemoryState memory;

  /** How a download ends. */
  enum Outcome {
    /** All of it came. */
    COMPLETE,
    /** The time was over between two requests. */
    OUT_OF_TIME,
    /** A request was not answered in the time that was left for it. */
    LATE,
    /** The peer did not give it. */
    FAILED,
    /** It is longer than this node, or its TEE, can take. */
    TOO_LARGE,
    /** The peer did not give it, and the cursor is of no use. */
    FAILED_FOR_GOOD
  }

  /**
   * An end.
   *
   * @param outcome which
   * @param detail the same in words for an operator
   * @param lastWait how long the last request could take
   */
  record End(Outcome outcome, String detail, Duration lastWait) {}

  /**
   * A download that has not begun.
   *
   * @param intake where records go
   * @param status what {@code peer} reported of itself
   * @param cursor where an earlier download ended
   */
  SnapshotDownload(
      SyncContext context,
      RecordIntake intake,
      Peer peer,
      PeerStatus status,
      Optional<String> cursor) {
    this(context, intake, peer, status, cursor, context.settings().batchSize());
  }

  /**
   * As above, where little is expected.
   *
   * @param records how many the first page has, at most; each further one four times as many
   */
  public SnapshotDownload(
      SyncContext context,
      RecordIntake intake,
      Peer peer,
      PeerStatus status,
      Optional<String> cursor,
      int records) {
    this.context = context;
    this.intake = intake;
    this.peer = peer;
    this.inPages = status.protocol().contains(SyncExtensions.SNAPSHOT_PAGE);
    this.cursor = cursor;
    this.incarnation = context.catchUp().incarnation();
    this.isWhole = cursor.isEmpty();
    this.records = Math.min(records, context.settings().batchSize());
    this.memory = MemoryState.unknown(peer.wallet());
  }

  /** Runs until {@code end}, in nanoseconds of the ticker, at most. */
  End run(VerifiedSecret secret, long end) throws InterruptedException {
    Duration time = context.requestTime();
    boolean last = false;
    while (!last) {
      Duration left = Duration.ofNanos(end - context.ticker().nanos());
      if (left.isNegative() || left.isZero()) {
        return new End(Outcome.OUT_OF_TIME, "it did not arrive completely in time", time);
      }
      time = left.compareTo(context.requestTime()) < 0 ? left : context.requestTime();
      try {
        last = take(secret, ask(secret, time));
      } catch (TimeoutException e) {
        return late(time);
      } catch (ExecutionException e) {
        return failed(PushFailure.logged("a snapshot", e.getCause()), time);
      } catch (NotAcknowledgedException e) {
        return new End(Outcome.FAILED_FOR_GOOD, e.getMessage(), time);
      }
      if (total.withoutRoom() > 0) {
        return new End(
            Outcome.TOO_LARGE, "this node has no space for it: raise KMS_MAX_STORE_BYTES", time);
      }
      if (total.ofUnknownApps() > 0) {
        return new End(
            Outcome.FAILED, "the apps of its records could not be looked up in the registry", time);
      }
    }
    return new End(Outcome.COMPLETE, "the snapshot is complete", time);
  }

  /** What became of all records so far. */
  public MergeStats total() {
    return total;
  }

  /** The apps of which this node refused a record. */
  public Set<AppId> refused() {
    return refused;
  }

  /** Where it ended. */
  public Optional<String> cursor() {
    return cursor;
  }

  private static End failed(PushFailure failure, Duration time) {
    return switch (failure.kind()) {
      case TIMED_OUT -> late(time);
      case TOO_LARGE -> new End(Outcome.TOO_LARGE, failure.detail(), time);
      case NOT_TAKEN -> new End(Outcome.FAILED_FOR_GOOD, failure.detail(), time);
      default -> new End(Outcome.FAILED, failure.detail(), time);
    };
  }

  private static End late(Duration time) {
    return new End(Outcome.LATE, "no answer in time", time);
  }

  private JsonNode ask(VerifiedSecret secret, Duration time)
      throws InterruptedException, ExecutionException, TimeoutException {
    CompletableFuture<JsonNode> answer =
        context.transport().sync(peer, request(), Optional.of(secret.syncMac()), time);
    try {
      return context.scheduler().await(answer, time);
    } finally {
      answer.cancel(true);
    }
  }

  /** What to ask next. */
  public ObjectNode request() {
    Optional<Wallet> self = Optional.of(context.self().get());
    return inPages
        ? new SnapshotPageRequest(
                self, cursor, Optional.of(records), Optional.of(context.catchUp().own()))
            .toJson()
        : new SnapshotRequest(self).toJson();
  }

  /**
   * Merges an answer.
   *
   * @return whether it was the last; false, and the same is to be asked for again, where records
   *     were refused for a reason that ends
   * @throws NotAcknowledgedException where it is none, or none of its records is of use
   */
  public boolean take(VerifiedSecret secret, JsonNode answer) {
    Optional<String> next = Optional.empty();
    RecordData data;
    if (inPages) {
      SnapshotPageResponse page = SnapshotPageResponse.of(answer, peer.wallet());
      memory = page.memory().orElseThrow();
      context.catchUp().learn(memory.view());
      data = page.data();
      next = page.nextCursor();
    } else {
      data = SnapshotResponse.of(answer).data();
    }
    MergeStats merged = merge(secret, data);
    total.add(merged);
    if (merged.rejected() > 0) {
      LOG.log(Level.WARNING, "snapshot of peer {0}: {1}", peer.wallet(), merged);
    }
    if (merged.withoutRoom() > 0 || merged.ofUnknownApps() > 0) {
      return false;
    }
    if (merged.total() > 0 && merged.rejected() == merged.total()) {
      throw new NotAcknowledgedException("all records of its snapshot had to be rejected");
    }
    if (next.isEmpty()) {
      // The last page is of the memory that gave all of them. Of a download that went on after a
      // break it is not known here whether all of the first part was taken.
      if (isWhole && total.rejectedByLimits() == 0) {
        context.catchUp().merged(incarnation, memory);
      }
      return true;
    }
    if (merged.total() == 0 || cursor.equals(next) || next.get().length() > MAX_CURSOR_CHARS) {
      throw new NotAcknowledgedException("the pages of its snapshot make no progress");
    }
    cursor = next;
    records = (int) Math.min(4L * records, context.settings().batchSize());
    return false;
  }

  /** Where it fails, the fault is this node's: its disk, or another secret by now. */
  private MergeStats merge(VerifiedSecret secret, RecordData data) {
    try {
      MergeStats merged = intake.take(secret, data, peer.wallet());
      if (merged.rejected() > 0) {
        // Those that were taken are ignored now.
        refused.addAll(intake.takeByApp(secret, data, peer.wallet()));
      }
      return merged;
    } catch (KmsException e) {
      throw new NotAcknowledgedException("its records could not be stored: " + e.getMessage());
    }
  }
}
