package io.novakms.model;

import java.util.regex.Pattern;

/**
 * The name of a secret that a person sets for an app.
 *
 * @param text the name
 */
public record SecretName(String text) {
  /** The beginning of the keys under which secrets are stored. */
  public static final String KEY_PREFIX = "nova-kms/secrets/";

  private static final Pattern FORM = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}");

  /** Checks the name. The message does not repeat it, because it may be a misplaced value. */
  public SecretName {
    if (!FORM.matcher(text).matches()) {
      throw new IllegalArgumentException(
          "a secret's name must have 1 to 128 of the characters A-Z, a-z, 0-9, '_', '.' and '-',"
              + " and must not begin with '.' or '-'");
    }
  }

  /** Returns the key under which the app reads the secret. */
  public String key() {
    return KEY_PREFIX + text;
  }

  @Override
  public String toString() {
    return text;
  }
}
