package io.novakms.cli.payara;

import java.lang.reflect.Method;

/**
 * Keeps a deployment's temporary class loader from the garbage collector. Payara holds it only
 * weakly ({@code DeploymentContextImpl.sharableTemp}) until it has announced its creation. If a
 * collection frees it in that time, Payara finds none of the application's classes.
 */
final class LoaderKeeper {
  /** The new loader is held weakly too, for the moment until it is read. */
  private static final int MAX_ATTEMPTS = 10;

  private final DeploymentEvents payara;
  private final Class<?> hierarchy;
  private final Method getLoader;
  private final Method getHandler;
  private final Method createLoader;

  LoaderKeeper(DeploymentEvents payara) throws ReflectiveOperationException {
    Class<?> context = payara.type("org.glassfish.internal.deployment.ExtendedDeploymentContext");
    this.payara = payara;
    this.hierarchy = payara.type("org.glassfish.internal.api.ClassLoaderHierarchy");
    this.getLoader = context.getMethod("getClassLoader");
    this.getHandler = context.getMethod("getArchiveHandler");
    this.createLoader =
        context.getMethod("createDeploymentClassLoader", hierarchy, getHandler.getReturnType());
  }

  /** Creates the loader of {@code deployment} again if it is gone, and holds it strongly. */
  void keep(Object deployment) throws ReflectiveOperationException {
    Object loader = getLoader.invoke(deployment);
    for (int attempt = 0; loader == null && attempt < MAX_ATTEMPTS; attempt++) {
      createLoader.invoke(deployment, payara.service(hierarchy), getHandler.invoke(deployment));
      loader = getLoader.invoke(deployment);
    }
    // Payara does the same after this event, and restores the thread's loader when it is done.
    Thread.currentThread().setContextClassLoader((ClassLoader) loader);
  }
}
