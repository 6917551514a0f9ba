package io.novakms.client;

import java.time.Duration;

/** Limits the wait for an HTTP exchange. The limit may change during the wait. */
interface TimeLimit {
  /** Returns how long to wait before calling this again, or zero if the wait must end. */
  Duration nextWait();

  /** Records that a part of a response has arrived. Any thread may call it. */
  default void received(int bytes) {}
}
