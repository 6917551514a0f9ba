package io.novakms.model;

import java.util.regex.Pattern;

/**
 * The keccak256 of a key policy's normal form. It is an input of the key derivation.
 *
 * @param hex 64 lower-case hex digits, without {@code 0x}
 */
public record PolicyHash(String hex) {
  private static final Pattern FORM = Pattern.compile("[0-9a-f]{64}");

  /** Checks the form. */
  public PolicyHash {
    Require.that(FORM.matcher(hex).matches(), "a policy hash must be 64 lower-case hex digits");
  }

  /** Returns {@code 0x} and the hex digits. */
  @Override
  public String toString() {
    return "0x" + hex;
  }
}
