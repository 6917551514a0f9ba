package io.novakms.cli.node;

import io.novakms.config.TypedText;
import io.novakms.tool.SettingsFile;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** The address of a server's JMX connector, with the credentials for it. */
final class JmxServer {
  private static final String OPERATOR = "operator";

  private final String address;
  private final JMXServiceURL url;
  private final Map<String, ?> environment;
  private final Optional<Path> library;

  /**
   * Describes a connector.
   *
   * @param address HOST:PORT for RMI, remote+http://HOST:PORT for WildFly, or service:jmx:...
   * @param login the user and the password
   * @param library a jar with the connector's client, if the JDK lacks it
   */
  JmxServer(String address, Optional<String[]> login, Optional<Path> library) {
    this.address = address;
    this.url = serviceUrl(address);
    this.environment = login.map(pair -> Map.of(JMXConnector.CREDENTIALS, pair)).orElse(Map.of());
    this.library = library;
    if (url.getProtocol().startsWith("remote+") && library.filter(Files::isReadable).isEmpty()) {
      throw new ToolException(
          "WildFly's JMX needs its client library. Set WILDFLY_HOME to a directory that has"
              + " bin/client/jboss-cli-client.jar");
    }
  }

  /** Returns the connector of the Payara Micro that runs in {@code directory}. */
  static JmxServer ofMicroIn(Path directory) {
    Path files = directory.resolve("payara-micro.operator");
    if (!Files.isReadable(files.resolve("password"))) {
      throw new ToolException(
          "No node runs in " + directory + ", or this user may not read its JMX credentials");
    }
    String line = TypedText.of(ToolFiles.readKey(files.resolve("password"))).strip();
    String port =
        SettingsFile.read(files.resolve("jmx.properties")).get("com.sun.management.jmxremote.port");
    String[] login = {OPERATOR, line.replaceFirst("^" + OPERATOR + " ", "")};
    return new JmxServer("127.0.0.1:" + port, Optional.of(login), Optional.empty());
  }

  /** Connects. It changes the context class loader, so it needs a thread of its own. */
  JMXConnector connect() throws IOException {
    if (url.getProtocol().startsWith("remote+")) {
      URL[] jar = {library.orElseThrow().toUri().toURL()};
      Thread.currentThread()
          .setContextClassLoader(new URLClassLoader(jar, ClassLoader.getPlatformClassLoader()));
    }
    return JMXConnectorFactory.connect(url, environment);
  }

  private static JMXServiceURL serviceUrl(String typed) {
    String address = typed.replaceFirst("/+$", "").replaceFirst("^(https?://)", "remote+$1");
    try {
      if (address.startsWith("service:")) {
        return new JMXServiceURL(address);
      }
      return new JMXServiceURL(
          address.contains("://")
              ? "service:jmx:" + address
              : "service:jmx:rmi:///jndi/rmi://" + address + "/jmxrmi");
    } catch (MalformedURLException e) {
      throw new ToolException(
          "--jmx must be HOST:PORT, remote+http://HOST:PORT or service:jmx:...");
    }
  }

  @Override
  public String toString() {
    return address;
  }
}
