package io.novakms.registry;

import io.novakms.model.AppVersion;
import java.math.BigInteger;

/**
 * The fields of the struct {@code Version} by which a person recognizes a version.
 *
 * @param id its number within its app
 * @param name its name, as it was enrolled
 * @param measurement the measurement of its image, as {@code 0x} and hex; zero outside an enclave
 * @param status its status
 */
public record VersionListing(BigInteger id, String name, String measurement, VersionStatus status) {
  public static VersionListing translate(String hex) {
    VersionRecord version = VersionRecord.translate(hex);
    AppVersion image = VersionRecord.forPolicies(hex);
    return new VersionListing(
        version.id(), VersionRecord.nameOf(hex), image.measurement(), version.status());
  }

  /** Returns whether the version was enrolled with the measurement of an enclave image. */
  public boolean isMeasured() {
    return !measurement.matches("0x0+");
  }
}
