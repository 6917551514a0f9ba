package io.novakms.sync.snapshot;

import io.novakms.config.KmsConfig;
import io.novakms.message.RecordData;
import io.novakms.message.SnapshotPageRequest;
import io.novakms.message.SnapshotPageResponse;
import io.novakms.message.TransferJson;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.MemoryState;
import io.novakms.quorum.Roster;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.BatchLimit;
import io.novakms.store.ChangeBatch;
import io.novakms.store.ChangeFeed;
import io.novakms.sync.Payload;
import io.novakms.sync.SyncHandler;
import io.novakms.sync.SyncRequest;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import tools.jackson.databind.node.ObjectNode;

/**
 * Gives all records page by page, however large the store. A record that changes between two pages
 * comes again on a later one, and none is missed.
 *
 * <p>Where the request reports the sender's incarnation, that is recorded first, and the page says
 * which memory it is from. The memory that the last page names gave everything: a page that is
 * asked for with the cursor of another epoch begins anew.
 *
 * @param feed the changes of the store
 * @param settings how large a page may be
 * @param isComplete whether this node has all data itself under that secret
 * @param catchUp whether it has caught up
 */
public record SnapshotPageHandler(
    ChangeFeed feed, KmsConfig.Sync settings, Predicate<SecretHash> isComplete, CatchUp catchUp)
    implements SyncHandler {

  @Override
  public ObjectNode answer(SyncRequest request) {
    requireComplete(isComplete, request.secret());
    requireKnown(request.caller());
    SnapshotPageRequest asked = SnapshotPageRequest.of(request.inner(), request.caller());
    asked.view().ifPresent(catchUp::learn);
    MemoryState memory = catchUp.durableState(request.secret().hash());
    long from = SnapshotCursor.position(asked.cursor(), feed);
    int most = settings.batchSize();
    BatchLimit limit =
        TransferJson.limited(
            Payload.batch(Math.min(asked.limit().orElse(most), most), settings.maxPayloadBytes()),
            request.inner());
    boolean isEmpty = TransferJson.isWithoutRecords(request.inner());
    ChangeBatch page = isEmpty ? new ChangeBatch(List.of(), from, true) : read(from, limit);
    UUID epoch = feed.epoch();
    Optional<String> next =
        Optional.of(new SnapshotCursor(epoch, page.position()).toString()).filter(_ -> page.more());
    RecordData data = RecordData.of(page.changes());
    // Of a memory that ended meanwhile it is not known what the page is from.
    boolean isKnown =
        asked.view().isPresent() && memory.view().incarnation() == catchUp.incarnation();
    Optional<MemoryState> source = isKnown ? Optional.of(memory) : Optional.empty();
    ObjectNode response =
        new SnapshotPageResponse(data, next, Optional.of(epoch.toString()), source).toJson();
    return isEmpty ? TransferJson.markWithoutRecords(response) : response;
  }

  /** A lock that this node confirms later must name every member that has its snapshot. */
  private void requireKnown(Wallet caller) {
    Optional<Roster> newest = catchUp.memberships().log().newest();
    if (newest.filter(roster -> !roster.members().contains(caller)).isPresent()) {
      throw new KmsException(
          Kind.UNAVAILABLE, "this node does not count the sender as a member yet: try again");
    }
  }

  private ChangeBatch read(long from, BatchLimit limit) {
    try {
      ChangeBatch page = new ChangeBatch(List.of(), from, true);
      // The peer would take an empty page that is not the last one for a lack of progress.
      while (page.changes().isEmpty() && page.more()) {
        page = feed.after(page.position(), limit);
      }
      return page;
    } catch (IllegalArgumentException e) {
      throw SnapshotCursor.notOurs();
    }
  }

  /**
   * Checks that this node has a complete store.
   *
   * @throws KmsException UNAVAILABLE where it still waits for a snapshot itself
   */
  public static void requireComplete(Predicate<SecretHash> isComplete, VerifiedSecret secret) {
    if (!isComplete.test(secret.hash())) {
      throw new KmsException(
          Kind.UNAVAILABLE,
          "this node has no snapshot to give: " + Reason.AWAITING_SNAPSHOT.code());
    }
  }
}
