package io.novakms.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/**
 * A real node: {@code nova-kms dev} of the checkout that {@code kms.root} names, or the command in
 * {@code NOVA_KMS_COMMAND}. It has production's limits, and ends with this JVM at the latest.
 */
final class DevNode implements AutoCloseable {
  static final Path ROOT = Path.of(System.getProperty("kms.root", "../..")).toAbsolutePath();

  private final Process process;
  private final JsonNode description;

  DevNode(String... options) throws IOException {
    List<String> command = command("dev", "--port", "0", "--json", "--exit-with-stdin");
    // The command lifts this limit, but bursts must work with production's.
    command.addAll(List.of("--set", "NONCE_RATE_LIMIT_PER_MINUTE=120"));
    command.addAll(List.of(options));
    Path log = Files.createDirectories(Path.of("target")).resolve("nova-kms-dev.log");
    process = new ProcessBuilder(command).redirectError(Redirect.appendTo(log.toFile())).start();
    String line = Background.call(this::readLine).orTimeout(5, TimeUnit.MINUTES).join();
    description = Json.object(Objects.requireNonNull(line, "nova-kms dev ended; see " + log));
  }

  /** Returns the command line of {@code nova-kms} with these words. */
  static List<String> command(String... words) {
    String given = System.getenv("NOVA_KMS_COMMAND");
    List<String> command =
        new ArrayList<>(
            given == null
                ? List.of(ROOT.resolve("target/bin/nova-kms").toString())
                : List.of(given.split(" ")));
    command.addAll(List.of(words));
    return command;
  }

  /** Returns what the command printed about itself. */
  JsonNode description() {
    return description;
  }

  /** Returns the environment of an app whose keys are in its emulated enclave. */
  Map<String, String> environment() {
    Map<String, String> environment = new HashMap<>();
    JsonNode given = description.path("env");
    given.propertyNames().forEach(name -> environment.put(name, given.get(name).asString()));
    return environment;
  }

  /** Returns a client that calls the node with keys from files. */
  NovaKms direct() {
    return client(
        Map.of(
            "NOVA_KMS_CLIENT_WALLET_KEY_FILE", description.at("/apps/0/wallet_key_file").asString(),
            "NOVA_KMS_CLIENT_TEE_KEY_FILE", description.at("/apps/0/tee_key_file").asString()));
  }

  /** Returns a client with these variables on top of {@link #environment}. */
  NovaKms client(Map<String, String> variables) {
    Map<String, String> environment = environment();
    environment.putAll(variables);
    return new ClientSettings(name -> environment.get(ClientSettings.variable(name)))
        .connect()
        .within(Duration.ofMinutes(5));
  }

  private String readLine() {
    try {
      return process.inputReader().readLine();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().completeOnTimeout(process, 30, TimeUnit.SECONDS).join().destroyForcibly();
  }
}
