package io.novakms.keys.apps;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.audit.AuditEvent;
import io.novakms.keys.KeyNode;
import io.novakms.registry.Enrollment;
import io.novakms.sync.claim.ClaimCluster;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** When the app that has an id is recorded, and when another one is refused. */
class AppIdsRecordingTest {
  private static final Enrollment SHOP = app("shop", 100);
  private static final Enrollment BLOG = app("blog", 200);

  private final ClaimCluster cluster = new ClaimCluster(3);
  private final List<KeyNode> nodes = KeyNode.of(cluster);
  private final KeyNode a = nodes.get(0);
  private final List<AuditEvent> events = new ArrayList<>();
  private final AppIds ids = new AppIds(a.records, events::add);

  @Test
  void firstRequestRecordsItsAppOnceAndAnotherAppIsRefused() {
    a.records.requireStarted(SECRET);

    ids.admit(SECRET, APP, SHOP);
    ids.admit(SECRET, APP, SHOP);
    ids.tick(SECRET);
    settle();

    assertThat(events).extracting(AuditEvent::action).containsExactly("app.recorded");
    assertThat(ids.read(SECRET, APP)).contains(SHOP);
    assertThatThrownBy(() -> ids.admit(SECRET, APP, BLOG)).hasMessageContaining("accept-app");
  }

  @Test
  void requestStartsTheWriteWithoutATick() {
    a.records.requireStarted(SECRET);

    ids.admit(SECRET, APP, SHOP);
    settle();

    assertThat(ids.read(SECRET, APP)).contains(SHOP);
  }

  /** Before the start, no operator could consent to the new app. */
  @Test
  void appThatCalledLastBeforeTheStartIsRecorded() {
    ids.admit(SECRET, APP, SHOP);
    ids.admit(SECRET, APP, BLOG);

    a.records.requireStarted(SECRET);
    ids.tick(SECRET);
    settle();

    assertThat(ids.read(SECRET, APP)).contains(BLOG);
  }

  @Test
  void failedWriteIsEnforcedFromMemoryAndAuditedOnlyOnceItSucceeds() {
    a.records.requireStarted(SECRET);
    nodes.subList(1, 3).forEach(other -> other.node.isReachable = false);
    ids.admit(SECRET, APP, SHOP);
    settle();
    assertThat(events).isEmpty();
    assertThatThrownBy(() -> ids.check(SECRET, APP, BLOG)).hasMessageContaining("another app");

    nodes.forEach(node -> node.node.isReachable = true);
    ids.tick(SECRET);
    settle();

    assertThat(events).hasSize(1);
  }

  @Test
  void consentEndsTheRefusalAndTheWriteOfTheFormerApp() {
    ids.admit(SECRET, APP, SHOP);
    a.records.requireStarted(SECRET);
    assertThatThrownBy(() -> ids.check(SECRET, APP, BLOG)).hasMessageContaining("another app");

    ids.accept(SECRET, APP, BLOG);

    assertThat(ids.hasRefused()).isFalse();
    assertThatNoException().isThrownBy(() -> ids.admit(SECRET, APP, BLOG));
    assertThatThrownBy(() -> ids.admit(SECRET, APP, SHOP)).hasMessageContaining("another app");
  }

  @Test
  void recordFollowsAnImportIntoAnotherRegistryButDoesNotGoBack() {
    ids.accept(SECRET, APP, SHOP);
    Enrollment imported = app("shop", 300);

    ids.admit(SECRET, APP, imported);
    settle();
    ids.tick(SECRET);
    ids.admit(SECRET, APP, SHOP);
    settle();

    assertThat(ids.read(SECRET, APP)).contains(imported);
    assertThat(events).hasSize(1);
  }

  private void settle() {
    cluster.loop.pass(Duration.ofMinutes(1));
  }

  private static Enrollment app(String name, long createdAt) {
    return new Enrollment(
        BigInteger.valueOf(createdAt), new Enrollment.Label(name, name), Optional.empty());
  }
}
