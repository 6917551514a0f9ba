package io.novakms.sync.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.crypto.Sha256;
import io.novakms.message.ReadRequest.OfList;
import io.novakms.message.ReadResponse;
import io.novakms.message.ReadResponse.Page;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.KeyText;
import java.util.List;
import java.util.stream.Stream;

/** Lists this member's keys for a fresh list. */
final class OwnPages {
  /** Maximum length of the keys of a list that is sent, in characters, beyond its first key. */
  static final int MAX_SENT_CHARS = 64 << 10;

  /** The same for a list of which only the digest is sent. */
  static final int MAX_COMPARED_CHARS = 1 << 20;

  private OwnPages() {}

  static ReadResponse.Answer answer(ReadParts node, VerifiedSecret secret, OfList question) {
    if (question.digest().isEmpty()) {
      return page(node, secret, question, MAX_SENT_CHARS);
    }
    Page own = page(node, secret, question, MAX_COMPARED_CHARS);
    return new ReadResponse.Comparison(digest(own).equals(question.digest().get()));
  }

  static Page page(ReadParts node, VerifiedSecret secret, OfList question, int maxChars) {
    List<String> open =
        node.copies().openKeys(secret, question.app(), question.prefix()).stream()
            .filter(key -> question.after().map(after -> isBefore(after, key)).orElse(true))
            .toList();
    List<String> keys =
        node.store()
            .under(secret.hash())
            .keys(question.app(), question.prefix(), question.after(), question.limit() + 1);
    if (!open.isEmpty()) {
      keys = Stream.concat(keys.stream(), open.stream()).distinct().sorted(KeyText.ORDER).toList();
    }
    int count = 0;
    for (long chars = 0; count < Math.min(keys.size(), question.limit()) && chars < maxChars; ) {
      chars += keys.get(count++).length();
    }
    List<String> page = keys.subList(0, count);
    return new Page(
        page,
        open.stream().filter(key -> !isBefore(page.get(page.size() - 1), key)).toList(),
        count < keys.size());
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
