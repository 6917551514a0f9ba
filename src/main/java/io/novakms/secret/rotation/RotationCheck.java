package io.novakms.secret.rotation;

import io.novakms.model.SecretHash;
import java.util.List;
import java.util.Optional;

/**
 * The result of asking every member about rotation.
 *
 * @param current the hash on the chain
 * @param generation the newest generation of that secret
 * @param problems the unmet preconditions for preparing a rotation
 * @param commitProblems the same, and what else is missing before the owner may reset the hash
 * @param prepared the hash of the candidate that the asked node has prepared
 * @param exposures who would leave the new generation or its keys protected by P-384 alone
 */
public record RotationCheck(
    SecretHash current,
    int generation,
    List<String> problems,
    List<String> commitProblems,
    Optional<SecretHash> prepared,
    List<String> exposures) {
  /** Copies the lists. */
  public RotationCheck {
    problems = List.copyOf(problems);
    commitProblems = List.copyOf(commitProblems);
    exposures = List.copyOf(exposures);
  }
}
