package io.novakms.http.message;

import io.novakms.auth.BusyException;
import io.novakms.auth.RateLimitedException;
import io.novakms.budget.BudgetExceededException;
import io.novakms.diagnostics.LogContext;
import io.novakms.grant.NotGrantedException;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.NotServedException;
import io.novakms.policy.PolicyDeniedException;
import io.novakms.sync.lookup.UndecidedException;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.lang.System.Logger.Level;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Turns what went wrong into an answer in the protocol's shape (section 6). */
public final class Errors {
  private static final System.Logger LOG = LogContext.logger("io.novakms.http");

  private Errors() {}

  /** The status of an error of {@code kind}. */
  public static int status(Kind kind) {
    return switch (kind) {
      case BAD_REQUEST -> 400;
      case UNAUTHORIZED, FORBIDDEN -> 403;
      case NOT_FOUND -> 404;
      case METHOD_NOT_ALLOWED -> 405;
      case CONFLICT -> 409;
      case TOO_LARGE -> 413;
      case RATE_LIMITED -> 429;
      case UNAVAILABLE -> 503;
      case STORAGE_FULL -> 507; // RFC 4918, section 11.5.
      case INTERNAL -> 500;
    };
  }

  /** The answer to {@code failure}. A fault of this node is told to the log only. */
  public static Response answer(Throwable failure) {
    Kind kind = Kind.INTERNAL;
    if (failure instanceof KmsException error) {
      kind = error.kind();
      Level level = kind == Kind.INTERNAL ? Level.ERROR : Level.DEBUG;
      LOG.log(level, () -> "answered with " + error.code(), error);
    } else {
      LOG.log(Level.ERROR, "a request failed", failure);
    }
    Long retryAfterSeconds =
        switch (failure) {
          case RateLimitedException limited -> limited.retryAfter().toSeconds();
          case BusyException busy -> busy.retryAfter().toSeconds();
          case UndecidedException undecided -> undecided.retryAfter().toSeconds();
          default -> null;
        };
    return Response.status(status(kind))
        .type(MediaType.APPLICATION_JSON_TYPE)
        .entity(body(failure))
        .header(HttpHeaders.RETRY_AFTER, retryAfterSeconds)
        .build();
  }

  /** Returns the body for {@code failure}, with the values that only the caller may read. */
  public static ObjectNode bodyInEnvelope(Throwable failure) {
    ObjectNode body = body(failure);
    return switch (failure) {
      case NotGrantedException refusal -> body.put("message", refusal.sealedMessage());
      case PolicyDeniedException denial -> body.put("message", denial.messageWithValues());
      default -> body;
    };
  }

  /** Returns a new copy of the body for {@code failure}. It has no detail of a fault. */
  public static ObjectNode body(Throwable failure) {
    if (!(failure instanceof KmsException error) || error.kind() == Kind.INTERNAL) {
      return body(status(Kind.INTERNAL));
    }
    ObjectNode body = body(error.code(), error.getMessage());
    switch (error) {
      case ConflictException conflict -> conflict.describeIn(body);
      case NotServedException notServed -> body.put("reason", notServed.reason());
      case BudgetExceededException exceeded -> {
        body.put("budget", exceeded.budget()).put("remaining", exceeded.remaining().toString());
        exceeded.retryAfterSeconds().ifPresent(wait -> body.put("retry_after_seconds", wait));
      }
      default -> {}
    }
    return body;
  }

  private static ObjectNode body(String code, String message) {
    return JsonNodeFactory.instance.objectNode().put("code", code).put("message", message);
  }

  /**
   * What is said where the server or JAX-RS itself refuses a request, with nothing known but the
   * status: a route that does not exist, a method that it does not have, a malformed header.
   */
  public static ObjectNode body(int status) {
    return switch (status) {
      case 404 -> body(Kind.NOT_FOUND.code(), "there is no such route; GET / lists them");
      case 405 ->
          body(
              Kind.METHOD_NOT_ALLOWED.code(),
              "this route does not support the method; see the Allow header");
      case 406 -> body("not_acceptable", "the Accept header must allow application/json");
      case 412 -> body("precondition_failed", "If-Match does not match the current ETag");
      case 413 -> body(Kind.TOO_LARGE.code(), "the request is larger than is allowed");
      case 415 -> body("unsupported_media_type", "a body has to be sent as application/json");
      case 503 -> body(Kind.UNAVAILABLE.code(), "this node can't answer now");
      default ->
          status >= 400 && status < 500
              ? body(Kind.BAD_REQUEST.code(), "the request is malformed")
              : body(
                  Kind.INTERNAL.code(),
                  "internal error; search this node's log for the X-Request-Id");
    };
  }
}
