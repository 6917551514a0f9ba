package io.novakms.client;

import java.util.List;
import java.util.stream.Stream;

/** What the rights of a grant cover, as a node decides it. */
record FakeRights(List<String> rights) {
  /** Returns whether a node accepts {@code right} in a grant. */
  static boolean isValid(String right) {
    return right.matches(
            "encrypt|decrypt|inspect|(read|write|derive|sign):(\\*|[^*]+\\*?)"
                + "|(set-)?secret:(\\*|\\w[\\w.-]{0,127}\\*?)")
        && !isReserved(right.substring(right.indexOf(':') + 1));
  }

  /** Returns whether {@code kind:name} is granted. A kind without names ignores {@code name}. */
  boolean covers(String kind, String name) {
    if (rights.contains(kind) || (kind.equals("encrypt") && rights.contains("decrypt"))) {
      return true;
    }
    boolean hasContexts = kind.equals("derive") || kind.equals("sign");
    return !isReserved(name)
        && rights.stream()
            .filter(right -> right.startsWith(kind + ":"))
            .map(right -> right.substring(kind.length() + 1))
            .anyMatch(
                pattern ->
                    pattern.endsWith("*")
                        ? name.startsWith(pattern.substring(0, pattern.length() - 1))
                        : name.equals(pattern) || (hasContexts && name.startsWith(pattern + ":")));
  }

  /** Returns whether the holder may read and list a stored key. */
  boolean mayRead(String key) {
    return covers("read", key)
        || (key.startsWith(Secrets.PREFIX)
            && covers("secret", key.substring(Secrets.PREFIX.length())))
        || (key.equals(Secrets.ADMINS_KEY) && rights.contains("inspect"));
  }

  private static boolean isReserved(String name) {
    return Stream.of("nova-kms/", "wallet/eth/app/").anyMatch(name::startsWith);
  }
}
