package io.novakms.registry.rpc;

/** A provider's quota is used up, or its rate limit outlasted all retries. Do not retry at once. */
public final class ProviderLimitException extends ChainException {
  private static final long serialVersionUID = 1L;

  static final String QUOTA =
      "the account's quota of calls is used up: wait until it renews, raise it, or change"
          + " providers";

  private ProviderLimitException(String message) {
    super(message);
  }

  /** Reports an exhausted quota. {@code evidence} is an HTTP status or an error code. */
  static ProviderLimitException quota(String provider, String evidence) {
    return new ProviderLimitException(provider + " answered with " + evidence + "; " + QUOTA);
  }

  /** Reports a rate limit that has not ended in time. */
  static ProviderLimitException rate(String provider, String evidence) {
    return new ProviderLimitException(
        provider
            + " keeps answering with "
            + evidence
            + "; its rate limit is exceeded: try again later, or change providers");
  }
}
