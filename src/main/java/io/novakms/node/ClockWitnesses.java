package io.novakms.node;

import io.novakms.model.Scheduler;
import io.novakms.peer.PeerSet;
import io.novakms.registry.rpc.ChainBlock;
import io.novakms.secret.VerifiedSecret;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * Asks the members for authenticated responses before a node closes because of its clock. Only the
 * times in such responses can overrule the chain, and a closed node exchanges none by itself.
 */
public final class ClockWitnesses implements NodeTick.ClockCheck {
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private final ClockSkewMonitor monitor;
  private final Gate gate;
  private final OutagePoll poll;
  private final Scheduler scheduler;

  /** Creates the check of a node whose transport records the time in each response to a poll. */
  public ClockWitnesses(ClockSkewMonitor monitor, Gate gate, OutagePoll poll, Scheduler scheduler) {
    this.monitor = monitor;
    this.gate = gate;
    this.poll = poll;
    this.scheduler = scheduler;
  }

  @Override
  public Optional<String> check(ChainBlock block, PeerSet peers) {
    Optional<String> fault = monitor.check(block, peers);
    Optional<VerifiedSecret> secret = gate.lastVerifiedSecret();
    if (fault.isEmpty() || secret.isEmpty()) {
      return fault;
    }
    CompletableFuture<?>[] asked =
        peers.peers().stream()
            .map(peer -> poll.ask(peer, secret.get()))
            .toArray(CompletableFuture<?>[]::new);
    try {
      scheduler.await(CompletableFuture.allOf(asked), PATIENCE);
    } catch (ExecutionException | TimeoutException e) {
      // The responses that have arrived count now, and later ones at the next tick.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return monitor.check(block, peers);
  }
}
