package io.novakms.model;

import java.util.function.Supplier;

/**
 * Something that a caller or an operator has to be told. It names a kind, not an HTTP status; the
 * entries translate. The message is meant for the caller: it never holds a secret or the text of a
 * foreign exception.
 */
public class KmsException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** What went wrong, with the code that the protocol gives it (section 6). */
  public enum Kind {
    /** The request is malformed; sending it again does not help. */
    BAD_REQUEST("bad_request"),
    /** Who is calling was not proven. */
    UNAUTHORIZED("unauthorized"),
    /** Who is calling is known, and may not do this. */
    FORBIDDEN("forbidden"),
    /** There is no such thing, or no longer. */
    NOT_FOUND("not_found"),
    /** The route exists, but not with this method. */
    METHOD_NOT_ALLOWED("method_not_allowed"),
    /** What is there is not what the request starts from. */
    CONFLICT("conflict"),
    /** A body or value is over its limit. */
    TOO_LARGE("too_large"),
    /** Too many requests; try again later. */
    RATE_LIMITED("rate_limited"),
    /** This node can't answer now; another may. */
    UNAVAILABLE("service_unavailable"),
    /** The app's storage is full. */
    STORAGE_FULL("storage_full"),
    /** A fault of this node. */
    INTERNAL("internal_error");

    private final String code;

    Kind(String code) {
      this.code = code;
    }

    /** The protocol's code for this kind. */
    public String code() {
      return code;
    }
  }

  private final Kind kind;
  private final String code;

  /** An exception of {@code kind}, with its usual code. */
  public KmsException(Kind kind, String message) {
    this(kind, kind.code(), message, null);
  }

  /** An exception of {@code kind}, caused by {@code cause}, which is for the log only. */
  public KmsException(Kind kind, String message, Throwable cause) {
    this(kind, kind.code(), message, cause);
  }

  /** An exception of {@code kind} with a more exact {@code code}, such as {@code reserved_path}. */
  public KmsException(Kind kind, String code, String message) {
    this(kind, code, message, null);
  }

  /** An exception with a more exact {@code code}, and a {@code cause} for the log. */
  public KmsException(Kind kind, String code, String message, Throwable cause) {
    super(message, cause);
    this.kind = kind;
    this.code = code;
  }

  /** Returns the refusal of a malformed request. */
  public static KmsException badRequest(String message) {
    return new KmsException(Kind.BAD_REQUEST, message);
  }

  /** Returns the refusal of a caller that has not proven who it is. */
  public static KmsException unauthorized(String message) {
    return new KmsException(Kind.UNAUTHORIZED, message);
  }

  /** Returns the refusal of a known caller that lacks the permission. */
  public static KmsException forbidden(String message) {
    return new KmsException(Kind.FORBIDDEN, message);
  }

  /** Returns the failure of a request that may succeed later, or at another node. */
  public static KmsException unavailable(String message) {
    return new KmsException(Kind.UNAVAILABLE, message);
  }

  /** Returns the result of {@code parser}. If that rejects its input, the request is malformed. */
  public static <T> T parse(Supplier<T> parser, String message) {
    try {
      return parser.get();
    } catch (IllegalArgumentException e) {
      throw new KmsException(Kind.BAD_REQUEST, message, e);
    }
  }

  /** What went wrong. */
  public Kind kind() {
    return kind;
  }

  /** The code that the answer carries. */
  public String code() {
    return code;
  }
}
