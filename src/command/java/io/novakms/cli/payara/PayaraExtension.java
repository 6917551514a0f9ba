package io.novakms.cli.payara;

import java.lang.System.Logger.Level;

/** The entry points of the extension. */
public final class PayaraExtension {
  private static final StartWatch START = new StartWatch();

  /**
   * Installs the extension. Payara creates it as an HK2 service before it loads any application. If
   * Payara's internals are not as expected, this logs a warning and lets the server start.
   */
  public PayaraExtension() {
    StaleWriteCallbacks.ignore();
    try {
      DeploymentEvents events = new DeploymentEvents(PayaraExtension.class.getClassLoader());
      events.on("AFTER_DEPLOYMENT_CLASSLOADER_CREATION", new LoaderKeeper(events)::keep);
      events.on("APPLICATION_STARTED", application -> START.deployed());
      events.on("DEPLOYMENT_FAILURE", deployment -> START.failed());
      START.begin();
    } catch (ReflectiveOperationException | RuntimeException e) {
      START.cancel();
      System.getLogger("io.novakms.config")
          .log(
              Level.WARNING,
              "nova-kms-payara.jar does not support this Payara, which may therefore run without"
                  + " its application; use a version that docs/reference/servers.md lists",
              e);
    }
  }

  /**
   * Begins to watch the start before Payara Micro's main class runs, which exits with 0 if the
   * server can't boot. {@code -javaagent} is the only option that adds a jar to the class path of
   * {@code java -jar}. The agent asks for no instrumentation, and changes no class.
   */
  public static void premain(String unused) {
    START.begin();
  }
}
