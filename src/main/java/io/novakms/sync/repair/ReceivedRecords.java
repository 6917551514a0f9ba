package io.novakms.sync.repair;

import io.novakms.message.OfferedRecord;
import io.novakms.message.RecordData;
import io.novakms.model.Wallet;
import io.novakms.peer.Transfers;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DigestView;
import io.novakms.store.StoreDigest;
import io.novakms.store.StoreDigest.Digested;
import io.novakms.sync.MergeStats;
import io.novakms.sync.Payload;
import io.novakms.sync.RecordIntake;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;

/**
 * Merges the records that another node sends for repair, and remembers those that are not stored
 * afterwards. Safe for use by many threads.
 */
public final class ReceivedRecords {
  final RecordIntake intake;
  final RefusedRecords refused;
  final TransferState transfers;

  private final LongAdder repaired = new LongAdder();

  /** Merges through {@code intake}. */
  public ReceivedRecords(RecordIntake intake, RefusedRecords refused, TransferState transfers) {
    this.transfers = transfers;
    this.intake = intake;
    this.refused = refused;
  }

  /** How many records were missing or older here, and came by repair. */
  public long repaired() {
    return repaired.sum();
  }

  /** Merges {@code data}, of which {@code from} says what is {@code offered}. */
  MergeStats take(
      VerifiedSecret secret, RecordData data, List<OfferedRecord> offered, Wallet from) {
    MergeStats stats = intake.take(secret, data, from);
    repaired.add(stats.merged());
    StoreDigest digest = intake.digest(secret);
    Map<Integer, Set<Long>> stored =
        offered.stream()
            .map(OfferedRecord::bucket)
            .distinct()
            .collect(Collectors.toMap(bucket -> bucket, bucket -> hashes(digest, bucket)));
    boolean mayLack = stats.rejectedByLimits() > 0;
    offered.stream()
        .filter(record -> !stored.get(record.bucket()).contains(record.hash()))
        .forEach(record -> refused.note(record, mayLack, stats.rejected() == 0));
    return stats;
  }

  /** Gives {@code party} the turn to bring records, if it is free and they were many and new. */
  void noteBulk(Object party, RecordData data, MergeStats stats) {
    if (stats.merged() > 0 && isBulk(data)) {
      transfers.incoming.take(party);
    }
  }

  static boolean isBulk(RecordData data) {
    return Payload.jsonBytes(data.json()) >= Transfers.BULK_BYTES;
  }

  /** The hashes of the records in {@code bucket}. */
  static Set<Long> hashes(DigestView digest, int bucket) {
    return digest.records(bucket).stream().map(Digested::hash).collect(Collectors.toSet());
  }
}
