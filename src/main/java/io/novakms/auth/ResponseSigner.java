package io.novakms.auth;

import io.novakms.attestation.EnclaveKey;
import io.novakms.model.Wallet;
import io.novakms.proof.ClusterKeyStatement;
import io.novakms.proof.NodeKeyStatement;
import io.novakms.tee.Tee;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Proves to a caller that this node answers: its signature covers the caller's, which covers a
 * nonce, so that an answer belongs to one request (protocol, section 5). Safe for use by many
 * threads.
 */
public final class ResponseSigner {
  private final Tee tee;

  /** The last endorsement; null before the first. */
  private volatile Endorsement endorsed;

  /** The wallet's signature of the teePubkey; null until it is first needed. */
  private volatile String keySignature;

  /** Signs with the wallet of {@code tee}. */
  public ResponseSigner(Tee tee) {
    this.tee = tee;
  }

  /**
   * Begins to make the value of {@link CallerKind#responseHeader()} in the answer to the caller of
   * {@code proof}. It covers nothing of the answer, so it can be begun before there is one.
   *
   * @return gives, once, {@code 0x} and r, s, v in hex; throws a {@link
   *     io.novakms.tee.TeeException} where the TEE does not sign
   */
  public Supplier<String> begin(Proof proof) {
    return tee.beginProof(ProofOfPossession.responseMessage(proof.signature(), tee.wallet()));
  }

  /**
   * Signs that the caller of {@code proof} is not an admin of the app that its request names.
   *
   * @throws io.novakms.tee.TeeException if the TEE does not sign
   */
  public String notAdmin(Proof proof) {
    return tee.sign(
        ProofOfPossession.notAdminMessage(proof.signature(), proof.wallet(), tee.wallet()));
  }

  /**
   * Signs that the wallet and the teePubkey belong together, and are this node's own.
   *
   * @param nonce from whoever asks: hex digits, so that nothing else can be had signed by it
   * @throws io.novakms.tee.TeeException where the TEE does not sign
   */
  public String identity(String nonce) {
    return tee.sign(ProofOfPossession.identityMessage(nonce, tee.publicKey()));
  }

  /** As {@link #identity}, but signs that this node has read its removal after {@code block}. */
  public String removal(String nonce, long block) {
    return tee.sign(ProofOfPossession.removalMessage(nonce, block));
  }

  /** Returns the statement by which a cluster key certifies this node's two keys. */
  public NodeKeyStatement nodeKeys() {
    return new NodeKeyStatement(tee.wallet(), tee.publicKey());
  }

  /** The EIP-191 signature of {@code statement} by the wallet {@code node}. */
  public record Endorsement(ClusterKeyStatement statement, Wallet node, String signature) {}

  /**
   * Endorses the cluster key. The result is cached, so that unauthenticated callers can't keep the
   * TEE busy.
   *
   * @throws io.novakms.tee.TeeException if the TEE does not sign
   */
  public Endorsement endorse(ClusterKeyStatement statement) {
    Endorsement last = endorsed;
    Wallet node = tee.wallet();
    if (last == null || !last.statement().equals(statement) || !last.node().equals(node)) {
      last = new Endorsement(statement, node, tee.sign(statement.text()));
      endorsed = last;
    }
    return last;
  }

  /** An attestation document, and the wallet's signature of this node's {@link EnclaveKey}. */
  @SuppressWarnings("ArrayRecordComponent")
  public record AttestedKey(byte[] document, String signature) {}

  /**
   * Proves which image holds this node's two keys, with a document that has {@code nonce}.
   *
   * @return empty outside an enclave
   * @throws io.novakms.tee.TeeException if the TEE fails
   */
  public Optional<AttestedKey> attestation(byte[] nonce) {
    return tee.attest(nonce, tee.publicKey())
        .map(document -> new AttestedKey(document, keySignature()));
  }

  private String keySignature() {
    if (keySignature == null) {
      keySignature = tee.sign(EnclaveKey.registered(tee.publicKey()).text());
    }
    return keySignature;
  }
}
