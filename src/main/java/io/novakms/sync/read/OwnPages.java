package io.novakms.sync.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.crypto.Sha256;
import io.novakms.message.ReadRequest.OfList;
import io.novakms.message.ReadResponse;
import io.novakms.message.ReadResponse.Page;
import io.novakms.message.RecordKey;
import io.novakms.model.AppId;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.KeyText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Lists this member's keys for one fresh list, or one request of a member. Not thread-safe. */
final class OwnPages {
  /** Maximum length of the keys of a list that is sent, in characters, beyond its first key. */
  static final int MAX_SENT_CHARS = 64 << 10;

  /** The same for a list of which only the digest is sent. */
  static final int MAX_COMPARED_CHARS = 1 << 20;

  private final ReadParts node;
  private final VerifiedSecret secret;

  /** By app and prefix. Finding them walks all claims, so the ranges of a list share the result. */
  private final Map<RecordKey, List<String>> openKeys = new HashMap<>();

  OwnPages(ReadParts node, VerifiedSecret secret) {
    this.node = node;
    this.secret = secret;
  }

  ReadResponse.Answer answer(OfList question) {
    int maxChars = question.digest().isEmpty() ? MAX_SENT_CHARS : MAX_COMPARED_CHARS;
    Page all = list(question.app(), question.prefix(), question.after(), question.limit());
    Page own = part(all, 0, end(all, 0, maxChars));
    return question.digest().isEmpty()
        ? own
        : new ReadResponse.Comparison(digest(own).equals(question.digest().get()));
  }

  /** Returns the first {@code limit} keys that have a live value or an open proposal. */
  Page list(AppId app, String prefix, Optional<String> after, int limit) {
    List<String> open =
        openKeys
            .computeIfAbsent(
                new RecordKey(app, prefix), _ -> node.copies().openKeys(secret, app, prefix))
            .stream()
            .filter(key -> after.map(start -> isBefore(start, key)).orElse(true))
            .toList();
    List<String> keys =
        node.store()
            .under(secret.hash())
            .keys(app, prefix, after, Math.clamp(limit + 1L, 1, Integer.MAX_VALUE));
    if (!open.isEmpty()) {
      keys = Stream.concat(keys.stream(), open.stream()).distinct().sorted(KeyText.ORDER).toList();
    }
    return part(new Page(keys, open, false), 0, Math.min(limit, keys.size()));
  }

  /** Returns the end of the longest part from {@code start} that one question can ask for. */
  static int end(Page page, int start, long maxChars) {
    int max = start + Math.min(page.keys().size() - start, OfList.MAX_LIMIT);
    int end = start;
    for (long chars = 0; end < max && chars < maxChars; ) {
      chars += page.keys().get(end++).length();
    }
    return end;
  }

  /** Returns the keys of {@code page} from the index {@code start} to before {@code end}. */
  static Page part(Page page, int start, int end) {
    List<String> keys = page.keys().subList(start, end);
    return new Page(
        keys,
        page.open().stream()
            .filter(key -> !isBefore(key, keys.getFirst()) && !isBefore(keys.getLast(), key))
            .toList(),
        page.hasMore() || end < page.keys().size());
  }

  static String digest(Page page) {
    StringBuilder text = new StringBuilder().append(page.hasMore()).append(page.open().size());
    Stream.concat(page.open().stream(), page.keys().stream())
        .forEach(key -> text.append(' ').append(key.length()).append(':').append(key));
    return Sha256.hexOf(text.toString().getBytes(UTF_8));
  }

  static boolean isBefore(String key, String other) {
    return KeyText.ORDER.compare(key, other) < 0;
  }
}
