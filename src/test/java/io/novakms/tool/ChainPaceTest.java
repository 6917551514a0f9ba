package io.novakms.tool;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.registry.ChainSettings;
import io.novakms.registry.MemoryRegistry;
import io.novakms.registry.ScriptedProvider;
import io.novakms.registry.SkippedPauses;
import io.novakms.registry.rpc.ChainListener;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.rpc.Quantity;
import io.novakms.registry.tx.PatientRpc;
import io.novakms.testing.ManualTicker;
import io.novakms.testing.TestParts;
import io.novakms.tool.ChainPace.Production;
import java.math.BigInteger;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** What the timestamps and transactions of blocks show about a chain, in virtual time. */
class ChainPaceTest {
  private static final long HEAD = 300;

  private final MemoryRegistry chain = new MemoryRegistry();
  private final ManualTicker ticker = new ManualTicker();
  private long waitedSeconds;
  private long downtimeSeconds;

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    // seconds between blocks, empty blocks at the end, the head's age, seconds to the next block
    "idle chain,                      2, 300,    1, 999, STEADY,   0",
    "slow idle chain,               100, 300,   90, 999, STEADY,   0",
    "idle chain after a deployment,   4,   0,    1,   3, STEADY,   3",
    "busy chain that misses slots,   12,  -1,    0,  36, UNKNOWN, 36",
    "local clock that is ahead,      12,  -1, 3600,  12, UNKNOWN, 12",
    "quiet chain after a deployment,  4,   0,    5, 999, STOPPED, 35",
    "quiet chain with a stray block,  4,   1,    0, 999, STOPPED, 40",
    "stalled provider,                2, 300, 3600, 999, STOPPED, 13",
    "block from the future,           4,   0, -900, 999, STOPPED, 40"
  })
  void waitsForABlockUnlessEmptyOnesAreRecent(
      String name, long interval, long empty, long age, long next, Production found, long waited) {
    ChainPace pace = measure(interval, empty, age, next);

    assertThat(pace.production()).isEqualTo(found);
    assertThat(pace.interval())
        .isEqualTo(
            pace.lacksBlocks() ? Optional.empty() : Optional.of(Duration.ofSeconds(interval)));
    assertThat(waitedSeconds).isEqualTo(waited);
  }

  @Test
  void downtimeDoesNotCountAsTimeBetweenBlocks() {
    downtimeSeconds = 86_400;

    assertThat(measure(2, HEAD, 0, 2).interval()).contains(Duration.ofSeconds(2));
  }

  private ChainPace measure(long interval, long empty, long age, long next) {
    chain.head = HEAD;
    Consumer<Duration> advance =
        pause -> {
          ticker.advance(pause);
          waitedSeconds += pause.toSeconds();
          chain.head = waitedSeconds < next ? HEAD : HEAD + 1;
        };
    Instant now = Instant.ofEpochSecond(HEAD * interval + downtimeSeconds + age);
    try (ScriptedProvider provider =
            ScriptedProvider.answering(call -> answer(call, interval, empty));
        JsonRpc rpc =
            JsonRpc.toAll(
                    ChainSettings.at(provider.url()).build(),
                    (url, timeout, maxBytes) -> provider.transport(),
                    new SkippedPauses(TestParts.scheduler(ForkJoinPool.commonPool()), advance),
                    ticker,
                    ChainListener.NONE)
                .get(0)) {
      return ChainPace.measure(
          new PatientRpc(rpc), BigInteger.TEN, Clock.fixed(now, ZoneOffset.UTC), text -> {});
    }
  }

  private ObjectNode answer(JsonNode call, long interval, long empty) {
    ObjectNode answer = chain.apply(call);
    if (answer.get("result") instanceof ObjectNode block) {
      long number = Long.decode(block.get("number").asString());
      block.put(
          "timestamp", Quantity.of(number * interval + (number < HEAD ? 0 : downtimeSeconds)));
      ArrayNode transactions = block.putArray("transactions");
      if (number <= HEAD - empty) {
        transactions.add(block.get("hash"));
      }
    }
    return answer;
  }
}
