package io.novakms.client;

import java.util.Optional;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.digests.SHA256Digest;

/**
 * The jar from which an app gets Bouncy Castle's basic classes. It may be an old one, such as
 * {@code bcprov-jdk15on}, that precedes a current one on the class path.
 */
final class BouncyCastleJar {
  static final String REMEDY =
      "a newer org.bouncycastle:bcprov-jdk18on; use 1.87 or later, and remove other bcprov jars";

  private BouncyCastleJar() {}

  /**
   * Returns whether this jar lacks the class. It does not load the class, because the JVM would
   * then refuse this jar's classes in the same package, which have another signer.
   */
  static boolean lacks(String className) {
    return !location(className).equals(location(SHA256Digest.class.getName()));
  }

  private static Optional<String> location(String className) {
    String path = "/" + className.replace('.', '/') + ".class";
    String entry = "(/META-INF/versions/\\d+)?" + Pattern.quote(path) + ".*";
    return Optional.ofNullable(SHA256Digest.class.getResource(path))
        .map(url -> url.toString().replaceFirst(entry, ""));
  }
}
