package io.novakms.handover;

import io.novakms.model.HybridPublicKey;

/**
 * The fresh hybrid key of one request for the master secret (protocol, section 21).
 *
 * @param signature the requester's wallet's signature, without which whoever opens the envelope
 *     could substitute another key
 */
public record HybridOffer(HybridPublicKey key, String signature) {}
