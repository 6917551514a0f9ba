package io.novakms.sync.read;

import io.novakms.model.Wallet;
import io.novakms.sync.WaitingRequests;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** What the reads of a node share: a link to each member, and their waits. Thread-safe. */
final class MemberLinks {
  final WaitingRequests waiting;

  private final ReadParts node;
  private final Map<Wallet, MemberLink> links = new ConcurrentHashMap<>();

  MemberLinks(ReadParts node) {
    this.node = node;
    this.waiting = new WaitingRequests(node.context().scheduler(), node.context().ticker());
  }

  MemberLink to(Wallet member) {
    return links.computeIfAbsent(member, wallet -> new MemberLink(node, wallet));
  }

  /** Forgets the links to former members. */
  void retain(Set<Wallet> members) {
    links.keySet().retainAll(members);
  }
}
