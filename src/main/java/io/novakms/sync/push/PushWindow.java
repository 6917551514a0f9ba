package io.novakms.sync.push;

import io.novakms.store.ChangeFeed;
import io.novakms.sync.push.FeedRange.Sizes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The parts of the change feed that a peer has not acknowledged, and the pushes that carry them.
 *
 * <p><em>Prompt</em> pushes carry the small records among the newest changes, and several may be in
 * flight. One further push at a time carries the <em>backlog</em>: older changes and large records.
 * Pushes may end in any order, because records merge in any order. Not thread-safe.
 *
 * @param <P> the type of the pushes
 */
final class PushWindow<P extends PushWindow.Push> {
  /** With so many in flight, a write waits for at most a fifth of a round trip. */
  static final int MAX_PROMPT = 5;

  /** So few older changes go with a prompt push, instead of needing one of their own. */
  private static final int FEW_CHANGES = 64;

  /** Beyond this, waiting parts are joined, and what lies between them is sent again. */
  static final int MAX_PARTS = 64;

  // In the order of the feed. The last part has no end.
  private final List<Part> parts = new ArrayList<>();

  /** A push in flight, which reads the feed on another thread. */
  interface Push {
    FeedRange range();

    /** Returns what it has read; empty until then. */
    Optional<FeedRange.Read> read();
  }

  private final class Part {
    private final long from;
    private long to;

    /** The records that the peer lacks: all, or only the large ones. */
    private Sizes lacking;

    /** Null while the part waits. */
    private P push;

    Part(long from, long to, Sizes lacking) {
      this.from = from;
      this.to = to;
      this.lacking = lacking;
    }
  }

  PushWindow() {
    reset(ChangeFeed.START);
  }

  /** Forgets all pushes, and everything that was acknowledged after {@code position}. */
  void reset(long position) {
    parts.clear();
    parts.add(new Part(position, FeedRange.END, Sizes.ALL));
  }

  /** Returns the position up to which everything is acknowledged. */
  long position() {
    return parts.get(0).from;
  }

  /** Returns the pushes in flight. */
  List<P> pushes() {
    List<P> pushes = new ArrayList<>();
    for (Part part : parts) {
      if (part.push != null) {
        pushes.add(part.push);
      }
    }
    return pushes;
  }

  /** Returns the oldest unacknowledged changes, for a peer that gets one push at a time. */
  FeedRange oldest() {
    Part first = parts.get(0);
    return new FeedRange(first.from, first.to, first.lacking);
  }

  /**
   * Returns the range of the next push, if there is room for one.
   *
   * @param owedTo the position up to which changes are due
   * @param awaitedFrom the position after which writes wait, or {@link FeedRange#END}
   * @param mayPrompt whether it is time for a further prompt push
   */
  Optional<FeedRange> next(long owedTo, long awaitedFrom, boolean mayPrompt) {
    releaseUnread();
    List<P> pushes = pushes();
    long prompt = pushes.stream().filter(push -> push.range().sizes() == Sizes.SMALL).count();
    long newestFrom = Math.min(awaitedFrom, owedTo);
    Optional<FeedRange> backlog = Optional.empty();
    for (Part part : parts) {
      if (part.push != null || part.from >= owedTo) {
        continue;
      }
      long from = newestFrom - part.from <= FEW_CHANGES ? part.from : newestFrom;
      if (part.lacking == Sizes.ALL && from < Math.min(part.to, owedTo)) {
        if (mayPrompt && prompt < MAX_PROMPT) {
          return Optional.of(new FeedRange(from, part.to, Sizes.SMALL));
        }
      } else if (backlog.isEmpty() && prompt == pushes.size()) {
        backlog = Optional.of(new FeedRange(part.from, part.to, part.lacking));
      }
    }
    return backlog;
  }

  /** Returns whether changes up to {@code owedTo} may be waiting for a push. */
  boolean mayHaveUnsent(long owedTo) {
    return parts.get(parts.size() - 1).from < owedTo;
  }

  /** Notes a push of the range that {@link #next} or {@link #oldest} has just returned. */
  void started(P push) {
    long from = push.range().from();
    int index = 0;
    while (parts.get(index).to <= from) {
      index++;
    }
    if (parts.get(index).from < from) {
      split(index++, from);
    }
    parts.get(index).push = push;
  }

  /** Ends {@code push}. Unless it {@code isAcknowledged}, its changes wait for another one. */
  void ended(P push, boolean isAcknowledged) {
    releaseUnread();
    Part part = parts.stream().filter(one -> one.push == push).findFirst().orElseThrow();
    part.push = null;
    Optional<FeedRange.Read> delivered = push.read().filter(read -> isAcknowledged);
    if (delivered.filter(FeedRange.Read::passedLarge).isPresent()) {
      part.lacking = Sizes.LARGE;
    } else if (delivered.isPresent()) {
      parts.remove(part);
    }
    joinWaiting();
  }

  /** Lets the changes wait again that a push has not reached. */
  private void releaseUnread() {
    for (int i = 0; i < parts.size(); i++) {
      Part part = parts.get(i);
      long end =
          part.push == null ? part.to : part.push.read().map(FeedRange.Read::end).orElse(part.to);
      if (end < part.to) {
        split(i, end);
      }
    }
  }

  private void split(int index, long at) {
    Part part = parts.get(index);
    parts.add(index + 1, new Part(at, part.to, part.lacking));
    part.to = at;
  }

  private void joinWaiting() {
    parts.removeIf(part -> part.push == null && part.from == part.to);
    int index = 1;
    while (index < parts.size()) {
      Part former = parts.get(index - 1);
      Part latter = parts.get(index);
      boolean isAlike = former.lacking == latter.lacking;
      // The backlog goes in order, so no large record lies between two parts that still have some.
      boolean repeatsNothing =
          isAlike && (former.to == latter.from || former.lacking == Sizes.LARGE);
      if (former.push == null
          && latter.push == null
          && (repeatsNothing || parts.size() > MAX_PARTS)) {
        former.to = latter.to;
        former.lacking = isAlike ? former.lacking : Sizes.ALL;
        parts.remove(index);
      } else {
        index++;
      }
    }
  }
}
