package io.novakms.secret;

import io.novakms.model.Scheduler;
import io.novakms.model.SecretHolding;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.PeerTransport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Asks every peer at once whether it holds a master secret. The answers are not proven, and need
 * not be: they decide only whether this node makes a secret of its own, and how long it keeps one
 * that it made to itself. Members that can't be asked at all, since their record is unknown, are
 * outside this search: see {@link GenerationRule} and {@link SecondHolder}.
 *
 * @param transport asks one peer for its status
 * @param scheduler waits for the answers
 * @param budget how long a search may take as a whole
 */
public record HolderSearch(PeerTransport transport, Scheduler scheduler, Duration budget)
    implements SecretBootstrap.Search {
  /**
   * What a search found.
   *
   * @param holder a peer that has the secret
   * @param answers the statuses that had arrived by then
   */
  record Found(Optional<Peer> holder, Map<Wallet, PeerStatus> answers) {}

  @Override
  public Map<Wallet, PeerStatus> statusOf(PeerSet peers) throws InterruptedException {
    return search(peers, reported -> false).answers();
  }

  /** The first peer that says that it has the secret whose hash the chain shows. */
  Found secondAmong(PeerSet peers) throws InterruptedException {
    return search(peers, reported -> reported.holding() == SecretHolding.VERIFIED);
  }

  private Found search(PeerSet peers, Predicate<PeerStatus> holds) throws InterruptedException {
    CompletableFuture<Optional<Peer>> found = new CompletableFuture<>();
    Map<Wallet, PeerStatus> answers = new ConcurrentHashMap<>();
    List<CompletableFuture<PeerStatus>> calls =
        peers.peers().stream().map(peer -> ask(peer, holds, found, answers)).toList();
    CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new))
        .whenComplete((all, failure) -> found.complete(Optional.empty()));
    try {
      scheduler.succeedsWithin(found, budget);
      return new Found(found.getNow(Optional.empty()), Map.copyOf(answers));
    } finally {
      calls.forEach(call -> call.cancel(true));
    }
  }

  private CompletableFuture<PeerStatus> ask(
      Peer peer,
      Predicate<PeerStatus> holds,
      CompletableFuture<Optional<Peer>> found,
      Map<Wallet, PeerStatus> answers) {
    return transport
        .status(peer)
        .whenComplete(
            (reported, failure) -> {
              if (failure == null) {
                answers.put(peer.wallet(), reported);
                if (holds.test(reported)) {
                  found.complete(Optional.of(peer));
                }
              }
            });
  }
}
