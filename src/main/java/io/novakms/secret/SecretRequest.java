package io.novakms.secret;

import io.novakms.attestation.OriginRecord;
import io.novakms.crypto.DecryptionException;
import io.novakms.crypto.HybridBox;
import io.novakms.crypto.HybridKeyPair;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.P384KeyPair;
import io.novakms.crypto.SealedSecret;
import io.novakms.crypto.SecretSealing;
import io.novakms.handover.HandoverAdvice;
import io.novakms.handover.HandoverProof;
import io.novakms.handover.HandoverRole;
import io.novakms.handover.Handovers;
import io.novakms.handover.Handovers.Terms;
import io.novakms.handover.HybridOffer;
import io.novakms.handover.ProvenImage;
import io.novakms.message.MasterSecretRequest;
import io.novakms.message.MasterSecretResponse;
import io.novakms.model.SecretHash;
import io.novakms.peer.Failures;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.PeerTransport;
import io.novakms.registry.rpc.ChainException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One request to one peer for the master secret, under keys of its own. In an enclave it proves
 * what this node runs to a peer that looks at that, and what the peer proves is judged before its
 * answer is opened.
 */
final class SecretRequest {
  private final PeerTransport transport;
  private final SecretSealing sealing;
  private final Handovers handovers;
  private final Peer peer;
  private final Optional<SecretHash> candidate;
  private final P384KeyPair key;
  private final HybridKeyPair hybridKey;
  private final CompletableFuture<JsonNode> answer;
  // Of the request that is answered: the transport may prove one anew before.
  private volatile String signature = "";
  private volatile boolean hasProvedImage;
  private volatile CompletableFuture<?> underWay;

  /** Asks {@code peer} now for {@code candidate}, or else for its current secret. */
  SecretRequest(
      PeerTransport transport,
      SecretSealing sealing,
      Handovers handovers,
      Peer peer,
      Optional<SecretHash> candidate,
      Duration budget) {
    this.transport = transport;
    this.sealing = sealing;
    this.handovers = handovers;
    this.peer = peer;
    this.candidate = candidate;
    this.key = sealing.requestKeys();
    this.hybridKey = sealing.hybridKeys();
    this.answer = handovers.isOn() ? askAttested(budget) : ask(false, budget);
  }

  /** What the peer answers; fails as {@link PeerTransport#sync} does. */
  CompletableFuture<JsonNode> answer() {
    return answer;
  }

  /** Ends the request. */
  void cancel() {
    answer.cancel(true);
    underWay.cancel(true);
  }

  /**
   * Returns the secret in {@code inner}, the peer's answer. Destroys the request's keys, so it may
   * be called only once.
   *
   * @throws IllegalArgumentException where there is none
   * @throws DecryptionException where it is sealed for another key
   * @throws PeerException UNTRUSTED where this node takes no secret from what the peer runs
   */
  MasterSecret open(JsonNode inner) {
    try {
      return judgeAndOpen(inner);
    } finally {
      key.destroy();
      hybridKey.destroy();
    }
  }

  private MasterSecret judgeAndOpen(JsonNode inner) {
    MasterSecretResponse given = MasterSecretResponse.of(inner);
    if (handovers.isOn()) {
      Terms terms =
          new Terms(
              HandoverRole.ANSWER, peer.wallet(), signature, given.sealed().ephemeralPublicKey());
      ProvenImage finding =
          candidate.isPresent()
              ? handovers.judgeCoordinator(terms, given.attestation())
              : handovers.judge(terms, given.attestation());

      if (handovers.refuses(finding)) {
        boolean isIntended =
            candidate.isPresent() || finding.image().filter(handovers::excludes).isPresent();
        String advice =
            isIntended ? "" : HandoverAdvice.toAccept(finding, given.sealed() instanceof HybridBox);
        throw PeerException.unproven(
            "this node does not accept a secret from it: " + finding.text() + advice);
      }
    }
    Optional<MasterSecret> secret;
    try {
      secret =
          given.sealed() instanceof HybridBox box
              ? handovers.hybrid().open(sealing, hybridKey, box, given.cluster())
              : openFormerForm((SealedSecret) given.sealed());
    } catch (ChainException e) {
      throw new PeerException(
          PeerException.Fault.TIMED_OUT, "this node could not read the chain's id", e);
    }
    secret.ifPresent(opened -> handovers.origins().learn(opened, OriginRecord.listIn(inner)));
    return secret.orElseThrow(
        () ->
            PeerException.unproven(
                "it belongs to a cluster with another chain, registry or KMS_APP_ID. Sign each"
                    + " cluster's images with a certificate of its own"));
  }

  /** An existing secret is taken as it comes, but a new one need not start its life exposed. */
  private Optional<MasterSecret> openFormerForm(SealedSecret sealed) {
    if (hasProvedImage) {
      // Only the hybrid form names the giver's cluster, and a native node is shown no proof.
      throw PeerException.unproven(
          "it answered an attested request without the hybrid key. Upgrade it to release 2.0.0,"
              + " or check who controls its registration");
    }
    if (candidate.isPresent() && handovers.hybrid().isRequired()) {
      throw new PeerException(
          PeerException.Fault.REFUSED,
          "it sent the new generation under P-384 alone, which KMS_POST_QUANTUM=require forbids:"
              + " upgrade it, abort the rotation, and prepare again");
    }
    handovers.hybrid().logFormerForm(peer.wallet());
    return Optional.of(sealing.open(key, sealed));
  }

  /** Finds out first whether the peer looks at a proof. */
  private CompletableFuture<JsonNode> askAttested(Duration budget) {
    CompletableFuture<PeerStatus> status = transport.status(peer);
    underWay = status;
    return status
        .handle(
            (reported, failure) -> failure == null ? looksAtProofs(reported) : answered(failure))
        .thenCompose(proves -> ask(proves, budget));
  }

  private static boolean looksAtProofs(PeerStatus reported) {
    return reported.protocol().contains(Handovers.EXTENSION);
  }

  /** A peer that can't be reached is not asked a second time; one that answers oddly is. */
  private static boolean answered(Throwable failure) {
    if (Failures.cause(failure) instanceof PeerException known && known.status().isEmpty()) {
      throw known;
    }
    return false;
  }

  private CompletableFuture<JsonNode> ask(boolean proves, Duration budget) {
    CompletableFuture<JsonNode> call =
        transport.syncProven(peer, proof -> body(proof, proves), budget);
    underWay = call;
    return call;
  }

  private ObjectNode body(String proof, boolean proves) {
    signature = proof;
    Optional<HandoverProof> attestation =
        proves ? handovers.prove(HandoverRole.REQUEST, proof, key.publicKey()) : Optional.empty();
    if (attestation.isPresent()) {
      hasProvedImage = true;
    }
    // Whatever /status says: it is not signed, and native nodes ignore the fields.
    HybridOffer offer = handovers.hybrid().offer(proof, key.publicKey(), hybridKey.publicKey());
    return new MasterSecretRequest(
            Optional.empty(), key.publicKey(), Optional.of(offer), attestation, candidate)
        .toJson();
  }
}
