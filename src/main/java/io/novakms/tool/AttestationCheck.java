package io.novakms.tool;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.novakms.attestation.Attestation;
import io.novakms.attestation.AttestationException;
import io.novakms.attestation.AttestationVerifier;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;

/** Has a node prove which image runs in its enclave, and that its keys belong to that image. */
public final class AttestationCheck {
  private static final String PATH = "/.well-known/attestation";
  private static final int NONCE_BYTES = 32;
  private static final int NOT_FOUND = 404;

  private final AttestationVerifier verifier;
  private final SecureRandom random;

  /** Checks proofs with {@code verifier}. */
  public AttestationCheck(AttestationVerifier verifier, SecureRandom random) {
    this.verifier = verifier;
    this.random = random;
  }

  /**
   * Asks {@code node} for a fresh proof that binds its image to the {@code reported} keys.
   *
   * @return what it proves; empty if it is not in an enclave
   * @throws ToolException if it does not answer, or its proof is invalid
   */
  public Optional<Attestation> ask(NodeClient node, NodeClient.ReportedIdentity reported) {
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
          "the node did not prove which image it runs: it answered with HTTP status "
              + answer.status());
    }
    return Optional.of(verified(answer.bytes(), nonce, reported));
  }

  private Attestation verified(
      byte[] document, byte[] nonce, NodeClient.ReportedIdentity reported) {
    Attestation proven;
    try {
      proven = verifier.verify(document);
    } catch (AttestationException e) {
      throw new ToolException("the node did not prove which image it runs: " + e.getMessage());
    }
    if (proven.nonce().filter(repeated -> Arrays.equals(repeated, nonce)).isEmpty()) {
      throw new ToolException(
          "the node's proof does not answer this request; it may be an old one");
    }
    if (!proven.wallet().equals(Optional.of(reported.wallet()))
        || !proven.publicKey().equals(Optional.of(reported.key()))) {
      throw new ToolException("the node's proof is from an enclave whose keys are not the node's");
    }
    return proven;
  }
}
