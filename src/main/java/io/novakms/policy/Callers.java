package io.novakms.policy;

import static io.novakms.signing.StrictFields.refused;

import io.novakms.model.AppVersion;
import io.novakms.signing.StrictFields;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The versions of an app that may use a key. All given conditions must hold.
 *
 * @param minVersion the lowest version id
 * @param minVersionAgeSeconds how long ago the version must have been enrolled
 * @param measurements the allowed code measurements; empty if any is allowed
 * @param attested the images of which the caller must prove one
 */
public record Callers(
    Optional<BigInteger> minVersion,
    Optional<BigInteger> minVersionAgeSeconds,
    List<String> measurements,
    Optional<Attested> attested) {
  private static final String MIN_VERSION = "min_version";
  private static final String MIN_AGE = "min_version_age_seconds";
  private static final String MEASUREMENTS = "measurements";
  private static final String ATTESTED = "attested";

  static Callers parse(String path, JsonNode json) {
    StrictFields fields =
        new StrictFields(path, json).only(List.of(MIN_VERSION, MIN_AGE, MEASUREMENTS, ATTESTED));
    if (json.isEmpty()) {
      throw refused(path, "must not be empty: add a condition, or omit it");
    }
    return new Callers(
        PolicyValues.optionalInteger(fields, MIN_VERSION, PolicyValues.WORD_BITS),
        PolicyValues.optionalInteger(fields, MIN_AGE, PolicyValues.WORD_BITS),
        PolicyValues.hexSet(fields, MEASUREMENTS, PolicyValues.WORD_BYTES),
        fields.optional(ATTESTED, Attested::parse));
  }

  ObjectNode json() {
    ObjectNode json = PolicyValues.object();
    minVersion.ifPresent(min -> json.put(MIN_VERSION, min.toString()));
    minVersionAgeSeconds.ifPresent(min -> json.put(MIN_AGE, min.toString()));
    PolicyValues.putAll(json, MEASUREMENTS, measurements);
    attested.ifPresent(images -> json.set(ATTESTED, images.json()));
    return json;
  }

  Match match(AppVersion version, Instant blockTime) {
    Match match = new Match();
    minVersion.ifPresent(
        min -> match.require(MIN_VERSION, version.id().compareTo(min) >= 0, "its id is lower"));
    if (minVersionAgeSeconds.isPresent()) {
      BigInteger age =
          BigInteger.valueOf(blockTime.getEpochSecond()).subtract(version.enrolledAt());
      boolean isOldEnough = age.compareTo(minVersionAgeSeconds.get()) >= 0;
      match
          .require(MIN_AGE, version.enrolledAt().signum() != 0, "its enrollment time is unknown")
          .require(MIN_AGE, isOldEnough, "it was enrolled too recently");
    }
    boolean isListed = measurements.isEmpty() || measurements.contains(version.measurement());
    return match.require(MEASUREMENTS, isListed, "its code measurement is not listed");
  }
}
