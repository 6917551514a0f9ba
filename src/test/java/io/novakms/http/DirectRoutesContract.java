package io.novakms.http;

import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.testing.RawHttp;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestApp.Exchange;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An app can't tell whether its request reached the resource directly or by JAX-RS. */
public interface DirectRoutesContract {
  /** A list of types, which only JAX-RS reads. */
  String BY_JAX_RS = "Accept: application/json, */*";

  /** An app that may call. */
  TestApp app();

  /** Reaches its node. */
  RawHttp http();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          200 | POST   | /kms/derive              | {"path":"a"}
          400 | POST   | /kms/derive              | {}
          200 | POST   | /kms/public-key          | {"key":"a"}
          200 | POST   | /kms/sign                | {"key":"a","message":"b"}
          200 | GET    | /kms/data                |
          200 | GET    | /kms/data?key=direct%2Fa |
          200 | GET    | /kms/data/direct/a       |
          200 | GET    | /kms/data/direct%2Fa     |
          404 | GET    | /kms/data/direct/none    |
          400 | PUT    | /kms/data                | {"key":"direct/a"}
          404 | DELETE | /kms/data                | {"key":"direct/none"}
          200 | GET    | /kms/data?prefix=direct  |
          200 | POST   | /kms/batch               | {"operations":[{"op":"get","key":"direct/a"}]}
          400 | POST   | /kms/batch               | {}
          """)
  default void answerIsTheSameEitherWay(int status, String method, String target, String body) {
    app().call("PUT", DATA, value("direct/a", "value"));
    TestApp other = new TestApp(app().caller(), http().with(BY_JAX_RS));

    Map<String, Object> direct = seenBy(app(), method, target, body);

    assertThat(direct)
        .containsEntry("status", status)
        .isEqualTo(seenBy(other, method, target, body));
    app().call("DELETE", DATA, TestApp.object().put("key", "direct/a"));
  }

  private static Map<String, Object> seenBy(
      TestApp app, String method, String target, String body) {
    Exchange exchange = body == null ? app.get(target) : app.send(method, target, body);
    Answer answer = exchange.answer();
    Map<String, Object> seen = new TreeMap<>(answer.headers());
    for (String fresh :
        List.of("date", "x-request-id", "x-kms-next-nonce", "x-kms-response-signature")) {
      seen.replace(fresh, "any");
    }
    seen.put("status", answer.status());
    seen.put(
        "body",
        answer.status() == 200
            ? app.open(exchange)
            : StrictJson.object(answer.body()).without("sealed"));
    return seen;
  }
}
