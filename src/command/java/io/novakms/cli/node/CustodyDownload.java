package io.novakms.cli.node;

import io.novakms.cli.CommandException;
import io.novakms.crypto.CryptoProviders;
import io.novakms.disk.DurableFiles;
import io.novakms.model.KmsException;
import io.novakms.model.SecretHash;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.secret.custody.CustodyFileReader;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Saves the custody file of a candidate. An existing file is never replaced. It is accepted if it
 * belongs to the same candidate, so that an interrupted command can be repeated.
 */
record CustodyDownload(Path target) {
  /** Returns why the file can't be saved, given the candidate that the node already holds. */
  Optional<String> problem(Optional<SecretHash> held) {
    if (exists()) {
      return held.flatMap(this::savedFor).isPresent()
          ? Optional.empty()
          : Optional.of(target + " already exists. Keep it, and name a new file");
    }
    Path directory = target.toAbsolutePath().getParent();
    return Files.isDirectory(directory) && Files.isWritable(directory)
        ? Optional.empty()
        : Optional.of("The directory of " + target + " does not exist, or is not writable");
  }

  /**
   * Saves {@code text} durably, and returns the file as it is read back from the disk.
   *
   * @throws CommandException if {@code text} is not a signed custody file for {@code candidate}
   * @throws ToolException if the file can't be saved
   */
  CustodyFile save(String text, SecretHash candidate) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    if (parse(bytes, candidate).isEmpty()) {
      throw CommandException.refused(
          "The node sent no valid custody file for the new secret, so the rotation is not prepared."
              + " Run 'nova-kms rotate abort'");
    }
    if (!exists()) {
      NewFile.save(target, DurableFiles.contentOf(bytes));
    }
    String other =
        " is not the new custody file, so the rotation is not prepared. Run the command again with"
            + " another file";
    return savedFor(candidate).orElseThrow(() -> new ToolException(target + other));
  }

  private boolean exists() {
    return Files.exists(target, LinkOption.NOFOLLOW_LINKS);
  }

  private Optional<CustodyFile> savedFor(SecretHash candidate) {
    try {
      return Files.isRegularFile(target)
          ? parse(
              ToolFiles.read(target, CustodyFileReader.MAX_COPY_BYTES, "a custody file"), candidate)
          : Optional.empty();
    } catch (ToolException e) {
      return Optional.empty();
    }
  }

  private static Optional<CustodyFile> parse(byte[] bytes, SecretHash candidate) {
    try {
      return Optional.of(new CustodyFileReader(CryptoProviders.available()).read(bytes))
          .filter(file -> file.cluster().secretHash().equals(candidate));
    } catch (KmsException e) {
      return Optional.empty();
    }
  }
}
