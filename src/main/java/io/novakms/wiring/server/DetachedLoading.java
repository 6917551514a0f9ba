package io.novakms.wiring.server;

import java.net.URL;
import java.net.URLClassLoader;
import java.security.PrivilegedActionException;
import java.security.PrivilegedExceptionAction;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Initializes a class in a new class loader, so that neither the loader nor the threads that the
 * class starts refer to the application.
 *
 * <p>A thread inherits its creator's group, context class loader and inheritable thread-local
 * values. Before Java 24, threads and loaders also keep the protection domains of their creator's
 * stack. {@link SharedCorretto} therefore runs a copy of this class that has an empty domain, and
 * this class may use only the JDK.
 */
public final class DetachedLoading implements Callable<ClassLoader> {
  private static final long MAX_MINUTES = 5;

  private final String name;
  private final URL jar;
  private final String className;

  /** Prepares to initialize {@code className} from {@code jar}, in a loader called {@code name}. */
  public DetachedLoading(String name, URL jar, String className) {
    this.name = name;
    this.jar = jar;
    this.className = className;
  }

  /** Returns the loader, once the class is initialized. */
  @Override
  @SuppressWarnings("removal") // Nothing else hides the callers' protection domains.
  public ClassLoader call() throws PrivilegedActionException {
    return java.security.AccessController.doPrivileged(
        (PrivilegedExceptionAction<ClassLoader>) this::load);
  }

  private ClassLoader load() throws Exception {
    ClassLoader loader =
        new URLClassLoader(name, new URL[] {jar}, ClassLoader.getPlatformClassLoader());
    FutureTask<Class<?>> loading = new FutureTask<>(() -> initialize(loader));
    ThreadGroup root = Thread.currentThread().getThreadGroup();
    while (root.getParent() != null) {
      root = root.getParent();
    }
    Thread thread = new Thread(root, loading, name, 0, false);
    thread.setDaemon(true);
    thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
    thread.start();
    loading.get(MAX_MINUTES, TimeUnit.MINUTES);
    return loader;
  }

  private Class<?> initialize(ClassLoader loader) throws ClassNotFoundException {
    // Starts the JDK's timer thread, which never ends either, before the application can.
    new CompletableFuture<Void>().completeOnTimeout(null, 1, TimeUnit.NANOSECONDS);
    Thread.currentThread().setContextClassLoader(loader);
    return Class.forName(className, true, loader);
  }
}
