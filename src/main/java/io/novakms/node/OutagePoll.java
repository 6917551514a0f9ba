package io.novakms.node;

import io.novakms.message.OutageReport;
import io.novakms.model.Reason;
import io.novakms.peer.Failures;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerClient;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.PeerTransport;
import io.novakms.secret.VerifiedSecret;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks a member whether it can read the chain. Thread-safe. */
public final class OutagePoll {
  /** A node gets any other reason from a tick that has read the chain. */
  private static final Set<String> WITHOUT_READING =
      Stream.of(
              Reason.STARTING,
              Reason.CHAIN_UNREACHABLE,
              Reason.TEE_UNREACHABLE,
              Reason.LEASE_EXPIRED,
              Reason.CLOCK_SKEW,
              Reason.DRAINED,
              Reason.STOPPING,
              Reason.INTERNAL_ERROR)
          .map(Reason::code)
          .collect(Collectors.toUnmodifiableSet());

  /** A member that serves responds so if it has read this node's removal, or a new secret. */
  private static final Set<Integer> NOT_ACCEPTED = Set.of(401, 403);

  /** An unbound response could be the replay of one from an earlier outage. */
  private static final List<String> EXTENSIONS =
      List.of(OutageReport.EXTENSION, PeerClient.BOUND_ANSWER);

  private final PeerTransport transport;
  private final Duration requestTime;

  /** Creates a poll; {@code requestTime} is the time limit of one request between nodes. */
  public OutagePoll(PeerTransport transport, Duration requestTime) {
    this.transport = transport;
    this.requestTime = requestTime;
  }

  /** Returns the vote of {@code peer}. The future never fails, and completes in bounded time. */
  CompletableFuture<OutageVote> ask(Peer peer, VerifiedSecret secret) {
    return transport
        .status(peer)
        .thenCompose(status -> ask(peer, status, secret))
        .exceptionally(failure -> new OutageVote.Silent());
  }

  private CompletableFuture<OutageVote> ask(Peer peer, PeerStatus status, VerifiedSecret secret) {
    if (!status.protocol().containsAll(EXTENSIONS)) {
      // An older release serves only while it reads the chain.
      return CompletableFuture.completedFuture(withoutReport(status, true));
    }
    return transport
        .sync(peer, OutageReport.request(), Optional.of(secret.syncMac()), requestTime)
        .<OutageVote>thenApply(response -> new OutageVote.Reported(OutageReport.of(response)))
        .exceptionally(failure -> withoutReport(status, isNotAccepted(failure)));
  }

  private static OutageVote withoutReport(PeerStatus status, boolean readsIfServing) {
    boolean reads =
        status.servesPeers()
            ? readsIfServing
            : status.details().reason().filter(why -> !WITHOUT_READING.contains(why)).isPresent();
    return reads ? new OutageVote.Reads() : new OutageVote.Silent();
  }

  private static boolean isNotAccepted(Throwable failure) {
    return Failures.cause(failure) instanceof PeerException refusal
        && NOT_ACCEPTED.contains(refusal.status().orElse(0));
  }
}
