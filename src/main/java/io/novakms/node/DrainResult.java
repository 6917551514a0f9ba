package io.novakms.node;

import io.novakms.model.Wallet;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What was delivered to the other members by a drain, a push to all peers, or the end of a node,
 * and what was not.
 *
 * @param requestsEnded whether every request of an app that held a permit has ended; true where
 *     none was waited for
 * @param notReplicated how many records fewer members hold, this node included, than the write
 *     concern demands, and than a majority: they may be lost with this node
 * @param members what each other member took, and whether it lacks something
 */
public record DrainResult(
    boolean requestsEnded, long notReplicated, SortedMap<Wallet, Delivered> members) {
  /**
   * What was delivered to one member.
   *
   * @param records how many records it took meanwhile
   * @param lacks what it is not known to have, with the reason, in words for an operator; null
   *     where it has every change
   */
  public record Delivered(long records, String lacks) {}

  /** Takes a copy that can't change. */
  public DrainResult {
    members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
  }

  /** The members that are not known to have every change, each with the reason. */
  public SortedMap<Wallet, String> lacking() {
    SortedMap<Wallet, String> lacking = new TreeMap<>();
    members.forEach(
        (wallet, member) -> {
          if (member.lacks() != null) {
            lacking.put(wallet, member.lacks());
          }
        });
    return lacking;
  }

  /** Whether no change is lost if this node stops now and never restarts. */
  public boolean complete() {
    return requestsEnded && lacking().isEmpty();
  }

  /** In a few words. */
  public String summary() {
    String words = (requestsEnded ? "" : "some requests of apps have not ended; ") + delivery();
    return notReplicated == 0
        ? words
        : words + "; " + notReplicated + " records are held by too few, and may be lost";
  }

  private String delivery() {
    int lacking = lacking().size();
    if (lacking > 0) {
      return lacking + " of " + members.size() + " other nodes are not known to have everything";
    }
    return switch (members.size()) {
      case 0 -> "there is no other node, so this one has the only copy of its data";
      case 1 -> "the other node has everything";
      default -> "all " + members.size() + " other nodes have everything";
    };
  }

  /** The summary, with what each member took and lacks, in one line. */
  @Override
  public String toString() {
    return members.entrySet().stream()
        .map(member -> member.getKey() + " " + words(member.getValue()))
        .collect(Collectors.joining("; ", summary() + (members.isEmpty() ? "" : ": "), ""));
  }

  private static String words(Delivered member) {
    String took = "took " + member.records() + " records";
    return member.lacks() == null ? took : took + ", and " + member.lacks();
  }

  /** Returns whether the drain is complete, followed by the {@link #summary}. */
  public String progress() {
    if (!complete()) {
      return "in progress: " + summary();
    }
    return members().isEmpty()
        ? "complete, but no other node has this node's data"
        : "complete: " + summary();
  }
}
