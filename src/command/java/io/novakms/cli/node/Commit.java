package io.novakms.cli.node;

import io.novakms.cli.ClusterNodes;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.cli.node.NodeSecret.Candidate;
import io.novakms.model.SecretHash;
import io.novakms.registrar.HashReset;
import io.novakms.registry.ChainSnapshot;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * Commits a rotation. It keeps no state of its own: each run works out from the chain and the node
 * what remains to be done, and resets the hash only if the chain still has the old one.
 */
record Commit(
    NodeAccess node, ClusterNodes nodes, HashReset reset, ChainWatch watch, Output output) {
  private static final String PROBLEMS = "commit_problems";
  private static final String WARNING =
      "Warning: a rotation can't be undone. Afterwards, native nodes can't join this cluster.";

  /** How a run ended. */
  enum Outcome {
    /** The new hash is on the chain, and every member has finished. */
    ROTATED(ExitCode.OK),
    /** The new hash is on the chain, but some members had not finished at the time limit. */
    UNFINISHED(ExitCode.UNAVAILABLE),
    /** The chain did not show the result within the time limit. */
    PENDING(ExitCode.UNAVAILABLE),
    /** The hash was reset, and the old one was set again. */
    OLD_HASH(ExitCode.REFUSED),
    /** The hash was reset, and neither the old nor the new one was set. */
    OTHER_HASH(ExitCode.REFUSED),
    /** A condition is not met, and nothing was sent. */
    REFUSED(ExitCode.REFUSED);

    final ExitCode code;

    Outcome(ExitCode code) {
      this.code = code;
    }
  }

  /** The outcome, a sentence about it, and the conditions or members that it is due to. */
  record Result(Outcome outcome, Optional<Candidate> target, String text, List<String> problems) {
    ObjectNode json() {
      ObjectNode json =
          Output.object()
              .put("outcome", outcome.name().toLowerCase(Locale.ROOT))
              .put("generation", target.map(Candidate::generation).orElse(null))
              .put("hash", target.map(known -> known.hash().toString()).orElse(null))
              .put("text", text);
      problems.forEach(json.putArray("problems")::add);
      return json;
    }

    List<String> lines() {
      return Output.listing(text, problems);
    }
  }

  /** Commits the prepared rotation, unless generation {@code wanted} is already in effect. */
  Result run(Optional<Integer> wanted) {
    NodeSecret secret = NodeSecret.at(node);
    int current = secret.generation();
    // A number left over from an earlier rotation must not make this one look committed.
    Optional<Integer> next = secret.candidate().map(Candidate::generation);
    if (wanted.isPresent() && next.isPresent() && !wanted.equals(next)) {
      return refused(
          "The rotation under way leads to generation " + next.get() + ". Use that number");
    }
    if (wanted.filter(generation -> generation <= current).isPresent()) {
      return follow(new Candidate("active", current, secret.hash()), Optional.empty());
    }
    if (secret.prepared().isEmpty()) {
      return refused(
          ("No rotation is prepared at this node, which has generation %s. If an earlier commit was"
                  + " interrupted, see 'nova-kms rotate status'. Otherwise run 'nova-kms rotate prepare'")
              .formatted(current));
    }
    return commit(secret, secret.prepared().get());
  }

  private Result commit(NodeSecret secret, Candidate target) {
    Optional<SecretHash> old = Optional.of(secret.hash());
    if (!watch.await("Waiting for a transaction of the owner.", () -> !reset.isOwnerBusy())) {
      return pending(target, "A transaction of the owner is pending, and may be the reset.");
    }
    ChainSnapshot chain = nodes.read();
    watch.from(chain.block().number());
    if (chain.masterSecretHash().filter(hash -> !hash.equals(target.hash())).isEmpty()) {
      output.progress("The hash has already been reset, so nothing is sent.");
      return follow(target, old);
    }
    if (!chain.masterSecretHash().equals(old)) {
      return refused("The chain's hash is not that of this node's secret. Check the settings");
    }
    output.progress("Checking the conditions at every member.");
    List<String> problems = NodeSecret.check(node, PROBLEMS);
    if (!problems.isEmpty()) {
      return refused(problems);
    }
    output.progress(WARNING);
    if (secret.custodians() == 0) {
      output.progress(NodeSecret.NO_CUSTODIANS);
    }
    String purpose = "so that generation " + target.generation() + " takes effect";
    Optional<Long> mined = reset.send(purpose, chain.block().number(), () -> recheck(old, target));
    mined.ifPresent(watch::from);
    String printed = "Have the owner send this transaction once, or add --owner-key. Waiting.";
    if (mined.isEmpty() && watch.awaitHash(printed, hash -> !hash.equals(old)).isEmpty()) {
      return pending(target, "The chain still has the old hash.");
    }
    return follow(target, old);
  }

  /** The owner may have taken long to agree. */
  private void recheck(Optional<SecretHash> old, Candidate target) {
    boolean isUnchanged =
        NodeSecret.at(node).prepared().equals(Optional.of(target))
            && nodes.read().masterSecretHash().equals(old);
    List<String> problems =
        isUnchanged
            ? NodeSecret.check(node, PROBLEMS)
            : List.of("The rotation was committed or cancelled meanwhile");
    if (!problems.isEmpty()) {
      throw CommandException.refused(String.join("\n", refused(problems).lines()));
    }
  }

  private Result follow(Candidate target, Optional<SecretHash> old) {
    Optional<ChainSnapshot> chain =
        watch.awaitHash("Waiting for a node to set the hash.", Optional::isPresent);
    if (chain.isEmpty()) {
      return pending(target, "No node has set the hash yet. 'nova-kms rotate status' says why.");
    }
    Optional<SecretHash> landed = chain.get().masterSecretHash();
    if (landed.equals(old)) {
      return ended(
          Outcome.OLD_HASH,
          target,
          "The old hash landed, so the secret is unchanged and nothing is lost. Run the"
              + " command again.");
    }
    if (!landed.get().equals(target.hash())) {
      return ended(
          Outcome.OTHER_HASH,
          target,
          "The chain has the unexpected hash "
              + landed.get()
              + ". A reorganization may have removed the rotation, or another instance set it. Keep"
              + " the nodes running, and see 'A wrong hash on the chain' in docs/guide/rotate.md.");
    }
    String text = "The new hash landed: generation " + target.generation() + " is in effect.";
    output.progress("The chain has the new hash " + target.hash() + ".");
    List<String> unfinished =
        watch.awaitMembers(chain.get(), target.generation()).unfinished(target.generation());
    if (unfinished.isEmpty()) {
      text += " Every member has it, and none has a journal left to rewrite.";
      return ended(Outcome.ROTATED, target, text);
    }
    text += " These members have not finished. Follow them with 'nova-kms rotate status':";
    return new Result(Outcome.UNFINISHED, Optional.of(target), text, unfinished);
  }

  private static Result pending(Candidate target, String why) {
    String next = " To keep waiting, run the command again with --generation ";
    return ended(Outcome.PENDING, target, why + next + target.generation() + ".");
  }

  private static Result ended(Outcome outcome, Candidate target, String text) {
    return new Result(outcome, Optional.of(target), text, List.of());
  }

  private static Result refused(String problem) {
    return refused(List.of(problem));
  }

  private static Result refused(List<String> problems) {
    return new Result(Outcome.REFUSED, Optional.empty(), "Nothing was sent:", problems);
  }
}
