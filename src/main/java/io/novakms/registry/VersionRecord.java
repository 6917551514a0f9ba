package io.novakms.registry;

import io.novakms.model.AppVersion;
import io.novakms.model.Hex;
import io.novakms.registry.rpc.AbiReader;
import io.novakms.registry.rpc.UnreadableException;
import java.math.BigInteger;

/**
 * What a node reads of the struct {@code Version} of {@code NovaAppRegistry}.
 *
 * @param id its number, 0 where there is no such version
 * @param status its status
 */
public record VersionRecord(BigInteger id, VersionStatus status) {
  private static final int ID = 0;
  private static final int NAME = 1;
  private static final int MEASUREMENT = 2;
  private static final int STATUS = 7;
  private static final int ENROLLED_AT = 8;

  /**
   * Decodes the answer {@code hex}.
   *
   * @throws UnreadableException where it is not this struct, or its status is unknown
   */
  static VersionRecord translate(String hex) {
    AbiReader struct = AbiReader.of(hex).at(0);
    return new VersionRecord(struct.number(ID), struct.constant(STATUS, VersionStatus.values()));
  }

  /** Decodes the name in the same struct. */
  public static String nameOf(String hex) {
    return AbiReader.of(hex).at(0).text(NAME);
  }

  /** Decodes the members of the same struct by which key policies judge a caller. */
  static AppVersion forPolicies(String hex) {
    AbiReader struct = AbiReader.of(hex).at(0);
    return new AppVersion(
        struct.number(ID),
        Hex.encodePrefixed(struct.word(MEASUREMENT)),
        struct.number(ENROLLED_AT));
  }
}
