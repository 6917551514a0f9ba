package io.novakms.http.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.http.guard.AuthenticatedRequest;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.registry.AppCaller;
import io.novakms.store.DataStore;
import io.novakms.store.KeyText;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.sync.repair.Repair;
import java.util.List;

/** Lists the keys of an app, all at once or in pages. Thread-safe. */
final class KeyLists {
  /** Two quotes and a comma. */
  private static final int JSON_PUNCTUATION = 3;

  /** What the longest JSON escape adds to its character. */
  private static final int MAX_ESCAPE = 5;

  private final DataStore store;
  private final Repair repair;
  private final int maxPageBytes;

  KeyLists(DataStore store, Repair repair, int maxPageBytes) {
    this.store = store;
    this.repair = repair;
    this.maxPageBytes = maxPageBytes;
  }

  /**
   * Returns all keys that have a value on this node.
   *
   * @throws KmsException TOO_LARGE if the node's memory can never hold the response
   */
  JsonNode all(AuthenticatedRequest<AppCaller> request) {
    // Asked before the keys are read, because the records that complete the store arrive first.
    boolean isComplete = !request.isInGrace() && repair.isComplete();
    List<String> keys = stored(request).keys(request.caller().appId());
    long chars = keys.stream().mapToLong(String::length).sum();
    try {
      request.reserveTexts(chars);
      request.reserveCopies(keys.stream().mapToLong(KeyLists::jsonBytes).sum() - chars);
    } catch (KmsException e) {
      throw e.kind() == Kind.TOO_LARGE ? tooLong(e) : e;
    }
    return response(request, keys).put("complete", isComplete);
  }

  /** Returns one page. It has at least one key if any is left, so that paging always ends. */
  JsonNode page(AuthenticatedRequest<AppCaller> request, PageRequest asked) {
    boolean isComplete = !request.isInGrace() && repair.isComplete();
    // One key more than the limit shows whether another page follows.
    List<String> found =
        stored(request)
            .keys(request.caller().appId(), asked.prefix(), asked.after(), asked.limit() + 1);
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
    page.put("prefix", asked.prefix()).put("complete", isComplete);
    return count < found.size() ? page.put("next", found.get(count - 1)) : page;
  }

  private static ObjectNode response(AuthenticatedRequest<AppCaller> request, List<String> keys) {
    ObjectNode response = JsonNodeFactory.instance.objectNode();
    response.put("app_id", request.caller().appId().value());
    ArrayNode array = response.putArray("keys");
    keys.forEach(array::add);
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

  private RecordsUnderSecret stored(AuthenticatedRequest<AppCaller> request) {
    return store.under(request.secret().hash());
  }
}
