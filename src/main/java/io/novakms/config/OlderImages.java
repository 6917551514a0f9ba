package io.novakms.config;

import io.novakms.model.Measurement;
import java.util.List;

/**
 * How a node that requires attestation treats older images.
 *
 * @param predecessors {@code KMS_PEER_PREDECESSORS}: they may give the master secret, but never
 *     receive it
 * @param refused {@code KMS_PEER_REFUSED}: they may do neither, even if they are signed
 */
public record OlderImages(List<Measurement> predecessors, List<Measurement> refused) {}
