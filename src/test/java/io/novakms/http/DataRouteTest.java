package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.object;
import static io.novakms.testing.TestApp.text;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.Vectors;
import io.novakms.crypto.KeyDerivation;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.secret.TestSecrets;
import io.novakms.store.DataRecord;
import io.novakms.store.StoreStats;
import io.novakms.store.TestStores;
import io.novakms.store.VectorClock;
import io.novakms.testing.Members;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestApp.Exchange;
import io.novakms.testing.TestNode;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** What an app writes, reads, lists and deletes, and what is refused. */
class DataRouteTest extends ServedApp {
  private static final int MAX_VALUE = 1000;
  private static final int MAX_STORAGE = 5000;
  private static final int MAX_BODY = 20_000;

  DataRouteTest() {
    super(
        Map.of(
            "MAX_KV_VALUE_SIZE_BYTES", Integer.toString(MAX_VALUE),
            "MAX_APP_STORAGE_BYTES", Integer.toString(MAX_STORAGE),
            "MAX_REQUEST_BODY_BYTES", Integer.toString(MAX_BODY)));
  }

  @Test
  void valueIsWrittenReadListedAndDeleted() {
    long now = time.millis();
    JsonNode written = write("k", "hello");
    JsonNode read = app.read(DATA + "/k");
    JsonNode list = app.read(DATA);
    JsonNode deleted = delete("k");

    String version = ",\"version\":\"" + written.path("version").stringValue(null) + "\"}";
    assertThat(written.toString())
        .isEqualTo(
            "{\"app_id\":49,\"key\":\"k\",\"updated_at_ms\":" + now + ",\"replicas\":1" + version);
    assertThat(read.toString())
        .isEqualTo(
            "{\"app_id\":49,\"key\":\"k\",\"value\":\"aGVsbG8=\",\"updated_at_ms\":"
                + now
                + version);
    assertThat(list.toString())
        .isEqualTo("{\"app_id\":49,\"keys\":[\"k\"],\"count\":1,\"complete\":true}");
    assertThat(deleted.toString())
        .isEqualTo("{\"app_id\":49,\"key\":\"k\",\"deleted\":true,\"replicas\":1}");
    assertRefused(app.get(DATA + "/k"), 404, "not_found");
    assertRefused(app.send("DELETE", DATA, object().put("key", "k")), 404, "not_found");
    assertThat(app.read(DATA).toString())
        .isEqualTo("{\"app_id\":49,\"keys\":[],\"count\":0,\"complete\":true}");
  }

  @Test
  void laterWriteReplacesAndIsStampedLater() {
    long first = write("k", "1").path("updated_at_ms").longValue();
    long second = write("k", "2").path("updated_at_ms").longValue();

    assertThat(second).isGreaterThan(first);
    assertThat(text(app.read(DATA + "?key=k"))).isEqualTo("2");
  }

  @Test
  void versionIsAlikeAtAllMembersAndAnotherOneForEachWrite() {
    String first = write("k", "same").path("version").stringValue(null);
    String second = write("k", "same").path("version").stringValue(null);

    TestNode other = TestNode.serving(node.secret);
    TestApp there = new TestApp(other, server.serve(other), APP);
    recordsOf(other.store)
        .merge(APP, recordsOf(node.store).get(APP, "k").orElseThrow(), node.tee.wallet());

    assertThat(second).isNotEqualTo(first).isNotEmpty();
    assertThat(there.read(DATA + "/k").path("version").stringValue(null)).isEqualTo(second);
  }

  static Stream<JsonNode> knownStoredValues() {
    return Vectors.cases("stored_value");
  }

  @ParameterizedTest
  @MethodSource("knownStoredValues")
  void knownStoredValueIsReadByItsApp(JsonNode vector) {
    AppId id = restartAsIn(vector);
    TestStores.put(node.store, id, "k", Hex.decode(vector.path("stored").stringValue(null)), 0);

    byte[] value =
        Base64.getDecoder().decode(app.read(DATA + "/k").path("value").stringValue(null));

    assertThat(Hex.encode(value)).isEqualTo(vector.path("plaintext").stringValue(null));
  }

  @Test
  void storeHoldsWhatOnlyTheAppsDataKeyOpens() {
    byte[] plaintext = "what nobody may read".getBytes();
    app.call("PUT", DATA, value("k", plaintext));
    byte[] stored = recordsOf(node.store).get(APP, "k").orElseThrow().ciphertext();

    KeyDerivation keys = node.secret.keys();
    assertThat(stored).hasSize(12 + plaintext.length + 16);
    assertThat(node.values.open(keys.dataKey(APP), stored)).isEqualTo(plaintext);
    app.call("PUT", DATA, value("k", plaintext));
    assertThat(recordsOf(node.store).get(APP, "k").orElseThrow().ciphertext()).isNotEqualTo(stored);
  }

