package io.novakms.message;

import java.time.Duration;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A member's response to the request {@code outage}, which asks whether it can read the chain.
 *
 * @param readsFail whether its latest attempt to read the chain failed, or is overdue
 * @param readAge how long ago its last successful reading began, on its monotonic clock
 * @param findings what its readings have found
 */
public record OutageReport(boolean readsFail, Duration readAge, Findings findings) {
  /** The value of {@code type}. */
  public static final String TYPE = "outage";

  private static final String CHALLENGE = "challenge";
  private static final String READS_FAIL = "reads_fail";
  private static final String READ_AGE = "read_age_ms";
  private static final String REGISTRY = "registry_digest";
  private static final String PERMISSIONS = "permissions_digest";
  private static final String RENEWAL_AGE = "renewal_age_ms";
  private static final String WITHDRAWAL_AGE = "withdrawal_age_ms";

  /** Keeps arithmetic in nanoseconds from overflowing. */
  private static final long MAX_AGE_MS = Duration.ofDays(3_650).toMillis();

  /**
   * What a member knows from the chain, in a form that another member can compare with its own.
   *
   * @param registry a digest of the members and the master secret's hash
   * @param permissions a digest of the apps' permissions that it would accept in an outage
   * @param renewalAge how long ago it last renewed permissions
   * @param withdrawalAge how long ago it last found a permission revoked or changed, if ever
   */
  public record Findings(
      String registry, String permissions, Duration renewalAge, Optional<Duration> withdrawalAge) {}

  /** Returns a request. Its random {@code challenge} keeps a host from replaying a response. */
  public static ObjectNode request(String challenge) {
    return SyncJson.request(TYPE).put(CHALLENGE, challenge);
  }

  /**
   * Reads a response.
   *
   * @throws NotAcknowledgedException if it is malformed, or does not repeat {@code challenge}
   */
  public static OutageReport of(JsonNode response, String challenge) {
    SyncJson.requireOk(response, "the member did not say whether it reads the chain");
    return SyncJson.read(
        () -> read(response, challenge), "the member's report on the chain is malformed");
  }

  private static OutageReport read(JsonNode response, String challenge) {
    JsonNode readsFail = response.path(READS_FAIL);
    if (!readsFail.isBoolean() || !challenge.equals(SyncJson.text(response, CHALLENGE))) {
      throw new IllegalArgumentException("the response does not answer the request");
    }
    Findings findings =
        new Findings(
            SyncJson.text(response, REGISTRY),
            SyncJson.text(response, PERMISSIONS),
            age(response.path(RENEWAL_AGE)),
            response.optional(WITHDRAWAL_AGE).map(OutageReport::age));
    return new OutageReport(readsFail.booleanValue(false), age(response.path(READ_AGE)), findings);
  }

  private static Duration age(JsonNode ms) {
    return Duration.ofMillis(Math.min(SyncJson.whole(ms, 0, Long.MAX_VALUE), MAX_AGE_MS));
  }

  /**
   * Returns the response to {@code request}, as it goes into the envelope.
   *
   * @throws io.novakms.model.KmsException BAD_REQUEST if the request has no challenge
   */
  public ObjectNode answering(JsonNode request) {
    ObjectNode response =
        SyncJson.ok()
            .put(CHALLENGE, SyncJson.text(request, CHALLENGE))
            .put(READS_FAIL, readsFail)
            .put(READ_AGE, readAge.toMillis())
            .put(REGISTRY, findings.registry())
            .put(PERMISSIONS, findings.permissions())
            .put(RENEWAL_AGE, findings.renewalAge().toMillis());
    findings.withdrawalAge().ifPresent(age -> response.put(WITHDRAWAL_AGE, age.toMillis()));
    return response;
  }
}
