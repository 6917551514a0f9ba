package io.novakms.sync.read;

import io.novakms.message.ReadRequest.OfList;
import io.novakms.message.ReadResponse.Page;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Collects a list from the members. It is divided into ranges, which share their messages, so that
 * its length costs no round trip. Used by the thread of its request.
 */
final class PagePoll {
  private final Poll poll;
  private List<RangePoll> ranges;

  /**
   * The pages of a majority.
   *
   * @param keys each key that one of them lists, in order, and whether all have a value for it and
   *     no open proposal. The newest of their records is then a value too
   * @param last the key behind which one of them was cut, if any. No later key is included
   * @param isConfirmed false if members that were declared lost took the place of a majority
   */
  record Result(Map<String, Boolean> keys, Optional<String> last, boolean isConfirmed) {
    @Override
    public String toString() {
      return "Result[" + keys.size() + " keys]";
    }
  }

  PagePoll(ReadParts node, Poll poll, AppId app, String prefix, Optional<String> after, int limit) {
    this.poll = poll;
    OfList question =
        new OfList(app, prefix, after, Math.min(limit, OfList.MAX_LIMIT), Optional.empty());
    Page own = new OwnPages(node, poll.secret()).list(app, prefix, after, limit);
    this.ranges = RangePoll.covering(poll, question, own);
  }

  /** Returns the result, or asks the members that are still needed for it. */
  Optional<Result> advance() {
    poll.update();
    ranges = ranges.stream().flatMap(range -> range.narrowed().stream()).toList();
    Map<Wallet, List<MemberLink.Waiting>> outbox = new TreeMap<>();
    List<Set<Wallet>> deciding = new ArrayList<>();
    for (RangePoll range : ranges) {
      range
          .advance((member, one) -> outbox.computeIfAbsent(member, _ -> new ArrayList<>()).add(one))
          .ifPresent(deciding::add);
    }
    if (deciding.size() == ranges.size()) {
      return Optional.of(combine(deciding));
    }
    outbox.forEach(poll::ask);
    return Optional.empty();
  }

  /** Returns whether members have to send keys, which takes its time on a slow link. */
  boolean movesKeys() {
    return ranges.stream().anyMatch(RangePoll::differs);
  }

  private Result combine(List<Set<Wallet>> deciding) {
    Map<String, Boolean> keys = new LinkedHashMap<>();
    Optional<String> last = Optional.empty();
    for (int i = 0; i < ranges.size(); i++) {
      last = ranges.get(i).combine(deciding.get(i), keys);
      if (ranges.get(i).endsEarly(last)) {
        break;
      }
    }
    return new Result(keys, last, deciding.stream().allMatch(poll::isMajority));
  }
}
