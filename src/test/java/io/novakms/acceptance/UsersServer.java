package io.novakms.acceptance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/**
 * A WildFly or Payara Server that a user has unpacked. The drivers work on a copy of it.
 *
 * @param home its real path
 * @param isWildFly false for Payara Server
 */
record UsersServer(Path home, boolean isWildFly) {
  /** The files that a start or {@code configure.sh} leaves in either server. */
  private static final List<String> SIGNS_OF_USE =
      List.of(
          "standalone/log/server.log",
          "standalone/data/content",
          "standalone/configuration/nova-kms.original",
          "glassfish/domains/domain1/logs/server.log",
          "glassfish/domains/domain1/config/nova-kms.original");

  /**
   * Returns the server in {@code directory}. A server that has been used is refused, because its
   * copy would start the user's applications and connect to their databases.
   *
   * @throws IllegalArgumentException if there is no freshly unpacked server
   */
  static UsersServer in(String directory) {
    // A shell does not expand the tilde in -Dserver=~/wildfly.
    Path home =
        directory.startsWith("~/")
            ? Path.of(System.getProperty("user.home"), directory.substring(2))
            : Path.of(directory).toAbsolutePath();
    boolean isWildFly = Files.exists(home.resolve("bin/standalone.sh"));
    if (!isWildFly && !Files.exists(home.resolve("glassfish/domains/domain1"))) {
      throw new IllegalArgumentException(
          "-Dserver must name the directory of an unpacked WildFly or Payara Server, but "
              + home
              + " has neither bin/standalone.sh nor glassfish/domains/domain1");
    }
    if (SIGNS_OF_USE.stream().map(home::resolve).anyMatch(Files::exists)) {
      throw new IllegalArgumentException(
          home + " has been started or configured. Unpack the server again, into a new directory");
    }
    try {
      return new UsersServer(home.toRealPath(), isWildFly);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Makes this the server that its driver copies, and returns that driver. */
  Function<ServerPlan, ServerUnderTest> select() {
    System.setProperty(isWildFly ? "wildfly.home" : "payara.server.home", home.toString());
    return isWildFly ? WildFly::new : PayaraServer::new;
  }
}
