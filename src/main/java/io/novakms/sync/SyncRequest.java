package io.novakms.sync;

import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.peer.ProtocolNumber;
import io.novakms.secret.VerifiedSecret;
import java.util.Optional;
import java.util.function.LongConsumer;
import tools.jackson.databind.JsonNode;

/**
 * An authenticated request of a peer, on a node with a verified secret.
 *
 * @param secret this node's verified secret
 * @param caller the peer's wallet, proven
 * @param proof the signature by which it proved that, as sent
 * @param envelope the body as it was sent, which {@code signature} is over
 * @param inner the decrypted body
 * @param signature the header {@code x-sync-signature}
 * @param resources reserves memory for a long answer of at most so many bytes, or throws a {@link
 *     KmsException}
 */
public record SyncRequest(
    VerifiedSecret secret,
    Wallet caller,
    String proof,
    JsonNode envelope,
    JsonNode inner,
    Optional<String> signature,
    LongConsumer resources) {
  /**
   * Returns the protocol number that the request states; none if its sender is native or outdated.
   */
  public int protocol() {
    return ProtocolNumber.ofRequest(inner);
  }
}
