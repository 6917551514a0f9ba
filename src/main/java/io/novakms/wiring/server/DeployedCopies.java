package io.novakms.wiring.server;

import java.util.UUID;

/**
 * Records which copies of the application run in this JVM, so that only the last one closes the
 * ports that they share. Copies have no class in common, so the list is a system property. Safe for
 * use by many threads.
 */
final class DeployedCopies {
  private static final String PROPERTY = "io.novakms.copies";

  private final String entry = UUID.randomUUID() + ";";

  /** Returns whether any copy is on the list. */
  static boolean isAnyDeployed() {
    return System.getProperty(PROPERTY) != null;
  }

  /** Puts this copy on the list, and returns whether it is the only one. */
  boolean join() {
    return entry.equals(
        System.getProperties().compute(PROPERTY, (name, all) -> others(all) + entry));
  }

  /** Takes this copy off the list, if it is there, and returns whether the list is empty. */
  boolean leave() {
    return System.getProperties()
            .compute(PROPERTY, (name, all) -> others(all).isEmpty() ? null : others(all))
        == null;
  }

  private String others(Object all) {
    return all == null ? "" : all.toString().replace(entry, "");
  }
}
