package io.novakms.custodian;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.novakms.attestation.Attestation;
import io.novakms.attestation.AttestationException;
import io.novakms.attestation.AttestationVerifier;
import io.novakms.model.Measurement;
import io.novakms.tool.NodeClient;
import io.novakms.tool.ToolException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;

/**
 * Has a node prove which image runs in its enclave. The proof is fresh, and about the wallet and
 * the teePubkey that the node says it has: what is sealed for that key opens in that image only.
 */
final class ImageProof {
  private static final String PATH = "/.well-known/attestation";
  private static final int NONCE_BYTES = 32;
  private static final int NOT_FOUND = 404;

  private final AttestationVerifier verifier;
  private final Optional<Measurement> wanted;
  private final SecureRandom random;
  private final Report report;

  /**
   * Shows on {@code report} what nodes prove.
   *
   * @param wanted the image that a node has to run; empty where any will do, or none
   */
  ImageProof(
      AttestationVerifier verifier,
      Optional<Measurement> wanted,
      SecureRandom random,
      Report report) {
    this.verifier = verifier;
    this.wanted = wanted;
    this.random = random;
    this.report = report;
  }

  /**
   * Shows what {@code node}, which is {@code reported}, runs.
   *
   * @return what it proves; empty where it is in no enclave
   * @throws ToolException where the node does not answer, its proof is none, or it does not run the
   *     image that is wanted
   */
  Optional<Attestation> show(NodeClient node, NodeClient.ReportedIdentity reported) {
    Optional<Attestation> proven = ask(node, reported);
    if (proven.isEmpty()) {
      report.line("image", "NOT PROVEN: the node is in no enclave, or older than such proofs");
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

  private Optional<Attestation> ask(NodeClient node, NodeClient.ReportedIdentity reported) {
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    NodeClient.Content answer =
        node.postForContent(
            PATH,
            JsonNodeFactory.instance
                .objectNode()
                .put("nonce", Base64.getEncoder().encodeToString(nonce)));
    if (answer.status() == NOT_FOUND) {
      return Optional.empty();
    }
    if (!answer.isGood()) {
      throw new ToolException(
          "the node did not prove what it runs: it answered with HTTP status " + answer.status());
    }
    return Optional.of(verified(answer.bytes(), nonce, reported));
  }

  private Attestation verified(
      byte[] document, byte[] nonce, NodeClient.ReportedIdentity reported) {
    Attestation proven;
    try {
      proven = verifier.verify(document);
    } catch (AttestationException e) {
      throw new ToolException("the node did not prove what it runs: " + e.getMessage());
    }
    if (proven.nonce().filter(repeated -> Arrays.equals(repeated, nonce)).isEmpty()) {
      throw new ToolException("the node's proof is of another request: it may be an old one");
    }
    if (!proven.wallet().equals(Optional.of(reported.wallet()))
        || !proven.publicKey().equals(Optional.of(reported.key()))) {
      throw new ToolException("the node's proof is of an enclave with other keys than the node's");
    }
    return proven;
  }
}
