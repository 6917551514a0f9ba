package io.novakms.wiring.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Says what a node lacks on a server that was set up without the files of {@code server-config}. On
 * a server that is not known, or does not tell, it says nothing.
 */
final class ServerCheck {
  private static final String HTTP2 = "HTTP/2 is on, so one connection can carry hundreds of";

  private ServerCheck() {}

  /**
   * What a Payara lacks.
   *
   * @param alwaysOn the listeners that are on before the application is deployed
   * @param listeners those that are on then
   */
  static Optional<String> ofPayara(List<PayaraListener> alwaysOn, List<PayaraListener> listeners) {
    List<String> lacks = new ArrayList<>();
    String early = names(alwaysOn.stream().filter(PayaraListener::isForAll));
    if (!early.isEmpty()) {
      lacks.add(
          "the server also listens while the node is not deployed, and then returns 404"
              + " to every request, so apps may conclude that their keys are lost ("
              + early
              + ")");
    }
    List<PayaraListener> forAll = listeners.stream().filter(PayaraListener::isForAll).toList();
    if (forAll.isEmpty()) {
      lacks.add("no port is open for apps and peers (set HTTPS_PORT or HTTP_PORT)");
    }
    String noBody = names(forAll.stream().filter(listener -> !listener.bodyOfDelete()));
    if (!noBody.isEmpty()) {
      lacks.add(
          "apps can't delete values, because the server refuses a DELETE with a body ("
              + noBody
              + ")");
    }
    String http2 = names(forAll.stream().filter(PayaraListener::http2));
    if (!http2.isEmpty()) {
      lacks.add(HTTP2 + " requests (" + http2 + ")");
    }
    // What has threads of its own is the listener of the probes.
    if (listeners.stream().map(PayaraListener::pool).distinct().count() < 2) {
      lacks.add("probes have no threads of their own, so that a flood of requests delays them");
    }
    return warning("payara", lacks);
  }

  private static String names(Stream<PayaraListener> listeners) {
    return listeners.map(PayaraListener::name).collect(Collectors.joining(" and "));
  }

  /** Returns what a WildFly lacks besides its health checks. */
  static Optional<String> ofWildFly(boolean http2, boolean answers404, boolean redirectsConsole) {
    List<String> lacks = new ArrayList<>();
    if (answers404) {
      lacks.add(
          "while the deployment is disabled or replaced, the server returns 404 to every request,"
              + " so apps may conclude that their keys are lost");
    }
    if (redirectsConsole) {
      lacks.add("/console/ leads to WildFly's own console instead of the node's page");
    }
    if (http2) {
      lacks.add(HTTP2 + " requests");
    }
    return warning("wildfly", lacks);
  }

  /**
   * Returns the error for a server that does not run the node's health checks.
   *
   * @param directory the server's directory in {@code server-config}
   * @param cause why it does not, and what its probes say instead
   */
  static String withoutHealthChecks(String directory, String cause) {
    return "THIS SERVER DOES NOT RUN THE NODE'S HEALTH CHECKS: " + cause + ". " + remedy(directory);
  }

  private static Optional<String> warning(String directory, List<String> lacks) {
    return lacks.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the server was set up without server-config/%s: %s. %s"
                .formatted(directory, String.join("; ", lacks), remedy(directory)));
  }

  private static String remedy(String directory) {
    if (System.getProperty("jboss.domain.base.dir") != null) {
      return "WildFly's domain mode is not supported. Give the node a standalone server;"
          + " see docs/guide/wildfly-console.md";
    }
    String instance = System.getProperty("com.sun.aas.instanceName", "server");
    if (directory.equals("payara") && !instance.equals("server") && !PayaraProperties.isMicro()) {
      return "Stop this instance and run server-config/payara/configure.sh --target "
          + instance
          + " on the domain's machine; see docs/guide/payara-console.md";
    }
    return "Stop the server and run server-config/%1$s/configure.sh; see docs/guide/%1$s-console.md"
        .formatted(directory);
  }
}
