package io.novakms.caller;

import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import java.net.URI;

/**
 * A node as the registry describes it. What a node says about itself proves nothing.
 *
 * @param url the base URL, without a trailing slash
 * @param wallet the wallet that signs the node's responses
 * @param publicKey the key for which requests are sealed
 * @param binds whether responses name the request that they answer; those of native nodes do not
 */
public record NodeAddress(URI url, Wallet wallet, TeePublicKey publicKey, boolean binds) {
  /** Describes a node that binds its responses. */
  public NodeAddress(URI url, Wallet wallet, TeePublicKey publicKey) {
    this(url, wallet, publicKey, true);
  }

  @Override
  public String toString() {
    return url.toString();
  }
}
