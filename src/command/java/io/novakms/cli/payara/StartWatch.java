package io.novakms.cli.payara;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;

/**
 * Ends a Payara that has finished its start without its application, if the launcher asks for that.
 * Payara boots and deploys on the main thread, so the start is over when that thread ends.
 */
final class StartWatch {
  /** Set by a launcher. The WAR clears it once the node has started. */
  private static final String EXIT_ON_FAILURE = "kms.exit.on.failed.start";

  private boolean hasBegun;
  private volatile boolean isCancelled;
  private volatile boolean hasDeployed;
  private volatile boolean hasFailed;

  /** Begins to watch. Later calls do nothing. */
  synchronized void begin() {
    if (hasBegun || !Boolean.getBoolean(EXIT_ON_FAILURE)) {
      return;
    }
    hasBegun = true;
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().equals("main")) {
        Thread watch = new Thread(() -> checkAfter(thread), "nova-kms-start-watch");
        // Otherwise a JVM without other threads would exit with 0 first.
        watch.setDaemon(false);
        watch.start();
      }
    }
  }

  /** Leaves the server running, because this class will not learn of its deployments. */
  void cancel() {
    isCancelled = true;
  }

  void deployed() {
    hasDeployed = true;
  }

  void failed() {
    hasFailed = true;
  }

  private void checkAfter(Thread main) {
    try {
      main.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return;
    }
    boolean isMissing = Boolean.getBoolean(EXIT_ON_FAILURE) && (hasFailed || !hasDeployed);
    if (isMissing && !isCancelled && !isShuttingDown()) {
      // Payara Server redirects System.err to a log that it writes later.
      new PrintStream(new FileOutputStream(FileDescriptor.err), true)
          .println("The application was not deployed, so the server ends. See its log above.");
      // An orderly shutdown of a server that has booted halfway may never end.
      Runtime.getRuntime().halt(1);
    }
  }

  /** A signal during the start keeps its own exit status. */
  private static boolean isShuttingDown() {
    try {
      Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
      return false;
    } catch (IllegalStateException e) {
      return true;
    }
  }
}
