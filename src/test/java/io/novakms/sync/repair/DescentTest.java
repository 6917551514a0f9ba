package io.novakms.sync.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.Hashes;
import io.novakms.message.RecordData;
import io.novakms.message.RepairResponse;
import io.novakms.store.DigestView;
import io.novakms.store.StoreDigest.Digested;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The size of the requests of a comparison in which every bucket differs. */
class DescentTest {
  private static final DigestView OURS = new EvenDigest(1);
  private static final DigestView THEIRS = new EvenDigest(2);

  private final Descent descent = new Descent();

  /** A digest in which all buckets and ranges have the same sum. */
  private record EvenDigest(long sum) implements DigestView {
    @Override
    public long sum(int from, int to) {
      return sum;
    }

    @Override
    public List<Digested> records(int bucket) {
      return List.of();
    }
  }

  DescentTest() {
    descent.compareRanges(Ranges.sums(THEIRS), OURS);
  }

  @ParameterizedTest
  @CsvSource({"1, 0, 64", "16, 0, 1024", "1, 100, 10", "2, 100, 20", "1, 2000, 1"})
  void requestIsLimitedInBucketsAndHashesButHasOneBucket(int width, int perBucket, int buckets) {
    lookIntoRanges();

    var request =
        descent.askForRecords(
            width, bucket -> LongStream.range(0, perBucket).boxed().collect(Collectors.toSet()));

    assertThat(request.buckets()).hasSize(buckets);
  }

  @Test
  void positionIsTheFirstUnfinishedRange() {
    assertThat(descent.position()).isZero();

    lookIntoRanges();
    assertThat(descent.position()).isZero();

    descent.exchanged(
        new RepairResponse.Exchange(
            RecordData.of(List.of()), List.of(), Hashes.of(List.of()), 0, Ranges.BUCKETS));
    assertThat(descent.position()).isOne();
  }

  private void lookIntoRanges() {
    List<Hashes> sums =
        descent.askForSums(2).ranges().stream().map(range -> Ranges.sums(THEIRS, range)).toList();
    descent.compareBuckets(RepairResponse.ofBuckets(sums), OURS);
  }
}
