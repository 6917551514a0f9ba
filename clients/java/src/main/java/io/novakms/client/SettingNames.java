package io.novakms.client;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds misspelled settings, which would otherwise be ignored without a word. */
final class SettingNames {
  private static final String PREFIX = ClientSettings.variable(ClientSettings.PREFIX);
  private static final String FORMER = PREFIX + "CIPHERTEXT_FORMAT";
  private static final int MAX_TYPOS = 2;
  private static final int LETTERS_PER_TYPO = 3;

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
              "grant-file",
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
   * Logs one warning for each unknown variable or property.
   *
   * @throws IllegalStateException if one resembles a setting
   */
  static void check(Collection<String> variables, Collection<String> properties) {
    check(variables, KNOWN.stream().map(ClientSettings::variable).toList(), "variable");
    check(properties, KNOWN, "property");
  }

  private static void check(Collection<String> names, List<String> known, String kind) {
    Set<String> unknown = new TreeSet<>(names);
    known.forEach(unknown::remove);
    for (String name : unknown) {
      String plain = plain(name);
      String problem =
          "the " + kind + " '" + name.replace("\uFEFF", "<byte order mark>") + "' is not a setting";
      for (String setting : known) {
        if (resembles(plain, plain(setting))) {
          throw new IllegalStateException(problem + "; rename it to " + setting + ", or remove it");
        }
      }
      if (plain.startsWith(PREFIX) && !plain.equals(FORMER) && REPORTED.add(name)) {
        Warning.UNKNOWN_SETTING.log(problem);
      }
    }
  }

  /** Returns whether the two differ only by typos, or by words at the end. */
  private static boolean resembles(String name, String setting) {
    int typos = Math.min(MAX_TYPOS, (setting.length() - PREFIX.length()) / LETTERS_PER_TYPO);
    return (Math.abs(name.length() - setting.length()) <= typos && distance(name, setting) <= typos)
        || name.startsWith(setting + "_")
        || (name.startsWith(PREFIX) && setting.startsWith(name + "_"));
  }

  /** An editor's byte order mark ends up in the name of a file's first variable. */
  private static String plain(String name) {
    return Json.withoutMark(name.strip())
        .replace('.', '_')
        .replace('-', '_')
        .toUpperCase(Locale.ROOT);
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
