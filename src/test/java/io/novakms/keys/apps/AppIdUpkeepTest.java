package io.novakms.keys.apps;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static io.novakms.sync.claim.ClaimCluster.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.keys.KeyNode;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.registry.AppOwners;
import io.novakms.registry.AppOwners.ActiveApp;
import io.novakms.registry.Enrollment;
import io.novakms.sync.claim.ClaimCluster;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An app with data is recorded although it does not call, at few calls to the provider. */
class AppIdUpkeepTest {
  private static final Enrollment SHOP =
      new Enrollment(BigInteger.ONE, new Enrollment.Label("shop", "shop"), Optional.empty());

  private final ClaimCluster cluster = new ClaimCluster(1);
  private final KeyNode node = KeyNode.of(cluster).get(0);
  private final AppIds ids = new AppIds(node.records, event -> {});
  private final List<AppId> asked = new ArrayList<>();
  private boolean isActive = true;
  private boolean isProviderDown;
  private final AppIdUpkeep upkeep =
      new AppIdUpkeep(
          ids,
          node.records,
          new AppOwners(this::read, Duration.ZERO, cluster.loop.time, cluster.loop),
          node.node.store,
          cluster.loop,
          cluster.loop.time);

  @BeforeEach
  void store() {
    node.node.merge(cluster.record(KEY, "value"));
  }

  @Test
  void idleAppIsReadOnceAfterTheStartAndRecorded() {
    tickAndPass(60);
    assertThat(asked).isEmpty();

    node.records.requireStarted(SECRET);
    tickAndPass(60);
    tickAndPass(60);

    assertThat(asked).containsExactly(APP);
    assertThat(ids.read(SECRET, APP)).contains(SHOP);
  }

  @Test
  void appThatCalledBeforeTheStartIsRecordedWithoutAReading() {
    ids.admit(SECRET, APP, SHOP);
    node.records.requireStarted(SECRET);

    tickAndPass(1);

    assertThat(asked).isEmpty();
    assertThat(ids.read(SECRET, APP)).contains(SHOP);
  }

  @Test
  void revokedAppIsNotReadAgain() {
    node.records.requireStarted(SECRET);
    isActive = false;

    tickAndPass(60);
    tickAndPass(60);

    assertThat(asked).containsExactly(APP);
  }

  @Test
  void failedReadingIsRepeatedAfterAMinuteAndNotTakenForARevocation() {
    node.records.requireStarted(SECRET);
    isProviderDown = true;
    tickAndPass(30);
    isProviderDown = false;

    tickAndPass(30);
    assertThat(ids.read(SECRET, APP)).isEmpty();

    tickAndPass(1);
    assertThat(ids.read(SECRET, APP)).contains(SHOP);
  }

  private Optional<ActiveApp> read(AppId app) {
    asked.add(app);
    if (isProviderDown) {
      throw new KmsException(KmsException.Kind.UNAVAILABLE, "the provider is down");
    }
    return Optional.of(new ActiveApp(node.wallet, SHOP)).filter(any -> isActive);
  }

  private void tickAndPass(int seconds) {
    upkeep.tick(SECRET);
    cluster.loop.pass(Duration.ofSeconds(seconds));
  }
}
