package io.novakms.devnet;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Payara Micro, unpacked once and then started many times from the same files, so that a node is up
 * in half the time: no node unpacks the server for itself, and all of them map one archive of
 * loaded classes (JEP 350). {@link PayaraMicroSetup} prepares it.
 *
 * <p>It is started as its own launcher starts it, but with a root directory for each node, which
 * the launcher doesn't allow.
 */
final class PayaraMicro {
  /** What every node's JVM needs to start fast and to stay small. */
  private static final List<String> JVM_OPTIONS =
      List.of(
          // The whole heap at once: where it begins smaller, on a small machine, garbage may be
          // collected just when Payara has made the application's class loader, and it deploys
          // none.
          "-Xms256m",
          "-Xmx256m",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:-UseBASE64Intrinsics",
          "-XX:+UseCompactObjectHeaders",
          "-Djava.awt.headless=true",
          // Side by side the server's services may trip over each other, and end it.
          "-Dorg.glassfish.startupThreadPolicy=USE_NO_THREADS");

  // Payara measures each request, too, unless it is told not to; as for operators, it is.
  private static final String SERVERS_METRICS =
      "configs.config.server-config.microprofile-metrics-configuration.enabled";

  // The build checks the application's descriptors.
  private static final String VALIDATION =
      "configs.config.server-config.admin-service.das-config.deploy-xml-validation";

  private static final String LISTENERS =
      "configs.config.server-config.network-config.network-listeners.network-listener.";
  private static final String PROTOCOLS =
      "configs.config.server-config.network-config.protocols.protocol.";

  // Without it the server refuses a DELETE that has a body, before the application is asked.
  private static final String BODY_OF_DELETE = "allow-payload-for-undefined-http-methods";

  private static final String SECURE = "https-listener";
  private static final String PLAIN = "http-listener";

  private final Path home;

  /** The server that {@code prepare-micro.sh} puts into {@code home}. */
  PayaraMicro(Path home) {
    this.home = home;
  }

  /** Where the archive of loaded classes is, which is made last. */
  Path archive() {
    return home.resolve("classes.jsa");
  }

  /**
   * A root directory for one node, with the server's default configuration, but one listener only,
   * on 127.0.0.1. The node opens it when it is deployed, and closes it when it ends; the server's
   * own arguments for ports would open it at once.
   *
   * @param tls whether that is the one for HTTPS
   */
  void makeRoot(Path root, boolean tls, int port) {
    Directories.make(root);
    for (String part : List.of("config", "docroot", "lib")) {
      if (!Files.exists(root.resolve(part))) {
        Directories.copy(home.resolve(part), root.resolve(part));
      }
    }
    String on = tls ? SECURE : PLAIN;
    String off = tls ? PLAIN : SECURE;
    try {
      Files.writeString(
          beforeBoot(root),
          String.join(
              "\n",
              "set " + LISTENERS + on + ".address=127.0.0.1",
              "set " + LISTENERS + on + ".port=" + port,
              "set " + LISTENERS + on + ".enabled=${kms.deployed}",
              "set " + LISTENERS + off + ".enabled=false",
              "set " + PROTOCOLS + on + ".http." + BODY_OF_DELETE + "=true",
              "set " + PROTOCOLS + on + ".http.http2-enabled=false",
              "set " + PROTOCOLS + on + ".http.max-connections=-1",
              "set " + SERVERS_METRICS + "=false",
              "set " + VALIDATION + "=none",
              ""));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Lets the server forget what an earlier start deployed in {@code root}. It would deploy that
   * first, and serve it, and then take it away and deploy the same again: for a moment a node that
   * serves already answers 503.
   */
  void forgetApplication(Path root) {
    for (String part : List.of("applications", "generated", "config")) {
      Directories.delete(root.resolve(part));
    }
    Directories.copy(home.resolve("config"), root.resolve("config"));
  }

  /**
   * The process of one node, ready to be started. Of this JVM's environment it sees nothing but
   * what finds programs and files.
   *
   * @param root its directory, made by {@link #makeRoot}
   * @param war what it serves, at {@code /}
   * @param settings of the application: names and values of environment variables
   * @param options further ones of the JVM
   * @param arguments further ones of the server
   * @param log where all that it prints is appended
   */
  ProcessBuilder process(
      Path root,
      Path war,
      Map<String, String> settings,
      List<String> options,
      List<String> arguments,
      Path log) {
    ProcessBuilder builder = new ProcessBuilder(command(root, war, options, arguments));
    builder.environment().keySet().retainAll(Programs.PASSED_ON);
    builder.environment().putAll(settings);
    builder.directory(root.toFile());
    builder.redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    return builder;
  }

  /** The {@code java} that runs this JVM. */
  static String java() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }

  private List<String> command(Path root, Path war, List<String> options, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(java());
    command.addAll(JVM_OPTIONS);
    if (Files.exists(archive())) {
      command.addAll(List.of("-XX:SharedArchiveFile=" + archive(), "-Xshare:auto"));
    }
    // Last, so that they win: a profiler may not bear an archive, for instance.
    command.addAll(options);
    command.add("@" + home.resolve("java.options"));
    command.addAll(List.of("--rootdir", root.toString(), "--nohazelcast", "--disablephonehome"));
    command.addAll(List.of("--prebootcommandfile", beforeBoot(root).toString()));
    command.addAll(List.of("--contextroot", "/", "--deploy", war.toString()));
    command.addAll(arguments);
    return command;
  }

  private static Path beforeBoot(Path root) {
    return root.resolve("before-boot.txt");
  }
}
