package io.novakms.sync.read;

import io.novakms.message.ReadRequest.OfList;
import io.novakms.message.ReadResponse;
import io.novakms.message.ReadResponse.Page;
import io.novakms.model.Wallet;
import io.novakms.store.KeyText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Collects one range of a list from a majority. The range ends with this node's last key in it,
 * unless no key follows here. A member sends its keys only if they differ from this node's. Used by
 * the thread of its request.
 */
final class RangePoll {
  /** The comparisons of this many ranges fit into one message, unless their keys are very long. */
  private static final int MAX_PARTS = 64;

  /** Fetching fewer characters would save less than their comparison costs. */
  private static final int MIN_PART_CHARS = 8 << 10;

  /** A longer range that differs is split, so that a member's answer has room for further keys. */
  private static final int MAX_FETCHED_CHARS = OwnPages.MAX_SENT_CHARS / 2;

  /** How many keys a fetch asks for beyond this node's, at first. */
  private static final int SPARE_KEYS = 16;

  private final Poll poll;
  private final OfList question;
  private final Page own;
  private final Ask comparison;
  private final Map<Wallet, Page> pages = new HashMap<>();
  private final Set<Wallet> asked = new HashSet<>();
  private final Set<Wallet> differing = new HashSet<>();
  private final Map<Wallet, Ask> dueFetches = new HashMap<>();

  /**
   * Begins the poll.
   *
   * @param question starts where {@code own} does, and has the limit of the whole list
   * @param siblings the number of ranges whose comparisons should share a message
   */
  private RangePoll(Poll poll, OfList question, Page own, int siblings) {
    this.poll = poll;
    this.question = question;
    this.own = own;
    // Lists cost a member more than keys do, so few of them share a message.
    int startBytes = siblings > 1 ? question.after().orElse("").length() : 0;
    int bytes = Ask.MAX_SMALL_BYTES / siblings + startBytes;
    this.comparison = ask(Math.max(1, own.keys().size()), Optional.of(OwnPages.digest(own)), bytes);
    pages.put(poll.self(), own);
  }

  /** Returns consecutive ranges that cover {@code own}, this node's answer to {@code question}. */
  static List<RangePoll> covering(Poll poll, OfList question, Page own) {
    long partChars =
        Math.clamp(chars(own) / MAX_PARTS + 1, MIN_PART_CHARS, OwnPages.MAX_COMPARED_CHARS);
    List<Page> parts = new ArrayList<>();
    int start = 0;
    do {
      int end = OwnPages.end(own, start, partChars);
      parts.add(OwnPages.part(own, start, end));
      start = end;
    } while (start < own.keys().size());
    List<RangePoll> ranges = new ArrayList<>();
    Optional<String> after = question.after();
    for (Page part : parts) {
      OfList next =
          new OfList(question.app(), question.prefix(), after, question.limit(), Optional.empty());
      ranges.add(new RangePoll(poll, next, part, parts.size()));
      after = last(part);
    }
    return ranges;
  }

  /** Returns the parts of this range if it differs and is too long to fetch; otherwise itself. */
  List<RangePoll> narrowed() {
    if (differing.isEmpty() || chars(own) <= MAX_FETCHED_CHARS) {
      return List.of(this);
    }
    List<RangePoll> parts = covering(poll, question, own);
    return parts.size() > 1 ? parts : List.of(this);
  }

  /** Returns whether a member has other keys in this range. */
  boolean differs() {
    return !differing.isEmpty();
  }

  /**
   * Returns the members whose answers decide this range, or passes the questions that are still
   * needed to {@code outbox}.
   */
  Optional<Set<Wallet>> advance(BiConsumer<Wallet, MemberLink.Waiting> outbox) {
    Set<Wallet> agreeing = new HashSet<>(pages.keySet());
    agreeing.removeAll(differing);
    if (poll.isEnough(agreeing)) {
      return Optional.of(agreeing);
    }
    // Reading the keys on which members differ is slow, so first look for a majority that agrees.
    for (Wallet member : differing.isEmpty() ? poll.nearest() : poll.askable()) {
      if (asked.add(member)) {
        outbox.accept(member, waiting(member, comparison));
      }
    }
    Set<Wallet> all = Set.copyOf(pages.keySet());
    if (!poll.isEnough(all)) {
      dueFetches.forEach((member, fetch) -> outbox.accept(member, waiting(member, fetch)));
      dueFetches.clear();
      return Optional.empty();
    }
    boolean awaitsComparison =
        asked.stream()
            .filter(poll::isExpected)
            .anyMatch(member -> !pages.containsKey(member) && !differing.contains(member));
    return awaitsComparison ? Optional.empty() : Optional.of(all);
  }

  private MemberLink.Waiting waiting(Wallet member, Ask ask) {
    return new MemberLink.Waiting(poll, ask, (answer, _) -> take(member, ask, answer));
  }

  private void take(Wallet member, Ask ask, ReadResponse.Answer answer) {
    if (answer instanceof Page page) {
      if (endsEarly(last(page)) && !ask.question().equals(fullFetch().question())) {
        dueFetches.put(member, fullFetch());
      } else {
        pages.put(member, page);
      }
    } else if (((ReadResponse.Comparison) answer).isSame()) {
      pages.put(member, own);
    } else {
      differing.add(member);
      dueFetches.put(member, own.hasMore() ? shortFetch() : fullFetch());
    }
  }

  private Ask shortFetch() {
    int size = own.keys().size();
    int limit = Math.min(size + SPARE_KEYS, question.limit());
    return ask(limit, Optional.empty(), Math.toIntExact(chars(own) * limit / size));
  }

  private Ask fullFetch() {
    return ask(question.limit(), Optional.empty(), OwnPages.MAX_SENT_CHARS);
  }

  private Ask ask(int limit, Optional<String> digest, int bytes) {
    OfList list = new OfList(question.app(), question.prefix(), question.after(), limit, digest);
    return new Ask(list, Optional.empty(), bytes);
  }

  /** Returns whether a page that was cut behind {@code last} lacks a part of this range. */
  boolean endsEarly(Optional<String> last) {
    return last.filter(key -> !own.hasMore() || OwnPages.isBefore(key, own.keys().getLast()))
        .isPresent();
  }

  /**
   * Adds each key that one of {@code members} lists to {@code keys}, as {@link PagePoll.Result} has
   * them, and returns the key behind which one of their pages was cut.
   */
  Optional<String> combine(Set<Wallet> members, Map<String, Boolean> keys) {
    List<Page> distinct = members.stream().map(pages::get).distinct().toList();
    Optional<String> last =
        distinct.stream().flatMap(page -> last(page).stream()).min(KeyText.ORDER);
    TreeMap<String, Integer> listed = new TreeMap<>(KeyText.ORDER);
    for (Page page : distinct) {
      page.keys().forEach(key -> listed.merge(key, 1, Integer::sum));
      page.open().forEach(key -> listed.merge(key, -1, Integer::sum));
    }
    last.<Map<String, Integer>>map(end -> listed.headMap(end, true))
        .orElse(listed)
        .forEach((key, count) -> keys.put(key, count == distinct.size()));
    return last;
  }

  private static Optional<String> last(Page page) {
    return page.hasMore() ? Optional.of(page.keys().getLast()) : Optional.empty();
  }

  private static long chars(Page page) {
    return page.keys().stream().mapToLong(String::length).sum();
  }
}
