package io.novakms.handover;

import java.util.Optional;

/**
 * One side's proof of its image in a handover, as it is sent.
 *
 * @param document the attestation document, in Base64
 * @param keySignature the wallet's signature of the key that this side made for the handover. Nodes
 *     of 1.1.0 send none
 */
public record HandoverProof(String document, Optional<String> keySignature) {}
