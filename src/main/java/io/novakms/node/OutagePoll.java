package io.novakms.node;

import io.novakms.message.OutageReport;
import io.novakms.model.Hex;
import io.novakms.model.Reason;
import io.novakms.peer.Failures;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.PeerTransport;
import io.novakms.secret.VerifiedSecret;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Asks a member whether it can read the chain. Thread-safe.
 *
 * @param requestTime the time limit of one request between nodes
 */
public record OutagePoll(PeerTransport transport, Duration requestTime, SecureRandom random) {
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

  /**
   * A member that serves responds so if it has read this node's removal or a new secret, or, with
   * 400, if it is a native node whose kind is not known.
   */
  private static final Set<Integer> NOT_ACCEPTED = Set.of(400, 401, 403);

  private static final int RATE_LIMITED = 429;
  private static final int CHALLENGE_BYTES = 16;

  /** Returns the vote of {@code peer}. The future never fails, and completes in bounded time. */
  CompletableFuture<OutageVote> ask(Peer peer, VerifiedSecret secret) {
    return transport
        .status(peer)
        .thenCompose(status -> ask(peer, status, secret))
        // Anybody can use up the rate limit of /status, and must not end a grace period by that.
        .exceptionallyCompose(
            failure ->
                httpStatus(failure) == RATE_LIMITED
                    ? report(peer, secret)
                    : CompletableFuture.failedFuture(failure))
        .exceptionally(failure -> new OutageVote.Silent());
  }

  private CompletableFuture<OutageVote> ask(Peer peer, PeerStatus status, VerifiedSecret secret) {
    if (transport.kind(peer) == PeerKind.NATIVE) {
      // A native node serves only while it reads the chain.
      return CompletableFuture.completedFuture(withoutReport(status, true));
    }
    return report(peer, secret)
        .exceptionally(
            failure -> withoutReport(status, NOT_ACCEPTED.contains(httpStatus(failure))));
  }

  private CompletableFuture<OutageVote> report(Peer peer, VerifiedSecret secret) {
    byte[] bytes = new byte[CHALLENGE_BYTES];
    random.nextBytes(bytes);
    String challenge = Hex.encode(bytes);
    return transport
        .sync(peer, OutageReport.request(challenge), Optional.of(secret.syncMac()), requestTime)
        .thenApply(response -> new OutageVote.Reported(OutageReport.of(response, challenge)));
  }

  private static OutageVote withoutReport(PeerStatus status, boolean readsIfServing) {
    boolean reads =
        status.servesPeers()
            ? readsIfServing
            : status.details().reason().filter(why -> !WITHOUT_READING.contains(why)).isPresent();
    return reads ? new OutageVote.Reads() : new OutageVote.Silent();
  }

  private static int httpStatus(Throwable failure) {
    return Failures.cause(failure) instanceof PeerException known ? known.status().orElse(0) : 0;
  }
}
