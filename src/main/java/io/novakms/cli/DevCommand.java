package io.novakms.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevOptions;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code nova-kms dev}. */
@Command(
    name = "dev",
    description = {
      "Run a node for developing and testing apps. Not for production.",
      "It listens on loopback only, and has a built-in registry and a Capsule API for each app."
          + " When it serves, it prints the environment for clients. Stop it with Ctrl-C."
    },
    footer = {
      "  nova-kms dev",
      "  nova-kms dev --seed my-project --data .nova-kms > kms.env",
      "  nova-kms dev --port 0 --apps 2 --json --exit-with-stdin"
    })
final class DevCommand extends Subcommand {
  @Option(
      names = "--port",
      paramLabel = "N",
      defaultValue = "8400",
      description =
          "The node's port. The registry gets N+1, and the apps' Capsule APIs N+2 and up. 0 picks"
              + " free ports. Default: ${DEFAULT-VALUE}.")
  private int port;

  @Option(
      names = "--apps",
      paramLabel = "N",
      defaultValue = "1",
      description = "The number of apps. Default: ${DEFAULT-VALUE}.")
  private int apps;

  @Option(
      names = "--seed",
      paramLabel = "TEXT",
      description = "Derive all keys from this text, so that every run has the same ones.")
  private String seed;

  @Option(
      names = "--generations",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Start with the generations 0 to N-1 of the master secret, as after N-1 rotations. With"
              + " the same --seed or --data, earlier generations keep their keys. Default: ${DEFAULT-VALUE}.")
  private int generations;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Keep keys and values in this directory for the next run.")
  private Path data;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description = "Change a setting of the node. May be repeated.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Option(
      names = "--exit-with-stdin",
      description = "Stop when standard input closes, so that a test run leaves no process behind.")
  private boolean exitsWithInput;

  @Option(names = "--verbose", description = "Show the node's log and audit events.")
  private boolean isVerbose;

  @Override
  protected ExitCode run() {
    DevOptions options =
        new DevOptions(
            port,
            apps,
            Optional.ofNullable(seed),
            Optional.ofNullable(data),
            settings,
            generations);
    output().progress("Starting a development node. NOT FOR PRODUCTION: its keys are not secret.");
    NodeLog log = NodeLog.show(output(), isVerbose);
    try (DevCluster cluster = DevCluster.start(options)) {
      Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
      cluster.warnings().forEach(output()::progress);
      JsonNode description = cluster.description();
      output().result(description, () -> printScript(description));
      output().progress("Serving at " + cluster.url() + ". Stop it with Ctrl-C.");
      awaitEnd();
    } finally {
      log.close();
    }
    return ExitCode.OK;
  }

  /** Prints a summary that is also a shell script, in one write so that no reader sees half. */
  private void printScript(JsonNode cluster) {
    List<String> lines = new ArrayList<>();
    lines.add("# Nova KMS development node. NOT FOR PRODUCTION.");
    lines.add("# Console:    " + cluster.path("url").asText() + "/console/");
    lines.add("# Owner:      " + cluster.at("/owner/wallet").asText());
    lines.add("# Owner key:  " + cluster.at("/owner/private_key").asText());
    for (JsonNode app : cluster.path("apps")) {
      lines.add(
          String.format(
              "# App %-8swallet %s, Capsule API %s",
              app.path("app_id") + ":",
              app.path("wallet").asText(),
              app.path("capsule_url").asText()));
    }
    lines.add("# Environment of app 2, for the Python, TypeScript and Java clients and nova-kms:");
    for (Map.Entry<String, JsonNode> variable : cluster.path("env").properties()) {
      lines.add("export " + variable.getKey() + "=" + quoted(variable.getValue().asText()));
    }
    output().bytes((String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8));
  }

  private static String quoted(String value) {
    return value.matches("[\\w/:.-]+") ? value : "'" + value.replace("'", "'\\''") + "'";
  }

  private void awaitEnd() {
    try {
      if (exitsWithInput) {
        shell().in().transferTo(OutputStream.nullOutputStream());
      } else {
        new CountDownLatch(1).await();
      }
    } catch (IOException e) {
      output().progress("Standard input failed. Stopping.");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
