package io.novakms.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.StreamSupport;

/** Recognizes the nodes that a pinned cluster key has certified. Safe for use by many threads. */
final class ClusterKeyPin {
  static final String ROUTE = Endorsements.ROUTE;

  private static final int MAX_CERTIFICATES = 64;

  private final String clusterKey;
  private final Http http;
  private final Set<Node> certified = ConcurrentHashMap.newKeySet();

  /** Pins the cluster key with this address, which must be in lower case. */
  ClusterKeyPin(String clusterKey, Http http) {
    this.clusterKey = clusterKey;
    this.http = http;
  }

  /**
   * Checks that the pinned key has signed the wallet and the key that {@code node} is listed with.
   * A node that has passed is not asked again.
   *
   * @throws NodeException if it has not, or if the node can't say now
   */
  void require(Node node, Duration limit) {
    if (certified.contains(node)) {
      return;
    }
    String text = "NovaKMS:NodeKey:" + node.wallet() + ":" + TeeKeys.sha256(node.teePubkey());
    if (StreamSupport.stream(certificates(node, limit).spliterator(), false)
        .limit(MAX_CERTIFICATES)
        .noneMatch(signature -> isByPinnedKey(text, signature.asText()))) {
      throw NodeException.notCertified(clusterKey);
    }
    certified.add(node);
  }

  /** Forgets the nodes that are no longer listed. */
  void retain(Collection<Node> listed) {
    certified.retainAll(listed);
  }

  private JsonNode certificates(Node node, Duration limit) {
    HttpRequest request = HttpRequest.newBuilder(URI.create(node.url() + ROUTE)).build();
    try {
      Answer answer = new Answer(http.send(request, limit), "GET", ROUTE, "");
      if (answer.status() == 429 || answer.status() >= 500) {
        throw answer.refusal(false);
      }
      return answer.error().path("certificates");
    } catch (NodeException e) {
      throw e.beforeRequest();
    }
  }

  private boolean isByPinnedKey(String text, String signature) {
    try {
      return Wallets.signer(text, signature).equals(clusterKey);
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
