package io.novakms.model;

/** The limit of a batch, which nodes enforce and the command follows. */
public final class BatchLimits {
  /** The maximum number of operations, or of secrets. */
  public static final int MAX_OPERATIONS = 100;

  private BatchLimits() {}
}
