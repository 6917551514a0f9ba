package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.SecretHash;
import io.novakms.node.GateState;
import io.novakms.secret.VerifiedSecret;
import io.novakms.secret.rotation.Candidate;
import io.novakms.secret.rotation.Proposal;
import io.novakms.secret.rotation.RotationCheck;
import io.novakms.secret.rotation.Rotations;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The operator and the owner of a simulated cluster, who rotate its master secret. */
record Rotator(ChangingCluster cluster) {
  /** Long enough for a block and two ticks. */
  static final Duration NOTICE = Duration.ofSeconds(25);

  /** Runs an operation at {@code node}, and throws what it throws. */
  <T> T at(Machine node, Function<Rotations, T> operation) {
    try {
      return cluster.nodes().within(node.process(), () -> operation.apply(node.node().rotations()));
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException thrown ? thrown : e;
    }
  }

  RotationCheck check(Machine node) {
    return at(node, Rotations::check);
  }

  List<String> abort(Machine node) {
    return at(node, Rotations::abort);
  }

  /** Takes both steps of the preparation. */
  Proposal prepare(Machine node) {
    return at(node, Rotator::prepare);
  }

  static Proposal prepare(Rotations rotations) {
    Proposal proposal = rotations.prepare();
    rotations.confirm(proposal.candidate().hash());
    return proposal;
  }

  /** Prepares and commits a rotation, and waits until all running members serve it. */
  SecretHash rotate(Machine node) {
    SecretHash candidate = prepare(node).candidate().hash();
    assertThat(check(node).commitProblems()).isEmpty();
    assertThat(reset()).isEqualTo(candidate);
    awaitServing(candidate);
    return candidate;
  }

  /** Resets the hash, and returns the one that lands. */
  SecretHash reset() {
    cluster.nodes().chain().resetHash();
    cluster.nodes().becomes(() -> cluster.nodes().chain().nextHash().isPresent());
    return hash();
  }

  SecretHash hash() {
    return cluster.nodes().chain().nextHash().orElseThrow();
  }

  void awaitServing(SecretHash hash) {
    cluster
        .nodes()
        .becomes(
            () ->
                cluster.members().stream()
                    .filter(Machine::isRunning)
                    .allMatch(node -> serves(node, hash)));
    cluster.awaitSettled();
  }

  /** Returns the key that the app derives at {@code node}, in Base64. */
  String derive(Machine node, int generation) {
    AppClient.Reply reply = tryDerive(node, generation);
    assertThat(reply.isOk()).as(reply.message()).isTrue();
    return reply.body().path("key").asString();
  }

  AppClient.Reply tryDerive(Machine node, int generation) {
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    body.put("path", "disk").put("generation", generation);
    AppClient app = cluster.app();
    return cluster.nodes().within(app.process(), () -> app.call(node, "POST", "/kms/derive", body));
  }

  static boolean serves(Machine node, SecretHash hash) {
    return served(node).filter(secret -> secret.hash().equals(hash)).isPresent();
  }

  static Optional<VerifiedSecret> served(Machine node) {
    return node.isRunning() && node.node().gate().state() instanceof GateState.Serving open
        ? Optional.of(open.secret())
        : Optional.empty();
  }

  static Optional<Candidate> candidate(Machine node) {
    return node.node().rotations().status().candidate();
  }
}
