package io.novakms.client;

import java.util.Locale;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** The limit that a response of a chain's provider reports. */
enum ProviderLimit {
  /** The response is a result or another error. */
  NONE,
  /** Too many calls in a short time. The same call succeeds after a pause. */
  RATE,
  /** The account has used up the calls of its day or month. */
  QUOTA;

  private static final int PAYMENT_REQUIRED = 402;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int LIMIT_EXCEEDED = -32005;
  private static final Pattern RATE_WORDS =
      Pattern.compile(
          "limit exceeded|limit reached|rate ?limit|rate exceeded|request limit|credits limited"
              + "|too many|per second|throughput|capacity|throttl|exceeded the quota");
  private static final Pattern QUOTA_WORDS =
      Pattern.compile("daily request|daily credit|monthly capacity|monthly quota");

  /** Classifies a response. Codes differ between providers, so the words count too. */
  static ProviderLimit in(int status, JsonNode body) {
    // Infura also sends the bare error in the place of a response.
    JsonNode error = body.path("error").isObject() ? body.path("error") : body;
    int code = Json.asInt(error.path("code"), 0);
    String words = Json.asText(error.path("message")).toLowerCase(Locale.ROOT);
    if (body.has("result") || words.contains("revert")) {
      return NONE;
    }
    if (status == PAYMENT_REQUIRED
        || code == PAYMENT_REQUIRED
        || QUOTA_WORDS.matcher(words).find()) {
      return QUOTA;
    }
    boolean hasCode =
        status == TOO_MANY_REQUESTS || code == TOO_MANY_REQUESTS || code == LIMIT_EXCEEDED;
    return hasCode || RATE_WORDS.matcher(words).find() ? RATE : NONE;
  }
}
