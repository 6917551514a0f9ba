package io.novakms.node;

/** Is notified how ticks end, on the thread on which they end; must return at once. */
public interface TickListener {
  /** A tick ended, with any result. */
  void finished(TickReport report);

  /** A tick did not end: it hung and was abandoned, or failed, or no thread was free for it. */
  void failed();
}