  @Test
  void emptyValueIsAValue() {
    write("k", "");

    assertThat(app.read(DATA + "/k").path("value").stringValue(null)).isEmpty();
    assertThat(app.read(DATA).path("count").intValue()).isEqualTo(1);
  }

  @Test
  void valueWithoutATtlStays() {
    write("unsaid", "1");
    app.call("PUT", DATA, value("zero", "2").put("ttl_ms", 0));
    app.call("PUT", DATA, value("most", "3").put("ttl_ms", Long.MAX_VALUE));
    app.call("PUT", DATA, value("null", "4").putNull("ttl_ms"));
    later(Duration.ofDays(10_000));
    app.forgetNonce();

    assertThat(app.read(DATA).path("count").intValue()).isEqualTo(4);
    assertThat(read("most")).isEqualTo("3");
  }

  @Test
  void valueIsGoneAfterItsTtl() {
    app.call("PUT", DATA, value("k", "1").put("ttl_ms", 1));
    time.advance(Duration.ofMillis(1));
    assertThat(read("k")).isEqualTo("1");

    time.advance(Duration.ofMillis(1));

    assertRefused(app.get(DATA + "/k"), 404, "not_found");
    assertThat(app.read(DATA).path("count").intValue()).isZero();
    assertRefused(app.send("DELETE", DATA, object().put("key", "k")), 404, "not_found");
  }

  @Test
  void tenThousandKeysAreListed() {
    restart(Map.of());
    List<String> keys =
        IntStream.range(0, 10_000).mapToObj(i -> String.format("key/%05d", i)).toList();
    keys.forEach(key -> TestStores.put(node.store, APP, key, new byte[28], 0));
    TestStores.put(node.store, AppId.of(50), "another's", new byte[28], 0);

    JsonNode list = app.read(DATA);

    assertThat(list.path("count").intValue()).isEqualTo(10_000);
    assertThat(list.path("keys").valueStream().map(JsonNode::stringValue))
        .containsExactlyElementsOf(keys);
  }

  @Test
  void requestThatCameInWithAnotherSecretThanTheStoresIsRefused() {
    write("k", "v");
    node.store.switchTo(node.secret.hash());
    node.store.switchTo(TestSecrets.secret(99).hash());

    assertRefused(put(value("k", "v")), 503, "service_unavailable");
    assertRefused(app.get(DATA + "/k"), 503, "service_unavailable");
    assertRefused(app.get(DATA), 503, "service_unavailable");
    assertRefused(app.send("DELETE", DATA, object().put("key", "k")), 503, "service_unavailable");
    assertThat(StoreStats.of(node.store)).isEqualTo(StoreStats.EMPTY);
  }

  @Test
  void fullStorageRefusesAndChangesNothing() {
    int overhead = 12 + 16 + 300;
    int each = MAX_STORAGE / 5 - overhead - 1;
    IntStream.range(0, 5)
        .forEach(i -> app.call("PUT", DATA, value(Integer.toString(i), new byte[each])));
    long position = node.store.feed().head();

    assertRefused(put(value("5", "")), 507, "storage_full");
    assertRefused(put(value("0", new byte[each + 1])), 507, "storage_full");
    assertThat(app.read(DATA).path("count").intValue()).isEqualTo(5);
    assertThat(app.read(DATA + "/0").path("value").stringValue(null))
        .isEqualTo(Base64.getEncoder().encodeToString(new byte[each]));
    assertThat(node.store.feed().head()).isEqualTo(position);
    assertThat(StoreStats.of(node.store, APP).bytes()).isEqualTo(MAX_STORAGE);

    // Same or smaller is no growth, and a deletion makes room; others have their own.
    app.call("PUT", DATA, value("0", new byte[each]));
    new TestApp(node, http, AppId.of(50)).call("PUT", DATA, value("5", new byte[each]));
    delete("1");
    app.call("PUT", DATA, value("5", new byte[each - 301]));
  }

  @Test
  void valueAtTheLimitIsTakenAndNoneBeyond() {
    app.call("PUT", DATA, value("k", new byte[MAX_VALUE]));
    Exchange refused = put(value("k", new byte[MAX_VALUE + 1]));

    assertSignedRefusal(
        refused, 413, "too_large", "'value'", "MAX_KV_VALUE_SIZE_BYTES, " + MAX_VALUE);
    assertThat(recordsOf(node.store).get(APP, "k").orElseThrow().ciphertextBytes())
        .isEqualTo(MAX_VALUE + 28);
  }

