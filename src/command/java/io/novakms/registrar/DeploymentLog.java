package io.novakms.registrar;

import io.novakms.disk.DurableFiles;
import io.novakms.disk.Presence;
import io.novakms.tool.SettingsFile;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The transactions of an unfinished deployment, in a file beside its settings. Each hash is written
 * before its transaction is sent, so that the same command continues after any interruption.
 */
final class DeploymentLog {
  private static final String PLAN = "PLAN";

  private final Path file;
  private final String plan;
  private final Map<String, String> saved;

  /**
   * Reads the log of the deployment that will write {@code settings}.
   *
   * @param plan the chain, account and options, which must be those of the first attempt
   * @throws ToolException if the log belongs to a different plan
   */
  DeploymentLog(Path settings, String plan) {
    this.file = settings.resolveSibling(settings.getFileName() + ".unfinished");
    this.plan = plan;
    this.saved = Presence.mayBeFile(file) ? SettingsFile.read(file) : Map.of();
    if (!saved.isEmpty() && !plan.equals(saved.get(PLAN))) {
      throw new ToolException(
          ("%s records an unfinished deployment for %s. Repeat that command to finish it, or"
                  + " delete the file to start again")
              .formatted(file, saved.get(PLAN)));
    }
  }

  boolean isResumed() {
    return !saved.isEmpty();
  }

  /** Returns the hash of the transaction that an earlier attempt signed for {@code step}. */
  Optional<String> hash(String step) {
    return Optional.ofNullable(saved.get(step));
  }

  void record(String step, String hash) {
    try {
      String earlier =
          Presence.of(file).filter(found -> found.size() > 0).isPresent()
              ? Files.readString(file)
              : PLAN + "=" + plan + "\n";
      DurableFiles.overwriteOnAnyVolume(
          file, (earlier + step + "=" + hash + "\n").getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new ToolException(
          ToolFiles.unwritable(file, e) + ". The next transaction was not sent");
    }
  }

  void delete() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new ToolException("The deployment is complete, but " + file + " can't be deleted");
    }
  }
}
