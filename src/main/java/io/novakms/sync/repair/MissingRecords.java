package io.novakms.sync.repair;

import io.novakms.message.Hashes;
import io.novakms.message.NotAcknowledgedException;
import io.novakms.message.OfferedRecord;
import io.novakms.message.RepairRequest;
import io.novakms.message.RepairResponse;
import io.novakms.model.Wallet;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DigestView;
import io.novakms.sync.MergeStats;
import io.novakms.sync.RecordIntake;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A comparison that only takes records, request by request. When it is over, this node has merged
 * every record that the peer held at its first response, or a later version. The peer receives no
 * record, and learns nothing that would make it count this node as a holder. Not thread-safe.
 */
public final class MissingRecords {
  /** Sent in place of this node's digest, because a peer acts on finding an equal one. */
  private static final long NO_DIGEST = 1;

  /** The size of the sums of one range's buckets. */
  private static final long RANGE_BYTES = 16L * Ranges.BUCKETS;

  /** Up to this many differing ranges, comparing is cheap whatever the store's size. */
  private static final int FEW_RANGES = 16;

  /** A request may be one unit wider for this many bytes that a response may have. */
  private static final long BYTES_PER_WIDTH = 32 << 10;

  /** Far more records than a keyed hash puts into one bucket. */
  private static final int MAX_IN_BUCKET = 4096;

  private final RecordIntake intake;
  private final VerifiedSecret secret;
  private final Wallet peer;

  private final Descent descent = new Descent();

  /** What came of an unfinished bucket. A record that lost the merge must not come again. */
  private final Set<OfferedRecord> merged = new HashSet<>();

  private DigestView digest;
  private RepairRequest asked;

  /** Creates a comparison that has not begun. */
  public MissingRecords(RecordIntake intake, VerifiedSecret secret, Wallet peer) {
    this.intake = intake;
    this.secret = secret;
    this.peer = peer;
  }

  /** Returns whether nothing is missing any more. */
  public boolean isOver() {
    return digest != null && descent.isOver();
  }

  /** Returns the share of the keys that have been compared, from 0 to 1. */
  public double share() {
    return digest == null ? 0 : (double) descent.position() / RepairRequest.RANGES;
  }

  /** Returns the next request, for a response of about {@code bytes} at most. */
  public ObjectNode request(long bytes) {
    int width = (int) Math.max(1, Math.min(Descent.MAX_WIDTH, bytes / BYTES_PER_WIDTH));
    if (digest == null) {
      asked = RepairRequest.ofDigest(NO_DIGEST, Optional.empty());
    } else if (descent.hasBuckets()) {
      asked = descent.askForRecords(width, this::held);
    } else {
      asked = descent.askForSums(width);
    }
    return asked.toJson();
  }

  private Set<Long> held(int bucket) {
    Set<Long> hashes = ReceivedRecords.hashes(digest, bucket);
    merged.stream().filter(one -> one.bucket() == bucket).forEach(one -> hashes.add(one.hash()));
    return hashes;
  }

  /**
   * Takes the response to the last request, and returns how many records it had.
   *
   * @throws NotAcknowledgedException if this comparison cannot succeed, or is not worth its cost
   */
  public long take(JsonNode json) {
    RepairResponse response = RepairResponse.of(json, asked, peer);
    if (response.exchange().isPresent()) {
      return merge(response.exchange().get());
    }
    if (digest == null) {
      begin(response.comparison().orElseThrow());
    } else {
      descent.compareBuckets(response, digest);
    }
    return 0;
  }

  private void begin(RepairResponse.Comparison comparison) {
    Hashes sums =
        comparison.ranges().orElseThrow(() -> new NotAcknowledgedException("it sent no sums"));
    digest = intake.digest(secret);
    descent.compareRanges(sums, digest);
    int ranges = descent.rangesLeft();
    if (ranges > FEW_RANGES && ranges * RANGE_BYTES > intake.storedBytes()) {
      throw new NotAcknowledgedException("the hashes would be larger than this node's records");
    }
  }

  private long merge(RepairResponse.Exchange exchange) {
    MergeStats stats = intake.take(secret, exchange.data(), peer);
    if (stats.rejected() > 0) {
      throw new NotAcknowledgedException("records were rejected: " + stats);
    }
    descent.exchanged(exchange);
    boolean isNew = merged.addAll(exchange.offered());
    Set<Integer> finished = new HashSet<>(asked.buckets().subList(0, exchange.whole()));
    merged.removeIf(record -> finished.contains(record.bucket()));
    if (finished.isEmpty() && !isNew || merged.size() > MAX_IN_BUCKET) {
      throw new NotAcknowledgedException("its responses make no progress");
    }
    return stats.total();
  }
}
