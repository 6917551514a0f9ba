package io.novakms.model;

import java.util.Locale;
import java.util.stream.Stream;

/** What a node has of a master secret, as it tells its peers in {@code /status}. */
public enum SecretHolding {
  /** It has the secret whose hash it last read from the chain. */
  VERIFIED,
  /** It has a secret that the chain does not confirm. */
  UNVERIFIED,
  /** It has none, but its data directory or its operator shows that there was one. */
  EARLIER,
  /** It can't read its files, which may hold one. */
  UNREADABLE,
  /** It has none, and knows of none. */
  NONE,
  /** It has not said. */
  UNKNOWN;

  /** Returns the constant for {@code word}, or {@link #UNKNOWN}. */
  public static SecretHolding of(String word) {
    return Stream.of(values()).filter(one -> one.word().equals(word)).findFirst().orElse(UNKNOWN);
  }

  /** Returns the word in {@code /status}. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
