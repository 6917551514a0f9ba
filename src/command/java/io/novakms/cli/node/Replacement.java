package io.novakms.cli.node;

import io.novakms.model.Wallet;
import io.novakms.tool.ToolException;
import java.util.Optional;

/**
 * Decides the next step in replacing one node. It keeps no state and looks only at the cluster, so
 * an interrupted replacement can be resumed from anywhere.
 *
 * <p>The registry changes by one record at a time, and never gains a record while it has one whose
 * node is down: the new node would raise the majority before it can count towards it.
 *
 * @param old the wallet of the node that goes
 * @param url where the new node serves
 */
record Replacement(Wallet old, String url) {
  private static final int MIN_MEMBERS_IN_PLACE = 3;

  /**
   * A step.
   *
   * @param name wait, start, register, remove or done
   * @param text what the operator must do or wait for
   */
  record Step(String name, String text) {
    boolean isDone() {
      return name.equals("done");
    }
  }

  /**
   * Returns the next step.
   *
   * @param atUrl the wallet of the node that now answers at {@link #url}
   * @throws ToolException if the replacement cannot be done without failed writes
   */
  Step next(ClusterView cluster, Optional<Wallet> atUrl) {
    Optional<MemberReport> leaving = cluster.member(old);
    Optional<Wallet> fresh = atUrl.filter(wallet -> !wallet.equals(old));
    if (leaving.filter(cluster::isDown).isPresent() && cluster.members().size() > 1) {
      return removeIfOthersRun(cluster);
    }
    // A broken node may refuse to give its claims, so that only its removal ends the wait for them.
    boolean canCopyClaims = leaving.map(MemberReport::isOpenOrDrained).orElse(true);
    for (MemberReport member : cluster.members()) {
      // The old node may have been drained.
      boolean isExcused = member.wallet().equals(old) && member.isRunning();
      boolean isCopying = canCopyClaims && member.awaitsClaims();
      if (!isExcused && (isCopying || !member.isSettledWith(cluster.wallets()))) {
        return waitFor(member);
      }
    }
    if (leaving.filter(member -> member.url().equals(url)).isPresent()) {
      return removeInPlace(cluster);
    }
    if (fresh.isEmpty()) {
      String before = leaving.isPresent() ? "Keep the old node running" : "Stop the old node";
      return new Step("start", before + ", and start the new node at " + url + ".");
    }
    if (cluster.member(fresh.get()).isEmpty()) {
      return new Step(
          "register",
          ("Register the new node, and give it ether so that it can set the secret's hash in a"
                  + " rotation: nova-kms registry register --node %s && nova-kms registry fund %s 0.05")
              .formatted(url, fresh.get()));
    }
    return leaving.isPresent()
        ? remove("Keep the old node running, and remove its record")
        : new Step("done", "The replacement is complete. Stop the old node if it still runs.");
  }

  private Step removeIfOthersRun(ClusterView cluster) {
    return cluster.members().stream()
        .filter(member -> !member.wallet().equals(old) && !member.isRunning())
        .findFirst()
        .map(Replacement::waitFor)
        .orElseGet(() -> remove("The old node is down. Remove its record first"));
  }

  private Step removeInPlace(ClusterView cluster) {
    if (cluster.members().size() < MIN_MEMBERS_IN_PLACE) {
      throw new ToolException(
          "With fewer than three members, the new node must join before the old one leaves. Start"
              + " it at another URL, and name that with --with");
    }
    return remove("Keep the old node running, and remove its record");
  }

  private Step remove(String instruction) {
    return new Step("remove", instruction + ": nova-kms registry remove " + old);
  }

  private static Step waitFor(MemberReport member) {
    String state = member.serves() ? "catching up, or following a change" : member.state();
    return new Step("wait", "Waiting for " + member.url() + " (" + state + ").");
  }
}
