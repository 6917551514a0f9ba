package io.novakms.sync.repair;

import io.novakms.config.KmsConfig;
import io.novakms.message.Hashes;
import io.novakms.message.LedgerJson;
import io.novakms.message.RepairRequest;
import io.novakms.message.RepairResponse;
import io.novakms.message.RepairResponse.Comparison;
import io.novakms.message.RepairResponse.Exchange;
import io.novakms.message.TransferJson;
import io.novakms.model.KmsException;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.MemoryState;
import io.novakms.store.BatchLimit;
import io.novakms.store.ChangeFeed;
import io.novakms.store.DigestView;
import io.novakms.store.StoreDigest;
import io.novakms.store.StoreDigest.Digested;
import io.novakms.sync.MergeStats;
import io.novakms.sync.Payload;
import io.novakms.sync.SyncHandler;
import io.novakms.sync.SyncRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/**
 * Compares what this node stores with what a peer stores, and exchanges what differs: answers a
 * {@link RepairRequest}. Hashes are those of {@link StoreDigest}.
 *
 * <p>Where both hold the same, each has what the other held: that counts for this node's catching
 * up as it does for the sender's.
 *
 * @param received where records of peers go
 * @param settings how large an answer may be
 * @param feed what changed here
 * @param repair is notified of each peer that turned out to hold the same
 * @param catchUp whether this node has caught up
 */
public record RepairHandler(
    ReceivedRecords received,
    ChangeFeed feed,
    KmsConfig.Sync settings,
    Repair repair,
    CatchUp catchUp)
    implements SyncHandler {

  @Override
  public ObjectNode answer(SyncRequest request) {
    ObjectNode answer = answerNow(request).toJson();
    // A peer that learns of a deletion here may forget it, so a restart must not.
    received.intake.awaitDurable();
    if (isLoading() || received.transfers.incoming.isHeldAgainst(request.caller())) {
      TransferJson.markBusy(answer);
    }
    return LedgerJson.markKeyRecords(answer);
  }

  private boolean isLoading() {
    return received.transfers.loading().isPresent();
  }

  private RepairResponse answerNow(SyncRequest request) {
    RepairRequest asked = RepairRequest.of(request.inner(), request.caller());
    StoreDigest digest = received.intake.digest(request.secret());
    if (asked.digest().isPresent()) {
      RepairRequest.Digest theirs = asked.digest().get();
      theirs.view().ifPresent(catchUp::learn);
      // Before the sum is read: what comes meanwhile is in it, too.
      MemoryState memory = catchUp.durableState(request.secret().hash());
      long sum = theirs.sum() + LedgerJson.keyRecordDigest(request.inner());
      return compare(digest, new RepairRequest.Digest(sum, theirs.view()), request, memory);
    }
    if (!asked.buckets().isEmpty()) {
      BatchLimit limit =
          TransferJson.limited(
              Payload.batch(settings.batchSize(), settings.maxPayloadBytes()), request.inner());
      return RepairResponse.of(exchange(digest, asked.buckets(), asked.held(), limit));
    }
    if (asked.data().isPresent()) {
      MergeStats stats =
          received.take(request.secret(), asked.data().get(), asked.offered(), request.caller());
      received.noteBulk(request.caller(), asked.data().get(), stats);
      return RepairResponse.ofRecords(stats.rejected());
    }
    return RepairResponse.ofBuckets(
        asked.ranges().stream().map(range -> Ranges.sums(digest, range)).toList());
  }

  private RepairResponse compare(
      DigestView digest, RepairRequest.Digest theirs, SyncRequest request, MemoryState memory) {
    // Read before the sum: what is changed meanwhile is not known to be there.
    long head = feed.head();
    boolean isEqual = Ranges.total(digest) == theirs.sum();
    if (!isEqual && theirs.view().isEmpty() && isLoading()) {
      // A sender that has caught up can wait, and would only find what is on its way here.
      throw new KmsException(
          KmsException.Kind.UNAVAILABLE, "this node is still copying its data: compare later");
    }
    if (isEqual) {
      received.transfers.incoming.release(request.caller());
      // A sender that has caught up has no need to tell its incarnation.
      repair.equal(request.caller(), head, theirs.view().isEmpty());
      theirs
          .view()
          .map(view -> new MemoryState(view, false, RepairRequest.isFromDebtor(request.inner())))
          .ifPresent(given -> catchUp.merged(memory.view().incarnation(), given));
    }
    return RepairResponse.of(
        new Comparison(
            isEqual ? Optional.empty() : Optional.of(Ranges.sums(digest)),
            theirs.view().map(reported -> memory),
            memory.isCaughtUp()));
  }

  private Exchange exchange(
      DigestView digest, List<Integer> buckets, List<Hashes> held, BatchLimit limit) {
    Offer offer = new Offer(limit);
    Set<Long> wanted = new HashSet<>();
    int refused = 0;
    int whole = 0;
    boolean hasRoom = true;
    while (hasRoom && whole < buckets.size()) {
      Set<Long> lacked = new HashSet<>(held.get(whole).all());
      for (Digested record : digest.records(buckets.get(whole))) {
        if (!lacked.remove(record.hash()) && hasRoom) {
          hasRoom = offer.add(buckets.get(whole), record);
        }
      }
      if (hasRoom) {
        for (long hash : received.refused.waiting(buckets.get(whole))) {
          if (lacked.remove(hash) && received.refused.isRejected(hash)) {
            refused++;
          }
        }
        wanted.addAll(lacked);
        whole++;
      }
    }
    if (isLoading()) {
      // Senders keep back what is refused, and do not count it as delivered.
      refused += wanted.size();
      wanted.clear();
    }
    return new Exchange(offer.data(), offer.offered(), Hashes.of(wanted), refused, whole);
  }
}
