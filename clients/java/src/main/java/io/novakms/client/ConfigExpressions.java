package io.novakms.client;

import java.util.Map;

/**
 * Protects values from MicroProfile Config, which expands {@code ${...}} in whatever a source
 * returns.
 *
 * <p>Implementations disagree about backslash escapes: Payara also removes a backslash before a
 * brace, and SmallRye Config also reduces {@code $$}. All of them insert the value of a referenced
 * property without expanding the result again. So each critical character is replaced by a
 * reference to a property whose value is that character.
 */
final class ConfigExpressions {
  private static final String DOLLAR = "nova-kms-literal.dollar";
  private static final String BACKSLASH = "nova-kms-literal.backslash";

  /** Expands to an empty value, which unsets a property. Payara skips a plain empty value. */
  static final String UNSET = "${nova-kms-literal.unset:}";

  /** The properties that a protected value refers to. */
  static final Map<String, String> LITERALS = Map.of(DOLLAR, "$", BACKSLASH, "\\");

  private ConfigExpressions() {}

  /** Returns an expression that expands to {@code value}. */
  static String protect(String value) {
    if (!value.contains("$") && !value.contains("\\{") && !value.contains("\\}")) {
      return value;
    }
    return value.replace("$", "${" + DOLLAR + "}").replace("\\", "${" + BACKSLASH + "}");
  }
}
