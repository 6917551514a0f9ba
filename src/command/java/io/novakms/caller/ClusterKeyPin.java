package io.novakms.caller;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerHttp;
import io.novakms.proof.NodeKeyStatement;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;

/** Recognizes the nodes that a pinned cluster key has certified. Safe for use by many threads. */
public final class ClusterKeyPin {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_CERTIFICATES = 64;

  private final Wallet clusterKey;
  private final Transport transport;
  private final Set<NodeAddress> certified = ConcurrentHashMap.newKeySet();

  /** Pins the cluster key, of any generation, that has the address {@code clusterKey}. */
  public ClusterKeyPin(Wallet clusterKey, Transport transport) {
    this.clusterKey = clusterKey;
    this.transport = transport;
  }

  /**
   * Checks that the pinned key has certified the wallet and the key with which {@code node} is
   * registered. A node that has passed is not asked again.
   *
   * @throws CallException if it has not, or if the node does not respond
   */
  public void require(NodeAddress node) {
    if (certified.contains(node)) {
      return;
    }
    PeerHttp.Answer response = transport.get(node.url(), "/.well-known/cluster-key", TIMEOUT);
    JsonNode body = ResponseCheck.json(response.body());
    if (response.status() == 429 || response.status() >= 500) {
      throw CallException.refused(response.status(), body, false);
    }
    String text = new NodeKeyStatement(node.wallet(), node.publicKey()).text();
    if (body.path("certificates")
        .valueStream()
        .limit(MAX_CERTIFICATES)
        .noneMatch(signature -> isByPinnedKey(text, signature.asString("")))) {
      throw CallException.notCertified(clusterKey);
    }
    certified.add(node);
  }

  private boolean isByPinnedKey(String text, String signature) {
    return new Eip191(CryptoProviders.quickToLoad()).isSignedBy(clusterKey, text, signature);
  }
}
