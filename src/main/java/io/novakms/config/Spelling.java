package io.novakms.config;

/** Measures how much two names differ, to recognize misspelled settings. */
public final class Spelling {
  private Spelling() {}

  /** Returns whether at most {@code edits} insertions, deletions or changes turn a into b. */
  public static boolean isWithin(int edits, String a, String b) {
    return Math.abs(a.length() - b.length()) <= edits && distance(a, b) <= edits;
  }

  /** Returns the Levenshtein distance. */
  public static int distance(String a, String b) {
    int[] row = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int changed = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(changed, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[b.length()];
  }
}
