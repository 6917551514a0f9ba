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
 */
public record OlderImages(
    List<Measurement> predecessors, List<Measurement> refused, boolean legacyHandover) {
  /** The defaults. */
  public static final OlderImages NONE = new OlderImages(List.of(), List.of(), false);

  /** Copies the lists. */
  public OlderImages {
    predecessors = List.copyOf(predecessors);
    refused = List.copyOf(refused);
  }
}
