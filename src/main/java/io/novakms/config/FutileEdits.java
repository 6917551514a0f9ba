package io.novakms.config;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the edits of {@code node.env} that miss their aim, although the resulting file would look
 * right at a start. Not thread-safe.
 */
final class FutileEdits {
  /** The present lines that were there at the start, or have been the last of their name. */
  private Set<Map.Entry<String, String>> established;

  /** The settings whose line was in effect when it last had a value. */
  private final Set<String> setByFile = new TreeSet<>();

  FutileEdits(Reading start) {
    established =
        new HashSet<>(start.sources().file().map(NodeFile::assignments).orElse(List.of()));
    follow(start);
  }

  /** Takes the next accepted reading, and returns the edits so far that still have no effect. */
  List<IgnoredSetting> follow(Reading now) {
    List<IgnoredSetting> found = new ArrayList<>();
    now.sources().file().ifPresent(file -> found.addAll(hiddenByLaterLines(file)));
    found.addAll(removedInVain(now));
    return found;
  }

  /** Appending a line to replace an earlier one is fine, but editing the earlier one is not. */
  private List<IgnoredSetting> hiddenByLaterLines(NodeFile file) {
    List<Map.Entry<String, String>> lines = file.assignments();
    established =
        lines.stream()
            .filter(
                line ->
                    established.contains(line)
                        || line.getValue().equals(file.getValue(line.getKey())))
            .collect(Collectors.toSet());
    return lines.stream()
        .filter(line -> !established.contains(line))
        .map(Map.Entry::getKey)
        .distinct()
        .filter(NodeFile::isForNode)
        .map(
            name ->
                IgnoredSetting.of(
                    name, " was edited in node.env, but a later line sets it again; keep one line"))
        .toList();
  }

  private List<IgnoredSetting> removedInVain(Reading now) {
    Settings.ALL.stream()
        .flatMap(Setting::names)
        .filter(name -> !now.inFile(name).isEmpty())
        .forEach(setByFile::add);
    // Removing an overridden line is the remedy for that finding.
    now.overridden().stream()
        .filter(name -> !now.inFile(name).isEmpty())
        .forEach(setByFile::remove);
    List<String> profiles = new Profiles(now.sources()).names();
    List<IgnoredSetting> found = new ArrayList<>();
    String remedy = "; remove it there too, or put the line back";
    for (String name : setByFile) {
      now.sources()
          .sourceOf(name, profiles)
          .filter(source -> now.inFile(name).isEmpty() && !(source instanceof NodeFile))
          .filter(source -> !PackagedDefaults.isSuppliedBy(source, name))
          .filter(source -> !Sources.stated(source, name, profiles).orElse("").isEmpty())
          .map(UnusedSettings::place)
          .map(place -> " was removed from node.env, but is still set in " + place + remedy)
          .ifPresent(cause -> found.add(IgnoredSetting.of(name, cause)));
    }
    return found;
  }
}
