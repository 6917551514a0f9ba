package io.novakms.sync.read;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.sync.WaitingRequests;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** What the reads of a node share: a link to each member, and their waits. Thread-safe. */
final class MemberLinks {
  /** An app may have 32 requests in progress. Its slow reads leave room for its other calls. */
  private static final int MAX_SLOW_POLLS = 24;

  final WaitingRequests waiting;

  private final ReadParts node;
  private final Map<Wallet, MemberLink> links = new ConcurrentHashMap<>();

  /** The start times of each app's polls, oldest first. Guarded by the lock of this object. */
  private final Map<AppId, List<Long>> polls = new HashMap<>();

  MemberLinks(ReadParts node) {
    this.node = node;
    this.waiting = new WaitingRequests(node.context().scheduler(), node.context().ticker());
  }

  /** Counts a poll that begins at {@code nanos}, unless too many of the app's are slow. */
  synchronized boolean begin(AppId app, long nanos) {
    List<Long> begun = polls.computeIfAbsent(app, none -> new ArrayList<>());
    if (begun.size() >= MAX_SLOW_POLLS && nanos - begun.get(0) >= Poll.MOMENT_NANOS) {
      return false;
    }
    waiting.begin();
    return begun.add(nanos);
  }

  synchronized void end(AppId app, long begunNanos) {
    waiting.end();
    polls.get(app).remove(Long.valueOf(begunNanos));
    polls.remove(app, List.of());
  }

  MemberLink to(Wallet member) {
    return links.computeIfAbsent(member, wallet -> new MemberLink(node, wallet));
  }

  /** Forgets the links to former members. */
  void retain(Set<Wallet> members) {
    links.keySet().retainAll(members);
  }
}
