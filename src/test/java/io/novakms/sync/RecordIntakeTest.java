package io.novakms.sync;

import static io.novakms.sync.Replica.APP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.message.RecordData;
import io.novakms.message.RepairRequest;
import io.novakms.message.StoredRecord;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.registry.RegisteredApps.Standing;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.Change;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import io.novakms.testing.RotatedSecrets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** What becomes of a peer's records. */
class RecordIntakeTest {
  private final TestCluster cluster = new TestCluster(2);
  private final Replica sender = cluster.get(0);
  private final Replica receiver = cluster.get(1);

  @BeforeEach
  void threeRecordsAreThere() {
    sender.put("a", "1");
    sender.put("b", "2");
    sender.put(AppId.of(8), "c", "3");
  }

  @Test
  void whatIsMergedIsOnTheDiskWhenItReturns() {
    RecordIntake failing =
        intake(
            Replica.ALL_APPS,
            () -> {
              throw new KmsException(KmsException.Kind.UNAVAILABLE, "the disk failed");
            });

    assertThatThrownBy(() -> take(failing)).hasMessage("the disk failed");
  }

  @Test
  void everyRecordIsCounted() {
    RecordIntake intake = intake(Replica.ALL_APPS, () -> {});

    assertThat(take(intake)).hasToString("3 records, 3 merged, 0 rejected {}");
    MergeStats again = take(intake);

    assertThat(again).hasToString("3 records, 0 merged, 0 rejected {ignored_equal_version=3}");
    assertThat(intake.outcomes().of("ignored_equal_version")).isEqualTo(3);
  }

  @Test
  void appsThatTheRegistryDidNotTellOfAreCountedApart() {
    RecordIntake.Apps unknown =
        (apps, member) -> Map.of(APP, Standing.UNKNOWN, AppId.of(8), Standing.REGISTERED);

    MergeStats stats = take(intake(unknown, () -> {}));

    assertThat(stats.ofUnknownApps()).isEqualTo(2);
    assertThat(stats.withoutRoom()).isZero();
    assertThat(stats.merged()).isOne();
  }

  @Test
  void singleRecordIsReadOnlyAsOneOfItsApp() {
    RecordIntake intake = intake(Replica.ALL_APPS, () -> {});
    JsonNode record =
        StoredRecord.toJson(
            sender.store.under(Replica.SECRET.hash()).record(APP, "a").orElseThrow());

    assertThat(intake.read(Replica.SECRET, APP, record).key()).isEqualTo("a");
    assertThatThrownBy(() -> intake.read(Replica.SECRET, AppId.of(8), record))
        .isInstanceOf(KmsException.class)
        .hasMessageStartingWith("the record is refused: ");
  }

  @Test
  void singleRecordFromTheFutureIsRefused() {
    RecordIntake intake = intake(Replica.ALL_APPS, () -> {});
    JsonNode record = StoredRecord.toJson(sender.put("d", "4"));
    receiver.clock.offset(Replica.SKEW.minusSeconds(1).negated());
    assertThat(intake.read(Replica.SECRET, APP, record).key()).isEqualTo("d");

    receiver.clock.offset(Replica.SKEW.plusSeconds(1).negated());

    assertThatThrownBy(() -> intake.read(Replica.SECRET, APP, record))
        .hasMessageContaining("future_timestamp");
  }

  @Test
  void lockIsTakenByANodeWhoseClockIsBehind() {
    byte[] sealed = Replica.VALUES.seal(Replica.SECRET.keys().dataKey(AppId.CLUSTER), new byte[1]);
    DataRecord locks =
        new DataRecord("locks/7", sealed, VectorClock.EMPTY, sender.clock.millis(), 0);
    receiver.clock.offset(Replica.SKEW.plusSeconds(1).negated());
    RecordData data = RecordData.of(List.of(new Change(AppId.CLUSTER, locks)));

    MergeStats stats = intake(Replica.ALL_APPS, () -> {}).take(Replica.SECRET, data, sender.wallet);

    assertThat(stats.merged()).isOne();
  }

  @Test
  void appsValueIsNotTakenByANodeWhoseClockIsBehind() {
    byte[] sealed = Replica.VALUES.seal(Replica.SECRET.keys().dataKey(APP), new byte[1]);
    DataRecord value =
        new DataRecord("locks/7", sealed, VectorClock.EMPTY, sender.clock.millis(), 0);
    receiver.clock.offset(Replica.SKEW.plusSeconds(1).negated());
    RecordData data = RecordData.of(List.of(new Change(APP, value)));

    MergeStats stats = intake(Replica.ALL_APPS, () -> {}).take(Replica.SECRET, data, sender.wallet);

    assertThat(stats.merged()).isZero();
  }

  @Test
  void onlyAppsWithARejectedRecordAreReportedAsIncomplete() {
    RecordIntake intake =
        intake(
            (apps, member) -> Map.of(APP, Standing.UNKNOWN, AppId.of(8), Standing.REGISTERED),
            () -> {});
    RecordData data = RecordData.of(Replica.changes(sender.store));

    assertThat(intake.takeByApp(Replica.SECRET, data, sender.wallet)).containsExactly(APP);
  }

  @Test
  void comparisonIsAnsweredOnlyOnceTheRecordsAreOnTheDisk() {
    ObjectNode request = RepairRequest.ofDigest(0, Optional.empty()).toJson();
    assertThat(receiver.answer(sender.wallet, request, Replica.SECRET.syncMac())).isNotEmpty();

    receiver.disk =
        () -> {
          throw new KmsException(KmsException.Kind.UNAVAILABLE, "the disk failed");
        };

    assertThatThrownBy(() -> receiver.answer(sender.wallet, request, Replica.SECRET.syncMac()))
        .hasMessage("the disk failed");
  }

  @Test
  void recordsStayAvailableAfterARotation() {
    VerifiedSecret rotated = TestSecrets.verified(RotatedSecrets.of(1, 2));

    sender.pull.prepare(rotated);

    assertThat(sender.store.under(rotated.hash()).record(APP, "a")).isPresent();
  }

  @Test
  void registryIsNotAskedAboutTheLedgersNamespace() {
    List<AppId> asked = new ArrayList<>();
    RecordIntake.Apps registry =
        (apps, member) -> {
          asked.addAll(apps);
          return Replica.ALL_APPS.of(apps, member);
        };
    ObjectNode data = JsonNodeFactory.instance.objectNode();
    data.putArray("0");
    data.putArray("7");

    intake(registry, () -> {}).take(Replica.SECRET, new RecordData(data), sender.wallet);

    assertThat(asked).containsExactly(APP);
  }

  private RecordIntake intake(RecordIntake.Apps apps, Runnable durable) {
    return new RecordIntake(
        receiver.store, Replica.VALUES, Replica.LIMITS, receiver.clock, apps, durable);
  }

  private MergeStats take(RecordIntake intake) {
    return intake.take(Replica.SECRET, RecordData.of(Replica.changes(sender.store)), sender.wallet);
  }
}
