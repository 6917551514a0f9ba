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
    return lacks.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the server was set up without server-config/payara, see docs/deploy-payara.md: "
                + String.join("; ", lacks));
  }

  private static String names(Stream<PayaraListener> listeners) {
    return listeners.map(PayaraListener::name).collect(Collectors.joining(" and "));
  }

  /** What a WildFly lacks. */
  static Optional<String> ofWildFly(boolean http2) {
    return http2
        ? Optional.of(
            "the server was set up without server-config/wildfly, see docs/deploy-wildfly.md: "
                + HTTP2
                + " requests")
        : Optional.empty();
  }
}