  @Test
  void bodyOverTheLimitIsRefused() {
    Map<String, String> proof = app.proof();
    String body = app.caller().seal(value("k", new byte[MAX_BODY])).toString();

    assertSignedRefusal(app.send("PUT", DATA, proof, body), 413, "too_large");
    Answer chunked = http.sendChunked("PUT", DATA, TestApp.headers(app.proof()), body.getBytes());
    assertRefused(chunked, 413, "too_large", "MAX_REQUEST_BODY_BYTES, " + MAX_BODY);
    assertNothingStored();
  }

  @Test
  void largestValueThatABodyHoldsFitsUnderTheLongestKeyAndIsTheOneThatIsNamed() {
    restart(Map.of("MAX_REQUEST_BODY_BYTES", "65536"));
    int largest = node.config.http().largestValueBytes();
    String longest = "k".repeat(DataRecord.MAX_KEY_BYTES);
    app.call("PUT", DATA, value(longest, new byte[largest]).put("ttl_ms", Long.MAX_VALUE));
    Exchange refused = put(value(longest, new byte[largest + 200]));

    String named = "MAX_REQUEST_BODY_BYTES, 65536; values of up to " + largest + " bytes";
    assertRefused(refused, 413, "too_large", named);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "[]",
        "null",
        "1",
        "\"k\"",
        "{\"key\": \"k\"}",
        "{\"value\": \"\"}",
        "{\"key\": \"\", \"value\": \"\"}",
        "{\"key\": null, \"value\": \"\"}",
        "{\"key\": 1, \"value\": \"\"}",
        "{\"key\": [\"k\"], \"value\": \"\"}",
        "{\"key\": \"\\ud800\", \"value\": \"\"}",
        "{\"key\": \"k\", \"value\": null}",
        "{\"key\": \"k\", \"value\": 1}",
        "{\"key\": \"k\", \"value\": {}}",
        "{\"key\": \"k\", \"value\": \"?\"}",
        "{\"key\": \"k\", \"value\": \"a\"}",
        "{\"key\": \"k\", \"value\": \"aGVsbG8\"}",
        "{\"key\": \"k\", \"value\": \"aGVsbG8=\\n\"}",
        "{\"key\": \"k\", \"value\": \"aGVs bG8=\"}",
        "{\"key\": \"k\", \"value\": \"-_-_\"}",
        "{\"key\": \"k\", \"value\": \"====\"}",
        "{\"key\": \"k\", \"value\": \"a===\"}",
        "{\"key\": \"k\", \"value\": \"YQ==YQ==\"}",
        "{\"key\": \"k\", \"value\": \"\\ud800aaa\"}",
        "{\"key\": \"k\", \"value\": \"\", \"ttl_ms\": -1}",
        "{\"key\": \"k\", \"value\": \"\", \"ttl_ms\": 9223372036854775808}",
        "{\"key\": \"k\", \"value\": \"\", \"ttl_ms\": 1.0}",
        "{\"key\": \"k\", \"value\": \"\", \"ttl_ms\": 1.5}",
        "{\"key\": \"k\", \"value\": \"\", \"ttl_ms\": \"1\"}",
        "{\"key\": \"k\", \"value\": \"\", \"ttl_ms\": false}",
        "{\"key\": \"k\", \"value\": \"\", \"if_absent\": 1}",
        "{\"key\": \"k\", \"value\": \"\", \"if_absent\": null}",
        "{\"key\": \"k\", \"value\": \"\", \"if_version\": null}",
        "{\"key\": \"k\", \"value\": \"\", \"if_version\": \"\"}",
        "{\"key\": \"k\", \"value\": \"\", \"if_absent\": true, \"if_version\": \"x\"}",
        "{\"key\": \"k\", \"value\": \"\", \"id\": 5}",
        "{\"key\": \"k\", \"value\": \"\", \"id\": \"\"}",
        "{\"key\": \"k\", \"key\": \"k\", \"value\": \"\"}",
        "{\"key\": \"k\", \"value\": \"\"} {}",
        "not JSON",
        ""
      })
  void badWriteIsRefused(String body) {
    assertSignedRefusal(app.send("PUT", DATA, body), 400, "bad_request");
    assertNothingStored();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "[\"k\"]",
        "\"k\"",
        "{\"key\": null}",
        "{\"key\": 1}",
        "{\"key\": \"\"}",
        "{\"key\": \"\\udfff\"}",
        "{\"key\": \"k\", \"value\": \"aGVsbG8=\"}",
        "{\"key\": \"k\", \"value\": null}",
        "{\"key\": \"k\", \"if_absent\": true}",
        "{\"key\": \"k\", \"if_version\": null}",
        "{\"key\": \"k\", \"id\": \"\"}"
      })
  void badDeletionIsRefusedAndDeletesNothing(String body) {
    write("k", "1");
    assertSignedRefusal(app.send("DELETE", DATA, body), 400, "bad_request");
    assertThat(read("k")).isEqualTo("1");
  }

  @Test
  void unknownFieldsAreIgnored() {
    app.call("PUT", DATA, value("k", "1").put("comment", "x").put("app_id", 50));
    app.call("DELETE", DATA, object().put("key", "k").put("comment", "x").put("app_id", 50));

    assertThat(StoreStats.of(node.store, AppId.of(50)).namespaces()).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/kms/data?key=a&key=a",
        "/kms/data/a?key=a",
        "/kms/data?key=%ff",
        "/kms/data?key=%C0%AE",
        "/kms/data?key=%ED%A0%80"
      })
  void readThatNamesNoOneKeyIsRefused(String target) {
    write("a", "1");
    write("b", "2");
    assertSignedRefusal(app.get(target), 400, "bad_request");
  }

  @Test
  void keyThatOnlyAnotherKindOfNodeCanHaveWrittenIsReadAsAParameter() {
    String tooLong = "k".repeat(DataRecord.MAX_KEY_BYTES + 1);
    for (String key : List.of("", tooLong)) {
      assertRefused(app.get(DATA + "?key=" + key), 404, "not_found");
      byte[] stored = node.values.seal(node.secret.keys().dataKey(APP), key.getBytes());
      DataRecord record = new DataRecord(key, stored, VectorClock.EMPTY, 1, 0);
      recordsOf(node.store).merge(APP, record, Members.wallet(5));

      assertThat(text(app.read(DATA + "?key=" + key))).isEqualTo(key);
    }
    assertThat(app.read(DATA).path("count").intValue()).isEqualTo(2);
    assertThat(read(tooLong)).isEqualTo(tooLong);
  }

  @Test
  void longestKeyIsTakenInEveryFormAndNamedWhereItIsExceeded() {
    String longest = "é".repeat(DataRecord.MAX_KEY_BYTES / 2);
    String encoded = "%C3%A9".repeat(DataRecord.MAX_KEY_BYTES / 2);
    write(longest, "1");

    assertThat(read(encoded)).isEqualTo("1");
    assertThat(text(app.read(DATA + "?key=" + encoded))).isEqualTo("1");
    assertThat(app.read(DATA).path("keys").get(0).stringValue()).isEqualTo(longest);
    delete(longest);
    String tooLong = longest + "x";
    String most = Integer.toString(DataRecord.MAX_KEY_BYTES);
    assertRefused(put(value(tooLong, "1")), 400, "bad_request", most);
    assertRefused(app.send("DELETE", DATA, object().put("key", tooLong)), 400, "bad_request", most);
  }

  @Test
  void bodyOfAReadMeansNothing() {
    write("k", "1");

    assertThat(text(app.open(app.send("GET", DATA + "/k", "[]")))).isEqualTo("1");
    assertThat(text(app.open(app.send("GET", DATA + "/k", app.proof(), "{\"x\": "))))
        .isEqualTo("1");
  }

  @Test
  void otherParametersOfAReadMeanNothing() {
    write("k", "1");

    assertThat(text(app.read(DATA + "?x=1&key=k&&y&=&keys=z"))).isEqualTo("1");
    assertThat(app.read(DATA + "?x=1").path("count").intValue()).isEqualTo(1);
    assertThat(app.read(DATA + "/").path("count").intValue()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/kms;x/data/k", "/kms/data;x/k", "/kms/d%61ta/k", "//kms/data/k"})
  void routeThatIsSpelledInAnotherWayReadsNoOtherKey(String target) {
    write("kms;x/data/k", "another");
    write("kms/data/k", "another");
    write("/kms/data/k", "another");
    Answer answer = app.get(target).answer();

    assertThat(answer.status()).as(answer.toString()).isIn(400, 404);
  }

  @Test
  void otherMethodsAreRefused() {
    assertThat(refusedMethod("POST", DATA)).contains("GET", "PUT", "DELETE");
    assertThat(refusedMethod("PATCH", DATA)).contains("GET", "PUT", "DELETE");
    assertThat(refusedMethod("PUT", DATA + "/k")).contains("GET").doesNotContain("PUT");
    assertThat(refusedMethod("DELETE", DATA + "/k")).contains("GET").doesNotContain("DELETE");
  }

  @Test
  void valueThatWasAlteredInTheStoreIsAFaultAndNotAValue() {
    write("k", "1");
    byte[] stored = recordsOf(node.store).get(APP, "k").orElseThrow().ciphertext();
    stored[20] ^= 1;
    TestStores.put(node.store, APP, "k", stored, 0);
    assertSignedRefusal(app.get(DATA + "/k"), 500, "internal_error");
  }

  private String refusedMethod(String method, String target) {
    Answer answer = http.send(method, target);
    assertRefused(answer, 405, "method_not_allowed");
    return answer.header("Allow");
  }

  private void assertNothingStored() {
    assertThat(node.store.totals().namespaces()).isZero();
  }
}
