package io.novakms.secret;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.SecretSealing;
import io.novakms.crypto.SigningKey;
import io.novakms.handover.HandoverSnapshot;
import io.novakms.handover.Handovers;
import io.novakms.model.Measurement;
import io.novakms.model.Scheduler;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerClient;
import io.novakms.proof.NodeKeyStatement;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out whether a member holds the master secret, if its responses carry no HMAC. It first asks
 * for the certificate by the newest generation's cluster key. A node that has no certificates is
 * asked for the secret itself, which is compared and discarded.
 *
 * <p>A member that could pass that request on to a real holder could also fetch the secret for
 * itself. Safe for use by many threads.
 *
 * @param client sends the requests; it must not wait for this challenge
 * @param own holds this node's secret
 * @param requestTime the time limit of one request
 */
public record HolderChallenge(
    PeerClient client,
    MasterSecretHolder own,
    SecretSealing sealing,
    Handovers handovers,
    Eip191 signatures,
    Scheduler scheduler,
    Duration requestTime) {
  /** Returns this node's secret, if its hash has been verified. */
  public Optional<VerifiedSecret> secret() {
    return own.secret().flatMap(held -> own.current(held.hash()));
  }

  /** Returns whether {@code peer} proves that it holds {@code secret}. The future never fails. */
  public CompletableFuture<Boolean> run(Peer peer, VerifiedSecret secret) {
    return client
        .clusterKey(peer)
        .thenApply(document -> isCertified(peer, secret, document))
        .exceptionally(failure -> false)
        .thenComposeAsync(
            isCertified ->
                isCertified ? CompletableFuture.completedFuture(true) : givesSecret(peer, secret),
            scheduler)
        .exceptionally(failure -> false);
  }

  private boolean isCertified(Peer peer, VerifiedSecret secret, JsonNode document) {
    String certificate = document.path("certificates").path(secret.generation()).asText();
    String statement = new NodeKeyStatement(peer.wallet(), peer.publicKey()).text();
    Wallet signer = signatures.recover(statement, certificate);
    try (SigningKey key = secret.keys().clusterKey()) {
      return key.address().orElseThrow().equals(signer);
    }
  }

  private CompletableFuture<Boolean> givesSecret(Peer peer, VerifiedSecret secret) {
    SecretRequest request =
        new SecretRequest(client, sealing, handovers, peer, Optional.empty(), requestTime);
    return request
        .answer()
        .thenApplyAsync(
            response -> {
              MasterSecret given = request.open(response);
              try {
                return given.hash().equals(secret.hash()) && mayBeOlder(request.provenImage());
              } finally {
                given.destroy();
              }
            },
            scheduler);
  }

  /**
   * A handover proves the giver's wallet, but not its envelope key, which the registry's owner can
   * replace. If attestation is required, it therefore does not count for this node's own image,
   * which has better proofs.
   */
  private boolean mayBeOlder(Optional<Measurement> proven) {
    HandoverSnapshot images = handovers.snapshot();
    return !images.policy().required()
        || proven.isPresent() && images.image().isPresent() && !proven.equals(images.image());
  }
}
