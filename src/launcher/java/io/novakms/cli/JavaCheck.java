package io.novakms.cli;

/**
 * The main class of the command's jar. The build compiles only this file for Java 8, so that an
 * older Java prints a message instead of an {@link UnsupportedClassVersionError}.
 */
public final class JavaCheck {
  private static final int REQUIRED = 25;

  /** The command's exit code for wrong usage. */
  private static final int FAILED = 2;

  private JavaCheck() {}

  /** Runs the command. */
  public static void main(String[] args) {
    requireJava();
    Main.main(args);
  }

  private static void requireJava() {
    // Java 8 reports "1.8".
    String version = System.getProperty("java.specification.version");
    if (Double.parseDouble(version) < REQUIRED) {
      System.err.printf(
          "nova-kms needs Java %s or newer, but %s is Java %s. Install a newer Java, and set JAVA_HOME or PATH to it.%n",
          REQUIRED, System.getProperty("java.home"), version);
      System.exit(FAILED);
    }
  }

  /** The main class of the runnable jar. */
  public static final class RunnableJar {
    private RunnableJar() {}

    /** Starts a node or the command. */
    public static void main(String[] args) throws Exception {
      requireJava();
      JarLauncher.main(args);
    }
  }
}
