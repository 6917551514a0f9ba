package io.novakms.node;

import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.SyncContext;
import io.novakms.sync.Waits;
import io.novakms.sync.process.LossReports;
import io.novakms.sync.process.ProcessWatch;
import io.novakms.sync.repair.Repair;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The ways in which a consent or a restore reaches the other members.
 *
 * @param secret returns the secret that this node verified last; without one, nobody is asked
 */
public record OtherMembers(
    SyncContext context,
    Supplier<PeerSet> peers,
    Supplier<Optional<VerifiedSecret>> secret,
    ProcessWatch process,
    LossReports losses,
    Repair repair) {

  /** Returns those of {@code asked} with which {@code call} has succeeded within {@code time}. */
  List<Peer> ask(
      Collection<Peer> asked,
      BiFunction<VerifiedSecret, Peer, CompletableFuture<?>> call,
      Duration time) {
    Set<Peer> answered = ConcurrentHashMap.newKeySet();
    Stream<CompletableFuture<?>> calls =
        secret.get().stream()
            .flatMap(
                key ->
                    asked.stream()
                        .map(peer -> call.apply(key, peer).thenRun(() -> answered.add(peer))));
    Waits.atMost(time, Waits.all(calls), context.scheduler());
    return asked.stream().filter(answered::contains).toList();
  }
}
