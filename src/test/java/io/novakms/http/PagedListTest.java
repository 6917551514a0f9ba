package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.model.AppId;
import io.novakms.store.TestStores;
import io.novakms.testing.AuditLines;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestApp.Exchange;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** {@code GET /kms/data} with {@code prefix}, {@code after} and {@code limit}. */
class PagedListTest extends ServedApp {
  PagedListTest() {
    super(Map.of("KMS_REQUEST_MEMORY_BYTES", Integer.toString(16 << 20)));
  }

  @Test
  void pagesEchoThePrefixAndNameTheNextPageUnlessTheyAreLast() {
    store(List.of("a", "b/1", "b/2", "b/3", "b/4", "c"));
    TestStores.put(node.store, AppId.of(50), "b/0", new byte[1], 0);

    assertThat(app.read(DATA + "?prefix=b%2F&limit=2").toString())
        .isEqualTo(
            "{\"app_id\":49,\"keys\":[\"b/1\",\"b/2\"],\"count\":2,\"prefix\":\"b/\","
                + "\"complete\":true,\"next\":\"b/2\"}");
    assertThat(app.read(DATA + "?prefix=b/&limit=2&after=b/2").toString())
        .isEqualTo(
            "{\"app_id\":49,\"keys\":[\"b/3\",\"b/4\"],\"count\":2,\"prefix\":\"b/\","
                + "\"complete\":true}");
    assertThat(keys("?prefix=d")).isEmpty();
    assertThat(keys("?after=b/25")).containsExactly("b/3", "b/4", "c");
    assertThat(metrics().value("nova_kms_list_pages_total")).isEqualTo(4);
  }

  @Test
  void keysAreSortedByTheirUtf8BytesAndAnyKeyCanBeTheCursor() {
    List<String> sorted = List.of("\0", "a b", "a&b=c", "a+b", "é", "～", "😀");
    store(sorted);

    assertThat(allPages(1)).isEqualTo(sorted);
  }

  @Test
  void defaultLimitIsOneThousandAndEmptyParametersHaveTheirDefaults() {
    store(numbered(1_001, ""));

    JsonNode page = app.read(DATA + "?prefix=&after=&limit=");

    assertThat(page.path("count").intValue()).isEqualTo(1_000);
    assertThat(page.path("prefix").stringValue(null)).isEmpty();
    assertThat(page.path("next").stringValue(null)).isEqualTo("000999");
  }

  @Test
  void deletedAndExpiredKeysAreLeftOut() {
    store(List.of("deleted", "kept"));
    TestStores.put(node.store, APP, "expires", new byte[1], 1_000);
    TestStores.delete(node.store, APP, "deleted");
    assertThat(keys("?limit=9")).containsExactly("expires", "kept");

    later(Duration.ofSeconds(2));
    assertThat(keys("?limit=9")).containsExactly("kept");

    store(List.of("deleted", "expires"));
    assertThat(keys("?limit=9")).containsExactly("deleted", "expires", "kept");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "limit=0",
        "limit=10001",
        "limit=-1",
        "limit=1.5",
        "limit=99999999999",
        "limit=1&limit=2",
        "prefix=%FF"
      })
  void malformedQueryIsRefused(String query) {
    assertSignedRefusal(app.get(DATA + "?" + query), 400, "bad_request");
  }

  /** With 600 keys, only the encoded response exceeds the memory; with 2,000, the keys do too. */
  @ParameterizedTest
  @ValueSource(ints = {600, 2_000})
  void listThatIsTooLargeIsRefusedSealedAndAuditedAndCanBeReadInPages(int count) {
    List<String> stored = numbered(count, "k".repeat(1_000));
    store(stored);
    AuditLines audit = new AuditLines();
    try {
      Exchange refused = app.get(DATA);

      assertRefused(refused, 413, "too_large", "limit=1000");
      JsonNode sealed = StrictJson.object(refused.answer().body()).path("sealed");
      assertThat(app.caller().open(sealed.toString()).path("code").asString())
          .isEqualTo("too_large");
      assertThat(audit.last().path("outcome").asString()).isEqualTo("refused");
      assertThat(audit.last().path("detail").asString()).isEqualTo("too_large");
    } finally {
      audit.close();
    }
    assertThat(keys("?limit=10000").size()).isBetween(1, count - 1);
    assertThat(allPages(10_000)).isEqualTo(stored);
  }

  @Test
  void statusNamesTheExtensions() {
    assertThat(get("/status").at("/node/protocol").valueStream().map(JsonNode::asString))
        .contains("paged_list", "batch", "lookup");
  }

  private static List<String> numbered(int count, String prefix) {
    return IntStream.range(0, count)
        .mapToObj(i -> prefix + String.format(Locale.ROOT, "%06d", i))
        .toList();
  }

  private void store(List<String> keys) {
    keys.forEach(key -> TestStores.put(node.store, APP, key, new byte[1], 0));
  }

  private List<String> keys(String query) {
    return app.read(DATA + query).path("keys").valueStream().map(JsonNode::asString).toList();
  }

  private List<String> allPages(int limit) {
    List<String> keys = new ArrayList<>();
    String after = "";
    while (after != null) {
      String cursor = URLEncoder.encode(after, StandardCharsets.UTF_8);
      JsonNode page = app.read(TestApp.DATA + "?limit=" + limit + "&after=" + cursor);
      page.path("keys").forEach(key -> keys.add(key.asString()));
      after = page.path("next").stringValue(null);
    }
    return keys;
  }
}
