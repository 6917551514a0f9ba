package io.novakms.cli.setup;

import io.novakms.config.KmsConfig;
import io.novakms.registry.BlockInterval;
import io.novakms.tool.ChainPace;
import java.math.BigInteger;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The settings that {@code init} derives from the time between a chain's blocks, and the calls to a
 * provider that follow from a node's settings. {@code docs/design/chain.md} gives the reasons.
 */
public final class ChainTiming {
  /** The maximum number of calls that an idle node makes to each provider in a day. */
  public static final int IDLE_CALLS_A_DAY = 12_000;

  static final String TICK = "KMS_NODE_TICK_SECONDS";
  static final String CONFIRMATIONS = "CHAIN_CONFIRMATIONS";
  static final String MAX_AGE = "CHAIN_MAX_AGE_SECONDS";
  static final String CACHE_TTL = "REGISTRY_CACHE_TTL_SECONDS";

  /** Ethereum's interval, which stands in for one that could not be measured. */
  static final Duration ASSUMED_INTERVAL = Duration.ofSeconds(12);

  /** The intervals of OP Mainnet, Base, Base Sepolia and Arbitrum One, by chain id. */
  private static final Map<BigInteger, Duration> USUAL_INTERVALS =
      Map.of(
          BigInteger.valueOf(10), Duration.ofSeconds(2),
          BigInteger.valueOf(8_453), Duration.ofMillis(200),
          BigInteger.valueOf(84_532), Duration.ofMillis(200),
          BigInteger.valueOf(42_161), Duration.ofMillis(250));

  private static final long DAY_SECONDS = Duration.ofDays(1).toSeconds();

  /** Each tick reads the newest block, the chain's id and one bundle of contract calls. */
  private static final int CALLS_A_TICK = 3;

  /** The calls a day that are left for starts, rotations and changes of the registry. */
  private static final int RESERVED_CALLS = 400;

  /** Ticks are a multiple of this many seconds, which also leaves a margin. */
  private static final int TICK_STEP_SECONDS = 6;

  private static final long MAX_TICK_SECONDS = 300;

  /**
   * A node renews permissions four ticks before they expire, a lease and one tick. With this
   * lifetime it does so at every fifth tick.
   */
  private static final double TTL_TICKS = 8.5;

  private static final long MAX_TTL_SECONDS = 3_600;

  private ChainTiming() {}

  /** Returns the measured time between blocks, or else the one to assume for the chain's id. */
  static Duration intervalOf(ChainPace pace) {
    return pace.interval().orElse(USUAL_INTERVALS.getOrDefault(pace.id(), ASSUMED_INTERVAL));
  }

  /**
   * Returns the settings for a public chain, whose providers count calls.
   *
   * @param interval the mean time between blocks, at least a millisecond
   * @param providers the number of URLs in {@code NODE_URL}
   */
  public static Map<String, String> forPublicChain(Duration interval, int providers) {
    long affordable =
        Math.ceilDiv(DAY_SECONDS * callsATick(providers), IDLE_CALLS_A_DAY - RESERVED_CALLS);
    // A tick that is shorter than a block would read the same block twice.
    long needed = Math.max(affordable, Math.min(interval.toSeconds(), MAX_TICK_SECONDS));
    long tick = Math.ceilDiv(needed, TICK_STEP_SECONDS) * TICK_STEP_SECONDS;
    BlockInterval blocks = new BlockInterval(interval);
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put(TICK, Long.toString(tick));
    settings.put(CONFIRMATIONS, Integer.toString(blocks.confirmations()));
    settings.put(MAX_AGE, Long.toString(blocks.maxAge().toSeconds()));
    settings.put(CACHE_TTL, cacheTtl(Duration.ofSeconds(tick)));
    return settings;
  }

  /** Returns the four settings of {@code config} as lines of a settings file. */
  static List<String> lines(KmsConfig config) {
    return List.of(
        TICK + "=" + config.tick().interval().toSeconds(),
        CONFIRMATIONS + "=" + config.chain().confirmations(),
        MAX_AGE + "=" + config.chain().maxAge().toSeconds(),
        CACHE_TTL + "=" + config.chain().registryCacheTtl().toSeconds());
  }

  /** Returns the lifetime of permissions that suits {@code tick}, in seconds. */
  static String cacheTtl(Duration tick) {
    return Long.toString(Math.clamp(Math.round(tick.toSeconds() * TTL_TICKS), 1, MAX_TTL_SECONDS));
  }

  /** Returns the calls that an idle node of a small cluster makes to each provider in a day. */
  public static long idleCallsADay(KmsConfig config) {
    return DAY_SECONDS
        * callsATick(config.chain().urls().size())
        / config.tick().interval().toSeconds();
  }

  /** Providers whose newest blocks differ need one more call to agree on a block. */
  private static int callsATick(int providers) {
    return providers == 1 ? CALLS_A_TICK : CALLS_A_TICK + 1;
  }
}
