package io.novakms.registry;

import io.novakms.model.AppId;
import io.novakms.registry.rpc.AbiReader;
import io.novakms.registry.rpc.UnreadableException;
import java.math.BigInteger;

/**
 * What a node reads of the struct {@code App} of {@code NovaAppRegistry}.
 *
 * @param id its number, 0 where there is no such app
 * @param latestVersionId how many versions it has; they count from one
 * @param status its status
 */
public record AppRecord(AppId id, BigInteger latestVersionId, AppStatus status) {
  private static final int ID = 0;
  private static final int METADATA_URI = 4;
  private static final int LATEST_VERSION_ID = 5;
  private static final int CREATED_AT = 6;
  private static final int STATUS = 7;
  private static final int WORD = 32;

  /** The id alone, for who only has to know whether there is such an app, whatever its status. */
  public static AppId idOf(String hex) {
    return new AppId(AbiReader.of(hex).at(0).number(ID));
  }

  /** Decodes the time of creation in the same struct, in seconds since the epoch. */
  static BigInteger createdAt(String hex) {
    return AbiReader.of(hex).at(0).number(CREATED_AT);
  }

  /**
   * Decodes the answer {@code hex}. The struct's only text follows the fields, so its offset shows
   * how many there are: newer registries have more than older ones.
   *
   * @throws UnreadableException where it is neither struct, or its status is unknown
   */
  public static AppRecord translate(String hex) {
    AbiReader struct = AbiReader.of(hex).at(0);
    if (struct.offset(METADATA_URI) / WORD <= STATUS) {
      throw UnreadableException.malformed("it has too few fields");
    }
    return new AppRecord(
        new AppId(struct.number(ID)),
        struct.number(LATEST_VERSION_ID),
        struct.constant(STATUS, AppStatus.values()));
  }
}
