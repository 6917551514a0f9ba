package io.novakms.cli.node;

import io.novakms.cli.ClusterNodes;
import io.novakms.cli.Output;
import io.novakms.cli.Wait;
import io.novakms.model.SecretHash;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.rpc.ChainException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Follows the chain and the members during a commit. All its waits share one time limit. */
final class ChainWatch {
  private static final Duration POLL = Duration.ofMillis(500);

  /** {@code /status} is rate limited for each address, so members are asked less often. */
  private static final Duration MEMBER_POLL = Duration.ofSeconds(2);

  private final ClusterNodes nodes;
  private final Output output;
  private long nanosLeft;
  private long newestBlock;
  private String shown = "";

  ChainWatch(ClusterNodes nodes, Output output, Duration limit) {
    this.nodes = nodes;
    this.output = output;
    this.nanosLeft = limit.toNanos();
  }

  /** Ignores readings from before {@code block}, which a lagging provider may return. */
  void from(long block) {
    newestBlock = Math.max(newestBlock, block);
  }

  /** Waits until {@code condition} holds, and returns whether it does. */
  boolean await(String what, Supplier<Boolean> condition) {
    return poll(POLL, condition, holds -> holds, _ -> what).orElse(false);
  }

  /** Waits for a reading of the chain whose hash satisfies {@code wanted}; empty at the limit. */
  Optional<ChainSnapshot> awaitHash(String what, Predicate<Optional<SecretHash>> wanted) {
    Predicate<ChainSnapshot> isFound =
        chain ->
            chain.block().number() == newestBlock
                && chain.hashAwaits().isEmpty()
                && wanted.test(chain.masterSecretHash());
    return poll(POLL, this::read, isFound, _ -> what).filter(isFound);
  }

  private ChainSnapshot read() {
    ChainSnapshot chain = nodes.read();
    from(chain.block().number());
    return chain;
  }

  /** Waits until the members of {@code chain} have moved to {@code generation}, or the limit. */
  RotationView awaitMembers(ChainSnapshot chain, int generation) {
    return poll(
            MEMBER_POLL,
            () -> new RotationView(ClusterView.of(chain, nodes).members()),
            view -> view.unfinished(generation).isEmpty(),
            view ->
                "Waiting for %s of %s members."
                    .formatted(view.unfinished(generation).size(), view.members().size()))
        .orElseThrow();
  }

  /** Returns the last reading, which is not done at the limit; empty if every attempt failed. */
  private <T> Optional<T> poll(
      Duration interval, Supplier<T> read, Predicate<T> isDone, Function<T, String> obstacle) {
    long deadline = System.nanoTime() + nanosLeft;
    Optional<T> last = Optional.empty();
    while (true) {
      try {
        last = Optional.of(read.get());
        last.filter(isDone.negate()).map(obstacle).ifPresent(this::say);
      } catch (ChainException e) {
        say("Waiting for the chain: " + e.getMessage());
      }
      nanosLeft = Math.max(0, deadline - System.nanoTime());
      if (last.filter(isDone).isPresent() || nanosLeft == 0) {
        return last;
      }
      Wait.sleep(interval);
    }
  }

  private void say(String text) {
    if (!text.equals(shown)) {
      output.progress(text);
      shown = text;
    }
  }
}
