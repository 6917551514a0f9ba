package io.novakms.sync.read;

import io.novakms.message.RecordKey;
import io.novakms.message.RecordStamp;
import io.novakms.model.Attempt;
import io.novakms.model.Wallet;
import io.novakms.store.DataRecord;
import io.novakms.sync.ClaimedKeys;
import io.novakms.sync.MemberWait;
import io.novakms.sync.lookup.UndecidedException;
import io.novakms.sync.read.FreshReads.Found;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the keys of one request. They share their messages and their time. Not thread-safe. */
final class KeyReads {
  private final ReadParts node;
  private final ClaimedKeys claims;
  private final Reader reader;
  private final long begun;
  private final long begunMs;
  private final Map<String, Attempt<Found>> results = new HashMap<>();
  private final List<String> toClaim = new ArrayList<>();

  KeyReads(ReadParts node, ClaimedKeys claims, Reader reader) {
    this.node = node;
    this.claims = claims;
    this.reader = reader;
    this.begun = node.nanos();
    this.begunMs = node.store().clock().millis();
  }

  /** Returns the result of each key. */
  Map<String, Attempt<Found>> run(MemberLinks links, Collection<String> keys) {
    Set<RecordKey> asked = new LinkedHashSet<>();
    keys.forEach(key -> asked.add(new RecordKey(reader.app(), key)));
    try (Poll poll = new Poll(node, links, reader, asked)) {
      List<KeyRead> open = new ArrayList<>();
      asked.forEach(key -> open.add(new KeyRead(node, poll, key)));
      open.forEach(KeyRead::look);
      while (advance(poll, open) && !poll.isHopeless() && askAndWait(poll, open)) {
        // Each pass takes the answers that have arrived, and asks what follows from them.
      }
      if (!open.isEmpty()) {
        Attempt<Found> failure = Attempt.failed(undecided(claims, poll.whyUndecided()));
        open.forEach(read -> results.put(read.key.key(), failure));
      }
    }
    toClaim.forEach(this::claim);
    return results;
  }

  /** Removes the reads that have ended from {@code open}, and returns whether any are left. */
  private boolean advance(Poll poll, List<KeyRead> open) {
    poll.update();
    open.removeIf(
        read -> {
          if (read.isDisputed()) {
            read.look();
          }
          return ends(poll, read);
        });
    return !open.isEmpty();
  }

  private boolean ends(Poll poll, KeyRead read) {
    Optional<RecordStamp> result = read.evidence.result(poll::isEnough);
    if (result.isEmpty()) {
      return read.isStuck() && needsClaim(poll, read);
    }
    Optional<DataRecord> record = read.evidence.record(result.get());
    if (record.filter(held -> held.isExpired(begunMs)).isPresent() && reader.mayClaim()) {
      if (reader.isConsistent()) {
        return needsClaim(poll, read);
      }
      // A claim that found the value alive may still renew it.
      if (!poll.isEnough(read.evidence.unpromised())) {
        read.dispute();
        return !read.isInProgress() && needsClaim(poll, read);
      }
    }
    read.unstored(result.get())
        .ifPresent(decided -> node.copies().commit(reader.secret(), read.key, decided));
    Found found =
        new Found(
            record.filter(held -> held.isLive(begunMs)), poll.isMajority(read.evidence.members()));
    results.put(read.key.key(), Attempt.of(() -> found));
    return true;
  }

  /** A claim that can't be decided would only renew the promise that blocks the key. */
  private boolean needsClaim(Poll poll, KeyRead read) {
    return (!reader.mayClaim() || poll.canDecideClaims()) && toClaim.add(read.key.key());
  }

  private boolean askAndWait(Poll poll, List<KeyRead> open) {
    for (Wallet member : poll.askable()) {
      boolean isNear = poll.nearest().contains(member);
      List<MemberLink.Waiting> questions = new ArrayList<>();
      for (KeyRead read : open) {
        if (isNear || read.isDisputed()) {
          read.next(member).ifPresent(questions::add);
        }
      }
      poll.ask(member, questions);
    }
    long nanos = open.stream().mapToLong(KeyRead::untilNextLookNanos).min().orElseThrow();
    boolean waitsForWrite =
        open.stream().anyMatch(read -> read.isDisputed() && read.isInProgress());
    return poll.await(nanos, waitsForWrite ? maxTime() : node.timeout());
  }

  /** Each claim needs rounds of its own, so their total time needs a bound. */
  private void claim(String key) {
    if (!reader.mayClaim()) {
      fail(key, "a write of the key was interrupted, and deciding it needs the chain");
    } else if (node.nanos() - begun >= maxTime().toNanos()) {
      fail(key, "the members did not agree on it in time");
    } else {
      results.put(
          key, Attempt.of(() -> new Found(claims.read(reader.secret(), reader.app(), key), true)));
    }
  }

  private void fail(String key, String why) {
    results.put(key, Attempt.failed(undecided(claims, why)));
  }

  /** Returns the failure of a read or a list, with the cause {@code why}. */
  static UndecidedException undecided(ClaimedKeys claims, String why) {
    return new UndecidedException(
        "this node can't confirm that its copy is the latest: "
            + why
            + ". Try again, or ask for the node's own copy with consistent=false"
            + claims.awaitedConsent());
  }

  private Duration maxTime() {
    return node.timeout().multipliedBy(MemberWait.MAX_TIMEOUTS);
  }
}
