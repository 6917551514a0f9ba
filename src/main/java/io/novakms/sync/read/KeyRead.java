package io.novakms.sync.read;

import io.novakms.message.ReadRequest;
import io.novakms.message.ReadResponse.Copy;
import io.novakms.message.RecordKey;
import io.novakms.message.RecordStamp;
import io.novakms.model.DoublingDelay;
import io.novakms.model.Wallet;
import io.novakms.store.DataRecord;
import io.novakms.sync.claim.OwnCopies;
import io.novakms.sync.claim.OwnCopies.Offer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The read of one key. It names this node's newest record to the members, and until {@link
 * KeyEvidence} has a result, it fetches later records and brings its own to members that lack it.
 * Used by the thread of its request.
 */
final class KeyRead {
  private static final DoublingDelay PAUSE =
      new DoublingDelay(Duration.ofMillis(2), Duration.ofMillis(100));

  /** What an entry of a message takes beside its key. */
  private static final int ENTRY_BYTES = 100;

  final RecordKey key;
  final KeyEvidence evidence = new KeyEvidence();

  private final ReadParts node;
  private final Poll poll;
  private final Map<Wallet, Exchange> exchanges = new HashMap<>();
  private final List<Offer> offers = new ArrayList<>();
  private Optional<DataRecord> candidate = Optional.empty();
  private OwnCopies.Held own;
  private boolean isDisputed;
  private long changedAt;

  /** The questions to one member. */
  private static final class Exchange {
    Ask last;
    long askedAt;
    int count;
    boolean isAwaited;
    Copy answer;

    /** The record that was last brought to the member, and the one that was last fetched. */
    RecordStamp brought = RecordStamp.NONE;

    RecordStamp fetched = RecordStamp.NONE;
  }

  KeyRead(ReadParts node, Poll poll, RecordKey key) {
    this.node = node;
    this.poll = poll;
    this.key = key;
    this.changedAt = node.nanos();
  }

  /** Stores the records that have arrived, and looks at this node's copy. */
  void look() {
    Optional<RecordStamp> named = Optional.of(RecordStamp.of(candidate)).filter(one -> own != null);
    OwnCopies.Held before = own;
    own = node.copies().look(poll.secret(), key, named, offers);
    offers.clear();
    own.stored().ifPresent(this::consider);
    own.accepted().ifPresent(evidence::add);
    own.settled().ifPresent(evidence::add);
    note(poll.self(), before == null ? null : before.copy(), own.copy());
  }

  private void consider(DataRecord record) {
    evidence.add(record);
    if (candidate.map(record::isLaterThan).orElse(true)) {
      candidate = Optional.of(record);
    }
  }

  private void note(Wallet member, Copy before, Copy now) {
    evidence.add(member, now);
    RecordStamp named = RecordStamp.of(candidate);
    isDisputed |= !now.newest().equals(named) || now.confirmed().isEmpty();
    if (before == null || now.isBusy() || !now.newest().equals(before.newest())) {
      changedAt = node.nanos();
    }
  }

  /** Returns whether a member's copy differs, or does not count. All members are asked then. */
  boolean isDisputed() {
    return isDisputed;
  }

  /** Makes the read go on although it has a result. */
  void dispute() {
    isDisputed = true;
  }

  /** Returns the question that is due for {@code member}, if any. */
  Optional<MemberLink.Waiting> next(Wallet member) {
    Exchange exchange = exchanges.computeIfAbsent(member, none -> new Exchange());
    if (exchange.isAwaited && untilDueNanos(exchange) > 0) {
      return Optional.empty();
    }
    Ask ask = question(exchange);
    boolean isSame =
        exchange.last != null
            && ask.brought().isEmpty()
            && ask.question().equals(exchange.last.question());
    if (isSame && untilDueNanos(exchange) > 0
        || ask.isBulk() && exchange.answer != null && awaitsFirstAnswer()) {
      return Optional.empty();
    }
    exchange.last = ask;
    exchange.askedAt = node.nanos();
    exchange.count++;
    exchange.isAwaited = true;
    return Optional.of(
        new MemberLink.Waiting(
            poll, ask, (answer, records) -> take(member, ask, (Copy) answer, records)));
  }

  private Ask question(Exchange exchange) {
    RecordStamp named = RecordStamp.of(candidate);
    Optional<Copy> theirs = Optional.ofNullable(exchange.answer);
    Optional<Copy> fetched =
        theirs.filter(
            copy -> copy.stored().mayWinOver(named) && !copy.stored().equals(exchange.fetched));
    Optional<DataRecord> brought =
        candidate.filter(
            record ->
                !named.equals(exchange.brought)
                    && theirs.filter(copy -> named.mayWinOver(copy.stored())).isPresent());
    return new Ask(
        new ReadRequest.OfKey(key, named, fetched.isPresent()),
        brought,
        ENTRY_BYTES
            + key.key().length()
            + brought.map(DataRecord::chargedBytes).orElse(0)
            + fetched.map(Copy::bytes).orElse(0));
  }

  /** A large value is not moved while another member's answer may make that unnecessary. */
  private boolean awaitsFirstAnswer() {
    return poll.askable().stream()
        .filter(poll::isExpected)
        .map(exchanges::get)
        .anyMatch(exchange -> exchange == null || exchange.answer == null);
  }

  private void take(Wallet member, Ask ask, Copy answer, List<Offer> records) {
    Exchange exchange = exchanges.get(member);
    exchange.isAwaited &= exchange.last != ask;
    ask.brought().map(RecordStamp::of).ifPresent(stamp -> exchange.brought = stamp);
    note(member, exchange.answer, answer);
    exchange.answer = answer;
    for (Offer offer : records) {
      consider(offer.record());
      offers.add(offer);
      if (RecordStamp.of(offer.record()).equals(answer.stored())) {
        exchange.fetched = answer.stored();
      }
    }
  }

  /** A small question is repeated if it may be lost, and after a pause if nothing has changed. */
  private long untilDueNanos(Exchange exchange) {
    if (exchange.isAwaited && exchange.last.isBulk()) {
      return Long.MAX_VALUE;
    }
    long pause = exchange.isAwaited ? patienceNanos() : PAUSE.after(exchange.count - 1).toNanos();
    return pause - (node.nanos() - exchange.askedAt);
  }

  /** Returns how long the read may wait for answers before it has to look again. */
  long untilNextLookNanos() {
    if (!isDisputed) {
      return patienceNanos();
    }
    // This node's own write or a push may end the read, and neither wakes it.
    return Math.clamp(
        (node.nanos() - changedAt) / 4, PAUSE.first().toNanos(), PAUSE.max().toNanos());
  }

  /** Returns whether a write or a transfer of the key is known to be under way. */
  boolean isInProgress() {
    return own.copy().isBusy()
        || poll.askable().stream()
            .map(exchanges::get)
            .anyMatch(
                exchange ->
                    exchange != null
                        && exchange.answer != null
                        && (exchange.isAwaited && exchange.last.isBulk()
                            || exchange.answer.isBusy()
                                && node.nanos() - changedAt < patienceNanos()));
  }

  /** Returns whether only a claim can end the read, as after a writer has abandoned a proposal. */
  boolean isStuck() {
    return node.nanos() - changedAt >= patienceNanos()
        && !isInProgress()
        && poll.isMajority(evidence.members());
  }

  /** Returns {@code result} if this node has accepted it, but has not stored it yet. */
  Optional<DataRecord> unstored(RecordStamp result) {
    return own.accepted().filter(record -> RecordStamp.of(record).equals(result));
  }

  private long patienceNanos() {
    return node.timeout().toNanos() / 3;
  }
}
