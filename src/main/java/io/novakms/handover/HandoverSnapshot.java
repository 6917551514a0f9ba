package io.novakms.handover;

import io.novakms.config.KmsConfig;
import io.novakms.model.Measurement;
import io.novakms.model.Wallet;
import java.util.Optional;
import java.util.function.Function;

/**
 * What this node runs and allows, as operators see it.
 *
 * @param policy which images are allowed beside this node's own
 * @param access who can obtain the master secret from this node
 * @param image what this node runs; empty where its TEE has not proven it
 * @param problem why that is not known; empty where there is nothing to say
 * @param findings what a member proved when the master secret last went from or to it
 */
public record HandoverSnapshot(
    KmsConfig.PeerAttestation policy,
    SecretAccess access,
    Optional<Measurement> image,
    Optional<String> problem,
    Function<Wallet, Optional<ProvenImage>> findings) {
  /**
   * What is known of the program of {@code member}, in words: what it proved when the master secret
   * last went from or to it, else what it says itself.
   */
  public Optional<String> words(Wallet member, Optional<Measurement> reported) {
    return of(member)
        .map(ProvenImage::text)
        .or(
            () ->
                reported.map(
                    claimed ->
                        "not proven yet; it says that it runs "
                            + (reported.equals(image) ? "the same image" : claimed.toString())));
  }

  /** What a member proved when the master secret last went from or to it; empty where never. */
  public Optional<ProvenImage> of(Wallet member) {
    return findings.apply(member);
  }
}
