package io.novakms.testing;

import java.util.logging.ConsoleHandler;
import java.util.logging.Handler;
import java.util.logging.Logger;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Sends the audit events of nodes in the tests' own JVM to {@code System.err}, which Maven saves in
 * a file. For a handler of exactly the class {@link ConsoleHandler}, a node writes to the process's
 * descriptor instead, and Maven prints that.
 */
public final class CapturedConsole implements LauncherSessionListener {
  @Override
  public void launcherSessionOpened(LauncherSession session) {
    Logger root = Logger.getLogger("");
    for (Handler handler : root.getHandlers()) {
      if (handler.getClass() == ConsoleHandler.class) {
        root.removeHandler(handler);
        root.addHandler(new ConsoleHandler() {});
      }
    }
  }
}
