package io.novakms.client;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds misspelled settings, which would otherwise be ignored without a word. */
final class SettingNames {
  private static final String PIN = ClientSettings.PREFIX + "cluster-key";
  private static final int MAX_TYPOS = 2;

  /** The settings of all Nova KMS clients, as properties. */
  private static final List<String> KNOWN =
      Stream.of(
              "ca-file",
              "capsule-url",
              "cluster-key",
              "config-consistent",
              "deadline",
              "fallback-nodes",
              "generation",
              "kms-app-id",
              "older-nodes",
              "post-quantum",
              "registry",
              "rpc-url",
              "tee-key-file",
              "trusts-absence",
              "via",
              "wallet-key-file")
          .map(name -> ClientSettings.PREFIX + name)
          .toList();

  private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

  private SettingNames() {}

  /**
   * Logs one warning for each variable or property that looks like a setting but is not one.
   *
   * @throws IllegalStateException if one looks like a misspelled pin, and no pin is set
   */
  static void check(Collection<String> variables, Collection<String> properties, boolean isPinned) {
    check(variables, KNOWN.stream().map(ClientSettings::variable).toList(), isPinned, "variable");
    check(properties, KNOWN, isPinned, "property");
  }

  private static void check(
      Collection<String> names, List<String> known, boolean isPinned, String kind) {
    String pin = plain(PIN);
    for (String name : new TreeSet<>(names)) {
      String plain = plain(name);
      boolean isLikePin =
          Math.abs(plain.length() - pin.length()) <= MAX_TYPOS && distance(plain, pin) <= MAX_TYPOS;
      if (known.contains(name) || !(isLikePin || plain.startsWith(plain(ClientSettings.PREFIX)))) {
        continue;
      }
      String closest =
          known.stream()
              .min(Comparator.comparingInt(one -> distance(plain, plain(one))))
              .orElseThrow();
      String problem =
          "the %s '%s' is not a setting"
              .formatted(kind, name.replace("\uFEFF", "<byte order mark>"));
      if (isLikePin && !isPinned) {
        throw new IllegalStateException(
            problem
                + ", so the client would run without a pin; rename it to "
                + closest
                + ", or remove it");
      }
      if (REPORTED.add(name)) {
        Warning.UNKNOWN_SETTING.log(problem, closest);
      }
    }
  }

  /** An editor's byte order mark ends up in the name of a file's first variable. */
  private static String plain(String name) {
    return ClientSettings.variable(Json.withoutMark(name.strip()));
  }

  /** Returns the Levenshtein distance. */
  private static int distance(String first, String second) {
    int[] row = IntStream.rangeClosed(0, second.length()).toArray();
    for (int i = 0; i < first.length(); i++) {
      int[] above = row.clone();
      row[0] = i + 1;
      for (int j = 0; j < second.length(); j++) {
        int replaced = above[j] + (first.charAt(i) == second.charAt(j) ? 0 : 1);
        row[j + 1] = Math.min(replaced, Math.min(above[j + 1], row[j]) + 1);
      }
    }
    return row[second.length()];
  }
}
