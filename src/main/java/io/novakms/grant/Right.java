package io.novakms.grant;

import io.novakms.model.Require;
import io.novakms.model.SecretName;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * One right of a grant, such as {@code read:orders/*}. Names are never normalized.
 *
 * @param name without a final star; empty for a kind that has no names
 * @param isPrefix whether the right covers every name that starts with {@code name}
 */
public record Right(Kind kind, String name, boolean isPrefix) {
  private static final String CLIENTS = "nova-kms/";
  private static final String RUNTIME_WALLET = "wallet/eth/app/";

  /** What a right allows. */
  public enum Kind {
    READ,
    WRITE,
    SECRET,
    SET_SECRET,
    DERIVE,
    SIGN,
    ENCRYPT,
    DECRYPT,
    INSPECT;

    /** Returns the kind as people write it. */
    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns whether a right of this kind is for a name. */
    public boolean hasName() {
      return this != ENCRYPT && this != DECRYPT && this != INSPECT;
    }
  }

  /**
   * Reads the result of {@link #text}.
   *
   * @throws IllegalArgumentException if it is malformed or could cover nothing. The message does
   *     not repeat the name
   */
  public static Right parse(String text) {
    String[] parts = text.split(":", 2);
    Kind kind = kindOf(parts[0]);
    String pattern = parts.length == 2 ? parts[1] : "";
    if (kind.hasName() ? pattern.isEmpty() : parts.length == 2) {
      throw new IllegalArgumentException(
          kind.hasName()
              ? "'%s' needs a name, as in %<s:NAME or %<s:PREFIX*".formatted(kind.word())
              : "'" + kind.word() + "' takes no name");
    }
    boolean isPrefix = pattern.endsWith("*");
    String name = isPrefix ? pattern.substring(0, pattern.length() - 1) : pattern;
    requireCoverable(kind, name);
    return new Right(kind, name, isPrefix);
  }

  private static Kind kindOf(String word) {
    List<String> words = Stream.of(Kind.values()).map(Kind::word).toList();
    if (!words.contains(word)) {
      throw new IllegalArgumentException("a right begins with one of " + String.join(", ", words));
    }
    return Kind.values()[words.indexOf(word)];
  }

  private static void requireCoverable(Kind kind, String name) {
    Require.that(!name.contains("*"), "a name is literal, and only its end may be a '*'");
    if (isReserved(name)) {
      throw new IllegalArgumentException(
          "no right reaches names under "
              + (CLIENTS + " or " + RUNTIME_WALLET)
              + ". Secrets need 'secret:NAME', and ciphertexts 'encrypt' or 'decrypt'");
    }
    if ((kind == Kind.SECRET || kind == Kind.SET_SECRET) && !name.isEmpty()) {
      new SecretName(name);
    }
  }

  /** Returns whether no right covers {@code name}, whatever its pattern. */
  static boolean isReserved(String name) {
    return name.startsWith(CLIENTS) || name.startsWith(RUNTIME_WALLET);
  }

  /** Returns whether this right allows {@code wanted} for {@code target}. */
  boolean covers(Kind wanted, String target) {
    boolean isKind = kind == wanted || kind == Kind.DECRYPT && wanted == Kind.ENCRYPT;
    if (!isKind || !target.startsWith(name)) {
      return false;
    }
    boolean hasContexts = kind == Kind.DERIVE || kind == Kind.SIGN;
    boolean isBelow = hasContexts && target.startsWith(":", name.length());
    return (isPrefix || isBelow || target.length() == name.length()) && !isReserved(target);
  }

  /** Returns the right as people write it. */
  public String text() {
    return kind.word() + (kind.hasName() ? ":" + name : "") + (isPrefix ? "*" : "");
  }

  @Override
  public String toString() {
    return "Right[" + kind + ", name hidden]";
  }
}
