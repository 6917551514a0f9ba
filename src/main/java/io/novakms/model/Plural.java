package io.novakms.model;

/** Writes a number with its noun, for messages. */
public final class Plural {
  private Plural() {}

  /** Returns, for example, "1 peer" or "2 peers". The noun's plural must end in a plain "s". */
  public static String of(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }
}
