package io.novakms.wiring.server;

import io.novakms.diagnostics.LogContext;
import jakarta.servlet.ServletContext;
import java.lang.System.Logger.Level;
import java.util.Set;

/**
 * Loads the application's own classes at deployment, without initializing them.
 *
 * <p>The server opens a file for each class in {@code WEB-INF/classes}, and the JVM never retries a
 * reference that it once failed to resolve. Code that first ran while the process had no free file
 * descriptor would therefore fail until a restart. The libraries' jars stay open.
 */
final class ClassPreloader {
  private static final System.Logger LOG = LogContext.logger("io.novakms.config");

  private static final String ROOT = "/WEB-INF/classes/";
  private static final String SUFFIX = ".class";

  private ClassPreloader() {}

  /** Loads every class in {@code WEB-INF/classes} that can be loaded on this server. */
  static void loadAll(ServletContext application) {
    loadDirectory(application, ROOT);
  }

  private static void loadDirectory(ServletContext application, String directory) {
    Set<String> paths = application.getResourcePaths(directory);
    for (String path : paths == null ? Set.<String>of() : paths) {
      if (path.endsWith("/")) {
        loadDirectory(application, path);
      } else if (path.endsWith(SUFFIX)) {
        String name = path.substring(ROOT.length(), path.length() - SUFFIX.length());
        load(name.replace('/', '.'), application.getClassLoader());
      }
    }
  }

  private static void load(String name, ClassLoader loader) {
    try {
      Class.forName(name, false, loader);
    } catch (ClassNotFoundException | LinkageError e) {
      // For example a health check on a server without MicroProfile Health, which has its own
      // error.
      LOG.log(Level.DEBUG, "the class {0} cannot be loaded on this server", name);
    }
  }
}
