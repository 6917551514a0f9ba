package io.novakms.sync;

import static io.novakms.store.TestStores.recordsOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.store.LedgerKeys;
import io.novakms.testing.Members;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Ledgers reach the members that keep them, and no others. */
class LedgerReplicationTest {
  private final TestCluster cluster = new TestCluster(2);
  private final Replica holder = cluster.get(0);
  private final Replica other = cluster.get(1);

  @Test
  void ledgerIsPushed() {
    cluster.withoutRepair().acquainted();
    String key = holder.putLedger(1);

    cluster.pass(Replica.INTERVAL.multipliedBy(2));

    assertThat(recordsOf(other.store).keys(LedgerKeys.NAMESPACE)).containsExactly(key);
  }

  @Test
  void comparisonFindsALedgerThatWasNotPushed() {
    cluster.acquainted();
    holder.push.stop();
    String key = holder.putLedger(1);

    cluster.pass(Replica.INTERVAL.multipliedBy(2));

    assertThat(recordsOf(other.store).keys(LedgerKeys.NAMESPACE)).containsExactly(key);
  }

  @Test
  void nativeMemberGetsOnlyValues() {
    other.isLegacy = true;
    cluster.withoutRepair().acquainted();
    holder.putLedger(1);
    holder.put("key", "value");

    cluster.pass(Replica.INTERVAL.multipliedBy(3));

    assertThat(other.get("key")).isEqualTo("value");
    assertThat(recordsOf(other.store).keys(LedgerKeys.NAMESPACE)).isEmpty();
  }

  @Test
  void snapshotForANativeNodeHasNoLedgers() {
    holder.putLedger(1);
    holder.put("key", "value");

    ObjectNode snapshot = ask(request("snapshot_request"));

    assertThat(snapshot.get("data").propertyNames()).containsExactly("7");
  }

  @Test
  void pageOfASnapshotHasLedgers() {
    holder.putLedger(1);

    assertThat(ask(request("snapshot_page")).at("/data/0")).hasSize(1);
  }

  @Test
  void pageOfClaimsHasThoseOfLedgersAndKeyRecords() {
    cluster.members.remove(other);
    cluster.acquainted().pass(Replica.INTERVAL);
    // A sole member takes part in claims from its first one on.
    holder.graph.claims().read(holder.secret, Replica.APP, "key");
    String key = LedgerKeys.of(Replica.APP, Members.wallet(1));
    ObjectNode claim = request("ledger_claim").put("app_id", "0").put("key", key);
    ask(claim.put("promise", holder.clock.millis() + "-0000000000000001"));
    ask(claim.deepCopy().put("key", "locks/7"));

    assertThat(ask(request("claim_page")).findValuesAsString("key")).contains(key, "locks/7");
  }

  private ObjectNode request(String type) {
    ObjectNode request = JsonNodeFactory.instance.objectNode().put("type", type).put("life", 1);
    request.putObject("lives").put(other.wallet.address(), 1);
    return request;
  }

  private ObjectNode ask(ObjectNode request) {
    return holder.answer(other.wallet, request, holder.secret.syncMac());
  }
}
