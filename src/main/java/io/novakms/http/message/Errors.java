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
import jakarta.ws.rs.core.Response.ResponseBuilder;
import java.lang.System.Logger.Level;
import tools.jackson.databind.node.ObjectNode;

/** Turns what went wrong into an answer in the protocol's shape (section 6). */
public final class Errors {
  private static final System.Logger LOG = LogContext.logger("io.novakms.http");

  /** The one text that a caller gets to read about a fault of this node. */
  private static final ErrorBody FAULT =
      new ErrorBody(
          Kind.INTERNAL.code(), "internal error; search this node's log for the X-Request-Id");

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

  /** The answer to {@code error}. A fault of this node is told to the log only. */
  public static Response answer(KmsException error) {
    boolean fault = error.kind() == Kind.INTERNAL;
    LOG.log(fault ? Level.ERROR : Level.DEBUG, () -> "answered with " + error.code(), error);
    ResponseBuilder answer = answer(status(error.kind()), fault ? FAULT : body(error));
    if (error instanceof RateLimitedException limited) {
      answer.header(HttpHeaders.RETRY_AFTER, limited.retryAfter().toSeconds());
    }
    if (error instanceof BusyException busy) {
      answer.header(HttpHeaders.RETRY_AFTER, busy.retryAfter().toSeconds());
    }
    if (error instanceof UndecidedException undecided) {
      answer.header(HttpHeaders.RETRY_AFTER, undecided.retryAfter().toSeconds());
    }
    return answer.build();
  }

  /** Returns the body of {@code response}, with the values that only the caller may read. */
  public static ObjectNode bodyInEnvelope(Response response, KmsException error) {
    ObjectNode body = (ObjectNode) Json.tree(response.getEntity());
    if (error instanceof NotGrantedException refusal) {
      return body.put("message", refusal.sealedMessage());
    }
    return error instanceof PolicyDeniedException denial
        ? body.put("message", denial.messageWithValues())
        : body;
  }

  /** The answer to an unexpected failure: no detail, but in the log, under the request's id. */
  public static Response fault(Throwable fault) {
    LOG.log(Level.ERROR, "a request failed", fault);
    return answer(status(Kind.INTERNAL), FAULT).build();
  }

  private static ErrorBody body(KmsException error) {
    if (error instanceof BudgetExceededException exceeded) {
      return ErrorBody.of(exceeded);
    }
    if (error instanceof NotServedException notServed) {
      return ErrorBody.of(notServed);
    }
    return error instanceof ConflictException conflict
        ? conflict.body()
        : new ErrorBody(error.code(), error.getMessage());
  }

  private static ResponseBuilder answer(int status, ErrorBody body) {
    return Response.status(status).type(MediaType.APPLICATION_JSON_TYPE).entity(body);
  }

  /**
   * What is said where the server or JAX-RS itself refuses a request, with nothing known but the
   * status: a route that does not exist, a method that it does not have, a malformed header.
   */
  public static ErrorBody body(int status) {
    return switch (status) {
      case 404 -> new ErrorBody(Kind.NOT_FOUND.code(), "there is no such route; GET / lists them");
      case 405 ->
          new ErrorBody(
              Kind.METHOD_NOT_ALLOWED.code(),
              "this route does not support the method; see the Allow header");
      case 406 -> new ErrorBody("not_acceptable", "the Accept header must allow application/json");
      case 412 -> new ErrorBody("precondition_failed", "If-Match does not match the current ETag");
      case 413 -> new ErrorBody(Kind.TOO_LARGE.code(), "the request is larger than is allowed");
      case 415 ->
          new ErrorBody("unsupported_media_type", "a body has to be sent as application/json");
      case 503 -> new ErrorBody(Kind.UNAVAILABLE.code(), "this node can't answer now");
      default ->
          status >= 400 && status < 500
              ? new ErrorBody(Kind.BAD_REQUEST.code(), "the request is malformed")
              : FAULT;
    };
  }
}
