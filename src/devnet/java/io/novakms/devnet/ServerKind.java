package io.novakms.devnet;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** The servers that can run a node's directory. */
public enum ServerKind {
  /** The server that {@code nova-kms server} starts. */
  PAYARA_MICRO("payara-micro", "Payara Micro"),
  /** A stock WildFly, set up by its {@code configure.sh}. */
  WILDFLY("wildfly", "WildFly"),
  /** A stock Payara Server, set up by its {@code configure.sh}. */
  PAYARA_SERVER("payara-server", "Payara Server");

  private final String option;
  private final String title;

  ServerKind(String option, String title) {
    this.option = option;
    this.title = title;
  }

  /** Returns the kind that this value of {@code devnet.server} names. */
  static Optional<ServerKind> named(String option) {
    return Stream.of(values()).filter(kind -> kind.option.equals(option)).findFirst();
  }

  /** Returns the server's name for people. */
  String title() {
    return title;
  }

  /**
   * Installs a private copy of this server beside {@code node}, and configures it for that node.
   *
   * @throws DevnetException if the build has not fetched the server, or its script fails
   */
  DirectoryServer install(InitializedNode node) {
    return switch (this) {
      case PAYARA_MICRO -> new CommandServer(node);
      case WILDFLY -> new WildFlyServer(copy("wildfly.home", node), node);
      case PAYARA_SERVER -> new PayaraDomain(copy("payara.server.home", node), node);
    };
  }

  private Path copy(String property, InitializedNode node) {
    String stock = System.getProperty(property, "");
    if (stock.isEmpty() || !Files.isDirectory(Path.of(stock))) {
      throw new DevnetException(
          "the build has not fetched " + title + "; run mvn -Pdevnet -Ddevnet.server=" + option);
    }
    Path home = node.directory().resolveSibling(node.directory().getFileName() + "-" + option);
    Directories.delete(home);
    Directories.copy(Path.of(stock), home);
    return home;
  }
}
