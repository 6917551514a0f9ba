package io.novakms.client;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/**
 * The keys of an app's values, sorted by their UTF-8 bytes. An iterator fetches one page at a time,
 * each within the client's deadline, so {@code hasNext} can throw a {@link NovaKmsException}. Keys
 * that are written or deleted during the iteration may or may not appear.
 *
 * <p>The app's secrets, erasable keys and list of admins are stored under {@code nova-kms/}. They
 * are listed only if the prefix starts with that, or by {@link #withReserved}.
 */
public final class PagedKeys implements Iterable<String> {
  static final int DEFAULT_PAGE_SIZE = 1000;
  static final int MAX_PAGE_SIZE = 10_000;
  static final Comparator<String> ORDER =
      Comparator.comparing(key -> key.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);

  private final Function<String, Page> pageAfter;
  private final boolean includesReserved;
  private volatile boolean isComplete = true;

  /** Lists what {@code pageAfter} returns; the first page is the one after the empty key. */
  PagedKeys(String prefix, int pageSize, Function<String, Page> pageAfter) {
    this(pageAfter, Secrets.isReserved(prefix));
    if (pageSize < 1 || pageSize > MAX_PAGE_SIZE) {
      throw new IllegalArgumentException("pageSize must be from 1 to 10000, not " + pageSize);
    }
  }

  private PagedKeys(Function<String, Page> pageAfter, boolean includesReserved) {
    this.pageAfter = pageAfter;
    this.includesReserved = includesReserved;
  }

  /**
   * Returns false if any page so far came from a node that has not caught up with the others. A key
   * that was not listed may then exist.
   */
  public boolean isComplete() {
    return isComplete;
  }

  /**
   * Returns a new listing that includes the keys under {@code nova-kms/}. Ask that listing whether
   * it {@link #isComplete}.
   */
  public PagedKeys withReserved() {
    return new PagedKeys(pageAfter, true);
  }

  /** Returns a new listing without the keys under {@code nova-kms/}, whatever the prefix is. */
  public PagedKeys withoutReserved() {
    return new PagedKeys(pageAfter, false);
  }

  /** Fetches all pages. */
  Keys collect() {
    List<String> names = new ArrayList<>();
    forEach(names::add);
    return new Keys(names, isComplete);
  }

  @Override
  public Iterator<String> iterator() {
    return new Iterator<>() {
      private Iterator<String> names = Collections.emptyIterator();
      private Optional<String> after = Optional.of("");

      @Override
      public boolean hasNext() {
        while (!names.hasNext() && after.isPresent()) {
          Page page = pageAfter.apply(after.get());
          if (!page.isComplete()) {
            isComplete = false;
          }
          names =
              (includesReserved ? page.names() : Secrets.withoutReserved(page.names())).iterator();
          after = page.next();
        }
        return names.hasNext();
      }

      @Override
      public String next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        return names.next();
      }
    };
  }

  /** One page; {@code next} is empty on the last one. */
  record Page(List<String> names, boolean isComplete, Optional<String> next) {
    /** Reads a response. Without the echoed prefix, it is the whole list of a native node. */
    static Page of(JsonNode response, String prefix, String after) {
      if (!response.path("keys").isArray()) {
        throw Responses.malformed("keys", null);
      }
      List<String> names = new ArrayList<>();
      response.path("keys").forEach(name -> names.add(Json.asText(name)));
      boolean isComplete = Json.asBoolean(response.path("complete"), false);
      if (!response.has("prefix")) {
        return last(new Keys(names, isComplete), prefix, after);
      }
      Optional<String> next =
          Responses.optional(Responses.echoing(response, "prefix", prefix), "next");
      if (next.isPresent() && ORDER.compare(next.get(), after) <= 0) {
        throw Responses.malformed("next", null);
      }
      return new Page(List.copyOf(names), isComplete, next);
    }

    /** Returns the rest of an unpaged list as one page. */
    static Page last(Keys all, String prefix, String after) {
      List<String> names =
          all.names().stream()
              .filter(name -> name.startsWith(prefix) && ORDER.compare(name, after) > 0)
              .sorted(ORDER)
              .toList();
      return new Page(names, all.isComplete(), Optional.empty());
    }
  }
}
