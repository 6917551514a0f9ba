package io.novakms.client;

import java.net.URI;
import java.net.http.HttpRequest;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;

/** Checks that a pinned cluster key has certified a node. Safe for use by many threads. */
final class ClusterKeyPin {
  static final String ROUTE = Endorsements.ROUTE;

  private static final int MAX_CERTIFICATES = 64;

  private final Supplier<String> pin;
  private final Http http;
  private final Node node;
  private volatile String certifiedBy;

  /** Pins the cluster key with this address, which must be in lower case. */
  ClusterKeyPin(Node node, Supplier<String> pin, Http http) {
    this.node = node;
    this.pin = pin;
    this.http = http;
  }

  /**
   * Checks that the pinned key has signed the wallet and the key that the node is listed with. A
   * node that has passed is not asked again, unless a new grant brings another pin.
   *
   * @throws NodeException if it has not, or if the node can't say now
   */
  void require(TimeLimit limit) {
    String clusterKey = pin.get();
    if (clusterKey.equals(certifiedBy)) {
      return;
    }
    String text = "NovaKMS:NodeKey:" + node.wallet() + ":" + TeeKeys.sha256(node.teePubkey());
    if (StreamSupport.stream(certificates(limit).spliterator(), false)
        .limit(MAX_CERTIFICATES)
        .noneMatch(signature -> isBy(clusterKey, text, signature.asString("")))) {
      throw NodeException.notCertified(clusterKey);
    }
    certifiedBy = clusterKey;
  }

  private JsonNode certificates(TimeLimit limit) {
    HttpRequest request = HttpRequest.newBuilder(URI.create(node.url() + ROUTE)).build();
    try {
      Answer answer = new Answer(http.send(request, limit), ROUTE);
      if (answer.status() == 429 || answer.status() >= 500) {
        throw answer.refusal(false);
      }
      return answer.error().path("certificates");
    } catch (NodeException e) {
      throw e.beforeRequest();
    }
  }

  private static boolean isBy(String clusterKey, String text, String signature) {
    try {
      return Wallets.signer(text, signature).equals(clusterKey);
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
