package io.novakms.wiring.server;

import java.time.Duration;
import org.bouncycastle.crypto.CryptoServicesRegistrar;

/**
 * Keeps the libraries from leaving objects in the server's threads. Those threads outlive a
 * deployment, and each such object would keep all of the application's classes in memory.
 */
final class LibraryThreadLocals {
  private static final Duration MAX_WAIT = Duration.ofMinutes(1);

  private LibraryThreadLocals() {}

  /** Must precede the first use of Bouncy Castle. */
  static void prepare() {
    // Bouncy Castle stores its defaults in the thread that first uses it.
    Runnable use = CryptoServicesRegistrar::getServicesConstraints;
    Thread first = Thread.ofPlatform().name("nova-kms-start").daemon().start(use);
    try {
      first.join(MAX_WAIT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
