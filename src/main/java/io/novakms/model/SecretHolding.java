package io.novakms.model;

/** What a node has of a master secret, as it tells its peers in {@code /status}. */
public enum SecretHolding implements Word {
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
    return Word.find(values(), word).orElse(UNKNOWN);
  }
}
