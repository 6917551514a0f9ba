package io.novakms.registry;

import static io.novakms.registry.Structs.wallet;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.registry.rpc.ChainBlock;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Limits that are counted in blocks, on chains with blocks of 0.2 to 12 seconds. */
class BlockIntervalsTest extends OnMemoryRegistry {
  private static final String HASH = "0x" + "ab".repeat(32);

  @BeforeEach
  void listMembers() {
    registry.withPeers(3);
  }

  @ParameterizedTest
  @CsvSource({"200, 40, 45", "250, 32, 36", "1000, 8, 9", "2000, 8, 9", "12000, 8, 9"})
  void backendMayLagByEightBlocksOrEightSeconds(long blockMillis, int tolerated, int refused) {
    registry.blockMillis = blockMillis;
    chain.read();

    registry.head = 100 - tolerated;
    assertThat(chain.read().members()).hasSize(3);
    assertThat(chain.find(wallet(1)).wallet()).isEqualTo(wallet(1));

    registry.head = 100 - refused;
    assertReadFails(refused + " block(s) behind");
  }

  @ParameterizedTest
  @CsvSource({"200, 10", "250, 8", "500, 4", "2000, 2", "12000, 2"})
  void newHashWaitsForTwoBlocksAndTwoSeconds(long blockMillis, int blocks) {
    registry.blockMillis = blockMillis;
    registry.since(100, registry.kms.masterSecretHash(), HASH);

    for (; registry.head < 100 + blocks; registry.head++) {
      assertThat(chain.read().hashAwaits()).as("at block %d", registry.head).isPresent();
    }

    assertThat(chain.read().hashAwaits()).isEmpty();
  }

  @Test
  void confirmationsOfLessThanTwoSecondsDoNotMakeANewHashCount() {
    registry.blockMillis = 200;
    registry.since(98, registry.kms.masterSecretHash(), HASH);
    reconnect(settings -> settings.confirmations = 2);
    assertThat(chain.read().hashAwaits()).isPresent();

    registry.head += 10;

    assertThat(chain.read().hashAwaits()).isEmpty();
  }

  @Test
  void oneConfirmationDoesNotMakeANewHashCountOnASlowChain() {
    registry.blockMillis = 12_000;
    registry.since(99, registry.kms.masterSecretHash(), HASH);
    reconnect(settings -> settings.confirmations = 1);

    assertThat(chain.read().hashAwaits()).isPresent();
  }

  @Test
  void measuredIntervalFollowsTheChainAndIgnoresAPause() {
    BlockMeter meter = new BlockMeter();
    meter.saw(block(0, 0));
    meter.saw(block(12, 24));
    assertThat(meter.interval()).isEmpty();

    meter.saw(block(24, 48));
    meter.saw(block(30, 3_600));
    assertThat(meter.interval()).contains(Duration.ofSeconds(2));

    meter.saw(block(180, 3_630));
    assertThat(meter.interval()).contains(Duration.ofMillis(200));

    for (int sample = 1; sample <= 5; sample++) {
      meter.saw(block(180 + 5 * sample, 3_630 + 60 * sample));
    }
    assertThat(meter.interval()).contains(Duration.ofSeconds(12));
  }

  private static ChainBlock block(long number, long seconds) {
    return new ChainBlock(number, HASH, Instant.ofEpochSecond(seconds));
  }

  @Test
  void hashCountsIfAFastChainPausesAfterTwoBlocks() {
    registry.blockMillis = 250;
    registry.since(98, registry.kms.masterSecretHash(), HASH);
    assertThat(chain.read().hashAwaits()).isPresent();

    ticker.advance(Duration.ofSeconds(2));

    assertThat(chain.read().hashAwaits()).isEmpty();
  }
}
