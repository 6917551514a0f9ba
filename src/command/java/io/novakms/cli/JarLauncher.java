package io.novakms.cli;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/**
 * Starts the runnable jar, which contains both Payara Micro with the WAR, and this command. Without
 * arguments, or with Payara's options, it starts a node. Otherwise it runs the command. The rest of
 * the command is not at the jar's top level, so this class may use only the JDK and {@link
 * SafeRestart}.
 */
public final class JarLauncher {
  /** The system property that tells the command which runnable jar it came from. */
  public static final String JAR_PROPERTY = "nova-kms.jar";

  /** The system property that names the directory of the unpacked libraries. */
  static final String LIBRARIES_PROPERTY = "nova-kms.libraries";

  static final String SIGNAL_HANDLER = "sun.misc.SignalHandler";

  /** Payara's own main class calls this one, but exits with 0 if it throws. */
  private static final String SERVER = "fish.payara.micro.boot.PayaraMicroLauncher";

  private static final String LIBRARIES = "COMMAND-INF/";
  private static final Set<String> OWN_OPTIONS =
      Set.of("-h", "--help", "-V", "--version", "--json");

  private JarLauncher() {}

  /** Starts a node or the command. */
  public static void main(String[] args) throws Exception {
    SafeRestart.withOption();
    boolean isCommand =
        args.length > 0 && (!args[0].startsWith("-") || OWN_OPTIONS.contains(args[0]));
    if (isCommand) {
      run(loadCommand(), args);
    } else {
      startNode(args);
    }
  }

  private static void startNode(String[] args) throws ReflectiveOperationException {
    ignoreHangUps();
    System.getProperties().putIfAbsent("kms.exit.on.failed.start", "true");
    try {
      run(Class.forName(SERVER), args);
    } catch (InvocationTargetException failure) {
      failure.printStackTrace();
      System.err.println("Payara Micro can't start: " + explain(failure));
      System.exit(1);
    }
  }

  private static String explain(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    // The only name that the server looks up while it boots is the machine's own.
    return cause instanceof UnknownHostException
        ? "this machine's host name does not resolve ("
            + cause.getMessage()
            + "); add it to /etc/hosts"
        : cause.toString();
  }

  private static void run(Class<?> program, String[] args) throws ReflectiveOperationException {
    program.getMethod("main", String[].class).invoke(null, (Object) args);
  }

  /** Makes this process survive SIGHUP. Programs that it starts from now on inherit that. */
  public static void ignoreHangUps() {
    try {
      handle("HUP", Class.forName(SIGNAL_HANDLER).getField("SIG_IGN").get(null));
    } catch (ReflectiveOperationException e) {
      // This platform has no such signal, or Java does not give it up.
    }
  }

  /** Returns the replaced handler. The JDK's only API is not standard, so this uses reflection. */
  static Object handle(String name, Object handler) throws ReflectiveOperationException {
    Class<?> signal = Class.forName("sun.misc.Signal");
    return signal
        .getMethod("handle", signal, Class.forName(SIGNAL_HANDLER))
        .invoke(null, signal.getConstructor(String.class).newInstance(name), handler);
  }

  /** Java can't load classes from nested jars, so they are unpacked until the command ends. */
  private static Class<?> loadCommand() throws Exception {
    Path jar =
        Path.of(JarLauncher.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Path directory = Files.createTempDirectory("nova-kms-lib");
    directory.toFile().deleteOnExit();
    unpack(jar, directory);
    System.setProperty(JAR_PROPERTY, jar.toString());
    System.setProperty(LIBRARIES_PROPERTY, directory.toString());
    URL[] command = {directory.resolve("nova-kms-command.jar").toUri().toURL()};
    ClassLoader loader = new URLClassLoader(command, ClassLoader.getPlatformClassLoader());
    Thread.currentThread().setContextClassLoader(loader);
    return loader.loadClass("io.novakms.cli.Main");
  }

  private static void unpack(Path jar, Path directory) throws IOException {
    try (JarFile archive = new JarFile(jar.toFile())) {
      for (JarEntry entry : Collections.list(archive.entries())) {
        if (entry.getName().matches(LIBRARIES + "[^/\\\\]+\\.jar")) {
          Path library = directory.resolve(entry.getName().substring(LIBRARIES.length()));
          library.toFile().deleteOnExit();
          try (InputStream in = archive.getInputStream(entry)) {
            Files.copy(in, library);
          }
        }
      }
    }
  }
}
