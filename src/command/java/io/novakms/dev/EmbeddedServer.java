package io.novakms.dev;

import io.novakms.dev.capsule.ListenAddress;
import io.novakms.http.NovaKmsApplication;
import jakarta.servlet.Servlet;
import java.io.IOException;
import java.net.BindException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import org.apache.catalina.Context;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.WebResourceRoot;
import org.apache.catalina.WebResourceRoot.ResourceSetType;
import org.apache.catalina.Wrapper;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.core.ApplicationServletRegistration;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.core.StandardHost;
import org.apache.catalina.startup.ContextConfig;
import org.apache.catalina.startup.Tomcat;
import org.apache.catalina.webresources.StandardRoot;
import org.apache.tomcat.SimpleInstanceManager;
import org.apache.tomcat.util.modeler.Registry;
import org.apache.tomcat.util.scan.StandardJarScanner;
import org.glassfish.jersey.server.ResourceConfig;
import org.glassfish.jersey.servlet.ServletContainer;

/** Serves the WAR's {@code web.xml} and JAX-RS application with Tomcat and Jersey. */
public final class EmbeddedServer implements AutoCloseable {
  private final ListenAddress address;
  private final Tomcat tomcat = new Tomcat();

  /**
   * Starts serving on {@code port}, or on a free port if it is 0.
   *
   * @param scratch a directory for Tomcat's working files
   * @throws BindException if the port is in use
   */
  EmbeddedServer(Beans beans, ListenAddress address, int port, Path scratch) throws IOException {
    this(beans::get, new ServletContainer(application(beans)), true, address, port, scratch);
  }

  /**
   * Starts serving with other parts than a node's own.
   *
   * @param filters returns the instance of each filter or listener that {@code web.xml} names
   * @param routes answers the requests that the filters pass on
   * @param requiresRoutes whether the start fails if {@code routes} can't be initialized
   */
  public EmbeddedServer(
      Function<Class<?>, Object> filters,
      Servlet routes,
      boolean requiresRoutes,
      ListenAddress address,
      int port,
      Path scratch)
      throws IOException {
    this.address = address;
    Registry.disableRegistry();
    tomcat.setBaseDir(Files.createDirectories(scratch).toString());
    tomcat.setConnector(connector(port));
    ((StandardHost) tomcat.getHost()).setErrorReportValveClass("");
    StandardContext war =
        deploy(filters, routes, Files.createDirectories(scratch.resolve("empty")));
    war.setFailCtxIfServletStartFails(requiresRoutes);
    try {
      tomcat.start();
    } catch (LifecycleException e) {
      close();
      if (e.getCause() instanceof BindException taken) {
        throw taken;
      }
      throw new IllegalStateException("the embedded server did not start", e);
    }
    if (!war.getState().isAvailable()) {
      close();
      throw new IllegalStateException("the embedded server did not deploy the node");
    }
  }

  /** Returns the URL at which this machine reaches the server. */
  public URI url() {
    return address.url(tomcat.getConnector().getLocalPort());
  }

  @Override
  public void close() {
    try {
      tomcat.stop();
      tomcat.destroy();
    } catch (LifecycleException e) {
      throw new IllegalStateException("the embedded server did not stop", e);
    } finally {
      // Tomcat keeps its directory in this property, and a later server would create it again.
      System.clearProperty("catalina.home");
    }
  }

  private Connector connector(int port) {
    Connector connector = new Connector();
    connector.setPort(port);
    connector.setProperty("address", address.address().getHostAddress());
    connector.setThrowOnFailure(true);
    // Like Payara and WildFly, accept any encoded character in a key.
    connector.setEncodedSolidusHandling("passthrough");
    connector.setEncodedReverseSolidusHandling("passthrough");
    return connector;
  }

  private StandardContext deploy(Function<Class<?>, Object> filters, Servlet servlet, Path empty) {
    StandardContext war = (StandardContext) tomcat.addContext("", empty.toString());
    war.setResources(webFiles(war));
    war.setParentClassLoader(EmbeddedServer.class.getClassLoader());
    war.setIgnoreAnnotations(true);
    // These checks for leaks between redeployments need access to the JDK's internals.
    war.setClearReferencesRmiTargets(false);
    war.setClearReferencesThreadLocals(false);
    ContextConfig descriptors = new ContextConfig();
    descriptors.setDefaultWebXml(tomcat.noDefaultWebXmlPath());
    war.addLifecycleListener(descriptors);
    StandardJarScanner scanner = new StandardJarScanner();
    scanner.setScanClassPath(false);
    war.setJarScanner(scanner);
    war.setInstanceManager(
        new SimpleInstanceManager() {
          @Override
          public Object newInstance(String name) throws ClassNotFoundException {
            Class<?> type = Class.forName(name);
            return type == servlet.getClass() ? servlet : filters.apply(type);
          }
        });
    // By name, because Tomcat handles a failed initialization only of servlets that it loads.
    Wrapper routes = Tomcat.addServlet(war, "routes", servlet.getClass().getName());
    routes.setLoadOnStartup(1);
    routes.setAsyncSupported(true);
    new ApplicationServletRegistration(routes, war).addMapping("/*");
    return war;
  }

  private static ResourceConfig application(Beans beans) {
    NovaKmsApplication application = new NovaKmsApplication();
    ResourceConfig config = new ResourceConfig().addProperties(application.getProperties());
    application.getClasses().forEach(type -> config.register(beans.get(type)));
    return config;
  }

  /** The command's jar contains the web files. A build that has no jar yet uses their sources. */
  private static WebResourceRoot webFiles(Context war) {
    Path code;
    try {
      code = Path.of(Beans.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException("the command's classes are not in a file", e);
    }
    WebResourceRoot root = new StandardRoot(war);
    if (Files.isDirectory(code)) {
      String sources = code.resolve("../../src/main/webapp").normalize().toString();
      root.createWebResourceSet(ResourceSetType.PRE, "/", sources, null, "/");
    } else {
      root.createWebResourceSet(ResourceSetType.PRE, "/", code.toString(), null, "/webapp");
    }
    return root;
  }
}
