package io.novakms.wiring.server;

import java.net.URL;
import java.net.URLClassLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Initializes a class in a new class loader, so that neither the loader nor the threads that the
 * class starts refer to the application.
 *
 * <p>A thread inherits its creator's group, context class loader and inheritable thread-local
 * values.
 */
final class DetachedLoading {
  private static final long MAX_MINUTES = 5;

  private DetachedLoading() {}

  /**
   * Initializes {@code className} from {@code jar} in a new loader {@code name}, and returns it.
   */
  static ClassLoader load(String name, URL jar, String className)
      throws ExecutionException, InterruptedException, TimeoutException {
    ClassLoader loader =
        new URLClassLoader(name, new URL[] {jar}, ClassLoader.getPlatformClassLoader());
    FutureTask<Class<?>> loading = new FutureTask<>(() -> initialize(loader, className));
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

  private static Class<?> initialize(ClassLoader loader, String className)
      throws ClassNotFoundException {
    // Starts the JDK's timer thread, which never ends either, before the application can.
    new CompletableFuture<Void>().completeOnTimeout(null, 1, TimeUnit.NANOSECONDS);
    Thread.currentThread().setContextClassLoader(loader);
    return Class.forName(className, true, loader);
  }
}
