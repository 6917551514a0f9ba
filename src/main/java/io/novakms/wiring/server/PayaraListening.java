package io.novakms.wiring.server;

import io.novakms.diagnostics.LogContext;
import java.lang.System.Logger.Level;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Lets Payara listen only while the application is deployed. At any other time Payara answers by
 * itself, with 404, which clients take for the word of a node that a key does not exist.
 *
 * <p>The files of {@code server-config/payara} let listeners be enabled where the system property
 * {@value #DEPLOYED} is true. No other listener is opened or closed.
 */
final class PayaraListening {
  private static final System.Logger LOG = LogContext.logger("io.novakms.config");

  /** What those listeners have as their {@code enabled}, as a variable. */
  static final String DEPLOYED = "kms.deployed";

  private static final String OWN = "${" + DEPLOYED + "}";

  private static final String LISTENER = "org.glassfish.api.event.EventListener";
  private static final String EVENTS = "org.glassfish.api.event.Events";
  private static final String TYPES = "org.glassfish.api.event.EventTypes";
  private static final String DEPLOYMENT = "org.glassfish.internal.deployment.Deployment";
  private static final String GRIZZLY = "org.glassfish.api.container.RequestDispatcher";
  private static final String PROXY = "com.sun.enterprise.v3.services.impl.GrizzlyProxy";
  private static final String WEB = "com.sun.enterprise.web.WebContainer";
  private static final long SECONDS = 30;

  /** The readiness reason if Payara's internals are not as this class expects. */
  static final String UNSUPPORTED = "unsupported_server";

  static final String CANNOT_CONTROL =
      "the node cannot control the listeners of this Payara, so clients may not reach it and it is"
          + " not ready; use a server version that docs/guide/deploy.md lists";

  private static final String SECOND_COPY =
      "this server already runs a node, whose settings, keys and ports this copy shares; undeploy"
          + " one of them, and give each node a server of its own";

  private static final String NO_PORT = "no_open_port";

  /** Payara normally announces the application's start within seconds of its deployment. */
  private static final int MAX_CHECKS_BEFORE_START = 120;

  private final PayaraServices payara;
  private final ClassLoader application;
  private final Runnable atOpen;
  private final Runnable atStop;
  private final List<PayaraListener> alwaysOn;
  private final PayaraEnabled enabled;
  private final Object listener;
  private final DeployedCopies copies = new DeployedCopies();

  /** The listeners that are the node's to open and close. */
  private final Set<String> own;

  private boolean isDeployed;
  private boolean hasFailedToOpen;
  private int checksBeforeStart;
  private volatile Optional<String> problem = Optional.of(NO_PORT);

  /** Payara's name of the application; empty until it has started. */
  private volatile String name = "";

  /**
   * Opens the listeners as soon as the application can be asked; called while it is deployed.
   *
   * @param application what loads its classes
   * @param atOpen is run when the listeners have opened, before {@link #problem} says so
   * @param atStop is run when Payara begins to stop, before the listeners close: all of the
   *     application still answers then
   * @throws ReflectiveOperationException if Payara's internals are not as expected
   */
  PayaraListening(ClassLoader application, Runnable atOpen, Runnable atStop)
      throws ReflectiveOperationException {
    this.payara = new PayaraServices(application);
    this.application = application;
    this.atOpen = atOpen;
    this.atStop = atStop;
    this.enabled = new PayaraEnabled(payara);
    this.own =
        enabled.all().entrySet().stream()
            .filter(one -> one.getValue().equals(OWN))
            .map(Map.Entry::getKey)
            .collect(Collectors.toUnmodifiableSet());
    this.alwaysOn =
        PayaraListener.all(payara).stream()
            .filter(open -> !DeployedCopies.isAnyDeployed() || !own.contains(open.name()))
            .toList();
    this.listener = listener(payara.type(LISTENER));
    events("register");
    PayaraReadiness.leaveToNode(payara);
  }

  /** Returns why apps and peers cannot reach the node; empty if a port is open for them. */
  Optional<String> problem() {
    return problem;
  }

  /**
   * Puts right what Payara's console did to the node's listeners: its <em>Save</em>, whatever the
   * user changed there, has written {@code false}, or {@code true}, in the place of the variable.
   * With the first, no client reaches the node; with the second, Payara answers when the node is
   * not there.
   */
  synchronized void keep() {
    if (hasFailedToOpen) {
      return;
    }
    if (!isDeployed) {
      if (++checksBeforeStart == MAX_CHECKS_BEFORE_START) {
        LOG.log(Level.ERROR, "Payara has not announced the node's start: " + CANNOT_CONTROL);
      }
      return;
    }
    try {
      for (Map.Entry<String, String> one : enabled.all().entrySet()) {
        if (own.contains(one.getKey()) && !one.getValue().equals(OWN)) {
          putBack(one.getKey(), one.getValue());
        }
      }
      boolean onlyProbes =
          PayaraListener.all(payara).stream().allMatch(PayaraListener::isForProbes);
      problem = onlyProbes ? Optional.of(NO_PORT) : Optional.empty();
    } catch (ReflectiveOperationException | RuntimeException e) {
      fail(e);
    }
  }

  /** Logs the first of a series of failures, and keeps the node from being ready. */
  private void fail(Exception cause) {
    if (!problem.equals(Optional.of(UNSUPPORTED))) {
      LOG.log(Level.ERROR, CANNOT_CONTROL, cause);
    }
    problem = Optional.of(UNSUPPORTED);
  }

  private void putBack(String name, String found) throws ReflectiveOperationException {
    LOG.log(
        Level.WARNING,
        "{0} was saved with enabled={1}, as Payara''s console does; it is {2} again, so that it is"
            + " open while the node is deployed. To close it, undeploy the node",
        name,
        found,
        OWN);
    // Payara itself would let it listen before it knows the application.
    System.setProperty(DEPLOYED, "false");
    try {
      enabled.set(name, OWN);
    } finally {
      System.setProperty(DEPLOYED, "true");
    }
    if (open().contains(name)) {
      open(payara.get(GRIZZLY), name);
    }
  }

  /**
   * Closes the listeners, unless another copy of the application uses them. A request that is under
   * way loses its connection.
   */
  synchronized void close() {
    try {
      isDeployed = false;
      events("unregister");
      if (copies.leave()) {
        setDeployed(false);
        PayaraReadiness.setDown(application);
      }
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.log(Level.ERROR, "the server's listeners can't be closed", e);
    }
  }

  private Object listener(Class<?> type) {
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "equals" -> proxy == arguments[0];
              case "hashCode" -> System.identityHashCode(proxy);
              case "toString" -> getClass().getName();
              default -> {
                onEvent(arguments[0]);
                yield null;
              }
            });
  }

  /**
   * Waits for nothing but at the start and the end of this application: others' events come from
   * anywhere.
   */
  private void onEvent(Object event) {
    try {
      if (isStartOfApplication(event)) {
        openAll();
      } else if (isOf(event, payara.type(TYPES).getField("PREPARE_SHUTDOWN"))
          || isEndOfApplication(event)) {
        stop();
      }
    } catch (ReflectiveOperationException | RuntimeException e) {
      fail(e);
    }
  }

  /**
   * Payara would take the application away first, and then, until it has closed its ports, log a
   * stack trace for each request.
   */
  private void stop() {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(application);
    try {
      atStop.run();
    } catch (RuntimeException e) {
      LOG.log(Level.ERROR, "the node did not stop cleanly before the server", e);
    } finally {
      close();
      thread.setContextClassLoader(before);
    }
  }

  private synchronized void openAll() throws ReflectiveOperationException {
    // Stays set if opening throws: the configuration would then claim a listener that is not open.
    hasFailedToOpen = true;
    if (!copies.join()) {
      LOG.log(Level.WARNING, SECOND_COPY);
    }
    try {
      setDeployed(true);
      isDeployed = true;
      hasFailedToOpen = false;
    } catch (ReflectiveOperationException e) {
      FailedStart.after("the node can't open its ports (HTTPS_PORT, HTTP_PORT)", e);
      throw e;
    } finally {
      FailedStart.stopWatching();
      check();
      atOpen.run();
    }
    keep();
  }

  private void check() {
    try {
      ServerCheck.ofPayara(alwaysOn, PayaraListener.all(payara))
          .ifPresent(warning -> LOG.log(Level.WARNING, warning));
      PayaraReadiness.checkEnabled(payara);
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.log(Level.WARNING, "the node cannot check how this Payara is configured", e);
    }
  }

  private boolean isStartOfApplication(Object event) throws ReflectiveOperationException {
    if (!isOf(event, payara.type(DEPLOYMENT).getField("APPLICATION_STARTED"))) {
      return false;
    }
    Object hook = hook(event);
    PayaraObject info = new PayaraObject(hook.getClass(), hook);
    boolean isThis = PayaraApplications.isThisNode(info);
    if (isThis) {
      name = info.text("getName");
    }
    return isThis;
  }

  /** Also where another one takes its place. Payara waits until its listeners return. */
  private boolean isEndOfApplication(Object event) throws ReflectiveOperationException {
    if (!isOf(event, payara.type(DEPLOYMENT).getField("UNDEPLOYMENT_VALIDATION"))) {
      return false;
    }
    Class<?> parameters = payara.type("org.glassfish.api.deployment.OpsParams");
    Method get =
        payara
            .type("org.glassfish.api.deployment.DeploymentContext")
            .getMethod("getCommandParameters", Class.class);
    Object undeploy = get.invoke(hook(event), parameters);
    return name.equals(parameters.getMethod("name").invoke(undeploy));
  }

  private Object hook(Object event) throws ReflectiveOperationException {
    return payara.type(LISTENER + "$Event").getMethod("hook").invoke(event);
  }

  private boolean isOf(Object event, Field type) throws ReflectiveOperationException {
    Method get = payara.type(LISTENER + "$Event").getMethod("type");
    return type.get(null).equals(get.invoke(event));
  }

  /** Opens or closes each listener that this enables or disables. */
  private void setDeployed(boolean deployed) throws ReflectiveOperationException {
    Set<String> before = open();
    System.setProperty(DEPLOYED, Boolean.toString(deployed));
    Set<String> now = open();
    Object grizzly = payara.get(GRIZZLY);
    for (String name : now) {
      if (!before.contains(name)) {
        open(grizzly, name);
      }
    }
    Method restart =
        grizzly
            .getClass()
            .getMethod("restartNetworkListener", String.class, long.class, TimeUnit.class);
    for (String name : before) {
      if (!now.contains(name)) {
        // One that is disabled does not start again.
        restart.invoke(grizzly, name, SECONDS, TimeUnit.SECONDS);
      }
    }
  }

  /**
   * Does what Payara does for a listener that is enabled while it runs, in another order: Payara
   * lets it listen first, and tells it then which applications there are.
   */
  private void open(Object grizzly, String name) throws ReflectiveOperationException {
    PayaraObject listener = PayaraListener.named(payara, name);
    PayaraObject http = PayaraListener.server(payara).get("getHttpService");
    Class<?> proxyType = grizzly.getClass().getClassLoader().loadClass(PROXY);
    Object proxy =
        proxyType
            .getConstructor(grizzly.getClass(), listener.type())
            .newInstance(grizzly, listener.value());
    proxyType.getMethod("initialize").invoke(proxy);
    Method add = grizzly.getClass().getMethod("addNetworkProxy", proxyType.getInterfaces()[0]);
    add.invoke(grizzly, proxy);
    Object web = payara.get("org.glassfish.api.container.Container", WEB);
    Method update = web.getClass().getMethod("updateConnector", listener.type(), http.type());
    update.invoke(web, listener.value(), http.value());
    proxyType.getMethod("start").invoke(proxy);
  }

  private Set<String> open() throws ReflectiveOperationException {
    return PayaraListener.all(payara).stream()
        .map(PayaraListener::name)
        .collect(Collectors.toSet());
  }

  private void events(String method) throws ReflectiveOperationException {
    Method change = payara.type(EVENTS).getMethod(method, payara.type(LISTENER));
    change.invoke(payara.get(EVENTS), listener);
  }
}
