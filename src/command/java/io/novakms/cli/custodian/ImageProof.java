package io.novakms.cli.custodian;

import io.novakms.attestation.Attestation;
import io.novakms.model.Measurement;
import io.novakms.tee.TeeIdentity;
import io.novakms.tool.AttestationCheck;
import io.novakms.tool.AttestationCheck.Proven;
import io.novakms.tool.NodeClient;
import io.novakms.tool.ToolException;
import java.util.Optional;

/**
 * Has a node prove which image runs in its enclave. The proof is fresh, and about the wallet and
 * the teePubkey that the node says it has: what is sealed for that key opens in that image only.
 *
 * @param wanted the image that a node has to run; empty where any will do, or none
 */
record ImageProof(AttestationCheck check, Optional<Measurement> wanted, Report report) {

  /** Returns whether only the image that the custodian named passes. */
  boolean isRequired() {
    return wanted.isPresent();
  }

  /**
   * Shows what {@code node}, which is {@code reported}, runs.
   *
   * @return what it proves; empty if it does not prove that an enclave holds both of its keys
   * @throws ToolException if the node does not answer, its proof is invalid, or it does not prove
   *     the image that is wanted
   */
  Optional<Attestation> show(NodeClient node, TeeIdentity reported) {
    Optional<Proven> answer = check.inspect(node, reported);
    Optional<Attestation> proven = answer.filter(Proven::coversKey).map(Proven::attestation);
    if (answer.isEmpty()) {
      report.line("image", "NOT PROVEN: the node is not in an enclave, or does not prove it");
    } else if (proven.isEmpty()) {
      report.line("image", "NOT PROVEN: " + AttestationCheck.UNSIGNED_KEY);
      report.line(
          "", "only its wallet is in the image " + answer.get().attestation().measurement());
    } else {
      report.line("image", proven.get().measurement());
      report.line(
          "", proven.get().signer().map(pcr -> "signed, PCR 8 " + pcr).orElse("not signed"));
    }
    if (wanted.isPresent() && !proven.map(Attestation::measurement).equals(wanted)) {
      throw new ToolException("the node does not prove that it runs the image " + wanted.get());
    }
    return proven;
  }
}
