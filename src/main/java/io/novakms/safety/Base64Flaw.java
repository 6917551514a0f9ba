package io.novakms.safety;

import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.Set;

/**
 * Recognizes a JVM that is open to CVE-2026-114938, with which crafted Base64 corrupts its memory.
 *
 * <p>Only x86-64 processors with AVX-512 VBMI run the faulty code. The check ignores the
 * processor's model, so that a node does not start on one machine and fail on its replacement.
 */
public final class Base64Flaw {
  /** The option of Java that avoids the flaw. HotSpot accepts it on every architecture. */
  public static final String OPTION = "-XX:-UseBASE64Intrinsics";

  private static final Set<String> X86_64 = Set.of("amd64", "x86_64");
  private static final Runtime.Version FIXED_25 = Runtime.Version.parse("25.0.5.1");

  /** Java 26 was no longer maintained when the flaw was fixed. */
  private static final Runtime.Version FIXED_LATER = Runtime.Version.parse("27.0.1.1");

  private Base64Flaw() {}

  /** Returns why no node may run in this JVM, with both remedies; empty if it is safe. */
  public static Optional<String> refusal() {
    if (!affects(Runtime.version(), System.getProperty("os.arch")) || isAvoided()) {
      return Optional.empty();
    }
    return Optional.of(
        ("Java %s has the flaw CVE-2026-114938, with which a request can run code in the node."
                + " Update Java to %s or later, or restart the server with the Java option %s,"
                + " which configure.sh and start-micro.sh of this release set.")
            .formatted(Runtime.version(), firstFixed(Runtime.version()), OPTION));
  }

  static boolean affects(Runtime.Version java, String architecture) {
    return X86_64.contains(architecture) && java.compareTo(firstFixed(java)) < 0;
  }

  private static Runtime.Version firstFixed(Runtime.Version java) {
    return java.feature() == FIXED_25.feature() ? FIXED_25 : FIXED_LATER;
  }

  /** A JVM that does not report the flag must have been started with the option. */
  private static boolean isAvoided() {
    return JvmRules.flag("UseBASE64Intrinsics")
        .map(isOn -> !isOn)
        .orElseGet(() -> ManagementFactory.getRuntimeMXBean().getInputArguments().contains(OPTION));
  }
}
