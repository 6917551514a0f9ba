package io.novakms.admin;

import io.novakms.audit.Actor;
import java.rmi.server.RemoteServer;
import java.rmi.server.ServerNotActiveException;
import java.security.Principal;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import javax.management.remote.JMXPrincipal;
import javax.security.auth.Subject;

/**
 * Who calls an operation, as far as the server's JMX connector tells: that of the JDK tells the
 * name that the operator logged in with, and the address.
 */
final class JmxCaller {
  private JmxCaller() {}

  /** The caller on this thread. */
  static Actor current() {
    return Actor.operator(
        Optional.ofNullable(Subject.current()).flatMap(JmxCaller::name), address());
  }

  private static Optional<String> name(Subject subject) {
    Set<Principal> principals = subject.getPrincipals();
    return principals.stream()
        .min(Comparator.comparing(principal -> !(principal instanceof JMXPrincipal)))
        .map(Principal::getName);
  }

  private static Optional<String> address() {
    try {
      return Optional.of(RemoteServer.getClientHost());
    } catch (ServerNotActiveException e) {
      return Optional.empty();
    }
  }
}
