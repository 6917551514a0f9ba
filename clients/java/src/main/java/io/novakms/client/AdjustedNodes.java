package io.novakms.client;

import java.net.URI;
import java.util.List;
import java.util.Optional;

/** Other nodes, with the options that an app has chosen for them. */
final class AdjustedNodes extends Nodes {
  private final Nodes source;
  private final boolean mayBeOlder;
  private final Optional<String> clusterKey;
  private final List<URI> fallback;
  private final Optional<PostQuantum> postQuantum;
  private final Optional<HeldGrant> grant;

  AdjustedNodes(
      Nodes source,
      boolean mayBeOlder,
      Optional<String> clusterKey,
      List<URI> fallback,
      Optional<PostQuantum> postQuantum,
      Optional<HeldGrant> grant) {
    this.grant = grant;
    this.postQuantum = postQuantum;
    this.source = source;
    this.mayBeOlder = mayBeOlder;
    this.clusterKey = clusterKey;
    this.fallback = fallback;
  }

  @Override
  List<Node> now(Deadline deadline) {
    List<Node> all = source.now(deadline);
    return mayBeOlder
        ? all.stream()
            .map(node -> new Node(node.url(), node.wallet(), node.teePubkey(), false))
            .toList()
        : all;
  }

  @Override
  boolean isOrdered() {
    return source.isOrdered();
  }

  @Override
  void release() {
    source.release();
  }

  @Override
  void noneAnswers() {
    source.noneAnswers();
  }

  @Override
  void allRefuse(Deadline deadline) {
    source.allRefuse(deadline);
  }

  @Override
  boolean isOnChain() {
    return source.isOnChain();
  }

  @Override
  boolean isKnown() {
    return source.isKnown();
  }

  @Override
  void readUnlessKnown(Deadline deadline) {
    source.readUnlessKnown(deadline);
  }

  @Override
  Optional<String> clusterKey() {
    return clusterKey;
  }

  @Override
  List<URI> fallback() {
    return fallback;
  }

  @Override
  Optional<PostQuantum> postQuantum() {
    return postQuantum;
  }

  @Override
  Optional<HeldGrant> grant() {
    return grant;
  }

  @Override
  void answered() {
    source.answered();
  }
}
