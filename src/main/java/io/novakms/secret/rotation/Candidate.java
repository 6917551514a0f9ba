package io.novakms.secret.rotation;

import io.novakms.message.CandidateState;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import java.time.Instant;
import java.util.List;

/**
 * The public facts about a secret that may become the master secret.
 *
 * @param hash the hash that the chain shows if the rotation succeeds
 * @param generation the generation that it adds
 * @param state how far the rotation has come on this node
 * @param recipients all members that may know the candidate
 * @param since when it entered that state
 */
public record Candidate(
    SecretHash hash, int generation, CandidateState state, List<Wallet> recipients, Instant since) {
  /** Copies the list. */
  public Candidate {
    recipients = List.copyOf(recipients);
  }

  /** Returns whether the rotation is under way, that is, not cancelled. */
  public boolean isActive() {
    return state != CandidateState.CANCELLED;
  }

  Candidate in(CandidateState next, Instant now) {
    return new Candidate(hash, generation, next, recipients, now);
  }
}
