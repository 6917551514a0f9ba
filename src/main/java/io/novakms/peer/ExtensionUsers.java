package io.novakms.peer;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.novakms.model.Wallet;
import java.util.List;

/**
 * The peers whose latest message listed an extension. It suits an extension that only saves bytes,
 * so that a wrong entry costs no more than a repeated request. Thread-safe.
 */
public final class ExtensionUsers {
  private static final int MAX_PEERS = 10_000;
  private static final int BAD_REQUEST = 400;

  private final String extension;
  private final Cache<Wallet, Boolean> peers =
      Caffeine.newBuilder().maximumSize(MAX_PEERS).executor(Runnable::run).build();

  /** Starts without any peer. */
  public ExtensionUsers(String extension) {
    this.extension = extension;
  }

  /** Notes the extensions that {@code peer} has just listed. */
  public void listed(Peer peer, List<String> protocol) {
    boolean isUser = protocol.contains(extension);
    if (isUser != contains(peer)) {
      peers.put(peer.wallet(), isUser);
    }
  }

  /** Notes the extensions in the response to a request that had an HMAC. */
  public void responded(Peer peer, JsonNode response) {
    boolean isUser = HolderStatement.lists(response, extension);
    listed(peer, isUser ? List.of(extension) : List.of());
  }

  /**
   * Forgets {@code peer} if {@code failure} is a 400, and returns whether it is. A node that has
   * returned to an earlier release refuses the extension in that way.
   */
  public boolean forgetIfRefused(Peer peer, Throwable failure) {
    boolean isRefused =
        Failures.cause(failure) instanceof PeerException e && e.status().orElse(0) == BAD_REQUEST;
    if (isRefused) {
      peers.invalidate(peer.wallet());
    }
    return isRefused;
  }

  /** Returns whether to use the extension with {@code peer}. */
  public boolean contains(Peer peer) {
    return Boolean.TRUE.equals(peers.getIfPresent(peer.wallet()));
  }
}
