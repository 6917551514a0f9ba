package io.novakms.sync.push;

import static io.novakms.sync.Replica.APP;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.novakms.config.KmsConfig;
import io.novakms.journal.DurableLog;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.WriteConcern;
import io.novakms.store.DataRecord;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.store.Stamping;
import io.novakms.store.TestStores;
import io.novakms.sync.ClaimedKeys.Replicated;
import io.novakms.sync.FakeNetwork.Weather;
import io.novakms.sync.Replica;
import io.novakms.sync.TestCluster;
import io.novakms.testing.TestParts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How writes wait, and how they end. */
class ReplicatedWritesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final TestCluster cluster = new TestCluster(2).acquainted();
  private final Replica a = cluster.get(0);
  private final AtomicInteger replicated = new AtomicInteger();
  private final AtomicInteger notReplicated = new AtomicInteger();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final ReplicatedWrites writes =
      new ReplicatedWrites(
          a.push,
          DurableLog.none(TestParts.scheduler(threads)),
          new KmsConfig.Writes(WriteConcern.MAJORITY, TIMEOUT, List.of()),
          new WriteListener() {
            @Override
            public void replicated(Duration waited) {
              replicated.incrementAndGet();
            }

            @Override
            public void notReplicated(Duration waited) {
              notReplicated.incrementAndGet();
            }
          },
          TestParts.scheduler(threads),
          cluster.time);

  @AfterEach
  void stop() {
    threads.shutdownNow();
  }

  @Test
  void requestThatHasAlreadyWaitedForTwoTimeOutsStoresNothing() {
    long askedAt = cluster.time.nanos();
    cluster.time.advance(TIMEOUT.multipliedBy(2).plusMillis(1));
    AtomicInteger stored = new AtomicInteger();
    Supplier<Optional<DataRecord>> store =
        () -> {
          stored.incrementAndGet();
          return Optional.empty();
        };

    var results =
        writes.writeAll(
            List.of(new ReplicatedWrites.Write(APP, "k", WriteConcern.MAJORITY, store)), askedAt);

    assertRefusedAs(Kind.UNAVAILABLE, results.get(0)::get);
    assertThat(stored).hasValue(0);
  }

  @Test
  void valueThatTooFewMembersCanTakeIsRefusedBeforeItIsStored() {
    writes.requireTakers("k", WriteConcern.MAJORITY, 1 << 20);
    cluster.get(1).isLegacy = true;
    cluster.pass(Replica.PROBE_TTL.multipliedBy(2));

    writes.requireTakers("k", WriteConcern.MAJORITY, 522_000);
    assertRefusedAs(Kind.TOO_LARGE, () -> writes.requireTakers("k", WriteConcern.MAJORITY, 530_000))
        .hasMessageContaining("may have at most 523");

    // Of three members the other two are enough.
    cluster.add(Replica.SETTINGS);
    cluster.pass(Replica.PROBE_TTL.multipliedBy(2));
    writes.requireTakers("k", WriteConcern.MAJORITY, 1 << 20);
  }

  @Test
  void writeReturnsOnceAnotherMemberAcknowledgedIt() throws Exception {
    Future<Integer> write = threads.submit(() -> write("k"));
    await().atMost(TIMEOUT).until(() -> a.get("k") != null && writes.waiting() == 1);
    assertThat(write).isNotDone();

    assertThat(cluster.finish(write)).isEqualTo(2);
    assertThat(writes.waiting()).isZero();
    assertThat(replicated).hasValue(1);
  }

  @Test
  void writeOfAnInterruptedThreadIsNotSaidToBeReplicated() {
    Thread.currentThread().interrupt();

    assertThatExceptionOfType(KmsException.class)
        .isThrownBy(() -> write("k"))
        .satisfies(e -> assertThat(e.code()).isEqualTo(ReplicatedWrites.NOT_REPLICATED));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(a.get("k")).isNotNull();
  }

  @Test
  void deletionOfWhatIsNotThereWaitsForNothing() {
    assertThat(TestParts.write(writes, APP, "k", WriteConcern.ALL, Optional::empty)).isEmpty();
    assertThat(writes.waiting()).isZero();
  }

  @Test
  void refusalOfTheStoreIsPassedOn() {
    Supplier<Optional<DataRecord>> full =
        () -> {
          throw new KmsException(Kind.STORAGE_FULL, "full");
        };

    assertRefusedAs(
        Kind.STORAGE_FULL, () -> TestParts.write(writes, APP, "k", WriteConcern.ALL, full));
    assertThat(writes.waiting()).isZero();
    assertThat(notReplicated).hasValue(0);
  }

  @Test
  void deletionThatWasNotReplicatedCanBeRepeatedUntilAMajorityHoldsIt() throws Exception {
    RecordsUnderSecret stored = a.store.under(a.secret.hash());
    a.put("k", "v");
    cluster.network.setTo(Weather.HANG, cluster.get(1));
    Future<?> first = threads.submit(() -> delete(stored));
    await().atMost(TIMEOUT).until(() -> writes.waiting() == 1 && a.get("k") == null);
    a.push.endWrites();
    assertThatExceptionOfType(ExecutionException.class)
        .isThrownBy(() -> first.get(60, TimeUnit.SECONDS))
        .withMessageContaining("1 of the 2");

    cluster.network.allFine();
    Future<Optional<Integer>> repeated = threads.submit(() -> delete(stored));
    await()
        .atMost(TIMEOUT)
        .until(
            () -> {
              cluster.tickAfter(Duration.ofSeconds(1), a);
              return repeated.isDone();
            });

    assertThat(repeated.get()).contains(2);
    assertThat(delete(stored)).isEmpty();
    assertThat(cluster.get(1).contents()).isEqualTo(a.contents());
  }

  @Test
  void writeCountsWhereThePeerRejectsAnotherRecordOfItsBatch() throws Exception {
    TestStores.put(a.store, APP, "no value of this app", new byte[40], 0);
    Future<Integer> write = threads.submit(() -> write("k"));

    assertThat(cluster.finish(write)).isEqualTo(2);
    assertThat(cluster.get(1).get("k")).isEqualTo("v");
    assertThat(cluster.get(1).contents()).hasSize(1);
  }

  private Optional<Integer> delete(RecordsUnderSecret stored) {
    return TestParts.write(
            writes,
            APP,
            "k",
            WriteConcern.MAJORITY,
            () ->
                stored
                    .delete(APP, "k", Stamping.ANY)
                    .or(() -> stored.deleteAgain(APP, "k", Stamping.ANY)))
        .map(Replicated::replicas);
  }

  private int write(String key) {
    return TestParts.write(writes, APP, key, WriteConcern.LOCAL, () -> Optional.of(a.put(key, "v")))
        .orElseThrow()
        .replicas();
  }
}
