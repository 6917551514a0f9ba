package io.novakms.sync;

import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.StoredRecord;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.registry.RegisteredApps;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.TestStores;
import io.novakms.store.VectorClock;
import io.novakms.sync.claim.EventLoop;
import io.novakms.testing.Members;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** The limit on the registry look-ups that a member's pushes can cause. */
class InventedAppsTest {
  private static final Wallet SELF = Members.wallet(1);
  private static final Wallet DISHONEST = Members.wallet(2);
  private static final Wallet HONEST = Members.wallet(3);

  private final EventLoop loop = new EventLoop();
  private final List<AppId> lookedUp = new ArrayList<>();
  private final RegisteredApps apps =
      new RegisteredApps(this::lookUp, Replica.REQUEST_TIME, loop.time, loop);
  private final DataStore store =
      TestStores.inMemory(
          SELF,
          TestStores.limits(1 << 20, 1 << 23, Duration.ofDays(1)),
          loop.time,
          new SecureRandom());
  private final DeltaHandler handler =
      new DeltaHandler(
          new RecordIntake(store, Replica.VALUES, Replica.LIMITS, loop.time, apps::of, () -> {}),
          store,
          new KnownIncarnations(
              () -> SELF,
              store.feed()::epoch,
              member -> true,
              loop.time,
              Optional.empty(),
              Optional.empty()),
          () -> true);

  @Test
  void memberThatInvented200AppsCausesNoFurtherLookupButOthersDo() {
    push(DISHONEST, IntStream.range(1_000, 1_199));
    push(DISHONEST, IntStream.of(2_000));
    push(DISHONEST, IntStream.of(2_001));
    push(HONEST, IntStream.of(7));

    assertThat(lookedUp).contains(AppId.of(2_000), AppId.of(7)).doesNotContain(AppId.of(2_001));
    assertThat(store.totals().namespaces()).isOne();
  }

  private Map<AppId, Boolean> lookUp(Set<AppId> asked) {
    lookedUp.addAll(asked);
    return asked.stream().collect(Collectors.toMap(app -> app, AppId.of(7)::equals));
  }

  private void push(Wallet member, IntStream ids) {
    DataRecord deletion =
        DataRecord.tombstone("k", VectorClock.of(Map.of(member, 1L)), loop.time.millis());
    ObjectNode body = object();
    ObjectNode data = body.putObject("data");
    ids.forEach(id -> data.putArray(Integer.toString(id)).add(StoredRecord.toJson(deletion)));
    handler.answer(
        new SyncRequest(Replica.SECRET, member, "", null, body, Optional.empty(), bytes -> {}));
  }
}
