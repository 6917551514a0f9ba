package io.novakms.devnet;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/**
 * One node: a server process that serves the WAR at its {@link NodePlace}. It can be stopped,
 * killed and started again; the end of this JVM, in whatever way, ends it, too.
 *
 * <p>Of this JVM's environment it sees nothing but what finds programs and files; its settings are
 * those that it is given.
 */
public final class NodeProcess implements AutoCloseable {
  private static final Duration STOP_DEADLINE = Duration.ofSeconds(10);

  private final NodeLaunch launch;
  private final NodePlace place;
  private final Thread onExit;
  private Process process;

  /** A process that does not run yet. */
  NodeProcess(NodeLaunch launch, NodePlace place) {
    this.launch = launch;
    this.place = place;
    this.onExit = new Thread(this::kill, launch.name() + "-end");
    Runtime.getRuntime().addShutdownHook(onExit);
  }

  /** What the node is called. */
  public String name() {
    return launch.name();
  }

  /** Where this machine reaches it: scheme, {@code localhost} and port. */
  public URI url() {
    return place.url();
  }

  /** Where the registry says that it serves. */
  URI registeredUrl() {
    return place.registeredUrl();
  }

  /** Everything that it printed, over all its starts. */
  public Path log() {
    return launch.log();
  }

  /** The number of the process that runs, or ran last. */
  public synchronized long pid() {
    return place.nodeOf(process).pid();
  }

  /** How the process ended; empty while it runs. */
  public synchronized OptionalInt exitCode() {
    return process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue());
  }

  /** Starts the process, and may return before it listens. Does nothing if it is running. */
  public void start() {
    // Without the lock, so that a slow deployment does not delay the end of this JVM.
    launch().ifPresent(place::started);
  }

  /** Returns where the node runs. */
  NodePlace place() {
    return place;
  }

  private synchronized Optional<Process> launch() {
    if (process != null && process.isAlive()) {
      return Optional.empty();
    }
    try {
      process = place.prepare().start();
    } catch (IOException e) {
      throw new DevnetException("java could not be started: " + PayaraMicro.java(), e);
    }
    OrphanGuard.ofThisJvm().add(process.toHandle());
    return Optional.of(process);
  }

  /** Asks the process to end, and waits; kills it where it takes too long, or can't be asked. */
  public synchronized void stop() {
    if (process == null || !place.hearsSignals()) {
      kill();
      return;
    }
    place.nodeOf(process).destroy();
    try {
      if (!process.waitFor(STOP_DEADLINE.toSeconds(), TimeUnit.SECONDS)) {
        place.kill(process);
      }
    } catch (InterruptedException e) {
      place.kill(process);
      Thread.currentThread().interrupt();
    }
    awaitEnd();
  }

  /** Kills the process, as {@code kill -9} does: it can't say goodbye. */
  public synchronized void kill() {
    if (process != null) {
      place.kill(process);
      awaitEnd();
    }
  }

  @Override
  public void close() {
    stop();
    place.close();
    try {
      Runtime.getRuntime().removeShutdownHook(onExit);
    } catch (IllegalStateException e) {
      // The JVM is ending, and runs the hook: killing what has ended does no harm.
    }
  }

  private void awaitEnd() {
    process.onExit().join();
    OrphanGuard.ofThisJvm().drop(process.toHandle());
  }
}
