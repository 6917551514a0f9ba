package io.novakms.cli;

import io.novakms.config.TypedText;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevOptions;
import io.novakms.dev.capsule.ListenAddress;
import io.novakms.peer.UrlPolicy;
import io.novakms.tool.ToolException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExitCodeGenerator;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** {@code nova-kms dev}. */
@Command(
    name = "dev",
    description = {
      "Run a node for developing and testing apps. Not for production.",
      "It listens on loopback, and has a built-in registry and a Capsule API for each app."
          + " When it serves, it runs COMMAND with the environment for clients, then stops and"
          + " exits with COMMAND's status. Without COMMAND, it prints that environment and runs"
          + " until Ctrl-C."
    },
    footer = {
      "  nova-kms dev --data .nova-kms -- python app.py",
      "  nova-kms dev --seed my-project -- pytest",
      "  nova-kms dev --port 0 --apps 2 --json --exit-with-stdin"
    })
final class DevCommand extends Subcommand implements IExitCodeGenerator {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
  private static final String MODE = "NOVA_KMS_CLIENT_VIA";

  @Option(
      names = "--port",
      paramLabel = "N",
      defaultValue = "8400",
      description =
          "The node's port. The registry gets N+1, and the apps' Capsule APIs N+2 and up. 0 picks"
              + " free ports. Default: ${DEFAULT-VALUE}.")
  private int port;

  @Option(
      names = "--listen",
      paramLabel = "ADDRESS",
      description =
          "Listen at this IP address, such as 0.0.0.0 in a container. Everyone who can connect can"
              + " act as your apps. Default: 127.0.0.1.")
  private String listen;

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
  private Optional<String> seed;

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

  @Mixin private UserProgram program;

  private int commandStatus;

  @Override
  protected ExitCode run() {
    Optional<String> command = program.name();
    if (command.isPresent() && exitsWithInput) {
      throw new ToolException(
          "A command gets the standard streams, so leave out --exit-with-stdin");
    }
    DevOptions options =
        new DevOptions(
            port, apps, seed, Optional.ofNullable(data), settings, generations, listenAddress());
    String loss =
        seed.isEmpty()
            ? " that keeps nothing: without --data DIR, each run has new keys and no values"
            : " that keeps no values: without --data DIR, each run starts empty";
    progress(
        "Starting a development node%s. NOT FOR PRODUCTION: its keys are not secret."
            .formatted(data == null ? loss : ""));
    if (!options.listen().equals(ListenAddress.LOOPBACK)) {
      progress(
          "WARNING: everyone who can connect to "
              + listen
              + " can act as your apps, without a password.");
    }
    NodeLog log = NodeLog.show(output(), isVerbose);
    try (DevCluster cluster = DevCluster.start(options)) {
      cluster.warnings().forEach(this::progress);
      if (command.isEmpty()) {
        serve(cluster);
      } else {
        commandStatus = runCommand(command.get(), cluster);
      }
    } finally {
      log.close();
    }
    return ExitCode.OK;
  }

  @Override
  public int getExitCode() {
    return commandStatus;
  }

  private ListenAddress listenAddress() {
    if (listen == null) {
      return ListenAddress.LOOPBACK;
    }
    String bare = TypedText.unquoted(listen).replaceAll("^\\[|]$", "");
    try {
      return new ListenAddress(
          UrlPolicy.literal(bare.contains(":") ? "[" + bare + "]" : bare).orElseThrow());
    } catch (IllegalArgumentException | NoSuchElementException e) {
      throw new ToolException("--listen must be an IP address without a port, such as 0.0.0.0");
    }
  }

  private void serve(DevCluster cluster) {
    Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
    JsonNode description = cluster.description();
    output().result(description, () -> printScript(description));
    if (shell().out().checkError()) {
      // Nobody can use this node. Main reports the failure.
      return;
    }
    progress("Serving at " + cluster.url() + ". Stop it with Ctrl-C.");
    awaitEnd();
  }

  private int runCommand(String name, DevCluster cluster) {
    Map<String, String> environment = new LinkedHashMap<>();
    JsonNode variables = cluster.description().path("env");
    variables.forEachEntry((variable, value) -> environment.put(variable, value.asString("")));
    // The cluster serves clients in both modes, so the user's choice stays.
    shell().variable(MODE).ifPresent(mode -> environment.put(MODE, mode));
    progress("Serving at " + cluster.url() + " until " + name + " ends.");
    return program.run(environment, Optional.of(STOP_TIMEOUT), cluster::close);
  }

  /** Prints a summary that is also a shell script, in one write so that no reader sees half. */
  private void printScript(JsonNode cluster) {
    List<String> lines = new ArrayList<>();
    lines.add("# Nova KMS development node. NOT FOR PRODUCTION.");
    lines.add("# Console:    " + cluster.path("url").asString("") + "/console/");
    lines.add("# Owner:      " + cluster.at("/owner/wallet").asString(""));
    lines.add("# Owner key:  " + cluster.at("/owner/private_key").asString(""));
    for (JsonNode app : cluster.path("apps")) {
      String wallet = app.path("wallet").asString("");
      String url = app.path("capsule_url").asString("");
      lines.add(
          "# App %-8swallet %s, Capsule API %s".formatted(app.path("app_id") + ":", wallet, url));
    }
    lines.add("# Environment of app 2, for the Python, TypeScript and Java clients and nova-kms:");
    for (Map.Entry<String, JsonNode> variable : cluster.path("env").properties()) {
      lines.add("export " + variable.getKey() + "=" + quoted(variable.getValue().asString("")));
    }
    output().verbatim(String.join("\n", lines) + "\n");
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
      progress("Standard input failed. Stopping.");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
