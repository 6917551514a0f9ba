package io.novakms.sync.read;

import io.novakms.message.ReadResponse.Copy;
import io.novakms.message.RecordStamp;
import io.novakms.model.Wallet;
import io.novakms.store.DataRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * What the members have said about one key since a read began, and the rule by which the read may
 * return a record. The record must be both:
 *
 * <ul>
 *   <li><i>recent</i>: each member of a majority has had no later record or proposal, so it
 *       includes every write and read that ended before this read began; and
 *   <li><i>final</i>: a majority has confirmed or accepted it, or a member knows it to be settled,
 *       so every later read returns it or a successor.
 * </ul>
 *
 * <p>Not thread-safe.
 */
final class KeyEvidence {
  /** Bounds the memory of a read whose key keeps changing. */
  private static final int MAX_RECORDS = 8;

  private final Map<Wallet, Report> reports = new HashMap<>();
  private final Set<RecordStamp> settled = new HashSet<>();
  private final NavigableMap<RecordStamp, Optional<DataRecord>> records = new TreeMap<>();

  /** All answers of one member. */
  private static final class Report {
    final Set<RecordStamp> newest = new HashSet<>();
    final Set<RecordStamp> held = new HashSet<>();
    boolean wasUnpromised;

    boolean hadNothingAfter(RecordStamp stamp) {
      return newest.stream().anyMatch(one -> !one.mayWinOver(stamp));
    }
  }

  /** Adds an answer of {@code member}, which counts in reads. */
  void add(Wallet member, Copy copy) {
    Report report = reports.computeIfAbsent(member, none -> new Report());
    report.newest.add(copy.newest());
    report.wasUnpromised |= !copy.isPromised();
    copy.confirmed().ifPresent(report.held::add);
    if (copy.accepted().exists() && !copy.isCopied()) {
      report.held.add(copy.accepted());
    }
    if (copy.settled().exists()) {
      settled.add(copy.settled());
    }
    if (!copy.stored().exists()) {
      records.put(RecordStamp.NONE, Optional.empty());
    }
  }

  /** Adds a record that the read could return, because it has the value. */
  void add(DataRecord record) {
    records.put(RecordStamp.of(record), Optional.of(record));
    if (records.size() > MAX_RECORDS) {
      records.pollFirstEntry();
    }
  }

  /** Returns the latest record that is recent and final, if {@code isEnough} tells majorities. */
  Optional<RecordStamp> result(Predicate<Set<Wallet>> isEnough) {
    for (RecordStamp stamp : records.descendingKeySet()) {
      // An absence is no write that a claim could displace, so it is final once it is recent.
      if (isEnough.test(members(report -> report.hadNothingAfter(stamp)))
          && (!stamp.exists()
              || settled.contains(stamp)
              || isEnough.test(members(report -> report.held.contains(stamp))))) {
        return Optional.of(stamp);
      }
    }
    return Optional.empty();
  }

  /** Returns the record of a {@link #result}; empty if the key has none. */
  Optional<DataRecord> record(RecordStamp stamp) {
    return records.get(stamp);
  }

  /** Returns the members that have answered. */
  Set<Wallet> members() {
    return members(report -> true);
  }

  /** Returns the members that had no promise for which a claim may still replace their record. */
  Set<Wallet> unpromised() {
    return members(report -> report.wasUnpromised);
  }

  private Set<Wallet> members(Predicate<Report> condition) {
    Set<Wallet> members = new HashSet<>(reports.keySet());
    members.removeIf(member -> !condition.test(reports.get(member)));
    return members;
  }
}
