package io.novakms.node;

import io.novakms.model.Scheduler;
import io.novakms.peer.PeerSet;
import io.novakms.registry.rpc.ChainBlock;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.Waits;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Asks the members for authenticated responses before a node closes because of its clock. Only the
 * times in such responses can overrule the chain, and a closed node exchanges none by itself.
 *
 * @param poll its transport must record the time in each response
 */
public record ClockWitnesses(
    ClockSkewMonitor monitor, Gate gate, OutagePoll poll, Scheduler scheduler)
    implements NodeTick.ClockCheck {
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  @Override
  public Optional<String> check(ChainBlock block, PeerSet peers) {
    Optional<String> fault = monitor.check(block, peers);
    Optional<VerifiedSecret> secret = gate.lastVerifiedSecret();
    if (fault.isEmpty() || secret.isEmpty()) {
      return fault;
    }
    CompletableFuture<?> asked =
        Waits.all(peers.peers().stream().map(peer -> poll.ask(peer, secret.get())));
    // The responses that arrive in time count now, and later ones at the next tick.
    Waits.atMost(PATIENCE, asked, scheduler);
    return monitor.check(block, peers);
  }
}
