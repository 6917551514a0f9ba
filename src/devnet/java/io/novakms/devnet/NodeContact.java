package io.novakms.devnet;

import io.novakms.caller.NodeAddress;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import java.net.URI;

/**
 * A node as an app knows it from the registry, before it has asked the node anything.
 *
 * @param url where it serves, without a slash at the end
 * @param wallet signs its answers
 * @param publicKey opens envelopes to it
 * @param binds whether its answers name the request that they are to; those of the first release
 *     don't
 */
public record NodeContact(URI url, Wallet wallet, TeePublicKey publicKey, boolean binds) {
  /** A node of this release. */
  public NodeContact(URI url, Wallet wallet, TeePublicKey publicKey) {
    this(url, wallet, publicKey, true);
  }

  /** A node of the local network. */
  public static NodeContact of(DevnetNode node) {
    return new NodeContact(node.url(), node.wallet(), node.teePublicKey());
  }

  /** Returns the same node for a {@link io.novakms.caller.NodeCaller}. */
  public NodeAddress address() {
    return new NodeAddress(url, wallet, publicKey, binds);
  }
}
