package io.novakms.client;

import java.util.List;

/** Nodes that were named once. */
final class ListedNodes extends Nodes {
  private final List<Node> nodes;

  ListedNodes(List<Node> nodes) {
    this.nodes = nodes;
  }

  @Override
  List<Node> now(Deadline deadline) {
    return nodes;
  }

  @Override
  boolean isOrdered() {
    return true;
  }

  @Override
  void noneAnswers() {}
}
