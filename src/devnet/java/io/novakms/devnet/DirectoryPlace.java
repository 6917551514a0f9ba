package io.novakms.devnet;

import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * A node's directory on this machine, and the server that runs it. Unlike the other places, it has
 * a key store and a journal, as on a company's server.
 */
final class DirectoryPlace implements NodePlace {
  private static final Duration POLL = Duration.ofMillis(100);

  private final InitializedNode node;
  private DirectoryServer server;
  private boolean isDeployed;

  DirectoryPlace(InitializedNode node, ServerKind kind) {
    this.node = node;
    this.server = kind.install(node);
  }

  /** Installs another server for the next start. The node must not be running. */
  void moveTo(ServerKind kind) {
    server = kind.install(node);
    isDeployed = false;
  }

  /** Returns the administration console of the current server, if it has one. */
  Optional<AdminConsole> console() {
    return server.console();
  }

  @Override
  public URI url() {
    return URI.create("https://localhost:" + node.httpsPort());
  }

  @Override
  public ProcessBuilder prepare() {
    return server.command();
  }

  @Override
  public void started(Process launcher) {
    long deadline = System.nanoTime() + Programs.DEADLINE.toNanos();
    while (launcher.isAlive() && serverOf(launcher).isEmpty() && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(POLL.toNanos());
    }
    serverOf(launcher).ifPresent(OrphanGuard.ofThisJvm()::add);
    if (!isDeployed) {
      server.deploy(launcher);
      isDeployed = true;
    }
  }

  /** Returns the server's JVM, because not every launcher passes signals on to it. */
  @Override
  public ProcessHandle nodeOf(Process launcher) {
    return serverOf(launcher).orElseGet(launcher::toHandle);
  }

  @Override
  public void kill(Process launcher) {
    // The launcher goes first, because it might start the server again.
    var started = launcher.descendants().toList();
    launcher.destroyForcibly();
    started.forEach(ProcessHandle::destroyForcibly);
    started.forEach(process -> process.onExit().join());
  }

  private static Optional<ProcessHandle> serverOf(Process launcher) {
    return launcher.descendants().filter(DirectoryPlace::isServer).findFirst();
  }

  /**
   * The launchers also run short programs in Java, but only a server ends when it has no memory.
   */
  private static boolean isServer(ProcessHandle process) {
    return process.info().commandLine().orElse("").contains("-XX:+ExitOnOutOfMemoryError");
  }
}
