package io.novakms.grant;

import io.novakms.crypto.Sha256;

/**
 * The form in which a holder sends its grant: {@code APP.TERMS.SIGNATURE}. A node has encrypted the
 * terms, and the issuer has signed the first two parts.
 *
 * @param text as it was sent, with nothing verified
 * @param id the SHA-256 of {@code text} in hex, which proofs and responses name
 */
public record GrantToken(String text, String id) {
  /** The header that carries a token. */
  public static final String HEADER = "x-app-grant";

  /** The maximum length of a token. */
  public static final int MAX_CHARS = 4096;

  /** Returns the token with {@code text}. */
  public static GrantToken of(String text) {
    return new GrantToken(text, Sha256.hexOf(text));
  }

  /** Returns the text that an issuer signs with EIP-191 to complete {@code unsigned}. */
  public static String issuerText(String unsigned) {
    return "NovaKMS:Grant:" + of(unsigned).id();
  }

  /** Returns the text that a holder signs where an instance signs {@code usual}. */
  public String proofText(String usual) {
    return "NovaKMS:GrantAuth:" + id + ":" + usual;
  }

  @Override
  public String toString() {
    return "GrantToken[" + id + "]";
  }
}
