package io.novakms.sync.lookup;

import io.novakms.message.LookupRequest;
import io.novakms.message.RecordKey;
import io.novakms.model.Ticker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The questions for one peer. One request is under way at a time; what arrives meanwhile goes with
 * the next. A peer that failed is waited for no more until it answers again or {@link
 * #FAILURE_MEMORY} has passed; it is asked once in {@link #RETRY}. Not thread-safe: {@link
 * AbsentReads} guards it.
 */
final class PeerLookups {
  /** How soon a peer that failed is asked again. */
  static final Duration RETRY = Duration.ofSeconds(1);

  /** A failure that is older says nothing about the peer, which may have recovered long ago. */
  private static final Duration FAILURE_MEMORY = Duration.ofSeconds(5);

  /** How long the keys of a request are together, at most, where there is more than one. */
  private static final int MOST_CHARS = 1 << 16;

  private final Ticker ticker;
  private final Deque<KeyLookup> waiting = new ArrayDeque<>();
  private boolean isAsked;
  private boolean isFailing;
  private long failedAt;

  /** The questions of one request, by what they ask for. */
  record Batch(Map<RecordKey, List<KeyLookup>> questions) {
    List<RecordKey> recordKeys() {
      return List.copyOf(questions.keySet());
    }

    List<KeyLookup> all() {
      return questions.values().stream().flatMap(Collection::stream).toList();
    }
  }

  PeerLookups(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Takes a question; returns whether the peer's answer is worth waiting for. */
  boolean add(KeyLookup question) {
    long sinceFailure = ticker.nanos() - failedAt;
    if (!isAsked && sinceFailure >= FAILURE_MEMORY.toNanos()) {
      isFailing = false;
    }
    boolean mayAsk = !isFailing || !isAsked && sinceFailure >= RETRY.toNanos();
    if (mayAsk) {
      waiting.add(question);
    }
    return !isFailing;
  }

  /** What to ask next; an empty batch where nothing is, or a request is under way. */
  Batch next() {
    Map<RecordKey, List<KeyLookup>> batch = new LinkedHashMap<>();
    // A peer that failed is asked all the same, to find out whether it answers again.
    waiting.removeIf(question -> !isFailing && question.result().isDone());
    if (isAsked || waiting.isEmpty()) {
      return new Batch(batch);
    }
    long chars = 0;
    KeyLookup first = waiting.element();
    for (Iterator<KeyLookup> all = waiting.iterator(); all.hasNext(); ) {
      KeyLookup question = all.next();
      boolean isKnown = batch.containsKey(question.recordKey());
      chars += isKnown ? 0 : question.recordKey().key().length();
      boolean fits = batch.size() < LookupRequest.MOST_KEYS && chars <= MOST_CHARS;
      if (!isKnown && !fits && !batch.isEmpty()) {
        break;
      }
      if (question.secret().hash().equals(first.secret().hash())) {
        batch.computeIfAbsent(question.recordKey(), none -> new ArrayList<>()).add(question);
        all.remove();
      }
    }
    isAsked = true;
    return new Batch(batch);
  }

  /** The request was answered; {@code rest} of its questions are to be asked again. */
  void answered(List<KeyLookup> rest) {
    isAsked = false;
    isFailing = false;
    rest.reversed().forEach(waiting::addFirst);
  }

  /** The request failed; returns the questions that waited for the next one. */
  List<KeyLookup> failed() {
    isAsked = false;
    isFailing = true;
    failedAt = ticker.nanos();
    List<KeyLookup> given = List.copyOf(waiting);
    waiting.clear();
    return given;
  }
}
