package io.novakms.devnet;

import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Shows a start by its stages. The nodes' own states are ordinary steps of a healthy start, so they
 * appear only once a node has ended or the start is late.
 */
final class StartBoard implements Board {
  private final Progress out;
  private final BooleanSupplier isLate;
  private final Board details;
  private boolean haveAnswered;
  private boolean showsDetails;

  StartBoard(Progress out, BooleanSupplier isLate) {
    this.out = out;
    this.isLate = isLate;
    this.details = new NewsBoard(out);
  }

  @Override
  public void show(List<NodeView> nodes, String summary) {
    if (!showsDetails && nodes.stream().allMatch(NodeView::isServing)) {
      out.say(summary);
      return;
    }
    boolean hasFailed = nodes.stream().anyMatch(node -> node.phase() == NodeView.Phase.ENDED);
    if (!showsDetails && (hasFailed || isLate.getAsBoolean())) {
      showsDetails = true;
      out.say(hasFailed ? "a node has ended:" : "the start takes longer than usual:");
    }
    if (showsDetails) {
      details.show(nodes, summary);
    } else if (!haveAnswered
        && nodes.stream().noneMatch(node -> node.phase() == NodeView.Phase.SILENT)) {
      haveAnswered = true;
      out.say("the nodes are running, and agreeing on a master secret");
    }
  }
}
