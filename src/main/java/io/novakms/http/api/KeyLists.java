package io.novakms.http.api;

import io.novakms.grant.Rights;
import io.novakms.http.guard.AppRequest;
import io.novakms.http.guard.Work.Unit;
import io.novakms.keys.KeyUse;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretName;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.KeyText;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.sync.lookup.UndecidedException;
import io.novakms.sync.read.FreshReads;
import io.novakms.sync.repair.Repair;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Lists the keys of an app, all at once or in pages. Thread-safe. */
record KeyLists(DataStore store, Repair repair, FreshReads fresh, int maxPageBytes) {
  /** Two quotes and a comma. */
  private static final int JSON_PUNCTUATION = 3;

  /** What the longest JSON escape adds to its character. */
  private static final int MAX_ESCAPE = 5;

  /** The limit of a list without pages. */
  private static final int WHOLE = Integer.MAX_VALUE;

  private static final int MIN_SCAN = 1_000;
  private static final int MAX_SCAN = 1 << 30;
  private static final int SCAN_GROWTH = 8;

  /** Listing and checking one key takes about as long as this many comparisons of a policy. */
  private static final int KEY_COMPARISONS = 20;

  /**
   * Keys in the order of their bytes.
   *
   * @param isComplete whether this node has compared its data with the other members'
   * @param isFresh whether a majority has confirmed the keys
   */
  record Keys(List<String> all, boolean isComplete, boolean isFresh) {
    /** Adds both facts to {@code response}. */
    ObjectNode describe(ObjectNode response) {
      response.put("complete", isComplete);
      return isFresh ? response.put(ReadMode.FRESH, true) : response;
    }

    @Override
    public String toString() {
      return "Keys[" + all.size() + "]";
    }
  }

  /**
   * Returns all keys that have a value.
   *
   * @throws KmsException TOO_LARGE if the node's memory can never hold the response
   */
  JsonNode all(AppRequest request, ReadMode mode) {
    Keys listed = readable(request, "", Optional.empty(), WHOLE, mode);
    List<String> keys = listed.all().stream().sorted().toList();
    long chars = keys.stream().mapToLong(String::length).sum();
    try {
      request.reserveTexts(chars);
      request.reserveCopies(keys.stream().mapToLong(KeyLists::jsonBytes).sum() - chars);
    } catch (KmsException e) {
      throw e.kind() == Kind.TOO_LARGE ? tooLong(e) : e;
    }
    return listed.describe(response(request, keys));
  }

  /** Returns one page. It has at least one key if any is left, so that paging always ends. */
  JsonNode page(AppRequest request, PageRequest asked, ReadMode mode) {
    // One key more than the limit shows whether another page follows.
    Keys listed = readable(request, asked.prefix(), asked.after(), asked.limit() + 1, mode);
    List<String> found = listed.all();
    int count = 0;
    long bytes = 0;
    for (String key : found.subList(0, Math.min(found.size(), asked.limit()))) {
      long more = jsonBytes(key);
      if (count > 0 && bytes + more > maxPageBytes) {
        break;
      }
      bytes += more;
      count++;
    }
    request.reserveTexts(bytes);
    ObjectNode page = response(request, found.subList(0, count));
    listed.describe(page.put("prefix", asked.prefix()));
    return count < found.size() ? page.put("next", found.get(count - 1)) : page;
  }

