package io.novakms.metrics;

import io.novakms.journal.RewriteState;
import io.novakms.message.CandidateState;
import io.novakms.node.NodeSnapshot;
import io.novakms.secret.rotation.Candidate;

/** The generation of the master secret, and the progress of a rotation. */
final class RotationSamples {
  private RotationSamples() {}

  static void add(NodeSnapshot now, Samples samples) {
    samples
        .gauge(
            "secret_generation",
            "The newest generation of the master secret; NaN until a secret is verified",
            now.generation().map(Integer::doubleValue).orElse(Double.NaN))
        .gauge(
            "secret_replaced",
            "1 if an unrelated master secret has replaced this node's without an operator's consent",
            now.standing().replaced().isPresent() ? 1 : 0)
        .states(
            "rotation_state",
            "1 for the state of the rotation that this node takes part in; all 0 if there is none",
            CandidateState.values(),
            now.rotation().candidate().map(Candidate::state).orElse(null))
        .states(
            "journal_rewrite_state",
            "1 for the state of the journal's rewrite after a rotation; all 0 without a journal",
            RewriteState.values(),
            now.journal().rewrite().orElse(null));
  }
}
