package io.novakms.admin;

import static io.novakms.admin.Shown.BOOLEAN;
import static io.novakms.admin.Shown.INTEGER;
import static io.novakms.admin.Shown.STRING;
import static io.novakms.admin.Shown.TIME;
import static io.novakms.admin.Shown.WALLET;
import static io.novakms.admin.Shown.WORD;
import static io.novakms.admin.Shown.all;

import io.novakms.config.TypedText;
import io.novakms.model.SecretHash;
import io.novakms.node.Gate;
import io.novakms.node.GatePermit;
import io.novakms.secret.custody.CustodyOrigins;
import io.novakms.secret.rotation.Candidate;
import io.novakms.secret.rotation.Proposal;
import io.novakms.secret.rotation.RotationCheck;
import io.novakms.secret.rotation.Rotations;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;

/** The operations of the {@link NodeBean} that rotate the master secret, and their results. */
@Dependent
record RotationOperations(Rotations rotations, Gate gate) {
  static final Shown<SecretHash> HASH = STRING.of(SecretHash::toString);

  static final Shown<Candidate> CANDIDATE =
      new Fields<Candidate>()
          .with("state", WORD.of(Candidate::state))
          .with("generation", INTEGER.of(Candidate::generation))
          .with("hash", HASH.of(Candidate::hash))
          .with("recipients", all(WALLET).of(Candidate::recipients))
          .with("since", TIME.of(Candidate::since))
          .as("RotationData");

  static final Shown<Proposal> PROPOSAL =
      new Fields<Proposal>()
          .with("rotation", CANDIDATE.of(Proposal::candidate))
          .with(
              "custodyFile",
              Shown.UTF_8.maybe(
                  made ->
                      made.custodyFile().map(file -> CustodyOrigins.copyOf(file, made.origins()))))
          .as("ProposalData");

  static final Shown<RotationCheck> CHECK =
      new Fields<RotationCheck>()
          .with("generation", INTEGER.of(RotationCheck::generation))
          .with("hash", HASH.of(RotationCheck::current))
          .with("problems", all(STRING).of(RotationCheck::problems))
          .with("commitProblems", all(STRING).of(RotationCheck::commitProblems))
          .with("preparedHash", HASH.maybe(RotationCheck::prepared))
          .with("exposures", all(STRING).of(RotationCheck::exposures))
          .with("refusesExposures", BOOLEAN.of(check -> true))
          .as("RotationCheckData");

  @Inject
  RotationOperations {}

  static String summaryOfCheck(RotationCheck check) {
    return check.commitProblems().isEmpty()
        ? "ready to commit"
        : check.problems().isEmpty() ? "ready to prepare" : String.join("; ", check.problems());
  }

  static String summaryOfProposal(Proposal proposal) {
    Candidate next = proposal.candidate();
    return "generation %s, hash %s".formatted(next.generation(), next.hash())
        + proposal.custodyFile().map(file -> ", custody file " + file.digest()).orElse("");
  }

  SecretHash confirm(String hash) {
    SecretHash candidate =
        UnfitArgument.unlessParsed(
            () -> new SecretHash(TypedText.unquoted(hash)),
            "hash must be the new secret's hash: 0x and 64 hex digits");
    withChain().confirm(candidate);
    return candidate;
  }

  /** Refuses at once in the grace period, instead of waiting for a tick that will fail. */
  Rotations withChain() {
    if (gate.isInGrace()) {
      throw GatePermit.refusalInGrace("every step of a rotation");
    }
    return rotations;
  }
}
