package io.novakms.cli.setup;

import static io.novakms.tool.Checks.require;

import io.novakms.cli.RunnableJar;
import io.novakms.safety.Base64Flaw;
import io.novakms.tool.ToolException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/** Finds the server and the WAR that came with this command, and builds a node's command line. */
final class Installation {
  private static final String START_SCRIPT = "start-micro.sh";
  private static final String SERVER_CLASS = "fish/payara/micro/PayaraMicro.class";

  private Installation() {}

  /**
   * Returns the command line of a node whose working directory has a {@code tls.properties}.
   *
   * @param payara a Payara Micro to use instead of the bundled one
   * @throws ToolException if a file of the installation is missing
   */
  static List<String> nodeCommand(List<String> javaOptions, Optional<Path> payara) {
    Optional<Path> runnableJar = RunnableJar.file();
    if (runnableJar.isPresent() && payara.isPresent()) {
      throw new ToolException("The runnable jar has its own server. --payara needs the archive");
    }
    List<String> line =
        runnableJar
            .map(jar -> ofRunnableJar(jar, javaOptions))
            .orElseGet(() -> ofArchive(javaOptions, payara));
    line.addAll(List.of("--systemproperties", NodeDirectory.TLS_PROPERTIES));
    return line;
  }

  private static List<String> ofRunnableJar(Path jar, List<String> javaOptions) {
    List<String> line = new ArrayList<>();
    if (File.separatorChar == '/') {
      line.addAll(shell());
      line.addAll(List.of("-c", startScript(), START_SCRIPT));
    } else {
      line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      line.add(Base64Flaw.OPTION);
    }
    line.addAll(javaOptions);
    line.addAll(List.of("-jar", runnable(jar)));
    return line;
  }

  /** Prefers Bash, because dash drops variables such as {@code mp.config.profile}. */
  private static List<String> shell() {
    return Files.isExecutable(Path.of("/bin/bash"))
        ? List.of("/bin/bash", "--posix")
        : List.of("sh");
  }

  /** The build copies the script into the command's jar, so that every node starts the same way. */
  private static String startScript() {
    try (InputStream in = Installation.class.getResourceAsStream("/" + START_SCRIPT)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).replace("\r\n", "\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> ofArchive(List<String> javaOptions, Optional<Path> payara) {
    require(File.separatorChar == '/', "On Windows, run the server command with the runnable jar");
    Path home = home();
    Path scripts = serverConfig("payara");
    List<String> line = new ArrayList<>(shell());
    line.add(existing(scripts.resolve(START_SCRIPT)));
    line.addAll(javaOptions);
    line.addAll(List.of("-jar", runnable(payara.orElse(home.resolve("server/payara-micro.jar")))));
    line.addAll(
        List.of("--prebootcommandfile", existing(scripts.resolve("micro-preboot.asadmin"))));
    line.addAll(
        List.of("--postbootcommandfile", existing(scripts.resolve("micro-postboot.asadmin"))));
    line.addAll(List.of("--logproperties", existing(scripts.resolve("micro-logging.properties"))));
    line.addAll(List.of("--nohazelcast", "--disablephonehome", "--sslcert", TlsIdentity.ALIAS));
    line.addAll(List.of("--contextroot", "/", "--deploy", existing(home.resolve("nova-kms.war"))));
    return line;
  }

  /** Returns the directory {@code server-config/NAME} of this installation, which may be absent. */
  static Path serverConfig(String name) {
    Path released = home().resolve("server-config").resolve(name);
    // In a checkout, the home is the directory target.
    Path checkedOut = home().resolveSibling("server-config").resolve(name);
    return Stream.of(released, checkedOut).filter(Files::isDirectory).findFirst().orElse(released);
  }

  /** The classes are in {@code HOME/lib/nova-kms-command.jar} or {@code HOME/classes}. */
  private static Path home() {
    try {
      Path code =
          Path.of(Installation.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      return Files.isDirectory(code) ? code.getParent() : code.getParent().getParent();
    } catch (URISyntaxException e) {
      throw new IllegalStateException("the command's classes are not in a file", e);
    }
  }

  /** Checks that {@code jar} is a Payara Micro. */
  private static String runnable(Path jar) {
    String path = existing(jar);
    try (ZipFile archive = new ZipFile(path)) {
      require(archive.getEntry(SERVER_CLASS) != null, jar + " is not Payara Micro");
    } catch (IOException e) {
      throw new ToolException(jar + " is not a readable jar");
    }
    return path;
  }

  private static String existing(Path file) {
    if (!Files.isRegularFile(file)) {
      throw new ToolException(file + " is missing. Unpack the whole release, or run mvn package");
    }
    return file.toAbsolutePath().toString();
  }
}
