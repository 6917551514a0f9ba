package io.novakms.http.message;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.novakms.budget.BudgetExceededException;
import io.novakms.model.NotServedException;
import java.util.OptionalLong;

/** Every error's body (protocol, section 6). */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ErrorBody(
    String code,
    String message,
    String version,
    Long updatedAtMs,
    String budget,
    String remaining,
    Long retryAfterSeconds,
    String reason) {
  /** The body of an error without further members. */
  public ErrorBody(String code, String message) {
    this(code, message, null, null);
  }

  /** The body of a conflict. */
  public ErrorBody(String code, String message, String version, Long updatedAtMs) {
    this(code, message, version, updatedAtMs, null, null, null, null);
  }

  static ErrorBody of(NotServedException error) {
    return new ErrorBody(
        error.code(), error.getMessage(), null, null, null, null, null, error.reason());
  }

  static ErrorBody of(BudgetExceededException error) {
    OptionalLong wait = error.retryAfterSeconds();
    return new ErrorBody(
        error.code(),
        error.getMessage(),
        null,
        null,
        error.budget(),
        error.remaining().toString(),
        wait.isPresent() ? wait.getAsLong() : null,
        null);
  }
}
