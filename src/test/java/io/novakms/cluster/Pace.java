package io.novakms.cluster;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Slows the loads of a test down while a server boots, to leave the processors to the server. */
final class Pace {
  private static final int SLOWDOWN = 10;

  private volatile boolean isSlow;

  /** Pauses between two requests for {@code usual}, or longer while a server boots. */
  void pause(Duration usual) {
    LockSupport.parkNanos(usual.multipliedBy(isSlow ? SLOWDOWN : 1).toNanos());
  }

  /** Keeps the loads slow until {@code node} reports its status. */
  void awaitBoot(OperatedNode node) {
    isSlow = true;
    try {
      node.status();
    } finally {
      isSlow = false;
    }
  }
}
