package io.novakms.sync.snapshot;

import io.novakms.diagnostics.LogContext;
import io.novakms.message.NotAcknowledgedException;
import io.novakms.message.RecordData;
import io.novakms.message.SnapshotPageRequest;
import io.novakms.message.SnapshotPageResponse;
import io.novakms.message.SnapshotRequest;
import io.novakms.message.TransferJson;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerKind;
import io.novakms.quorum.MemoryState;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.MergeStats;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.SyncContext;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Downloads the snapshot of one peer, request by request: in pages, or as a whole if the peer is
 * native. Received records are in the store already; a download's cursor marks where it ended, and
 * another one continues from it at any time. Not thread-safe.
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
  private MergeStats lastPage = new MergeStats();
  private Optional<String> epoch = Optional.empty();
  private boolean hasBegunAgain;

  /**
   * A download that has not begun.
   *
   * @param intake where records go
   * @param cursor where an earlier download ended
   */
  public SnapshotDownload(
      SyncContext context, RecordIntake intake, Peer peer, Optional<String> cursor) {
    this.context = context;
    this.intake = intake;
    this.peer = peer;
    this.inPages = context.transport().kind(peer) != PeerKind.NATIVE;
    this.cursor = cursor;
    this.incarnation = context.catchUp().own().incarnation();
    this.isWhole = cursor.isEmpty();

    this.records = context.settings().batchSize();
    this.memory = MemoryState.unknown(peer.wallet());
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
  Optional<String> cursor() {
    return cursor;
  }

  /** Returns what became of the records of the last response. */
  MergeStats lastPage() {
    return lastPage;
  }

  /** Returns whether the last page was the first one of a source that has restarted. */
  boolean hasBegunAgain() {
    return hasBegunAgain;
  }

  /** Discards the cursor. */
  void rewind() {
    cursor = Optional.empty();
  }

  /** Asks for fewer records after a time-out, because small ones don't reach the limit in bytes. */
  void shrink() {
    records = (int) Math.max(1, Math.min(records, lastPage.total()) / 4);
  }

  boolean isInPages() {
    return inPages;
  }

  /** Returns the next request, for a page of about {@code bytes} at most. */
  ObjectNode request(long bytes) {
    return inPages ? TransferJson.limit(request(), bytes) : request();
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
      hasBegunAgain = epoch.isPresent() && !epoch.equals(page.epoch());
      epoch = page.epoch();
      data = page.data();
      next = page.nextCursor();
    } else {
      data = RecordData.ofSnapshot(answer);
    }
    MergeStats merged = merge(secret, data);
    total.add(merged);
    lastPage = merged;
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
    records = (int) Math.min(records + 1L + records / 8, context.settings().batchSize());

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
