package io.novakms.devnet;

import java.util.Optional;

/** Payara Micro as {@code nova-kms server} starts it, with the WAR deployed. */
record CommandServer(InitializedNode node) implements DirectoryServer {
  @Override
  public ProcessBuilder command() {
    return node.program(node.command(), "server", node.directory());
  }

  @Override
  public void deploy(Process launcher) {
    // The command deploys the WAR itself.
  }

  @Override
  public Optional<AdminConsole> console() {
    return Optional.empty();
  }
}
