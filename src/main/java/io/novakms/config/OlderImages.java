package io.novakms.config;

import io.novakms.model.Measurement;
import java.util.List;

/**
 * How a node that requires attestation treats older images.
 *
 * @param predecessors {@code KMS_PEER_PREDECESSORS}: they may give the master secret, but never
 *     receive it
 * @param refused {@code KMS_PEER_REFUSED}: they may do neither, even if they are signed
 * @param legacyHandover {@code KMS_PEER_LEGACY_HANDOVER}: an allowed image may receive the secret
 *     without signing its key, as nodes of 1.1.0 must
 * @param tiedOnly {@code KMS_TRUST=strict}: an image that only its signer admits must be able to
 *     check the cluster's identity, which releases before 1.3.0 can't. A giver must also sign its
 *     key, which 1.1.0 can't
 */
public record OlderImages(
    List<Measurement> predecessors,
    List<Measurement> refused,
    boolean legacyHandover,
    boolean tiedOnly) {
  /** Copies the lists. */
  public OlderImages {
    predecessors = List.copyOf(predecessors);
    refused = List.copyOf(refused);
  }
}
