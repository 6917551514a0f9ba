package io.novakms.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Recognizes a {@code node.env} whose writer stopped halfway, as it does on a full disk. A file
 * that lacks only live settings at its end can't be told from one whose last lines were deleted.
 *
 * @param accepted the file that last took effect
 * @param started the file with which the node started
 */
record IncompleteFile(NodeFile now, NodeFile accepted, NodeFile started) {
  /** Returns why {@code now} must not take effect. */
  Optional<String> check() {
    if (now.getPropertyNames().isEmpty() && !started.getPropertyNames().isEmpty()) {
      return Optional.of("node.env is empty");
    }
    if (!now.unendedLine().isBlank() && !now.unendedLine().equals(accepted.unendedLine())) {
      return Optional.of(
          "the last line of node.env may be incomplete, because no line break follows it");
    }
    if (now.malformedLines().size() > accepted.malformedLines().size()) {
      String lines = String.join(", ", now.malformedLines());
      return Optional.of("node.env has a line that is not NAME=value (see line " + lines + ")");
    }
    return Optional.empty();
  }

  /**
   * Returns why the live settings of {@code now} must not take effect: it has lost its end, with a
   * setting that the node started with and can't drop while it runs.
   */
  Optional<String> checkEnd() {
    return lostEnd().stream()
        .filter(name -> !now.getPropertyNames().contains(name))
        .filter(started.getPropertyNames()::contains)
        .filter(IncompleteFile::needsRestart)
        .findFirst()
        .map(
            name ->
                "node.env may be cut off, because "
                    + name
                    + " is missing from its end. To remove that line, make no other change in the"
                    + " same edit");
  }

  /**
   * Returns why {@code now} must not end a drain: the line was lost from the file's end together
   * with another setting.
   */
  Optional<String> checkDrain() {
    String drain = Settings.DRAIN.name();
    List<String> lost = lostEnd();
    return lost.contains(drain) && !lost.stream().allMatch(drain::equals)
        ? Optional.of(
            "node.env may be cut off, because KMS_DRAIN and other settings are missing from its end. To end the drain, put them back, and set KMS_DRAIN=false")
        : Optional.empty();
  }

  /** Returns the names of the last lines of {@code accepted} that are gone, the last one first. */
  private List<String> lostEnd() {
    Map<String, Integer> surplus =
        accepted.assignments().stream()
            .collect(Collectors.toMap(Map.Entry::getKey, line -> 1, Integer::sum));
    now.assignments().forEach(line -> surplus.merge(line.getKey(), -1, Integer::sum));
    List<String> lost = new ArrayList<>();
    for (Map.Entry<String, String> line : accepted.assignments().reversed()) {
      if (surplus.merge(line.getKey(), -1, Integer::sum) < 0) {
        break;
      }
      lost.add(line.getKey());
    }
    return lost;
  }

  private static boolean needsRestart(String name) {
    return UnusedSettings.OF_SERVERS.contains(name)
        || Settings.ALL.stream()
            .anyMatch(setting -> !setting.isLive() && setting.names().anyMatch(name::equals));
  }
}
