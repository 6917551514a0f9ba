package io.novakms.sync.snapshot;

import io.novakms.message.LockPage;
import io.novakms.message.LockPage.Copy;
import io.novakms.message.RecordData;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.store.BatchLimit;
import io.novakms.store.Change;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.KeyRecordName;
import io.novakms.store.LedgerKeys;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.sync.SyncHandler;
import io.novakms.sync.SyncRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/**
 * Gives a starting member this node's locks. It does so while the gate is closed too, so that two
 * members never wait for each other. Safe for use by many threads.
 *
 * @param hasUnreadJournal whether this node keeps a journal that is not open
 * @param closedFor returns why the gate is closed; empty if it is open
 */
public record LockPageHandler(
    DataStore store,
    SnapshotPull snapshot,
    LockPull locks,
    BatchLimit limit,
    BooleanSupplier hasUnreadJournal,
    Supplier<Optional<Reason>> closedFor)
    implements SyncHandler {
  private static final String PREFIX = KeyRecordName.LOCKS_KIND + "/";

  /** A page must cross a slow link within one attempt of {@link LockPull}. */
  private static final long MAX_PAGE_BYTES = 256 << 10;

  @Override
  public ObjectNode answer(SyncRequest request) {
    Optional<String> after = LockPage.after(request.inner());
    SecretHash secret = request.secret().hash();
    locks.askedBy(request.caller());
    boolean isUnread = hasUnreadJournal.getAsBoolean();
    if (isUnread || !snapshot.isUnder(secret)) {
      Copy copy = isUnread && isAboutToRead() ? Copy.LOADING : Copy.BEHIND;
      return new LockPage(copy, RecordData.of(List.of()), Optional.empty()).toJson();
    }
    return page(locks.isWhole(secret) ? Copy.WHOLE : Copy.BEHIND, secret, after).toJson();
  }

  /** After a long absence, a node opens its journal only once another member serves. */
  private boolean isAboutToRead() {
    Optional<Reason> step = closedFor.get().filter(Reason::isStartStep);
    return step.isPresent() && (step.get() != Reason.AWAITING_SNAPSHOT || !snapshot.isReturning());
  }

  private LockPage page(Copy copy, SecretHash secret, Optional<String> after) {
    RecordsUnderSecret stored = store.under(secret);
    List<Change> page = new ArrayList<>();
    long room = Math.min(limit.weight(), MAX_PAGE_BYTES);
    for (String key : stored.keys(LedgerKeys.NAMESPACE, PREFIX, after, Integer.MAX_VALUE)) {
      Optional<DataRecord> record = stored.record(LedgerKeys.NAMESPACE, key);
      room -= record.map(limit.weigher()::applyAsLong).orElse(0L);
      if (!page.isEmpty() && (page.size() == limit.records() || room < 0)) {
        return new LockPage(copy, RecordData.of(page), Optional.of(page.getLast().record().key()));
      }
      record.ifPresent(held -> page.add(new Change(LedgerKeys.NAMESPACE, held)));
    }
    return new LockPage(copy, RecordData.of(page), Optional.empty());
  }
}
