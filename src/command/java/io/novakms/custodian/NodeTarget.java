package io.novakms.custodian;

import io.novakms.attestation.AttestationVerifier;
import io.novakms.model.Measurement;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A node that a custodian asks, and what it must prove.
 *
 * @param authorities a PEM file of certificate authorities to trust besides Java's; empty for the
 *     one in the settings
 * @param verifier checks the node's attestations
 * @param image the image that the node must run
 * @param waivesImage whether the custodian has stated that the node runs no enclave image
 * @param originImage an earlier image that may have generated the master secret
 * @param waivesOrigin whether the secret's origin may stay unproven
 */
public record NodeTarget(
    URI url,
    Optional<Path> authorities,
    AttestationVerifier verifier,
    Optional<Measurement> image,
    boolean waivesImage,
    Optional<Measurement> originImage,
    boolean waivesOrigin) {}
