package io.novakms.secret.rotation;

import io.novakms.model.SecretHash;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The public facts about generations and rotation on one node.
 *
 * @param generation the newest generation of the secret that it verified last
 * @param hash the hash of that secret
 * @param candidate the active candidate, or else the one that was cancelled last
 */
public record RotationStatus(
    OptionalInt generation, Optional<SecretHash> hash, Optional<Candidate> candidate) {}
