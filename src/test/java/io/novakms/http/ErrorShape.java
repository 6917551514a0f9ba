package io.novakms.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestApp.Exchange;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** What every refusal has in common. */
public final class ErrorShape {
  private ErrorShape() {}

  /** Checks that the answer to an app is 200. */
  public static void assertOk(Exchange exchange) {
    assertOk(exchange.answer());
  }

  /** Checks that {@code answer} is 200. */
  public static void assertOk(Answer answer) {
    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
  }

  /** As below, of the answer to an app. */
  public static void assertRefused(Exchange exchange, int status, String code, String... words) {
    assertRefused(exchange.answer(), status, code, words);
  }

  /** Checks that {@code answer} is an error in the shape, whose body has all of {@code words}. */
  public static void assertRefused(Answer answer, int status, String code, String... words) {
    assertThat(answer.status()).as(answer.toString()).isEqualTo(status);
    assertThat(answer.header("Content-Type")).startsWith("application/json");
    assertSafeHeaders(answer);
    ObjectNode body = StrictJson.object(answer.body());
    assertThat(body.propertyNames()).startsWith("code", "message");
    assertThat(List.of("code", "message", "version", "updated_at_ms", "sealed"))
        .containsAll(body.propertyNames());
    assertThat(body.get("code").stringValue()).isEqualTo(code);
    assertThat(body.get("message").stringValue())
        .isNotBlank()
        .doesNotContain("Exception", "java.", "io.novakms", "\tat ");
    List.of(words).forEach(word -> assertThat(answer.body()).contains(word));
  }

  /** Checks the headers that every answer has. */
  public static void assertSafeHeaders(Answer answer) {
    assertThat(answer.header("X-Content-Type-Options")).isEqualTo("nosniff");
    assertThat(answer.header("Cache-Control")).isEqualTo("no-store");
    assertThat(answer.header("X-Request-Id")).matches("[0-9a-f]{16}");
    assertThat(answer.headers()).doesNotContainKey("x-powered-by");
    assertThat(answer.headers().getOrDefault("server", "")).doesNotContainPattern("[0-9]");
  }
}
