package io.novakms.http.api;

import io.novakms.model.KmsException;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The query of a paged list: {@code GET /kms/data?prefix=&after=&limit=}.
 *
 * @param prefix the text that every listed key starts with; may be empty
 * @param after the page starts behind this key, which does not have to exist
 * @param limit the maximum number of keys
 */
record PageRequest(String prefix, Optional<String> after, int limit) {
  private static final int DEFAULT_LIMIT = 1_000;
  private static final int MAX_LIMIT = 10_000;
  private static final Pattern DIGITS = Pattern.compile("[0-9]{1,9}");

  /**
   * Reads the query. An empty parameter has its default value.
   *
   * @return empty if the query has none of the three parameters
   * @throws KmsException BAD_REQUEST if a parameter is malformed, repeated or out of range
   */
  static Optional<PageRequest> of(KeyInUri uri) {
    Optional<String> prefix = uri.inQuery("prefix");
    Optional<String> after = uri.inQuery("after");
    Optional<String> limit = uri.inQuery("limit");
    if (prefix.isEmpty() && after.isEmpty() && limit.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new PageRequest(
            prefix.orElse(""),
            after.filter(text -> !text.isEmpty()),
            limit.filter(text -> !text.isEmpty()).map(PageRequest::limit).orElse(DEFAULT_LIMIT)));
  }

  private static int limit(String text) {
    int limit = DIGITS.matcher(text).matches() ? Integer.parseInt(text) : 0;
    if (limit < 1 || limit > MAX_LIMIT) {
      throw KmsException.badRequest("'limit' must be a whole number from 1 to " + MAX_LIMIT);
    }
    return limit;
  }

  @Override
  public String toString() {
    return "PageRequest[prefix and cursor hidden]";
  }
}
