package io.novakms.sync.push;

import io.novakms.message.RecordKey;
import io.novakms.model.AppId;
import io.novakms.model.Ticker;
import io.novakms.store.DataRecord;
import io.novakms.sync.MemberWait;
import io.novakms.sync.SyncContext;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The deadlines that the writes of one request share. A long transfer lengthens their wait, but not
 * the time in which they may get a timestamp. Their caller may have given up and written again by
 * then, and a new timestamp would replace that write. Not thread-safe.
 */
final class WriteDeadlines {
  private static final int TIMEOUTS_TO_STAMP = 2;

  private final Ticker ticker;
  private final Duration timeout;
  private final long askedAt;
  private final Optional<Duration> maxWait;
  private final Set<RecordKey> keys = new HashSet<>();
  private final MemberWait members;
  private long valueBytes;

  /**
   * Begins the wait for the members.
   *
   * @param askedAt when the request began, by the ticker
   * @param maxWait ends all waits, counted from {@code askedAt}
   */
  WriteDeadlines(SyncContext context, Duration timeout, long askedAt, Optional<Duration> maxWait) {
    this.ticker = context.ticker();
    this.timeout = timeout;
    this.askedAt = askedAt;
    this.maxWait = maxWait;
    this.members = new MemberWait(context, keys, () -> valueBytes);
  }

  /** Notes a record that is about to be pushed. */
  void stored(AppId app, DataRecord record) {
    keys.add(new RecordKey(app, record.key()));
    valueBytes += record.ciphertextBytes();
  }

  long askedAt() {
    return askedAt;
  }

  /** Returns whether a write may still get a timestamp, or become a claim. */
  boolean mayStamp() {
    return ticker.since(askedAt).compareTo(timeout.multipliedBy(TIMEOUTS_TO_STAMP)) <= 0;
  }

  /** Returns how much longer to wait for the members. */
  Duration leftForMembers() {
    Duration left = members.left(timeout);
    return leftInAll().filter(limit -> limit.compareTo(left) < 0).orElse(left);
  }

  /** Returns the rest of the maximum wait, if there is one. */
  Optional<Duration> leftInAll() {
    return maxWait.map(limit -> limit.minus(ticker.since(askedAt)));
  }
}
