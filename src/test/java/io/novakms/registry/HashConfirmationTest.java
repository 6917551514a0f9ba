package io.novakms.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.SecretHash;
import io.novakms.registry.rpc.PinnedReads;
import io.novakms.registry.rpc.Quantity;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** From when on a hash on the chain may be built upon. */
class HashConfirmationTest extends OnMemoryRegistry {
  private static final String HASH = "0x" + "ab".repeat(32);
  private static final String OTHER = "0x" + "cd".repeat(32);

  private String automine = "";

  @BeforeEach
  void knowOnlyTheAutomineMethodThatATestNames() {
    registry.withPeers(3);
    registry.minesOnDemand = true;
    node.changeEach(
        (call, proper) -> {
          String method = call.path("method").asString();
          boolean isUnknown = method.endsWith("_getAutomine") && !method.equals(automine);
          return isUnknown ? ScriptedProvider.error(-32601, "no such method", "") : proper;
        });
  }

  private void setAt(long block, String hash) {
    registry.since(block, registry.kms.masterSecretHash(), hash);
  }

  private void assertAwaited() {
    ChainSnapshot snapshot = chain.read();
    assertThat(snapshot.masterSecretHash()).isPresent();
    assertThat(snapshot.hashAwaits()).isPresent();
  }

  private void assertCounts(String hash) {
    ChainSnapshot snapshot = chain.read();
    assertThat(snapshot.masterSecretHash()).map(SecretHash::toString).contains(hash);
    assertThat(snapshot.hashAwaits()).isEmpty();
  }

  @Test
  void hashOfTheNewestBlockCountsTwoBlocksLater() {
    setAt(100, HASH);

    assertAwaited();
    assertAwaited();
    registry.head = 101;
    assertAwaited();
    registry.head = 102;
    assertCounts(HASH);
  }

  @Test
  void hashThatIsDeepEnoughCountsAtOnceAndCostsNoRequest() {
    setAt(98, HASH);

    ChainSnapshot snapshot = chain.read();

    assertThat(snapshot.hashAwaits()).isEmpty();
    assertThat(snapshot.roundTrips()).isEqualTo(3);
    assertThat(chain.read().roundTrips()).isEqualTo(1);
  }

  @Test
  void moreConfirmationsNeedNoFurther() {
    reconnect(settings -> settings.confirmations = 3);
    setAt(97, HASH);

    assertCounts(HASH);
    assertThat(chain.read().roundTrips()).isEqualTo(1);
  }

  @Test
  void oneConfirmationIsTooFewForABootstrap() {
    reconnect(settings -> settings.confirmations = 1);
    setAt(99, HASH);

    assertAwaited();
    registry.head = 101;
    assertCounts(HASH);
  }

  @Test
  void hashThatTheChainTakesBackNeverCounted() {
    setAt(100, HASH);
    assertAwaited();
    setAt(100, "0x" + "0".repeat(64));
    registry.fork = "1";
    registry.head = 101;

    ChainSnapshot snapshot = chain.read();

    assertThat(snapshot.masterSecretHash()).isEmpty();
    assertThat(snapshot.hashAwaits()).isEmpty();
    setAt(102, OTHER);
    registry.head = 102;
    assertAwaited();
    registry.head = 104;
    assertCounts(OTHER);
  }

  @Test
  void hashThatChangesHasToBeConfirmedAnew() {
    setAt(90, HASH);
    assertCounts(HASH);
    setAt(101, OTHER);
    registry.head = 101;

    assertAwaited();
    registry.head = 103;
    assertCounts(OTHER);
  }

  @ParameterizedTest
  @ValueSource(strings = {"anvil_getAutomine", "hardhat_getAutomine"})
  void chainThatMinesOnDemandHasNoBlocksToWaitFor(String method) {
    automine = method;
    setAt(100, HASH);

    assertCounts(HASH);
    assertThat(chain.read().roundTrips()).isEqualTo(1);
  }

  @Test
  void chainThatMakesNoBlocksAtAllHasNoneToWaitForEither() {
    setAt(100, HASH);
    assertAwaited();
    ticker.advance(HashConfirmation.STANDSTILL.minusNanos(1));
    assertAwaited();
    ticker.advance(Duration.ofNanos(1));

    assertCounts(HASH);
  }

  @Test
  void blocksThatAreMadeAreCountedWhereEarlierStateIsGone() {
    setAt(100, HASH);
    registry.minesOnDemand = false;
    node.changeEach(
        (call, proper) -> {
          String early = Quantity.of(registry.head - PinnedReads.DEPTH);
          return call.at("/params/1").asString("").equals(early)
              ? ScriptedProvider.result("0x")
              : proper;
        });

    assertAwaited();
    registry.head = 101;
    assertAwaited();
    registry.head = 102;
    assertCounts(HASH);
  }
}
