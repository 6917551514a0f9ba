package io.novakms.registrar;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.registrar.AppExport.App;
import io.novakms.registry.AppRecord;
import io.novakms.registry.Instance;
import io.novakms.registry.InstanceStatus;
import io.novakms.tool.AppEntry;
import io.novakms.tool.ToolException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.node.ArrayNode;

/**
 * {@code import}: gives a registry the apps and versions of an export, under the same ids. The
 * chain is its only record of progress, so repeating the command continues it.
 *
 * @param formerKmsApp the KMS's id in the export, if it has another one now
 */
public record AppImport(Owner owner, AppExport export, Optional<AppId> formerKmsApp) {
  /** Imports the apps, or only shows the plan. */
  public void run(boolean isDryRun) {
    if (owner.contracts().isPlatform()) {
      throw refusal("The Nova platform's registry assigns its own ids. Deploy your own registry");
    }
    boolean sends = !isDryRun;
    if (sends) {
      owner.requireOwns(owner.cluster().appRegistry());
      // Only the owner changes the registry, so the plan holds while its account sends nothing
      // else.
      owner.account().excludeOtherTransactions();
    }
    AppId kms =
        owner
            .contracts()
            .kmsApp()
            .orElseThrow(() -> refusal("KMSRegistry has no app. Run set-app first"));
    Map<Integer, App> wanted = withKmsAt(kms);
    ImportPlan plan = plan(kms, wanted);
    requireNoConflicts(plan);
    warnAboutAddresses(kms, wanted);
    List<String> steps = plan.changes().stream().map(Change::what).toList();
    steps.forEach(owner.result().putArray("plan")::add);
    if (!sends) {
      steps.forEach(step -> owner.line("would", step));
    } else if (!steps.isEmpty()) {
      owner.agree(steps);
      Owner.resumably(() -> plan.changes().forEach(owner::send));
      requireMatch(plan(kms, wanted));
    }
    report(sends || steps.isEmpty());
  }

  private ImportPlan plan(AppId kms, Map<Integer, App> wanted) {
    return new ImportPlan(owner, kms, wanted, export.apps().lastKey());
  }

  /** Returns the apps by their new ids. No key depends on the KMS's id, so only it may change. */
  private Map<Integer, App> withKmsAt(AppId kms) {
    AppId former = formerKms();
    int newId = kms.value().intValueExact();
    if (former.equals(kms)) {
      return export.apps();
    }
    if (export.apps().containsKey(newId)) {
      throw refusal(
          "The file has "
              + AppBinding.describe(kms, export.apps().get(newId).listing())
              + ", but that id is the KMS's here, and its instances get the master secret."
              + " Remove that app from the file if it does not use this cluster");
    }
    if (formerKmsApp.isEmpty()) {
      throw refusal(
          "The KMS was app %s, and is app %s here. No key depends on its id. Accept that with --kms-app %s"
              .formatted(former, kms, former));
    }
    owner.line("note", "the KMS was app " + former + ", and is now app " + kms);
    Map<Integer, App> moved = new HashMap<>();
    export.apps().forEach((id, app) -> moved.put(AppId.of(id).equals(former) ? newId : id, app));
    return moved;
  }

  private AppId formerKms() {
    if (formerKmsApp.isPresent()
        && export.kms().isPresent()
        && !formerKmsApp.equals(export.kms())) {
      throw refusal("--kms-app must be the file's kms_app_id, " + export.kms().get());
    }
    Optional<AppId> asDeployed =
        Optional.ofNullable(export.apps().get(1))
            .filter(app -> app.listing().metadata().equals(Deployment.KMS))
            .map(app -> AppId.of(1));
    return formerKmsApp
        .or(export::kms)
        .or(() -> asDeployed)
        .orElseThrow(
            () ->
                refusal(
                    "The file does not say which app was the KMS. Add --kms-app with the former KMS_APP_ID"));
  }

  private void requireNoConflicts(ImportPlan plan) {
    if (!plan.conflicts().isEmpty()) {
      plan.conflicts().forEach(conflict -> owner.line("conflict", conflict));
      throw refusal(
          "The file can't be imported: "
              + plan.conflicts().get(0)
              + ". Check --settings, or deploy new contracts and import before you enroll anything");
    }
  }

  private void warnAboutAddresses(AppId kms, Map<Integer, App> wanted) {
    Wallet registryOwner = owner.contracts().owner(owner.cluster().appRegistry());
    Set<Wallet> others = new LinkedHashSet<>();
    wanted.values().forEach(app -> others.add(app.listing().owner()));
    others.removeAll(List.of(registryOwner, Wallet.NOBODY));
    for (Wallet wallet : others) {
      owner.warn(
          wallet
              + " owns apps in the file, and may set their secrets. If it should not,"
              + " replace it in the file first");
    }
    wanted.forEach(
        (id, app) -> {
          if (!AppId.of(id).equals(kms) && !app.listing().dappContract().equals(Wallet.NOBODY)) {
            owner.warn("the dapp_contract of app " + id + " is not copied");
          }
        });
  }

  private static void requireMatch(ImportPlan rest) {
    List<String> differences = new ArrayList<>(rest.conflicts());
    rest.changes().forEach(change -> differences.add("it remains to " + change.what()));
    if (!differences.isEmpty()) {
      throw new ToolException(
          "The registry differs from the file after the import: "
              + differences.getFirst()
              + ". Register no instance until the same command succeeds");
    }
  }

  private void report(boolean matches) {
    owner.result().put("matches", matches);
    // A chain that was restored from a copy has forgotten the later removals.
    ArrayNode revived = owner.result().putArray("active_again");
    List<AppRecord> apps = owner.contracts().apps().stream().map(AppEntry::state).toList();
    for (Instance instance : owner.contracts().instances(apps)) {
      if (instance.status() == InstanceStatus.ACTIVE
          && export.removed().contains(instance.wallet())) {
        revived.add(instance.wallet().address());
        owner.warn(
            "an instance that the file lists as removed is ACTIVE here. Run: nova-kms registry remove "
                + instance.wallet());
      }
    }
    if (matches) {
      owner.line("compared", "every app and version matches the file");
      owner.line("next", "register the nodes and the apps' instances, which are not copied");
    }
  }

  private static ToolException refusal(String reason) {
    return new ToolException(reason + ". Nothing was sent");
  }
}
