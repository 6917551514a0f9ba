package io.novakms.registry;

import io.novakms.crypto.Sha256;
import io.novakms.model.AppId;
import io.novakms.registry.rpc.AppRegistryContract;
import io.novakms.registry.rpc.CallResults;
import io.novakms.registry.rpc.ContractRead;
import io.novakms.registry.rpc.UnreadableException;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;

/**
 * The facts by which a node tells an app from another that got the same id (docs/design/keys.md).
 * The owner is not among them, because a handover changes it.
 *
 * @param createdAt the time of the app's creation, in seconds since the epoch
 * @param firstVersion the name and measurement of version 1; empty until that is enrolled
 */
public record Enrollment(BigInteger createdAt, Label name, Optional<Label> firstVersion) {
  /**
   * A text of any length from the registry.
   *
   * @param start its first characters, for people
   * @param digest covers all of it, and a version's measurement
   */
  public record Label(String start, String digest) {
    private static final int MAX_SHOWN = 64;

    /** Returns the label of {@code text} and of a {@code measurement} of fixed length. */
    static Label of(String text, String measurement) {
      int[] start = text.codePoints().limit(MAX_SHOWN).toArray();
      return new Label(new String(start, 0, start.length), Sha256.hexOf(measurement + text));
    }
  }

  /** Returns the reads that {@link #read} needs. */
  static List<ContractRead> reads(AppRegistryContract contract, AppId app) {
    return List.of(contract.getApp(app), contract.getVersion(app, BigInteger.ONE));
  }

  /**
   * Decodes the enrollment of an app that exists.
   *
   * @throws UnreadableException if an answer is missing or malformed
   */
  static Enrollment read(AppRegistryContract contract, AppId app, CallResults answers) {
    ContractRead record = contract.getApp(app);
    ContractRead version = contract.getVersion(app, BigInteger.ONE);
    // For a missing version, some registries revert and others return a record of zeros.
    Optional<VersionListing> first =
        answers
            .decodeUnlessRefused(version, VersionListing::translate)
            .filter(listed -> listed.id().signum() != 0);
    return new Enrollment(
        answers.decode(record, AppRecord::createdAt),
        Label.of(answers.decode(record, AppListing::translate).metadata(), ""),
        first.map(listed -> Label.of(listed.name(), listed.measurement())));
  }

  /**
   * Returns whether this is another app than the one that had its id as {@code former}: two of the
   * three facts differ. A new time alone is an import into another registry, and a new name alone
   * is a renaming. An equal time proves nothing, because a chain that goes back can repeat it.
   */
  public boolean replaces(Enrollment former) {
    boolean hasOtherVersion =
        former.firstVersion.isPresent() && !former.firstVersion.equals(firstVersion);
    boolean hasOtherName = !name.equals(former.name);
    return createdAt.equals(former.createdAt)
        ? hasOtherName && hasOtherVersion
        : hasOtherName || hasOtherVersion;
  }
}
