package io.novakms.keys;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static io.novakms.sync.claim.ClaimCluster.assertUndecided;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.SigningAlgorithm;
import io.novakms.keys.KeyLocks.Changed;
import io.novakms.keys.KeyLocks.Lifting;
import io.novakms.store.KeyRecordName;
import io.novakms.sync.claim.ClaimCluster;
import io.novakms.testing.Members;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which locks a request sets and lifts, and which members it reports as pending. */
class KeyLocksTest {
  private static final Manager ADMIN = new Manager(Members.wallet(50), false);
  private static final Manager OWNER = new Manager(Members.wallet(51), true);
  private static final Lifting OWN = new Lifting(Long.MAX_VALUE, false);
  private static final Lifting ALL = new Lifting(Long.MAX_VALUE, true);

  private final ClaimCluster cluster = new ClaimCluster(3);
  private final List<KeyNode> nodes = KeyNode.started(cluster);
  private final KeyNode a = nodes.get(0);
  private final KeyNode c = nodes.get(2);
  private final KeyLocks locks = new KeyLocks(a.records, a.members, a.node.clock);

  @Test
  void enablingLiftsOnlyTheNamedLock() {
    disable(ADMIN, "first");
    disable(ADMIN, "second");

    assertThat(names(locks.enable(SECRET, APP, ADMIN, "first", OWN))).containsExactly("second");
  }

  @Test
  void repeatedLockKeepsItsOwnTime() {
    Lock first = disable(ADMIN, "first").locks().disabling("first").get(0);
    cluster.deliver();
    Lock second = disable(ADMIN, "second").locks().disabling("second").get(0);
    cluster.deliver();

    Lock again = disable(ADMIN, "second").locks().disabling("second").get(0);

    assertThat(again.at()).isEqualTo(second.at()).isAfter(first.at());
  }

  @Test
  void adminLiftsAllItsOwnLocksAndNoOthers() {
    disable(ADMIN, "own");
    disable(OWNER, "other");

    Changed changed =
        locks.liftAll(SECRET, APP, ADMIN, Optional.of(ADMIN.wallet()), Long.MAX_VALUE);

    assertThat(names(changed)).containsExactly("other");
  }

  @Test
  void minimumLiftsOnlyHigherOnesAndZeroLeavesNoLock() {
    locks.setMinimum(SECRET, APP, ADMIN, 1, OWN);

    assertThat(locks.setMinimum(SECRET, APP, OWNER, 2, ALL).locks().all()).hasSize(2);
    assertThat(locks.lockedApps(SECRET)).containsExactly(APP);

    assertThat(locks.setMinimum(SECRET, APP, OWNER, 0, ALL).locks().all()).isEmpty();
    assertThat(locks.lockedApps(SECRET)).isEmpty();
  }

  @Test
  void requestThatLiftsNothingKeepsTheRevision() {
    long revision = disable(ADMIN, "key").locks().revision();

    assertThat(locks.enable(SECRET, APP, ADMIN, "other", OWN).locks().revision())
        .isEqualTo(revision);
  }

  @Test
  void ownerHasRoomForALockAfterAnAdminHasFilledTheRecord() {
    String filler = "x".repeat(KeyRecords.MAX_BYTES * 3 / 4);
    String name = "y".repeat(KeyRecords.MAX_BYTES / 10);
    disable(ADMIN, filler);

    assertThatThrownBy(() -> disable(ADMIN, name)).hasMessageContaining("leave no room");
    assertThat(disable(OWNER, name).locks().all()).hasSize(2);
  }

  @Test
  void firstLockIsRefusedBesideAMemberThatCannotEnforceIt() {
    a.hearsNative(c);

    assertThatThrownBy(() -> disable(OWNER, "key"))
        .hasMessageContainingAll("cannot enforce", c.wallet.toString());
    assertThat(locks.lockedApps(SECRET)).isEmpty();
  }

  @Test
  void memberThatCannotEnforceLocksIsPendingUntilTheLastOneIsLifted() {
    disable(OWNER, "first");
    a.hearsNative(c);

    assertThat(disable(OWNER, "second").pending()).containsExactly(c.wallet);
    assertThat(locks.enable(SECRET, APP, OWNER, "first", OWN).pending()).containsExactly(c.wallet);
    assertThat(locks.enable(SECRET, APP, OWNER, "second", OWN).pending()).isEmpty();
  }

  @Test
  void memberThatIsDownOrCannotStoreALockIsPending() {
    c.node.isReachable = false;
    assertThat(disable(OWNER, "first").pending()).containsExactly(c.wallet);

    c.node.isReachable = true;
    c.node.failDisk();
    assertThat(disable(OWNER, "second").pending()).containsExactly(c.wallet);
  }

  @Test
  void nodeThatCannotStoreALockDoesNotReportSuccess() {
    a.node.failDisk();

    assertThatThrownBy(() -> disable(OWNER, "key")).hasMessageContaining("the disk");
    assertThat(locks.local(SECRET, APP).all()).isEmpty();
  }

  @Test
  void nodeThatCannotStoreALockWhichOthersHaveDecidedDoesNotReportSuccess() {
    a.node.fillDisk();
    new KeyLocks(c.records, c.members, c.node.clock).disable(SECRET, APP, OWNER, "key");

    assertThatThrownBy(() -> disable(OWNER, "key")).hasMessageContaining("has not stored it");
  }

  @Test
  void onlyTheDerivationOfTheProbesPathWithoutAContextIsAProbe() {
    Optional<SigningAlgorithm> signing = Optional.of(SigningAlgorithm.SECP256K1);
    String path = KeyUse.PROBE_PATH;

    assertThat(new KeyUse(APP, path, "", Optional.empty(), Optional.empty(), 0).isProbe()).isTrue();
    assertThat(new KeyUse(APP, path, "x", Optional.empty(), Optional.empty(), 0).isProbe())
        .isFalse();
    assertThat(new KeyUse(APP, path, "", signing, Optional.empty(), 0).isProbe()).isFalse();
  }

  @Test
  void unreadableRecordRefusesEveryKeyAndCountsAsALock() {
    KeyRecordName name = KeyRecordName.of(KeyRecordName.LOCKS_KIND, APP);
    a.records.update(SECRET, name, present -> Optional.of("{\"locks\": []}".getBytes()));
    KeyUse use = new KeyUse(APP, "key", "", Optional.empty(), Optional.empty(), 0);

    assertUndecided(() -> locks.check(SECRET, use));
    assertThat(locks.lockedApps(SECRET)).containsExactly(APP);
  }

  private Changed disable(Manager manager, String name) {
    return locks.disable(SECRET, APP, manager, name);
  }

  private static List<String> names(Changed changed) {
    return changed.locks().toJson().findValuesAsString("name");
  }
}
