package io.novakms.registrar;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.crypto.CryptoProviders;
import io.novakms.model.Wallet;
import io.novakms.tool.Arguments;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.OwnerKeyFile;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The operations behind both {@code nova-kms registry} and {@link RegistryTool}. */
public final class RegistryCommands {
  private final Terminal terminal;
  private final Map<String, String> environment;
  private final CryptoProviders crypto = CryptoProviders.available();

  /** Reports on {@code terminal}, and finds settings in {@code environment}. */
  public RegistryCommands(Terminal terminal, Map<String, String> environment) {
    this.terminal = terminal;
    this.environment = Map.copyOf(environment);
  }

  /**
   * Runs the command that the first word of {@code arguments} names.
   *
   * @return the result for programs; empty if there is no such command
   * @throws ToolException if the command was not carried out
   */
  public Optional<ObjectNode> run(Arguments arguments) {
    return run(
        arguments,
        () -> {
          Optional<URI> rpc = arguments.value("--rpc").map(given -> arguments.url("--rpc"));
          return ClusterSettings.of(arguments.path("--settings"), rpc, environment);
        });
  }

  /** As {@link #run(Arguments)}, for a caller that reads the cluster's settings itself. */
  public Optional<ObjectNode> run(Arguments arguments, Supplier<ClusterSettings> settings) {
    String command = arguments.word(0).orElse("");
    arguments.requireAtMost(
        switch (command) {
          case "fund" -> 3;
          case "new-key", "enroll", "remove", "set-app", "transfer" -> 2;
          default -> 1;
        });
    return Optional.ofNullable(
        switch (command) {
          case "new-key" -> newKey(arguments);
          case "deploy" ->
              as(
                  arguments,
                  arguments.urls("--rpc"),
                  owner -> new Deployment(owner, arguments).run());
          case "set-app",
              "enroll",
              "register",
              "update",
              "remove",
              "list",
              "fund",
              "reset-hash",
              "revoke",
              "deprecate",
              "reinstate",
              "apps" ->
              onCluster(command, arguments, settings.get());
          case "transfer", "accept" -> handOver(arguments, settings.get(), (key, apps) -> Map.of());
          default -> null;
        });
  }

  /**
   * Runs {@code register} for {@code instances}, which must have different wallets, with one
   * confirmation.
   *
   * @return the result for programs
   * @throws ToolException if the command was not carried out
   */
  public ObjectNode register(
      List<NewInstance> instances, Arguments arguments, ClusterSettings cluster) {
    return as(
        arguments,
        cluster.providers(),
        owner -> new Registrations(owner, arguments, cluster, crypto).register(instances));
  }

  /**
   * Runs {@code transfer} or {@code accept}, and asks {@code nodes} about the former owner's key.
   *
   * @return the result for programs
   * @throws ToolException if the command was not carried out
   */
  public ObjectNode handOver(Arguments arguments, ClusterSettings cluster, AdminCheck nodes) {
    Consumer<Handover> step =
        arguments.word(0, "COMMAND").equals("accept") ? Handover::accept : Handover::transfer;
    return as(
        arguments,
        cluster.providers(),
        owner -> step.accept(new Handover(owner, arguments, cluster, nodes)));
  }

  /**
   * Runs {@code import} for {@code json}, which is the output of {@code apps --json}.
   *
   * @return the result for programs
   * @throws ToolException if the command was not carried out
   */
  public ObjectNode importApps(JsonNode json, Arguments arguments, ClusterSettings cluster) {
    AppExport export = AppExport.parse(json);
    return as(
        arguments,
        cluster.providers(),
        owner -> new AppImport(owner, arguments, cluster, export).run());
  }

  /** Returns whether {@code result} is that of a handover that leaves rights to a former owner. */
  public static boolean isUnfinished(ObjectNode result) {
    return result.path("outcome").asText().equals(HandoverReport.UNFINISHED);
  }

  private ObjectNode onCluster(String command, Arguments arguments, ClusterSettings cluster) {
    return as(
        arguments,
        cluster.providers(),
        owner -> {
          switch (command) {
            case "set-app" -> new AppBinding(owner, arguments, cluster).run();
            case "revoke", "deprecate", "reinstate" ->
                new StatusChange(StatusCommand.named(command), owner, arguments, cluster).run();
            case "reset-hash" -> HashReset.withoutRotation(owner, cluster);
            case "apps" ->
                new AppCatalog(
                        owner,
                        arguments,
                        owner.contracts(cluster.appRegistry(), cluster.kmsRegistry()))
                    .run(cluster.appIfSet());
            default -> new Registrations(owner, arguments, cluster, crypto).run(command);
          }
        });
  }

  private ObjectNode as(Arguments arguments, List<URI> providers, Consumer<Owner> work) {
    try (Owner owner = new Owner(terminal, arguments, providers, crypto)) {
      work.accept(owner);
      owner.saveBatch();
      return owner.result();
    }
  }

  private ObjectNode newKey(Arguments arguments) {
    Path file = arguments.path(1, "KEYFILE");
    Wallet wallet = new OwnerKeyFile(file, crypto).create(terminal.newPassword()).wallet();
    terminal.out().println(wallet);
    return JsonNodeFactory.instance.objectNode().put("wallet", wallet.address());
  }
}
