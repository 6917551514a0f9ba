package io.novakms.wiring.server;

import com.fasterxml.jackson.core.util.BufferRecyclers;
import java.time.Duration;
import org.bouncycastle.crypto.CryptoServicesRegistrar;

/**
 * Keeps the libraries from leaving objects in the server's threads. Those threads outlive a
 * deployment, and each such object would keep all of the application's classes in memory.
 */
@SuppressWarnings("deprecation") // JsonNode.toString still uses BufferRecyclers, and has no option.
final class LibraryThreadLocals {
  private static final Duration MAX_WAIT = Duration.ofMinutes(1);

  private LibraryThreadLocals() {}

  /** Must precede the first use of Jackson and Bouncy Castle. */
  static void prepare() {
    trackJsonBuffers();
    // Bouncy Castle stores its defaults in the thread that first uses it.
    Thread first = new Thread(CryptoServicesRegistrar::getServicesConstraints, "nova-kms-start");
    first.setDaemon(true);
    first.start();
    try {
      first.join(MAX_WAIT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Takes Jackson's buffers, which hold parts of recent messages, away from all threads. */
  static void release() {
    BufferRecyclers.releaseBuffers();
  }

  /** Jackson reads the property once, so the server's own Jackson need not see it. */
  private static void trackJsonBuffers() {
    String property = BufferRecyclers.SYSTEM_PROPERTY_TRACK_REUSABLE_BUFFERS;
    String before = System.setProperty(property, "true");
    try {
      BufferRecyclers.releaseBuffers();
    } finally {
      System.getProperties().compute(property, (name, ours) -> before);
    }
  }
}
