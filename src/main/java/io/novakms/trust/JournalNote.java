package io.novakms.trust;

import io.novakms.journal.JournalPosition;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a node knows of its journal from outside the data directory (docs/design/journal.md).
 *
 * @param origin the hash of generation 0 of the journal's master secret; empty if that is unknown
 * @param reach the journal's wallet, and how far it reached; empty if only its existence is known
 * @param isLost whether a start found that journal missing, and its data is not back yet
 */
public record JournalNote(Optional<SecretHash> origin, Optional<Reach> reach, boolean isLost) {
  /** The text of a node that has never had a journal. */
  public static final String NONE = "1 none";

  /** Stands for a note that can't be read: there may have been a journal, under any secret. */
  public static final JournalNote UNKNOWN =
      new JournalNote(Optional.empty(), Optional.empty(), false);

  private static final String FORMAT = "1";
  private static final String BLANK = "-";
  private static final Pattern TEXT =
      Pattern.compile("1 (-|0x[0-9a-f]{64}) (-|0x[0-9a-f]{40}) ([-0-9/]+) (present|lost)");

  /** How far the journal of {@code wallet} reached. */
  public record Reach(Wallet wallet, JournalPosition position) {}

  /** Parses {@link #text}; returns {@link #UNKNOWN} for any other text. */
  public static JournalNote parse(String text) {
    Matcher words = TEXT.matcher(text);
    if (!words.matches()) {
      return UNKNOWN;
    }
    try {
      return new JournalNote(
          word(words, 1).map(hash -> new SecretHash(hash.substring(2))),
          word(words, 2)
              .map(Wallet::parse)
              .flatMap(
                  wallet -> JournalPosition.parse(words.group(3)).map(at -> new Reach(wallet, at))),
          words.group(4).equals("lost"));
    } catch (IllegalArgumentException e) {
      return UNKNOWN;
    }
  }

  private static Optional<String> word(Matcher words, int group) {
    return Optional.of(words.group(group)).filter(word -> !word.equals(BLANK));
  }

  /** Returns the line that is stored. */
  public String text() {
    return String.join(
        " ",
        FORMAT,
        origin.map(SecretHash::toString).orElse(BLANK),
        reach.map(known -> known.wallet().address()).orElse(BLANK),
        reach.map(known -> known.position().toString()).orElse(BLANK),
        isLost ? "lost" : "present");
  }

  /** Returns whether the note may be about a journal under the secret with this origin. */
  public boolean isAbout(SecretHash secret) {
    return origin.map(secret::equals).orElse(true);
  }

  /** Returns the first incarnation after the noted one; 0 if no position is known. */
  long nextIncarnation() {
    return reach.map(known -> known.position().incarnation() + 1).orElse(0L);
  }

  JournalNote present() {
    return new JournalNote(origin, reach, false);
  }

  JournalNote lost() {
    return new JournalNote(origin, reach, true);
  }
}
