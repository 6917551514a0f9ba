package io.novakms.registry.rpc;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;

/** Carries JSON-RPC over HTTP to one provider of the chain. Safe for use by many threads. */
public interface RpcTransport extends AutoCloseable {
  /** Opens transports; sends nothing yet. */
  @FunctionalInterface
  interface Factory {
    /**
     * A transport to one provider.
     *
     * @param url where it is; user info in it is sent as HTTP basic authentication
     * @param timeout of each request as a whole
     * @param maxAnswerBytes how long an answer may be
     */
    RpcTransport to(URI url, Duration timeout, long maxAnswerBytes);
  }

  /**
   * Posts {@code json}, and blocks until the answer is complete.
   *
   * @return the body of a successful answer
   * @throws RefusedException where the status is no success, or the body is over the limit
   * @throws UnreachableException where the provider can't be reached
   * @throws java.io.InterruptedIOException where there is no complete answer in time
   * @throws IOException where the connection breaks off
   */
  byte[] post(String json) throws IOException;

  /** Closes idle connections; requests on their way end by their time-out. */
  @Override
  void close();

  /** The provider can't be reached. The message says why, and is safe to be passed on. */
  final class UnreachableException extends IOException {
    private static final long serialVersionUID = 1L;

    private final boolean timedOut;
    private final boolean lasting;

    /**
     * It can't, as {@code message} says.
     *
     * @param timedOut whether finding out took the time that there was
     * @param lasting whether only a change of settings can help, as after a proxy's refusal
     */
    public UnreachableException(
        String message, boolean timedOut, boolean lasting, IOException cause) {
      super(message, cause);
      this.timedOut = timedOut;
      this.lasting = lasting;
    }

    boolean isLasting() {
      return lasting;
    }

    boolean isTimedOut() {
      return timedOut;
    }
  }

  /**
   * The provider answered, but not with anything to be read. The message is safe to be passed on.
   */
  final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;
    private static final int MALFORMED = 400;
    private static final int PAYMENT_REQUIRED = 402;
    private static final int TOO_LARGE = 413;
    private static final int TOO_MANY = 429;
    private static final int SERVERS = 500;

    private final int status;
    private final Duration retryAfter;
    private final String body;

    /** The answer is of no use, as {@code message} says. */
    public RefusedException(String message) {
      super(message);
      this.status = 0;
      this.retryAfter = Duration.ZERO;
      this.body = "";
    }

    /**
     * The answer has the HTTP status {@code status}, which is no success.
     *
     * @param retryAfter how long the provider wants to be left alone; zero where it does not say
     * @param body how the answer begins: some providers have an error for each call there
     */
    public RefusedException(int status, Duration retryAfter, String body) {
      super("HTTP status " + status);
      this.status = status;
      this.retryAfter = retryAfter;
      this.body = body;
    }

    /** Returns the same refusal for a request that was not sent, with the time still to wait. */
    RefusedException repeated(Duration left) {
      return new RefusedException(status, left, body);
    }

    Duration retryAfter() {
      return retryAfter;
    }

    /** In the provider's words: never to be passed on. */
    String body() {
      return body;
    }

    /** Whether what was sent is larger than the provider takes. */
    boolean isTooLarge() {
      return status == TOO_LARGE;
    }

    /** Whether the provider wants fewer calls in a while. */
    boolean isTooMany() {
      boolean isAboutSize = status == MALFORMED || status == TOO_LARGE;
      return status == TOO_MANY || !isAboutSize && RpcCodec.rateLimit(body).isPresent();
    }

    /** Returns whether the same request should be sent again after a pause. */
    boolean asksToWait() {
      return isTooMany() || !retryAfter.isZero() || RpcCodec.rateLimit(body).isPresent();
    }

    /** Returns whether the account has used up the calls of its day or month. */
    boolean isQuota() {
      return status == PAYMENT_REQUIRED
          || RpcCodec.rateLimit(body).filter(RpcResponse.Failure::isQuota).isPresent();
    }

    /** Whether a smaller batch may be answered. */
    boolean mayBeTheSize() {
      return status == MALFORMED || status == TOO_LARGE || mayPass();
    }

    /** Whether the same may be answered a moment later. */
    boolean mayPass() {
      return isTooMany() || status >= SERVERS;
    }
  }
}
