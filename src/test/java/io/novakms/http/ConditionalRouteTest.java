package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.object;
import static io.novakms.testing.TestApp.text;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.crypto.StrictJson;
import io.novakms.testing.RawHttp.Answer;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writes and deletions that start from what is there, as an app sees them. */
class ConditionalRouteTest extends ServedApp {
  @Test
  void valueIsCreatedOnce() {
    JsonNode created = app.call("PUT", DATA, value("k", "1").put("if_absent", true));

    assertConflict(app.send("PUT", DATA, value("k", "2").put("if_absent", true)).answer(), created);
    assertConflict(app.send("PUT", DATA, value("k", "1").put("if_absent", true)).answer(), created);
    assertThat(text(app.read(DATA + "/k"))).isEqualTo("1");
  }

  @Test
  void valueIsCreatedWhereItWasDeletedOrHasExpired() {
    app.call("PUT", DATA, value("k", "1").put("if_absent", true).put("ttl_ms", 1));
    time.advance(Duration.ofMillis(2));
    app.call("PUT", DATA, value("k", "2").put("if_absent", true));
    app.call("DELETE", DATA, object().put("key", "k"));

    app.call("PUT", DATA, value("k", "3").put("if_absent", true));

    assertThat(text(app.read(DATA + "/k"))).isEqualTo("3");
  }

  @Test
  void valueIsReplacedWhereItIsTheOneThatTheRequestStartsFrom() {
    String first = version(app.call("PUT", DATA, value("k", "1")));
    JsonNode second = app.call("PUT", DATA, value("k", "2").put("if_version", first));

    assertThat(app.read(DATA + "/k").path("version")).isEqualTo(second.path("version"));
    assertConflict(
        app.send("PUT", DATA, value("k", "3").put("if_version", first)).answer(), second);
    assertThat(text(app.read(DATA + "/k"))).isEqualTo("2");
  }

  @Test
  void conflictWithNothingHasNoVersion() {
    Answer refused = app.send("PUT", DATA, value("k", "1").put("if_version", "x")).answer();

    assertConflict(refused, object());
    assertRefused(app.get(DATA + "/k"), 404, "not_found");
    assertConflict(
        app.send("DELETE", DATA, object().put("key", "k").put("if_version", "x")).answer(),
        object());
  }

  @Test
  void valueIsDeletedWhereItIsTheOneThatTheRequestStartsFrom() {
    String first = version(app.call("PUT", DATA, value("k", "1")));
    JsonNode second = app.call("PUT", DATA, value("k", "2"));
    ObjectNode deletion = object().put("key", "k");

    assertConflict(
        app.send("DELETE", DATA, deletion.deepCopy().put("if_version", first)).answer(), second);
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
    JsonNode written = app.call("PUT", DATA, value("a/b", "1"));

    for (String target : new String[] {"/a/b?consistent=true", "?consistent=true&key=a%2Fb"}) {
      JsonNode read = app.read(DATA + target);
      assertThat(text(read)).isEqualTo("1");
      assertThat(version(read)).isEqualTo(version(written));
    }
    assertRefused(app.get(DATA + "/none?consistent=true"), 404, "not_found");
    assertThat(text(app.read(DATA + "/a/b?consistent=false"))).isEqualTo("1");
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
    Answer refused = app.get(DATA + target).answer();

    assertRefused(refused, 400, "bad_request", "consistent");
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
    app.call("PUT", DATA, value("k", "1"));
    String condition = ",\"" + field + "\":" + json.replace('\'', '"') + "}";

    for (Answer refused :
        new Answer[] {
          app.send("PUT", DATA, "{\"key\":\"k\",\"value\":\"\"" + condition).answer(),
          app.send("DELETE", DATA, "{\"key\":\"k\"" + condition).answer()
        }) {
      assertRefused(refused, 400, "bad_request", "'" + field + "'");
    }
    assertThat(text(app.read(DATA + "/k"))).isEqualTo("1");
  }

  @Test
  void longestIdAndVersionAreTaken() {
    String longest = "\ud83d\udd11".repeat(64);
    app.call("PUT", DATA, value("k", "1").put("id", longest));

    assertRefused(
        app.send("PUT", DATA, value("k", "1").put("if_version", longest)), 409, "conflict");
  }

  @Test
  void bothConditionsAtOnceAreRefused() {
    Answer refused =
        app.send("PUT", DATA, value("k", "1").put("if_absent", true).put("if_version", "x"))
            .answer();

    assertRefused(refused, 400, "bad_request", "'if_absent'", "'if_version'");
  }

  /**
   * Checks the conflict with the value that {@code there} is the answer of, in plain and sealed.
   */
  private void assertConflict(Answer refused, JsonNode there) {
    assertRefused(refused, 409, "conflict");
    JsonNode body = StrictJson.object(refused.body());
    for (JsonNode reported :
        new JsonNode[] {body, app.caller().open(body.path("sealed").toString())}) {
      assertThat(reported.path("code").textValue()).isEqualTo("conflict");
      assertThat(reported.get("version")).isEqualTo(there.get("version"));
      assertThat(reported.get("updated_at_ms")).isEqualTo(there.get("updated_at_ms"));
    }
  }

  private static String version(JsonNode answer) {
    return answer.path("version").textValue();
  }
}
