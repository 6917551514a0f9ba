package io.novakms.devnet;

import java.util.Optional;

/** A server that is configured to run one node's directory. */
interface DirectoryServer {
  /** Returns the command that runs the server in the foreground. */
  ProcessBuilder command();

  /**
   * Waits until the server that {@code launcher} starts accepts deployments, and deploys the WAR.
   * The server remembers it, so this is needed only after its first start.
   *
   * @throws DevnetException if the server ends or refuses the WAR
   */
  void deploy(Process launcher);

  /** Returns the server's administration console, if it has one. */
  Optional<AdminConsole> console();
}
