package io.novakms.cli.node;

import io.novakms.cli.ClusterNodes;
import io.novakms.cli.Output;
import io.novakms.cli.Wait;
import io.novakms.model.SecretHash;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.rpc.ChainException;
import java.time.Duration;
import java.util.Optional;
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
    return poll(
        POLL,
        () -> {
          boolean holds = condition.get();
          if (!holds) {
            say(what);
          }
          return holds;
        });
  }

  /** Waits for a reading of the chain whose hash satisfies {@code wanted}; empty at the limit. */
  Optional<ChainSnapshot> awaitHash(String what, Predicate<Optional<SecretHash>> wanted) {
    ChainSnapshot[] last = new ChainSnapshot[1];
    boolean isFound =
        await(
            what,
            () -> {
              last[0] = nodes.read();
              from(last[0].block().number());
              return last[0].block().number() == newestBlock
                  && last[0].hashAwaits().isEmpty()
                  && wanted.test(last[0].masterSecretHash());
            });
    return isFound ? Optional.of(last[0]) : Optional.empty();
  }

  /** Waits until the members of {@code chain} have moved to {@code generation}, or the limit. */
  RotationView awaitMembers(ChainSnapshot chain, int generation) {
    RotationView[] last = new RotationView[1];
    poll(
        MEMBER_POLL,
        () -> {
          last[0] = new RotationView(ClusterView.of(chain, nodes).members());
          int left = last[0].unfinished(generation).size();
          if (left > 0) {
            say("Waiting for " + left + " of " + last[0].members().size() + " members.");
          }
          return left == 0;
        });
    return last[0];
  }

  private boolean poll(Duration interval, Supplier<Boolean> isDone) {
    long deadline = System.nanoTime() + nanosLeft;
    while (true) {
      boolean done = false;
      try {
        done = isDone.get();
      } catch (ChainException e) {
        say("Waiting for the chain: " + e.getMessage());
      }
      nanosLeft = Math.max(0, deadline - System.nanoTime());
      if (done || nanosLeft == 0) {
        return done;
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
