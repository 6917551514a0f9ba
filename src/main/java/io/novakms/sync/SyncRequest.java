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
 * @param resources what the answer may reserve
 */
public record SyncRequest(
    VerifiedSecret secret,
    Wallet caller,
    String proof,
    JsonNode envelope,
    JsonNode inner,
    Optional<String> signature,
    Resources resources) {
  /** What an answer reserves until it is sent. Throws a {@link KmsException} if there is none. */
  @FunctionalInterface
  public interface Resources extends LongConsumer {
    /** Reserves memory for a long answer of at most {@code bytes}. */
    @Override
    void accept(long bytes);

    /**
     * Reserves the request's thread while a vote waits long for the disk, if threads are limited.
     */
    default void reserveWaitForVote() {}
  }

  /**
   * Returns the protocol number that the request states; none if its sender is native or outdated.
   */
  public int protocol() {
    return ProtocolNumber.ofRequest(inner);
  }
}
