package io.novakms.secret.rotation;

import io.novakms.message.CandidateState;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import java.util.List;
import java.util.Optional;

/**
 * The result of asking every member about rotation.
 *
 * @param current the hash on the chain
 * @param generation the newest generation of that secret
 * @param members each member's state
 * @param problems the unmet preconditions for preparing a rotation
 * @param commitProblems the same, and what else is missing before the owner may reset the hash
 * @param prepared the hash of the candidate that the asked node has prepared
 */
public record RotationCheck(
    SecretHash current,
    int generation,
    List<MemberState> members,
    List<String> problems,
    List<String> commitProblems,
    Optional<SecretHash> prepared) {
  /** Copies the lists. */
  public RotationCheck {
    members = List.copyOf(members);
    problems = List.copyOf(problems);
    commitProblems = List.copyOf(commitProblems);
  }

  /**
   * One member's state.
   *
   * @param wallet the member
   * @param answered whether it answered; if not, its candidate is unknown
   * @param candidate the hash of its active candidate
   * @param state the state of that candidate
   */
  public record MemberState(
      Wallet wallet,
      boolean answered,
      Optional<SecretHash> candidate,
      Optional<CandidateState> state) {}
}
