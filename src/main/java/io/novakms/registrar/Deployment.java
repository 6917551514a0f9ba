package io.novakms.registrar;

import io.novakms.config.TypedPath;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.registry.OwnedContracts;
import io.novakms.registry.tx.OwnerCalls;
import io.novakms.tool.Arguments;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Puts both contracts on a chain, tied together, with the KMS as the first app; or only {@code
 * KMSRegistry}, beside a registry that is there and has the app.
 */
final class Deployment {
  private static final String KMS = "nova-kms";

  private final Owner owner;
  private final Arguments arguments;
  private final URI rpc;
  private final Path file;

  Deployment(Owner owner, Arguments arguments) {
    this.owner = owner;
    this.arguments = arguments;
    this.rpc = arguments.url("--rpc");
    this.file = arguments.required("--settings", TypedPath::parse);
  }

  /**
   * Does it.
   *
   * @throws ToolException where the file is there already, or it is not agreed to
   */
  void run() {
    if (Files.exists(file)) {
      throw new ToolException(
          file + " is there already, and may name contracts that are in use: take another file");
    }
    // Before anything is paid for.
    if (!Files.isWritable(file.toAbsolutePath().getParent())) {
      throw new ToolException(file + " can't be written: its directory is not there, or another's");
    }
    Optional<Wallet> registry = arguments.value("--app-registry").map(ClusterSettings::typed);
    List<String> changes =
        new ArrayList<>(
            List.of("put KMSRegistry on the chain: it keeps the hash of the master secret"));
    if (registry.isEmpty()) {
      changes.add(0, "put NovaAppRegistry on the chain: it says who is a node, and who an app");
      changes.add("register the KMS as the first app");
    }
    changes.add("name the KMS's app to KMSRegistry, once and for all");
    Optional<AppId> known = registry.map(this::appOf);
    owner.agree(changes);
    Wallet apps =
        registry.orElseGet(
            () ->
                create(Contracts.NOVA_APP_REGISTRY.contract(), Contracts.NOVA_APP_REGISTRY.code()));
    Wallet kms =
        create(
            Contracts.KMS_REGISTRY.contract(),
            OwnerCalls.deployKmsRegistry(Contracts.KMS_REGISTRY.code(), apps));
    AppId app = known.orElseGet(() -> register(apps, kms));
    owner.send(Change.call("its app", kms, OwnerCalls.setKmsAppId(app)));
    ToolFiles.createForOwner(file, ClusterSettings.text(rpc, apps, kms, app));
    owner.line("done", file + " has what nodes and this tool have to know");
  }

  /** The KMS's app in a registry that is there: its id can't be changed later. */
  private AppId appOf(Wallet registry) {
    AppId app = arguments.required("--app", AppId::parse);
    new OwnedContracts(owner.rpc(), registry, Wallet.NOBODY).latestVersion(app);
    return app;
  }

  private Wallet create(String name, String code) {
    Wallet address = owner.send(Change.create(name, code)).contract();
    owner.line("", name + " is " + address);
    return address;
  }

  private AppId register(Wallet apps, Wallet kms) {
    String data = OwnerCalls.registerApp(owner.account().wallet(), kms, KMS);
    return new AppId(owner.send(Change.call(KMS, apps, data)).topic(apps, 1));
  }
}
