package io.novakms.message;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Optional;

/**
 * A member's response to the request {@code outage}, which asks whether it can read the chain.
 *
 * @param readsFail whether its latest attempt to read the chain failed, or is overdue
 * @param readAge how long ago its last successful reading began, on its monotonic clock
 */
public record OutageReport(boolean readsFail, Duration readAge) {
  /** The value of {@code type}. */
  public static final String TYPE = "outage";

  /** The name under {@code node.protocol} of nodes that answer it. */
  public static final String EXTENSION = "chain_grace";

  private static final String CHALLENGE = "challenge";
  private static final String READS_FAIL = "reads_fail";
  private static final String READ_AGE = "read_age_ms";

  /** Keeps arithmetic in nanoseconds from overflowing. */
  private static final long MAX_AGE_MS = Duration.ofDays(3_650).toMillis();

  /** Returns a request. Its random {@code challenge} keeps a host from replaying a response. */
  public static ObjectNode request(String challenge) {
    return SyncJson.request(TYPE, Optional.empty()).put(CHALLENGE, challenge);
  }

  /**
   * Reads a response.
   *
   * @throws NotAcknowledgedException if it is malformed, or does not repeat {@code challenge}
   */
  public static OutageReport of(JsonNode response, String challenge) {
    SyncJson.requireOk(response, "the member did not say whether it reads the chain");
    JsonNode age = response.path(READ_AGE);
    boolean isAge = age.isIntegralNumber() && age.canConvertToLong() && age.longValue() >= 0;
    if (!isAge
        || !response.path(READS_FAIL).isBoolean()
        || !challenge.equals(response.path(CHALLENGE).textValue())) {
      throw new NotAcknowledgedException("the member's report on the chain is malformed");
    }
    return new OutageReport(
        response.path(READS_FAIL).booleanValue(),
        Duration.ofMillis(Math.min(age.longValue(), MAX_AGE_MS)));
  }

  /**
   * Returns the response to {@code request}, as it goes into the envelope.
   *
   * @throws io.novakms.model.KmsException BAD_REQUEST if the request has no challenge
   */
  public ObjectNode answering(JsonNode request) {
    return SyncJson.ok()
        .put(CHALLENGE, SyncJson.text(request, CHALLENGE))
        .put(READS_FAIL, readsFail)
        .put(READ_AGE, readAge.toMillis());
  }
}
