package io.novakms.acceptance;

import java.nio.file.Path;

/** The versions of Payara Micro that the build fetches. */
public final class MicroJars {
  private MicroJars() {}

  /** Returns Payara Micro 7 if the build runs on JDK 21 or newer, and Payara Micro 6 otherwise. */
  public static Path ofThisBuild() {
    return named("payara.micro.jar", "target/server/payara-micro.jar");
  }

  /** Returns Payara Micro 6, which runs on Java 17. */
  public static Path version6() {
    return named("payara.micro6.jar", "target/server/payara-micro-6.jar");
  }

  private static Path named(String property, String usual) {
    return Path.of(System.getProperty(property, usual)).toAbsolutePath();
  }
}
