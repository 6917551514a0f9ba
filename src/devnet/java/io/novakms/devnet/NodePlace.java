package io.novakms.devnet;

import java.net.URI;

/** Where the process of one node runs, how it is started there, and how others reach it. */
interface NodePlace extends AutoCloseable {
  /** Where this machine reaches the node, without a slash at the end. */
  URI url();

  /** Where the registry says that the node is. */
  default URI registeredUrl() {
    return url();
  }

  /** The process, ready to be started; what an earlier one left is cleared away. */
  ProcessBuilder prepare();

  /** Does what is left to do once {@code process} runs, such as a deployment. It may take long. */
  default void started(Process process) {}

  /** Returns the process that runs the node: {@code process}, or one that it has started. */
  default ProcessHandle nodeOf(Process process) {
    return process.toHandle();
  }

  /** Whether the node can be asked to end. Else it can only be killed. */
  default boolean hearsSignals() {
    return true;
  }

  /** Kills {@code process}, which {@link #prepare} prepared, and all that it started. */
  default void kill(Process process) {
    process.destroyForcibly();
  }

  /** Gives back what the place has of its own; nothing runs there any more. */
  @Override
  default void close() {}
}
