package io.novakms.disk;

/** Receives the measurements of a node's file operations. It must return at once. */
@FunctionalInterface
public interface DiskListener {
  /** Records an operation that has ended after {@code nanos} nanoseconds. */
  void ended(DiskOperation operation, long nanos, boolean hasFailed);
}
