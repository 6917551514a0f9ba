package io.novakms.registrar;

import io.novakms.disk.Presence;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.registrar.Account.Receipt;
import io.novakms.registry.AppListing;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.OwnedContracts;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Deploys both contracts, with the KMS as the first app, or only {@code KMSRegistry} beside an
 * existing registry. Running it again continues an interrupted deployment.
 *
 * @param file the cluster's settings file, which must not exist yet
 * @param appRegistry an existing registry, beside which only {@code KMSRegistry} is deployed
 * @param kmsApp the KMS's app in that registry
 * @param acceptsUnlinked whether that app may name another contract
 */
public record Deployment(
    Owner owner,
    Path file,
    Optional<Wallet> appRegistry,
    Optional<AppId> kmsApp,
    boolean acceptsUnlinked) {
  /** The name of the KMS's app in a new registry. */
  static final String KMS = "nova-kms";

  private static final List<String> ALL_CHANGES =
      List.of(
          "put NovaAppRegistry on the chain: it lists the nodes and the apps",
          "put KMSRegistry on the chain: it keeps the hash of the master secret",
          "register the KMS as the first app",
          "bind KMSRegistry to the KMS's app, permanently");

  /**
   * Deploys, and writes the settings file.
   *
   * @throws ToolException if the file already exists, or the user does not agree
   */
  public void run() {
    if (Files.exists(file)) {
      throw new ToolException(
          file + " already exists and may name contracts that are in use; choose another file");
    }
    // Before anything is paid for.
    ToolFiles.requireFileName(file);
    if (!Files.isWritable(file.toAbsolutePath().getParent())) {
      throw new ToolException(file + " can't be written: its directory is missing or read-only");
    }
    if (Presence.mayBeFile(file)) {
      throw new ToolException(
          file
              + " can't be examined, and may name contracts that are in use; check the disk, or choose another file");
    }
    if (appRegistry.isEmpty() && kmsApp.filter(app -> !app.equals(AppId.of(1))).isPresent()) {
      throw new ToolException("--app requires --app-registry, the registry that has the app");
    }
    DeploymentLog log = new DeploymentLog(file, plan());
    owner.requireUnpublishedKey(owner.account().wallet());
    owner.requireShanghai();
    List<String> changes = appRegistry.map(this::changesBeside).orElse(ALL_CHANGES);
    if (log.isResumed()) {
      owner.line("continuing", "an unfinished deployment; finished steps are not repeated");
    }
    owner.agree(changes);
    Owner.resumably(() -> deploy(log));
    log.delete();
  }

  private String plan() {
    return "chain %s, account %s".formatted(owner.chainId(), owner.account().wallet())
        + appRegistry.map(address -> ", registry " + address).orElse("")
        + kmsApp.map(app -> ", app " + app).orElse("");
  }

  private List<String> changesBeside(Wallet apps) {
    OwnedContracts contracts = owner.contracts(apps, Wallet.NOBODY);
    boolean isPlatform = contracts.isPlatform();
    List<String> changes = new ArrayList<>();
    changes.add("put KMSRegistry on the chain: it keeps the hash of the master secret");
    if (kmsApp.isPresent()) {
      AppId app = kmsApp.get();
      AppListing listing = contracts.listing(app);
      if (isPlatform && !acceptsUnlinked) {
        throw new ToolException(
            "On the platform's registry, an app's dappContract is set only when the app is"
                + " created. Deploy without --app, create the app with the new KMSRegistry as its"
                + " contract, and run set-app. To use the existing "
                + AppBinding.describe(app, listing)
                + " without that link, add --unlinked. Nothing was sent");
      }
      changes.add(AppBinding.change(app, listing));
    } else if (!isPlatform) {
      owner.line("registry", apps + ", of " + contracts.owner(apps));
    }
    return changes;
  }

  private void deploy(DeploymentLog log) {
    String appsCode = Contracts.NOVA_APP_REGISTRY.code();
    Wallet apps = appRegistry.orElseGet(() -> create(log, Contracts.NOVA_APP_REGISTRY, appsCode));
    String kmsCode = OwnerCalls.deployKmsRegistry(Contracts.KMS_REGISTRY.code(), apps);
    Wallet kms = create(log, Contracts.KMS_REGISTRY, kmsCode);
    Optional<AppId> app = appRegistry.isEmpty() ? Optional.of(register(log, apps, kms)) : kmsApp;
    app.ifPresent(id -> step(log, "BIND", Change.call("its app", kms, OwnerCalls.setKmsAppId(id))));
    ToolFiles.createForOwner(
        file, ClusterSettings.text(owner.cluster().providers(), apps, kms, app));
    owner
        .result()
        .put("app_registry", apps.address())
        .put("kms_registry", kms.address())
        .put("kms_app_id", app.map(AppId::value).orElse(null))
        .put("settings_file", file.toString());
    owner.line("done", file + " now has the cluster's settings");
    if (app.isEmpty()) {
      owner.line("next", "create the KMS's app with the contract " + kms + ", then run set-app ID");
    }
  }

  private Wallet create(DeploymentLog log, Contracts contract, String code) {
    Wallet address =
        step(log, contract.name(), Change.create(contract.contract(), code)).contract();
    owner.line("", contract.contract() + " is " + address);
    return address;
  }

  private AppId register(DeploymentLog log, Wallet apps, Wallet kms) {
    String data = OwnerCalls.registerApp(owner.account().wallet(), kms, KMS);
    return new AppId(step(log, "REGISTER", Change.call(KMS, apps, data)).topic(apps, 1));
  }

  private Receipt step(DeploymentLog log, String name, Change change) {
    return log.hash(name)
        .flatMap(owner::earlier)
        .orElseGet(() -> owner.send(change, hash -> log.record(name, hash)));
  }
}
