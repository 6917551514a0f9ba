package io.novakms.simulation;

import io.novakms.journal.NodeJournal;
import io.novakms.model.SecretHash;
import io.novakms.node.GateState;
import io.novakms.secret.rotation.Rotations;
import java.util.List;

/** The operator's side of a rotation in the cluster of {@link DataCalls}. */
final class RotatingCalls {

  private final DataCalls calls;

  RotatingCalls(DataCalls calls) {
    this.calls = calls;
  }

  /** Rotates the secret, and returns when all nodes serve the new generation. */
  void rotate() {
    commit(prepare(), calls.nodes.machines());
  }

  /** Prepares a rotation at the first node, and returns the candidate's hash. */
  SecretHash prepare() {
    Rotations rotations = calls.node(0).node().rotations();
    return calls.nodes.within(
        calls.node(0).process(),
        () -> {
          SecretHash candidate = rotations.prepare().candidate().hash();
          rotations.confirm(candidate);
          return candidate;
        });
  }

  /** Resets the hash, and returns when {@code machines} serve {@code candidate}. */
  void commit(SecretHash candidate, List<Machine> machines) {
    calls.nodes.chain().resetHash();
    calls.nodes.becomes(() -> machines.stream().allMatch(machine -> serves(machine, candidate)));
  }

  static boolean serves(Machine machine, SecretHash hash) {
    return machine.node().gate().state() instanceof GateState.Serving open
        && open.secret().hash().equals(hash);
  }

  static NodeJournal journal(Machine machine) {
    return machine.node().journal().orElseThrow();
  }
}
