package io.novakms.wiring.server;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import javax.management.openmbean.CompositeData;

/**
 * How the listeners of a WildFly are set up, as its management model says through JMX.
 *
 * @param server with WildFly's beans
 */
record WildFlyBeans(MBeanServer server) {
  private static final String LISTENERS = "jboss.as:subsystem=undertow,server=*,*";
  private static final String HOSTS = "jboss.as:subsystem=undertow,server=*,host=*";
  private static final String DEPLOYMENTS = "jboss.as:deployment=*";
  private static final String ELYTRON = "jboss.as:subsystem=elytron,";
  private static final String ROLE_MEMBERS =
      "jboss.as:core-service=management,access=authorization,role-mapping=*,include=*";
  private static final Set<String> FILES = Set.of("PKCS12", "JKS");

  /** A filter of one name, which is no list and no formula such as {@code ALL:-other}. */
  private static final Pattern ONE_ALIAS = Pattern.compile("(?!ALL$|NONE$)[^,:]+");

  /** Whether a listener speaks HTTP/2. */
  boolean speaksHttp2() throws JMException {
    return anyHas(LISTENERS, "enableHttp2", true);
  }

  /** Returns whether the server has the subsystem that runs an application's health checks. */
  boolean runsHealthChecks() throws JMException {
    return server.isRegistered(new ObjectName("jboss.as:subsystem=microprofile-health-smallrye"));
  }

