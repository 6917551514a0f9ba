package io.novakms.registrar;

import io.novakms.crypto.CryptoProviders;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.OwnedContracts;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The operations of {@code nova-kms registry}. Each reports on the terminal, returns its result for
 * programs, and throws {@link ToolException} if it was not carried out. An empty {@code app} means
 * the KMS's own app, unless a method says otherwise.
 */
public record RegistryCommands(Terminal terminal, OwnerOptions options, ClusterSettings cluster) {
  private static final AdminCheck NO_NODES = (key, apps) -> Map.of();

  /** Deploys the contracts of a new cluster, and writes its settings file. */
  public static ObjectNode deploy(Terminal terminal, OwnerOptions options, DeployOptions plan) {
    return run(terminal, options, plan.providers(), owner -> new Deployment(owner, plan).run());
  }

  /** Returns whether {@code result} is that of a handover that leaves rights to a former owner. */
  public static boolean isUnfinished(ObjectNode result) {
    return result.path("outcome").asString("").equals(HandoverReport.UNFINISHED);
  }

  /** Binds {@code KMSRegistry} to {@code app}, and adds the app to the settings file. */
  public ObjectNode setApp(AppId app, boolean acceptsUnlinked, Optional<Path> settingsFile) {
    return run(owner -> new AppBinding(owner, cluster, acceptsUnlinked).run(app, settingsFile));
  }

  /** Runs {@code work} on the versions and instances of {@code app}. */
  public ObjectNode onApp(Optional<AppId> app, Consumer<Registrations> work) {
    return run(owner -> work.accept(new Registrations(owner, cluster, app)));
  }

  /** Shows every app, or {@code only} one, with its versions and instances. */
  public ObjectNode apps(Optional<AppId> only) {
    return run(owner -> new AppCatalog(owner, contracts(owner)).run(only, cluster.appIfSet()));
  }

  /** Changes the status of a version or an app. */
  public ObjectNode changeStatus(StatusCommand command, StatusOptions subject) {
    return run(owner -> new StatusChange(command, owner, subject, cluster).run());
  }

  /** Clears the master secret's hash. */
  public ObjectNode resetHash() {
    return run(owner -> HashReset.withoutRotation(owner, cluster));
  }

  /**
   * Gives {@code app} to {@code receiver}. Without an app, it offers both contracts, and asks
   * {@code nodes} about the former owner's key.
   */
  public ObjectNode transfer(Wallet receiver, Optional<AppId> app, AdminCheck nodes) {
    return run(owner -> new Handover(owner, cluster, nodes).transfer(receiver, app));
  }

  /** Withdraws the offers of {@link #transfer}. */
  public ObjectNode cancelTransfer() {
    return run(owner -> new Handover(owner, cluster, NO_NODES).cancel());
  }

  /** Takes over the contracts that were offered. */
  public ObjectNode accept() {
    return run(owner -> new Handover(owner, cluster, NO_NODES).accept());
  }

  /**
   * Fills the registry from {@code json}, which is the result of {@link #apps}.
   *
   * @param formerKmsApp the KMS's id in {@code json}, if it has another one now
   */
  public ObjectNode importApps(JsonNode json, Optional<AppId> formerKmsApp, boolean isDryRun) {
    AppExport export = AppExport.parse(json);
    return run(
        owner ->
            new AppImport(owner, cluster.appRegistry(), contracts(owner), export, formerKmsApp)
                .run(isDryRun));
  }

  private OwnedContracts contracts(Owner owner) {
    return owner.contracts(cluster.appRegistry(), cluster.kmsRegistry());
  }

  private ObjectNode run(Consumer<Owner> work) {
    return run(terminal, options, cluster.providers(), work);
  }

  private static ObjectNode run(
      Terminal terminal, OwnerOptions options, List<URI> providers, Consumer<Owner> work) {
    try (Owner owner = new Owner(terminal, options, providers, CryptoProviders.available())) {
      work.accept(owner);
      owner.saveBatch();
      return owner.result();
    }
  }
}
