package io.novakms.sync.push;

import io.novakms.message.Predecessor;
import io.novakms.model.Wallet;
import io.novakms.store.DataRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the members that held a later record before a plain write reached them. That record may
 * have been acknowledged before the write began, stamped by a clock that is ahead, so these members
 * object to the write's time. Not thread-safe: {@link DeltaPush} guards it.
 */
final class WriteOrder {
  private final List<Report> reports = new ArrayList<>();

  /** A member acknowledged a record of the key that has this node's {@code counter}. */
  private record Report(Wallet member, long counter, Optional<Predecessor> predecessor) {}

  void add(Wallet member, long counter, Optional<Predecessor> predecessor) {
    reports.add(new Report(member, counter, predecessor));
  }

  /**
   * Returns the objections to {@code write}, by member. The first acknowledgement that covers the
   * write decides, since records that reach the member afterwards are concurrent with it.
   *
   * @param counter this node's counter in the write
   */
  Map<Wallet, Predecessor> objections(DataRecord write, long counter) {
    Set<Wallet> decided = new HashSet<>();
    Map<Wallet, Predecessor> objections = new HashMap<>();
    for (Report report : reports) {
      if (report.counter() >= counter && decided.add(report.member())) {
        Optional<Predecessor> later = report.predecessor().filter(held -> held.objectsTo(write));
        later.ifPresent(held -> objections.put(report.member(), held));
      }
    }
    return objections;
  }
}
