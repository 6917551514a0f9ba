package io.novakms.tool;

import io.novakms.registry.rpc.ChainBlock;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.Provider;
import io.novakms.registry.rpc.Quantity;
import io.novakms.registry.rpc.RpcCall;
import io.novakms.registry.rpc.UnreadableException;
import io.novakms.registry.tx.PatientRpc;
import java.math.BigInteger;
import java.time.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/**
 * How a chain makes its blocks, as one provider reports it.
 *
 * @param id the chain's id (EIP-155)
 * @param production whether blocks keep coming
 * @param interval the time between its recent blocks; empty if they are too few or have stopped
 */
public record ChainPace(BigInteger id, Production production, Optional<Duration> interval) {
  /** How long a chain may go without a block. Ethereum can miss two slots in this time. */
  public static final Duration MAX_SILENCE = Duration.ofSeconds(40);

  /** An old block is watched for one slot of Ethereum, because the local clock may be ahead. */
  private static final Duration MIN_WATCH = Duration.ofSeconds(13);

  /** Timestamps have whole seconds, so an interval of a quarter of a second needs many blocks. */
  private static final int SAMPLE_BLOCKS = 200;

  /** A time counts as unusual if it is this many times the expected one. */
  private static final int TOLERANCE = 3;

  /** What was observed about a chain's new blocks. */
  public enum Production {
    /** It makes blocks even without transactions. */
    STEADY,
    /** Nothing shows what it does without transactions, as on a chain that always has some. */
    UNKNOWN,
    /** It made no block for {@link #MAX_SILENCE}. */
    STOPPED,
    /** It is a development chain that reports that it makes blocks only for transactions. */
    ON_DEMAND
  }

  /** Returns whether a node would wait in vain for the next block. */
  public boolean lacksBlocks() {
    return production == Production.STOPPED || production == Production.ON_DEMAND;
  }

  /**
   * Measures the chain behind {@code rpc}. Past blocks with transactions do not show that more will
   * follow, so unless the newest two are empty and recent, it waits for another one.
   *
   * @param id the id that the provider has reported
   * @param progress is told before a wait, which lasts at most {@link #MAX_SILENCE}
   * @throws ChainException if the provider does not return the blocks
   */
  public static ChainPace measure(
      PatientRpc rpc, BigInteger id, Clock clock, Consumer<String> progress) {
    if (minesOnDemand(rpc)) {
      return new ChainPace(id, Production.ON_DEMAND, Optional.empty());
    }
    Blocks blocks = new Blocks(rpc);
    Block head = blocks.read("latest");
    Optional<Duration> mean = blocks.meanInterval(head);
    if (!head.transactions().isArray()) {
      return new ChainPace(id, Production.UNKNOWN, mean);
    }
    Duration age = Duration.between(head.header().timestamp(), clock.instant());
    Optional<Duration> idle = blocks.idleInterval(head);
    if (idle.isPresent() && age.compareTo(idle.get().multipliedBy(TOLERANCE)) <= 0) {
      // Downtime and bursts of transactions distort the mean.
      Duration interval = mean.filter(time -> areClose(time, idle.get())).orElse(idle.get());
      return new ChainPace(id, Production.STEADY, Optional.of(interval));
    }
    long seconds =
        Math.max(MIN_WATCH.toSeconds(), MAX_SILENCE.toSeconds() - Math.max(0, age.toSeconds()));
    progress.accept("Waiting up to " + seconds + " s for the chain's next block ...");
    Optional<Block> next = blocks.awaitNext(head, Duration.ofSeconds(seconds));
    if (next.isEmpty()) {
      return new ChainPace(id, Production.STOPPED, Optional.empty());
    }
    return new ChainPace(id, next.get().isEmpty() ? Production.STEADY : Production.UNKNOWN, mean);
  }

  private static boolean areClose(Duration mean, Duration idle) {
    long meanSeconds = Math.max(1, mean.toSeconds());
    return meanSeconds <= idle.toSeconds() * TOLERANCE
        && idle.toSeconds() <= meanSeconds * TOLERANCE;
  }

  private static boolean minesOnDemand(PatientRpc rpc) {
    try {
      return Provider.AUTOMINE.stream().map(rpc::read).anyMatch(Provider::isTrue);
    } catch (ChainException e) {
      // Some hosted providers refuse a whole request that names a development chain's method.
      return false;
    }
  }

  private record Block(ChainBlock header, JsonNode transactions) {
    boolean isEmpty() {
      return transactions.isArray() && transactions.isEmpty();
    }

    Duration since(Block earlier) {
      return Duration.between(earlier.header.timestamp(), header.timestamp());
    }
  }

  /** Reads blocks. No measurement uses the genesis block, whose timestamp is arbitrary. */
  private record Blocks(PatientRpc rpc) {
    Optional<Duration> meanInterval(Block head) {
      long count = Math.min(SAMPLE_BLOCKS, head.header().number() - 1);
      return count < 1
          ? Optional.empty()
          : Optional.of(head.since(before(head, count)).dividedBy(count))
              .filter(mean -> mean.toMillis() > 0);
    }

    /**
     * Returns how long the newest two blocks took if both are empty, at least a second. It is the
     * shorter time, because the other may include a restart.
     */
    Optional<Duration> idleInterval(Block head) {
      if (!head.isEmpty() || head.header().number() <= 2) {
        return Optional.empty();
      }
      return Optional.of(before(head, 1))
          .filter(Block::isEmpty)
          .map(
              parent -> Collections.min(List.of(head.since(parent), parent.since(before(head, 2)))))
          .map(time -> Duration.ofSeconds(Math.max(1, time.toSeconds())));
    }

    Optional<Block> awaitNext(Block head, Duration limit) {
      long start = rpc.nanos();
      while (rpc.nanos() - start < limit.toNanos()) {
        rpc.pause();
        Block newest = read("latest");
        if (newest.header().number() > head.header().number()) {
          return Optional.of(newest);
        }
      }
      return Optional.empty();
    }

    Block before(Block head, long count) {
      return read(Quantity.of(head.header().number() - count));
    }

    Block read(String number) {
      try {
        RpcCall call = RpcCall.of("eth_getBlockByNumber", number, false);
        JsonNode json = rpc.provider().result(rpc.read(call));
        return new Block(ChainBlock.translate(json), json.path("transactions"));
      } catch (UnreadableException e) {
        throw new ChainException(
            rpc.provider().name() + " returned no usable block: " + e.getMessage(), e);
      }
    }
  }
}
