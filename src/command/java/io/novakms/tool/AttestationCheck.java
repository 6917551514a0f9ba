package io.novakms.tool;

import static io.novakms.tool.Checks.require;

import io.novakms.attestation.Attestation;
import io.novakms.attestation.AttestationException;
import io.novakms.attestation.AttestationVerifier;
import io.novakms.attestation.EnclaveKey;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerHttp;
import io.novakms.tee.TeeIdentity;
import java.util.Arrays;
import java.util.Optional;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Has a node prove which image runs in its enclave, and that its keys belong to that image. */
public record AttestationCheck(AttestationVerifier verifier) {
  /** Why the key of a node that sends no signature is not trusted, and what to do. */
  public static final String UNSIGNED_KEY =
      "the node's wallet did not sign its teePubkey, so the key may be an outsider's. Check the"
          + " node's record, and that its front passes all headers on";

  private static final String PATH = "/.well-known/attestation";
  private static final String NO_PROOF = "the node did not prove which image it runs: ";
  private static final String OTHER_KEYS =
      "the node's proof is from an enclave whose keys are not the node's";
  private static final int NONCE_BYTES = 32;

  /**
   * What a node has proven.
   *
   * @param attestation the image that holds the node's wallet
   * @param coversKey whether that image is also known to hold the node's teePubkey
   */
  public record Proven(Attestation attestation, boolean coversKey) {}

  private record Response(Attestation attestation, Optional<String> keySignature) {}

  /** Returns the verifier for the value of {@code --root}, which by default is AWS's root. */
  public static AttestationVerifier verifier(Optional<String> root) {
    return root.map(AttestationVerifier::new).orElseGet(AttestationVerifier::new);
  }

  /**
   * Asks {@code node} for a fresh proof that its image holds both {@code reported} keys.
   *
   * @return what it proves; empty if it is not in an enclave
   * @throws ToolException if it does not answer, or its proof is invalid or incomplete
   */
  public Optional<Attestation> ask(NodeClient node, TeeIdentity reported) {
    Optional<Proven> proven = inspect(node, reported);
    require(proven.map(Proven::coversKey).orElse(true), UNSIGNED_KEY);
    return proven.map(Proven::attestation);
  }

  /** As {@link #ask}, but reports a node that does not sign its key instead of refusing it. */
  public Optional<Proven> inspect(NodeClient node, TeeIdentity reported) {
    return fetch(node, reported.wallet()).map(response -> withKey(response, reported));
  }

  /**
   * As {@link #ask}, for the wallet alone. That is enough to trust what the wallet signs, but not
   * to encrypt anything for the node.
   */
  public Optional<Attestation> askImage(NodeClient node, Wallet wallet) {
    return fetch(node, wallet).map(Response::attestation);
  }

  private Proven withKey(Response response, TeeIdentity reported) {
    EnclaveKey statement = EnclaveKey.registered(reported.publicKey());
    Eip191 signatures = new Eip191(CryptoProviders.available());
    Optional<String> signature = response.keySignature();
    if (!response.attestation().publicKey().equals(Optional.of(reported.publicKey()))
        || signature.isPresent()
            && !statement.isSignedBy(reported.wallet(), signature.get(), signatures)) {
      throw new ToolException(OTHER_KEYS);
    }
    return new Proven(response.attestation(), signature.isPresent());
  }

  private Optional<Response> fetch(NodeClient node, Wallet wallet) {
    byte[] nonce = CryptoProviders.available().randomBytes(NONCE_BYTES);
    ObjectNode request = JsonNodeFactory.instance.objectNode().put("nonce", nonce);
    PeerHttp.Answer answer = node.postForContent(PATH, request);
    return NodeClient.unlessAbsent(answer, NO_PROOF + "it")
        .map(
            found ->
                new Response(
                    verified(found.body(), nonce, wallet), found.head().header(EnclaveKey.HEADER)));
  }

  private Attestation verified(byte[] document, byte[] nonce, Wallet wallet) {
    Attestation proven;
    try {
      proven = verifier.verify(document);
    } catch (AttestationException e) {
      throw new ToolException(NO_PROOF + e.getMessage());
    }
    require(
        proven.nonce().filter(repeated -> Arrays.equals(repeated, nonce)).isPresent(),
        "the node's proof does not answer this request; it may be an old one");
    require(proven.wallet().equals(Optional.of(wallet)), OTHER_KEYS);
    return proven;
  }
}
