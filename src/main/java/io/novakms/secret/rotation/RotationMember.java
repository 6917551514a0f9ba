package io.novakms.secret.rotation;

import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.disk.DiskWork;
import io.novakms.message.HybridStanding;
import io.novakms.message.RotationRefusal;
import io.novakms.message.RotationRequest;
import io.novakms.message.RotationResponse;
import io.novakms.model.KmsException;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerException;
import io.novakms.secret.SecretFetch;
import io.novakms.secret.VerifiedSecret;
import io.novakms.secret.custody.Custody;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Carries out the steps of a rotation that a member, or this node itself, asks for. Thread-safe.
 */
public final class RotationMember {
  private static final System.Logger LOG = LogContext.logger("io.novakms.secret");

  private final Candidates candidates;
  private final RotationTicks ticks;
  private final SecretFetch fetch;
  private final Custody custody;
  private final Supplier<HybridStanding> hybrid;
  private volatile DiskWork<Long> spaceMissingForRewrite = () -> 0L;

  /** Creates a member; {@code hybrid} supplies what it reports about hybrid sealing. */
  public RotationMember(
      Candidates candidates,
      RotationTicks ticks,
      SecretFetch fetch,
      Custody custody,
      Supplier<HybridStanding> hybrid) {
    this.candidates = candidates;
    this.ticks = ticks;
    this.fetch = fetch;
    this.custody = custody;
    this.hybrid = hybrid;
  }

  /** Makes the disk space for rewriting the journal a condition of every later rotation. */
  public void watch(DiskWork<Long> missingBytes) {
    spaceMissingForRewrite = missingBytes;
  }

  /**
   * Answers the authenticated member {@code caller}. Every step can be repeated.
   *
   * @param secret this node's verified secret
   * @throws KmsException UNAVAILABLE if this node can't read the chain, or is interrupted
   */
  public RotationResponse answer(VerifiedSecret secret, Wallet caller, RotationRequest request) {
    long missingBytes = request.action() == RotationRequest.Action.STATUS ? missingSpace() : 0;
    Optional<RotationRefusal> refusal =
        switch (request.action()) {
          case STATUS -> Optional.of(RotationRefusal.NOT_STORED).filter(full -> missingBytes > 0);
          case HOLD -> hold(secret, caller, request);
          case CONFIRM -> confirm(request.candidate().orElseThrow(), caller);
          case CANCEL -> candidates.cancel(request.candidate(), caller, "it was aborted");
        };
    Optional<Candidate> active = candidates.active().map(KeptCandidate::facts);
    return new RotationResponse(
        custody.custodiansDigest(),
        active.map(Candidate::hash),
        active.map(Candidate::state),
        refusal,
        missingBytes,
        Optional.of(hybrid.get()));
  }

  private long missingSpace() {
    try {
      long missing = spaceMissingForRewrite.run();
      if (missing > 0) {
        LOG.log(Level.WARNING, "KMS_DATA_DIR lacks {0} bytes for a rotation", missing);
      }
      return missing;
    } catch (IOException e) {
      throw new KmsException(
          KmsException.Kind.UNAVAILABLE,
          "the free space in KMS_DATA_DIR can't be read: check the disk",
          e);
    }
  }

  private Optional<RotationRefusal> confirm(SecretHash hash, Wallet caller) {
    Optional<RotationRefusal> refusal = candidates.confirm(hash, caller);
    ticks.tickSoon();
    return refusal;
  }

  private Optional<RotationRefusal> hold(
      VerifiedSecret secret, Wallet caller, RotationRequest request) {
    SecretHash hash = request.candidate().orElseThrow();
    Optional<RotationRefusal> obstacle = candidates.obstacle(hash);
    if (obstacle.isPresent() || candidates.find(hash).isPresent()) {
      return obstacle;
    }
    try {
      Optional<Peer> giver = giver(caller, request.recipients());
      if (giver.isEmpty()) {
        return Optional.of(RotationRefusal.MEMBERS_DIFFER);
      }
      MasterSecret received = fetch.fetchCandidate(giver.get(), hash);
      if (!received.hash().equals(hash) || !extendsByOne(received, secret)) {
        received.destroy();
        return failed(caller, "it sent a secret that is not this node's plus one generation");
      }
      return candidates.hold(received, request.recipients(), caller);
    } catch (PeerException e) {
      Optional<RotationRefusal> failed = failed(caller, e.getMessage());
      return e.isUnproven() ? Optional.of(RotationRefusal.HANDOVER_REFUSED) : failed;
    } catch (InterruptedException e) {
      throw Rotations.interrupted();
    }
  }

  /**
   * Returns the caller's record, if this node and the caller are recipients and all are members.
   */
  private Optional<Peer> giver(Wallet caller, List<Wallet> recipients) {
    ChainView view =
        ticks
            .latestView()
            .filter(known -> known.members().containsAll(recipients))
            .orElseGet(ticks::freshView);
    boolean agrees =
        view.members().containsAll(recipients)
            && recipients.containsAll(List.of(view.self(), caller));
    return agrees ? view.peers().peer(caller) : Optional.empty();
  }

  private static boolean extendsByOne(MasterSecret candidate, VerifiedSecret own) {
    return candidate.generation() == own.generation() + 1 && candidate.continues(own.hash());
  }

  private static Optional<RotationRefusal> failed(Wallet giver, String why) {
    LOG.log(Level.WARNING, "could not fetch a rotation''s candidate from {0}: {1}", giver, why);
    return Optional.of(RotationRefusal.HANDOVER_FAILED);
  }
}
