package io.novakms.node;

/**
 * The calls with which a {@link NodeTick} follows an operator's decisions. {@code TickBean}
 * implements them. Each returns in bounded time.
 */
public interface OperatorSteps {
  /** Applies the settings that can change while the node runs, and continues a drain. */
  void followSettings();

  /** Hands this node's records to the members, because it has just been removed from them. */
  void handOverRecords();
}
