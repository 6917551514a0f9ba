package io.novakms.wiring.server;

import io.novakms.diagnostics.LogContext;
import java.lang.System.Logger.Level;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.util.Optional;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;

/**
 * Keeps a Payara without the node from being ready. By itself it says 200, without any check, when
 * another application runs, and its own console is one.
 */
final class PayaraReadiness {
  private static final System.Logger LOG = LogContext.logger("io.novakms.config");
  private static final String SERVICE = "fish.payara.microprofile.healthcheck.HealthCheckService";
  private static final String TYPE = "fish.payara.microprofile.healthcheck.HealthCheckType";

  /** What Payara takes for the name of the application that a check is of. */
  private static final String NAME = "nova-kms-deployed";

  private static final String TURNED_OFF =
      "MicroProfile Health is turned off, so every probe at /health fails even while the node serves";

  private PayaraReadiness() {}

  /** Logs an error if MicroProfile Health is turned off. */
  static void checkEnabled(PayaraServices payara) throws ReflectiveOperationException {
    Method isEnabled = payara.type(SERVICE).getMethod("isEnabled");
    if (Boolean.FALSE.equals(isEnabled.invoke(payara.get(SERVICE)))) {
      LOG.log(Level.ERROR, ServerCheck.withoutHealthChecks("payara", TURNED_OFF));
    }
  }

  /** The node is there: its own checks count. */
  static void leaveToNode(PayaraServices payara) {
    try {
      Method unregister = payara.type(SERVICE).getMethod("unregisterHealthCheck", String.class);
      unregister.invoke(payara.get(SERVICE), NAME);
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.log(
          Level.WARNING, "this Payara may stay not ready after a redeployment; restart it then", e);
    }
  }

  /** Keeps the server DOWN until a node has been deployed. */
  static void setDown(ClassLoader application) {
    try {
      PayaraServices payara = new PayaraServices(application);
      // Otherwise each failed deployment would add one more check.
      leaveToNode(payara);
      Class<?> type = payara.type(TYPE);
      Method register =
          payara
              .type(SERVICE)
              .getMethod("registerHealthCheck", String.class, HealthCheck.class, type);
      Object readiness = type.getField("READINESS").get(null);
      register.invoke(payara.get(SERVICE), NAME, down(), readiness);
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.log(
          Level.WARNING, "this Payara may report that it is ready although the node is gone", e);
    }
  }

  /** A check that outlives this application, so that nothing in it may be of its classes. */
  private static HealthCheck down() {
    // The builder looks up a provider, which fails at a shutdown if no probe has loaded it before.
    HealthCheckResponse answer =
        new HealthCheckResponse(NAME, HealthCheckResponse.Status.DOWN, Optional.empty());
    return MethodHandleProxies.asInterfaceInstance(
        HealthCheck.class, MethodHandles.constant(HealthCheckResponse.class, answer));
  }
}
