package io.novakms.cli.custodian;

import io.novakms.attestation.OriginRecord;
import io.novakms.crypto.CryptoProviders;
import io.novakms.disk.DurableFiles;
import io.novakms.disk.Presence;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.secret.custody.CustodyFileReader;
import io.novakms.secret.custody.CustodyOrigins;
import io.novakms.tool.ToolFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A custodian's copy of a custody file.
 *
 * @param origins the unverified origin records in the copy or, if it has none, in the file beside
 *     it
 */
record SavedCopy(Path path, CustodyFile file, List<OriginRecord> origins) {
  /**
   * Reads the copy at {@code path}.
   *
   * @throws ToolException if it can't be read
   * @throws KmsException if it is not a custody file
   */
  static SavedCopy read(Path path) {
    byte[] bytes = ToolFiles.read(path, CustodyFileReader.MAX_COPY_BYTES, "a custody file");
    CustodyFile file = new CustodyFileReader(CryptoProviders.available()).read(bytes);
    List<OriginRecord> origins = CustodyOrigins.in(bytes);
    if (origins.isEmpty() && Presence.mayBeFile(beside(path))) {
      origins =
          CustodyOrigins.in(
              ToolFiles.read(beside(path), CustodyFileReader.MAX_COPY_BYTES, "an origin record"));
    }
    return new SavedCopy(path, file, origins);
  }

  /** Saves {@code origin} beside the copy, and returns what the custodian must know about that. */
  String keep(OriginRecord origin) {
    if (Files.isRegularFile(path)
        && CustodyOrigins.in(
                ToolFiles.read(path, CustodyFileReader.MAX_COPY_BYTES, "a custody file"))
            .isEmpty()) {
      try {
        DurableFiles.overwriteOnAnyVolume(
            beside(path), CustodyOrigins.withoutFile(List.of(origin)));
        return "saved in " + beside(path) + ": keep that file with the custody file";
      } catch (IOException e) {
        return ToolFiles.unwritable(beside(path), e)
            + ". Download a copy with the record from /custody/copy";
      }
    }
    return "your copy lacks this record: download a new one from /custody/copy";
  }

  private static Path beside(Path path) {
    return path.resolveSibling(path.getFileName() + ".origin");
  }
}
