package io.novakms.sync.repair;

import io.novakms.message.Hashes;
import io.novakms.message.RepairRequest;
import io.novakms.store.DigestView;
import io.novakms.store.StoreDigest;
import java.util.List;
import java.util.stream.IntStream;

/**
 * How the buckets of a digest are grouped: {@link RepairRequest#RANGES} ranges of as many buckets
 * each. The digest of all is compared first, then those of the ranges, then those of buckets.
 */
final class Ranges {
  /** How many buckets a range has. */
  static final int BUCKETS = StoreDigest.BUCKETS / RepairRequest.RANGES;

  private Ranges() {}

  /** The sum of everything. */
  static long total(DigestView digest) {
    return digest.sum(0, StoreDigest.BUCKETS);
  }

  /** The sum of each range. */
  static Hashes sums(DigestView digest) {
    return new Hashes(
        IntStream.range(0, RepairRequest.RANGES)
            .mapToObj(range -> digest.sum(range * BUCKETS, (range + 1) * BUCKETS))
            .toList());
  }

  /** The sum of each bucket of {@code range}. */
  static Hashes sums(DigestView digest, int range) {
    return new Hashes(
        IntStream.range(range * BUCKETS, (range + 1) * BUCKETS)
            .mapToObj(bucket -> digest.sum(bucket, bucket + 1))
            .toList());
  }

  /** Where two lists of sums differ. */
  static List<Integer> differing(Hashes one, Hashes other) {
    return IntStream.range(0, one.all().size())
        .filter(i -> !one.all().get(i).equals(other.all().get(i)))
        .boxed()
        .toList();
  }
}
