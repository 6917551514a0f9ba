package io.novakms.sync;

import io.novakms.attestation.OriginRecord;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.Sealed;
import io.novakms.crypto.SecretSealing;
import io.novakms.handover.HandoverProof;
import io.novakms.handover.HandoverRole;
import io.novakms.handover.Handovers;
import io.novakms.handover.Handovers.Terms;
import io.novakms.handover.HybridHandovers;
import io.novakms.handover.ProvenImage;
import io.novakms.message.MasterSecretRequest;
import io.novakms.message.MasterSecretResponse;
import io.novakms.model.KmsException;
import io.novakms.model.Measurement;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import java.util.Optional;
import java.util.function.BiFunction;
import tools.jackson.databind.node.ObjectNode;

/**
 * Gives the master secret to another member, sealed for a key that the member made for this one
 * answer (protocol, section 7). It can only be called with a verified secret, so an unverified one
 * is never given away. Where this node demands it, the member has to prove first that it runs an
 * image that is allowed. The candidate of a rotation is given to its recipients in the same way.
 *
 * @param handovers decides which members may have the secret
 * @param candidates returns a rotation's candidate for a member, or throws a refusal
 */
public record MasterSecretHandler(
    SecretSealing sealing,
    Handovers handovers,
    BiFunction<Wallet, SecretHash, MasterSecret> candidates)
    implements SyncHandler {

  @Override
  public ObjectNode answer(SyncRequest request) {
    MasterSecretRequest asked = MasterSecretRequest.of(request.inner());
    Terms terms =
        new Terms(HandoverRole.REQUEST, request.caller(), request.proof(), asked.ecdhPubkey());
    HybridHandovers hybrid = handovers.hybrid();
    hybrid.admit(terms, asked.hybrid());
    Optional<Measurement> image =
        handovers.isOn() ? requireAllowed(terms, asked).image() : Optional.empty();
    MasterSecret secret =
        asked.candidate().isPresent()
            ? candidates.apply(request.caller(), asked.candidate().get())
            : request.secret().secret();
    Optional<String> cluster =
        asked.hybrid().filter(offer -> handovers.ties(image)).map(offer -> hybrid.cluster());
    Sealed sealed =
        asked.hybrid().isPresent()
            ? hybrid.seal(sealing, asked.hybrid().get().key(), secret, cluster.isPresent())
            : sealInFormerForm(terms, secret, image);
    Optional<HandoverProof> proof =
        asked.attestation().isPresent()
            ? handovers.prove(HandoverRole.ANSWER, request.proof(), sealed.ephemeralPublicKey())
            : Optional.empty();
    return OriginRecord.addTo(
        new MasterSecretResponse(sealed, cluster, proof).toJson(), handovers.origins().of(secret));
  }

  private Sealed sealInFormerForm(Terms terms, MasterSecret secret, Optional<Measurement> image) {
    if (handovers.ties(image)) {
      // Only the hybrid form names the cluster, and the registry's owner can remove its key.
      throw new KmsException(
          KmsException.Kind.FORBIDDEN,
          HybridHandovers.REQUIRED,
          "an image that only KMS_PEER_SIGNER admits must ask with a hybrid key",
          null);
    }
    handovers.hybrid().logFormerForm(terms.wallet());
    return sealing.seal(terms.key(), secret);
  }

  private ProvenImage requireAllowed(Terms terms, MasterSecretRequest asked) {
    if (asked.attestation().isPresent()) {
      handovers.learnOwnImage();
    }
    ProvenImage finding = handovers.judge(terms, asked.attestation());
    Optional<KmsException> refusal = handovers.refusal(finding);
    if (refusal.isPresent()) {
      throw refusal.get();
    }
    return finding;
  }
}
