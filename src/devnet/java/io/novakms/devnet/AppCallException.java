package io.novakms.devnet;

import io.novakms.caller.CallException;

/** What an app asked of a node did not come about. */
public final class AppCallException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The code where no answer came. */
  public static final String NO_ANSWER = CallException.NO_ANSWER;

  /** The code where an answer came that can't be the node's. */
  public static final String NOT_BELIEVED = CallException.NOT_BELIEVED;

  private final int status;
  private final String code;

  AppCallException(int status, String code, String message) {
    super((status == 0 ? "" : status + " ") + code + ": " + message);
    this.status = status;
    this.code = code;
  }

  AppCallException(int status, String code, String message, Throwable cause) {
    this(status, code, message);
    initCause(cause);
  }

  AppCallException(CallException refusal) {
    this(refusal.status(), refusal.code(), refusal.getMessage(), refusal);
  }

  /** The HTTP status of the answer; 0 where there was none. */
  public int status() {
    return status;
  }

  /** The node's error code (protocol, section 6), or one of this class's. */
  public String code() {
    return code;
  }
}