  /** As {@link #keys}, but a holder gets at least {@code limit} of those that it may read. */
  private Keys readable(
      AppRequest request, String prefix, Optional<String> after, int limit, ReadMode mode) {
    if (request.grant().isEmpty()) {
      return keys(request, prefix, after, limit, mode);
    }
    Rights rights = request.grant().get().rights();
    request.allowEveryGrant();
    List<String> starts = rights.listedStarts(prefix);
    if (starts.isEmpty()) {
      // The time of the response must not depend on the hidden keys with this prefix.
      Keys probe = keys(request, KeyUse.PROBE_PATH, Optional.empty(), 1, mode);
      return new Keys(List.of(), probe.isComplete(), probe.isFresh());
    }
    boolean isNarrower = starts.size() == 1 && starts.getFirst().startsWith(prefix);
    String start = isNarrower ? starts.getFirst() : prefix;
    // Few rounds find a holder's keys among many others, because each reads far more.
    for (long count = limit; ; count = SCAN_GROWTH * Math.max(count, MIN_SCAN)) {
      Keys listed = keys(request, start, after, (int) Math.min(count, MAX_SCAN), mode);
      request.work().add(Unit.COMPARISON, (long) KEY_COMPARISONS * listed.all().size());
      List<String> own = listed.all().stream().filter(rights::list).toList();
      if (own.size() >= limit || listed.all().size() < count) {
        return new Keys(own, listed.isComplete(), listed.isFresh());
      }
    }
  }

  /** Returns the first {@code limit} keys of secrets that follow {@code after}. */
  Keys secrets(AppRequest request, Optional<String> after, int limit) {
    return keys(request, SecretName.KEY_PREFIX, after, limit, ReadMode.DEFAULT);
  }

  /**
   * Returns the first {@code limit} keys that start with {@code prefix} and follow {@code after}.
   */
  Keys keys(AppRequest request, String prefix, Optional<String> after, int limit, ReadMode mode) {
    if (mode == ReadMode.CONSISTENT) {
      request.requireChain("a consistent list");
    }
    if (mode != ReadMode.LOCAL && fresh.isAvailable()) {
      try {
        FreshReads.Listed listed = fresh.list(mode.reader(request), prefix, after, limit);
        return new Keys(listed.keys(), listed.isConfirmed(), listed.isConfirmed());
      } catch (UndecidedException e) {
        // A member may have turned out to lack fresh reads.
        if (fresh.isAvailable()) {
          throw e;
        }
      }
    }
    if (mode == ReadMode.CONSISTENT) {
      throw new UndecidedException(
          "a consistent list needs the write concern majority or all, and no member that is native"
              + " or older than 2.0.0: leave out 'consistent' to get this node's own list");
    }
    // Asked before the keys are read, because the records that complete the store arrive first.
    boolean isComplete = !request.isInGrace() && repair.isComplete();
    AppId app = request.app();
    List<String> own =
        limit == WHOLE
            ? stored(request).keys(app)
            : stored(request).keys(app, prefix, after, limit);
    return new Keys(own, isComplete, false);
  }

  /** Returns the live records of keys that were just listed, as recent as a default read's. */
  List<DataRecord> records(AppRequest request, List<String> keys) {
    Stream<Optional<DataRecord>> records =
        fresh.isAvailable()
            ? fresh.readAll(ReadMode.DEFAULT.reader(request), keys).stream()
                .map(result -> result.get().live())
            : keys.stream().map(key -> stored(request).get(request.app(), key));
    return records.flatMap(Optional::stream).toList();
  }

  private static ObjectNode response(AppRequest request, List<String> keys) {
    ObjectNode response = request.response();
    keys.forEach(response.putArray("keys")::add);
    return response.put("count", keys.size());
  }

  /** Returns an upper bound for the length of {@code key} as an element of a JSON array. */
  private static long jsonBytes(String key) {
    long bytes = KeyText.utf8Bytes(key) + JSON_PUNCTUATION;
    for (int i = 0; i < key.length(); i++) {
      char c = key.charAt(i);
      if (c < ' ') {
        bytes += MAX_ESCAPE;
      } else if (c == '"' || c == '\\') {
        bytes++;
      }
    }
    return bytes;
  }

  private static KmsException tooLong(KmsException cause) {
    return new KmsException(
        Kind.TOO_LARGE,
        "the list of keys is too large for one response: read it in pages with GET /kms/data?limit=1000,"
            + " and pass each page's 'next' as 'after'",
        cause);
  }

  private RecordsUnderSecret stored(AppRequest request) {
    return store.under(request.secret().hash());
  }
}
