package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.object;
import static io.novakms.testing.TestApp.text;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.testing.TestApp.Exchange;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Writes and deletions that start from what is there, as an app sees them. */
class ConditionalRouteTest extends ServedApp {
  @Test
  void valueIsCreatedOnce() {
    JsonNode created = app.call("PUT", DATA, value("k", "1").put("if_absent", true));

    assertConflict(put(value("k", "2").put("if_absent", true)), created);
    assertConflict(put(value("k", "1").put("if_absent", true)), created);
    assertThat(read("k")).isEqualTo("1");
  }

  @Test
  void valueIsCreatedWhereItWasDeletedOrHasExpired() {
    app.call("PUT", DATA, value("k", "1").put("if_absent", true).put("ttl_ms", 1));
    time.advance(Duration.ofMillis(2));
    app.call("PUT", DATA, value("k", "2").put("if_absent", true));
    delete("k");

    app.call("PUT", DATA, value("k", "3").put("if_absent", true));

    assertThat(read("k")).isEqualTo("3");
  }

  @Test
  void valueIsReplacedWhereItIsTheOneThatTheRequestStartsFrom() {
    String first = version(write("k", "1"));
    JsonNode second = app.call("PUT", DATA, value("k", "2").put("if_version", first));

    assertThat(app.read(DATA + "/k").path("version")).isEqualTo(second.path("version"));
    assertConflict(put(value("k", "3").put("if_version", first)), second);
    assertThat(read("k")).isEqualTo("2");
  }

  @Test
  void conflictWithNothingHasNoVersion() {
    assertConflict(put(value("k", "1").put("if_version", "x")), object());
    assertRefused(app.get(DATA + "/k"), 404, "not_found");
    assertConflict(
        app.send("DELETE", DATA, object().put("key", "k").put("if_version", "x")), object());
  }

  @Test
  void valueIsDeletedWhereItIsTheOneThatTheRequestStartsFrom() {
    String first = version(write("k", "1"));
    JsonNode second = write("k", "2");
    ObjectNode deletion = object().put("key", "k");

    assertConflict(app.send("DELETE", DATA, deletion.deepCopy().put("if_version", first)), second);
    app.call("DELETE", DATA, deletion.put("if_version", version(second)));

    assertRefused(app.get(DATA + "/k"), 404, "not_found");
  }

  @Test
  void deletionWithAnIdOfWhatIsNotThereIsNotFound() {
    assertRefused(
        app.send("DELETE", DATA, object().put("key", "k").put("id", "1")), 404, "not_found");
  }

  @Test
  void consistentReadGivesTheValueAndItsVersion() {
    JsonNode written = write("a/b", "1");

    for (String target : new String[] {"/a/b?consistent=true", "?consistent=true&key=a%2Fb"}) {
      JsonNode read = app.read(DATA + target);
      assertThat(text(read)).isEqualTo("1");
      assertThat(version(read)).isEqualTo(version(written));
    }
    assertRefused(app.get(DATA + "/none?consistent=true"), 404, "not_found");
    assertThat(read("a/b?consistent=false")).isEqualTo("1");
  }

  @ParameterizedTest
  @CsvSource({
    "?key=k&consistent=1",
    "/k?consistent=",
    "/k?consistent",
    "?consistent=TRUE",
    "/k?consistent=true&consistent=true"
  })
  void consistencyThatIsNeitherTrueNorFalseIsRefusedByName(String target) {
    assertRefused(app.get(DATA + target), 400, "bad_request", "consistent");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "if_absent | 'true'",
        "if_absent | 1",
        "if_absent | null",
        "if_version | null",
        "if_version | 1",
        "if_version | ''",
        "if_version | '0123456789012345678901234567890123456789012345678901234567890123x'",
        "if_version | '\\ud800'",
        "id | null",
        "id | 5",
        "id | ''",
        "id | '0123456789012345678901234567890123456789012345678901234567890123x'",
        "id | ['a']"
      },
      quoteCharacter = '`')
  void fieldThatIsNotAsItHasToBeIsRefusedByNameAndChangesNothing(String field, String json) {
    write("k", "1");
    String named = "'" + field + "'";
    String condition = ",\"" + field + "\":" + json.replace('\'', '"') + "}";

    String write = "{\"key\":\"k\",\"value\":\"\"" + condition;
    String deletion = "{\"key\":\"k\"" + condition;

    assertRefused(app.send("PUT", DATA, write), 400, "bad_request", named);
    assertRefused(app.send("DELETE", DATA, deletion), 400, "bad_request", named);
    assertThat(read("k")).isEqualTo("1");
  }

  @Test
  void longestIdAndVersionAreTaken() {
    String longest = "\ud83d\udd11".repeat(64);
    app.call("PUT", DATA, value("k", "1").put("id", longest));

    assertRefused(put(value("k", "1").put("if_version", longest)), 409, "conflict");
  }

  @Test
  void bothConditionsAtOnceAreRefused() {
    Exchange refused = put(value("k", "1").put("if_absent", true).put("if_version", "x"));

    assertRefused(refused, 400, "bad_request", "'if_absent'", "'if_version'");
  }

  /** Checks the conflict, plain and sealed, with the value that {@code there} is the answer of. */
  private void assertConflict(Exchange refused, JsonNode there) {
    assertRefused(refused, 409, "conflict");
    JsonNode body = StrictJson.object(refused.answer().body());
    for (JsonNode reported : List.of(body, app.caller().open(body.path("sealed").toString()))) {
      assertThat(reported.path("code").stringValue(null)).isEqualTo("conflict");
      assertThat(reported.get("version")).isEqualTo(there.get("version"));
      assertThat(reported.get("updated_at_ms")).isEqualTo(there.get("updated_at_ms"));
    }
  }

  private static String version(JsonNode answer) {
    return answer.path("version").stringValue(null);
  }
}