  /** Returns whether a host answers 404 while it has no application. */
  boolean answers404() throws JMException {
    for (ObjectName host : server.queryNames(new ObjectName(HOSTS), null)) {
      ObjectName root = new ObjectName(host + ",location=/");
      boolean answers404 =
          server.isRegistered(root)
              ? server.queryNames(new ObjectName(root + ",filter-ref=*"), null).isEmpty()
              : value(host, "defaultResponseCode").map(String::valueOf).equals(Optional.of("404"));
      if (answers404) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a host sends requests for {@code /console} to WildFly's own console. */
  boolean redirectsConsole() throws JMException {
    return anyHas(HOSTS, "disableConsoleRedirect", false);
  }

  /**
   * Returns whether the configuration file has the value of a system property, not an expression.
   */
  boolean storesLiteral(String property) throws JMException {
    ObjectName bean = new ObjectName("jboss.as.expr:system-property=" + property);
    return server.isRegistered(bean)
        && text(bean, "value").filter(value -> !value.startsWith("${")).isPresent();
  }

  /** The URL of a listener that speaks plain HTTP; empty where there is none. */
  Optional<URI> plainUrl() throws JMException {
    for (ObjectName listener : server.queryNames(new ObjectName(LISTENERS), null)) {
      Optional<String> binding = text(listener, "socketBinding");
      if (listener.getKeyProperty("http-listener") != null && binding.isPresent()) {
        ObjectName socket =
            new ObjectName(
                "jboss.as:socket-binding-group=standard-sockets,socket-binding=" + binding.get());
        Optional<String> address = text(socket, "boundAddress");
        Optional<Object> port = value(socket, "boundPort");
        if (address.isPresent() && port.isPresent()) {
          return Optional.of(URI.create("http://" + address.get() + ":" + port.get()));
        }
      }
    }
    return Optional.empty();
  }

  /** Returns false if role-based access hides the web server's configuration from the node. */
  boolean isVisible() throws JMException {
    return !server.queryNames(new ObjectName(LISTENERS), null).isEmpty();
  }

  /**
   * Returns the names of the enabled deployments other than the node.
   *
   * @param ownModule the name of the node's class loader, which WildFly derives from its deployment
   */
  List<String> otherApplications(String ownModule) throws JMException {
    List<String> others = new ArrayList<>();
    for (ObjectName deployment : server.queryNames(new ObjectName(DEPLOYMENTS), null)) {
      boolean isOwn =
          text(deployment, "runtimeName")
              .filter(name -> ("deployment." + name).equals(ownModule))
              .isPresent();
      if (!isOwn && !Boolean.FALSE.equals(value(deployment, "enabled").orElse(true))) {
        others.add(text(deployment, "name").orElse(deployment.getKeyProperty("deployment")));
      }
    }
    return others.stream().sorted().toList();
  }

  /** Returns whether a role includes {@code anonymous}, as the manual of release 1.5.0 advised. */
  boolean givesRoleToAnonymous() throws JMException {
    return anyHas(ROLE_MEMBERS, "name", "anonymous");
  }

  private boolean anyHas(String pattern, String attribute, Object wanted) throws JMException {
    for (ObjectName bean : server.queryNames(new ObjectName(pattern), null)) {
      if (value(bean, attribute).equals(Optional.of(wanted))) {
        return true;
      }
    }
    return false;
  }

  /** Returns the HTTPS listeners. */
  FoundListeners tlsListeners() throws JMException {
    List<TlsListener> listeners = new ArrayList<>();
    List<String> others = new ArrayList<>();
    for (ObjectName listener : server.queryNames(new ObjectName(LISTENERS), null)) {
      String name = listener.getKeyProperty("https-listener");
      if (name != null) {
        Optional<String> context = text(listener, "sslContext");
        Optional<TlsListener> known =
            context.isPresent() ? tlsListener(name, context.get()) : Optional.empty();
        known.ifPresentOrElse(listeners::add, () -> others.add(name));
      }
    }
    return FoundListeners.of(listeners, others);
  }

  private Optional<TlsListener> tlsListener(String listener, String context) throws JMException {
    Optional<String> manager = text(elytron("server-ssl-context", context), "keyManager");
    if (manager.isEmpty()) {
      return Optional.empty();
    }
    ObjectName keys = elytron("key-manager", manager.get());
    Optional<String> name = text(keys, "keyStore");
    // One that WildFly makes by itself need not be there.
    if (name.isEmpty() || text(keys, "generateSelfSignedCertificateHost").isPresent()) {
      return Optional.empty();
    }
    ObjectName store = elytron("key-store", name.get());
    Optional<Path> path = path(store);
    Optional<String> password = password(store);
    boolean isKnown =
        password.isPresent()
            && password.equals(password(keys))
            && text(store, "type").filter(FILES::contains).isPresent();
    Optional<String> alias =
        text(store, "aliasFilter").filter(filter -> ONE_ALIAS.matcher(filter).matches());
    return path.filter(file -> isKnown)
        .map(file -> new TlsKeyStore(file, password.orElseThrow(), alias))
        .map(file -> new TlsListener(listener, file, keys, identity -> reload(store, keys)));
  }

  /** Runs the operations that WildFly documents for a renewed key store. */
  private void reload(ObjectName store, ObjectName keys) throws TlsException {
    try {
      server.invoke(store, "load", new Object[0], new String[0]);
      server.invoke(keys, "init", new Object[0], new String[0]);
    } catch (JMException | RuntimeException e) {
      throw TlsException.ofServer(e);
    }
  }

  /** Empty where it lies below a directory whose place is not known. */
  private Optional<Path> path(ObjectName store) throws JMException {
    Optional<String> path = text(store, "path");
    Optional<String> base = text(store, "relativeTo");
    return base.isEmpty()
        ? path.map(Path::of)
        : base.map(System::getProperty).flatMap(from -> path.map(to -> Path.of(from, to)));
  }

  /** Empty where it is in a store of its own. */
  private Optional<String> password(ObjectName bean) throws JMException {
    return value(bean, "credentialReference")
        .map(reference -> (String) ((CompositeData) reference).get("clear-text"));
  }

  private static ObjectName elytron(String type, String name) throws JMException {
    return new ObjectName(ELYTRON + type + "=" + name);
  }

  private Optional<String> text(ObjectName bean, String attribute) throws JMException {
    return value(bean, attribute).map(String.class::cast).filter(text -> !text.isBlank());
  }

  /** Empty where it has none, or the bean has no such attribute, which WildFly would log. */
  private Optional<Object> value(ObjectName bean, String attribute) throws JMException {
    boolean isThere =
        Stream.of(server.getMBeanInfo(bean).getAttributes())
            .map(MBeanAttributeInfo::getName)
            .anyMatch(attribute::equals);
    return isThere ? Optional.ofNullable(server.getAttribute(bean, attribute)) : Optional.empty();
  }
}
