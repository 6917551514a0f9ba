package io.novakms.cli;

import java.io.File;
import java.nio.file.Path;
import java.util.Optional;

/** The runnable jar from which {@link JarLauncher} started this command, if it did. */
public final class RunnableJar {
  private RunnableJar() {}

  /** Returns the jar; empty if the command runs from the archive or a clone. */
  public static Optional<Path> file() {
    return Optional.ofNullable(System.getProperty(JarLauncher.JAR_PROPERTY)).map(Path::of);
  }

  /**
   * Deletes the libraries that were unpacked into the temporary directory, so that a long-running
   * command leaves nothing there if it is killed. Classes still load afterwards, but resources do
   * not. Windows keeps open files until the process ends.
   */
  public static void removeLibraries() {
    String directory = System.getProperty(JarLauncher.LIBRARIES_PROPERTY);
    if (directory == null) {
      return;
    }
    // Looking for a missing resource makes the class loader open every library.
    RunnableJar.class.getClassLoader().getResource("missing");
    File[] libraries = new File(directory).listFiles();
    for (File library : libraries == null ? new File[0] : libraries) {
      library.delete();
    }
    new File(directory).delete();
  }
}
