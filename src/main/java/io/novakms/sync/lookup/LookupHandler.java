package io.novakms.sync.lookup;

import io.novakms.message.LookupRequest;
import io.novakms.message.LookupResponse;
import io.novakms.message.RecordData;
import io.novakms.message.RecordKey;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.MemoryState;
import io.novakms.store.BatchLimit;
import io.novakms.store.Change;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.sync.SyncHandler;
import io.novakms.sync.SyncRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * Says what this node holds under some keys, and whether it has caught up: answers a {@link
 * LookupRequest}. A tombstone and an expired value are reported like any record.
 *
 * @param store what is looked into
 * @param catchUp whether this node has caught up
 * @param limit how large an answer may be
 */
public record LookupHandler(DataStore store, CatchUp catchUp, BatchLimit limit)
    implements SyncHandler {

  @Override
  public ObjectNode answer(SyncRequest request) {
    LookupRequest asked = LookupRequest.of(request.inner(), request.caller());
    // The sender's incarnation first, then whether this node has caught up, then what it holds.
    catchUp.learn(asked.memory().view());
    MemoryState memory = catchUp.durable(catchUp.voting(request.secret().hash()));
    RecordsUnderSecret stored = store.under(request.secret().hash());
    List<Change> found = new ArrayList<>();
    long weight = 0;
    int whole = 0;
    for (RecordKey recordKey : asked.keys()) {
      Optional<DataRecord> record = stored.record(recordKey.app(), recordKey.key());
      weight += record.map(limit.weigher()::applyAsLong).orElse(0L);
      boolean fits = found.size() < limit.records() && weight <= limit.weight();
      if (record.isPresent() && !fits && whole > 0) {
        break;
      }
      record.ifPresent(held -> found.add(new Change(recordKey.app(), held)));
      whole++;
    }
    return new LookupResponse(stillThat(memory), whole, RecordData.of(found)).toJson();
  }

  /** A memory that ended meanwhile does not count as caught up. */
  private MemoryState stillThat(MemoryState before) {
    boolean isThat = before.view().incarnation() == catchUp.incarnation();
    return new MemoryState(before.view(), before.isCaughtUp() && isThat);
  }
}
