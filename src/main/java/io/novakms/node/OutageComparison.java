package io.novakms.node;

import io.novakms.message.HeldRecords;
import io.novakms.message.NotAcknowledgedException;
import io.novakms.message.OutageReport;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerTransport;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.SyncContext;
import io.novakms.sync.SyncHandler;
import io.novakms.sync.claim.Claims;
import io.novakms.sync.claim.OpenProposals;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import tools.jackson.databind.node.ObjectNode;

/**
 * Checks without the chain whether this node holds every acknowledged write. In an outage members
 * exchange no records, so it compares digests. These omit markers and notes of use, which are no
 * acknowledged writes, and which a drain changes even in an outage.
 *
 * <p>The membership may have changed unseen, and members that still read the chain may have
 * accepted writes by themselves. Every last known member must therefore respond, and name the same
 * registry. Thread-safe.
 *
 * @param transport reaches members without telling them of memberships
 * @param own returns this node's report on the chain
 */
public record OutageComparison(
    SyncContext context,
    PeerTransport transport,
    RecordIntake intake,
    Claims claims,
    RandomGenerator random,
    Supplier<OutageReport> own) {
  /** Returns a handler of the request {@code outage} that adds this node's summary if asked. */
  public SyncHandler around(SyncHandler outage) {
    return request -> {
      ObjectNode response = outage.answer(request);
      return HeldRecords.isAskedIn(request.inner())
          ? summary(request.secret()).writeTo(response)
          : response;
    };
  }

  /** Returns this node's summary. */
  HeldRecords summary(VerifiedSecret secret) {
    // Read before the digest, because the records that let a node catch up are stored first.
    OpenProposals proposals = new OpenProposals(claims, secret);
    boolean isCaughtUp =
        context.catchUp().caughtUpView(secret.hash()).isPresent()
            && proposals.areOwnKnown()
            && proposals.areStored();
    long sum = intake.digest(secret).sumForBackups();
    return new HeldRecords(HexFormat.of().toHexDigits(sum), isCaughtUp);
  }

  /** Returns the summary of {@code peer}. The future fails if the peer knows another registry. */
  CompletableFuture<HeldRecords> ask(VerifiedSecret secret, Peer peer) {
    String challenge = HexFormat.of().toHexDigits(random.nextLong());
    ObjectNode request = HeldRecords.askIn(OutageReport.request(challenge));
    return transport
        .sync(peer, request, Optional.of(secret.syncMac()), context.requestTime())
        .thenApplyAsync(
            response -> {
              String theirs = OutageReport.of(response, challenge).findings().registry();
              HeldRecords held =
                  HeldRecords.of(response)
                      .orElseThrow(() -> new NotAcknowledgedException("it runs an older release"));
              if (!theirs.equals(own.get().findings().registry())) {
                throw new NotAcknowledgedException("it has read another state of the registry");
              }
              return held;
            },
            context.scheduler());
  }
}
