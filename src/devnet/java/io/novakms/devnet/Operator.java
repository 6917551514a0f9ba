package io.novakms.devnet;

import io.novakms.cli.Main;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs {@code nova-kms} commands against the nodes of a devnet, each as a process. One wallet is
 * both the operator and the owner of the contracts; the nodes must list {@link DevChain#OWNER} in
 * {@code KMS_OPERATORS}.
 */
public final class Operator {
  /**
   * The outcome of a command.
   *
   * @param status the exit code
   * @param printed standard output and standard error
   */
  public record Outcome(int status, String printed) {
    /** Returns this outcome, or fails the scene if the exit code is not 0. */
    public Outcome ok() {
      SceneChecks.require(status == 0, "nova-kms exited with " + status + ": " + printed);
      return this;
    }
  }

  /** Longer than the longest wait of a command. */
  private static final Duration TIME_LIMIT = Duration.ofMinutes(15);

  private final Optional<String> proxy;
  private final Path key;
  private final Path settings;

  /** Writes {@code owner.key} and {@code cluster.env} into the directory of {@code devnet}. */
  public Operator(Devnet devnet) {
    DevChain chain = devnet.chain();
    this.proxy = devnet.egressProxy();
    this.key = devnet.file().resolveSibling("owner.key");
    this.settings = devnet.file().resolveSibling("cluster.env");
    try {
      Files.writeString(key, DevChain.OWNER_PRIVATE_KEY + "\n");
      Files.write(
          settings,
          List.of(
              "NODE_URL=" + chain.rpc().url(),
              "NOVA_APP_REGISTRY_ADDRESS=" + chain.appRegistry().address().address(),
              "KMS_REGISTRY_ADDRESS=" + chain.kmsRegistry().address().address(),
              "KMS_APP_ID=" + chain.kmsAppId(),
              "KMS_CA_FILE=" + devnet.certificateAuthority().file().getFileName()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs {@code nova-kms rotate commit} at {@code node}, and sends the owner's transaction. */
  public Outcome commitRotation(URI node, int generation) {
    return run(node, "rotate", "commit", "--generation", generation, "--owner-key", key, "--yes");
  }

  /** Runs {@code nova-kms cluster status --wait}. */
  public Outcome awaitCluster(Duration limit) {
    return execute(Stream.of("cluster", "status", "--wait", limit.toSeconds()));
  }

  /** Runs {@code nova-kms cluster check}. */
  public Outcome checkCluster() {
    return execute(Stream.of("cluster", "check", "--key", key));
  }

  /** Runs {@code nova-kms} with {@code words}, at the node with the registered URL {@code node}. */
  public Outcome run(URI node, Object... words) {
    return execute(Stream.concat(Stream.of(words), Stream.of("--node", node, "--key", key)));
  }

  private Outcome execute(Stream<Object> words) {
    List<String> line = new ArrayList<>(List.of(PayaraMicro.java(), "-XX:TieredStopAtLevel=1"));
    line.addAll(List.of("-XX:+UseSerialGC", "-cp", classPath(), Main.class.getName()));
    Stream.concat(words, Stream.of("--settings", settings))
        .forEach(word -> line.add(word.toString()));
    Path log = settings.resolveSibling("nova-kms.log");
    ProcessBuilder builder =
        new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().keySet().retainAll(List.of("PATH", "LANG", "LC_ALL", "SystemRoot"));
    proxy.ifPresent(url -> builder.environment().put("https_proxy", url));
    try {
      return new Outcome(
          exitCodeOf(builder.start()),
          new String(Files.readAllBytes(log), StandardCharsets.UTF_8).strip());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static int exitCodeOf(Process process) {
    OrphanGuard.ofThisJvm().add(process.toHandle());
    try {
      SceneChecks.await(() -> !process.isAlive(), TIME_LIMIT, "nova-kms has not ended");
      return process.exitValue();
    } finally {
      process.destroyForcibly();
      OrphanGuard.ofThisJvm().drop(process.toHandle());
    }
  }

  /** Maven runs the devnet in its own JVM, with a class loader for the project. */
  private static String classPath() {
    if (Main.class.getClassLoader() instanceof URLClassLoader loader) {
      return Stream.of(loader.getURLs())
          .map(url -> Path.of(URI.create(url.toString())).toString())
          .collect(Collectors.joining(File.pathSeparator));
    }
    return System.getProperty("java.class.path");
  }
}
