package io.novakms.registrar;

import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import io.novakms.registrar.AppExport.App;
import io.novakms.registry.AppListing;
import io.novakms.registry.AppStatus;
import io.novakms.registry.VersionListing;
import io.novakms.registry.VersionStatus;
import io.novakms.tool.AppEntry;
import io.novakms.tool.OwnedContracts;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;

/**
 * Compares a registry with the apps that it should have. Each difference is either a change that
 * removes it, or a conflict. A plan without either proves that the two match.
 *
 * <p>The registry assigns ids consecutively, so the changes are valid only in their order, and only
 * for the state that was read. Revoked placeholders occupy the ids that the export lacks.
 */
final class ImportPlan {
  private static final String UNUSED = "(unused id)";
  private static final String NO_MEASUREMENT = "0x" + "0".repeat(64);
  private static final App PLACEHOLDER =
      new App(
          new AppListing(Wallet.NOBODY, Wallet.NOBODY, UNUSED),
          AppStatus.REVOKED,
          Collections.emptyNavigableMap());

  private final OwnedContracts contracts;
  private final Wallet registry;
  private final AppId kms;
  private final List<Change> changes = new ArrayList<>();
  private final List<String> conflicts = new ArrayList<>();

  /**
   * Reads the registry, and compares it.
   *
   * @param wanted the apps by their ids in this registry
   * @param lastId the highest id that must be occupied
   */
  ImportPlan(Owner owner, AppId kms, Map<Integer, App> wanted, int lastId) {
    this.contracts = owner.contracts();
    this.registry = owner.cluster().appRegistry();
    this.kms = kms;
    List<AppEntry> present = contracts.apps();
    Map<AppId, List<VersionListing>> versions =
        contracts.versions(present.stream().map(AppEntry::state).toList());
    for (int id = 1; id <= Math.max(lastId, present.size()); id++) {
      if (id > present.size()) {
        create(AppId.of(id), wanted.getOrDefault(id, PLACEHOLDER));
      } else if (wanted.containsKey(id)) {
        complete(present.get(id - 1), versions.get(AppId.of(id)), wanted.get(id));
      } else {
        keepUnused(present.get(id - 1));
      }
    }
  }

  List<Change> changes() {
    return List.copyOf(changes);
  }

  List<String> conflicts() {
    return List.copyOf(conflicts);
  }

  private void create(AppId id, App app) {
    add(
        app.equals(PLACEHOLDER)
            ? "register app " + id + " as a placeholder for an unused id"
            : "register " + AppBinding.describe(id, app.listing()),
        OwnerCalls.registerApp(app.listing().owner(), Wallet.NOBODY, app.listing().metadata()));
    restrictApp(id, AppStatus.ACTIVE, app.status());
    completeVersions(id, List.of(), app.versions());
  }

  private void complete(AppEntry present, List<VersionListing> versions, App app) {
    AppId id = present.id();
    boolean isKms = id.equals(kms);
    Wallet owner = app.listing().owner();
    boolean hasOwner = present.listing().owner().equals(owner);
    // Deploying has named the KMS's app, and given it to the deployer.
    boolean hasName = isKms || present.listing().metadata().equals(app.listing().metadata());
    if (isKms && !hasOwner && canTransfer(present, owner)) {
      add("give app " + id + " to " + owner, OwnerCalls.transferApp(id, owner));
    } else if (!hasOwner || !hasName) {
      conflict(AppBinding.describe(id, present.listing()), AppBinding.describe(id, app.listing()));
      return;
    }
    restrictApp(id, present.state().status(), app.status());
    completeVersions(id, versions, app.versions());
  }

  private boolean canTransfer(AppEntry app, Wallet newOwner) {
    return !newOwner.equals(Wallet.NOBODY)
        && app.listing().owner().equals(contracts.owner(registry))
        && contracts.canMoveApps();
  }

  private void keepUnused(AppEntry present) {
    if (present.listing().equals(PLACEHOLDER.listing())) {
      restrictApp(present.id(), present.state().status(), AppStatus.REVOKED);
    } else if (!present.id().equals(kms) && present.state().status() != AppStatus.REVOKED) {
      conflict(AppBinding.describe(present.id(), present.listing()), "no such app");
    }
  }

  private void completeVersions(
      AppId app, List<VersionListing> present, NavigableMap<Integer, VersionListing> wanted) {
    int lastId = Math.max(present.size(), wanted.isEmpty() ? 0 : wanted.lastKey());
    for (int id = 1; id <= lastId; id++) {
      VersionListing unused =
          new VersionListing(BigInteger.valueOf(id), UNUSED, NO_MEASUREMENT, VersionStatus.REVOKED);
      VersionListing version = wanted.getOrDefault(id, unused);
      if (id > present.size()) {
        add(
            "enroll " + describe(app, version),
            OwnerCalls.enrollVersion(app, version.name(), Hex.decode(version.measurement())));
        restrictVersion(app, VersionStatus.ENROLLED, version);
      } else if (isSameBuild(present.get(id - 1), version)) {
        restrictVersion(app, present.get(id - 1).status(), version);
      } else {
        conflict(
            describe(app, present.get(id - 1)),
            wanted.containsKey(id) ? describe(app, version) : "no such version");
      }
    }
  }

  private static boolean isSameBuild(VersionListing one, VersionListing other) {
    return one.name().equals(other.name()) && one.measurement().equals(other.measurement());
  }

  private void restrictApp(AppId app, AppStatus present, AppStatus wanted) {
    restrict("app " + app, present, wanted, OwnerCalls.setAppStatus(app, wanted.ordinal()));
  }

  private void restrictVersion(AppId app, VersionStatus present, VersionListing wanted) {
    String data = OwnerCalls.setVersionStatus(app, wanted.id(), wanted.status().ordinal());
    restrict("version " + wanted.id() + " of app " + app, present, wanted.status(), data);
  }

  /** A status only ever becomes stricter, so that an old export can't undo a revocation. */
  private <T extends Enum<T>> void restrict(String subject, T present, T wanted, String data) {
    if (present.compareTo(wanted) < 0) {
      add("make " + subject + " " + wanted, data);
    } else if (present != wanted) {
      conflict(subject + " as " + present, "it as " + wanted);
    }
  }

  private static String describe(AppId app, VersionListing version) {
    String measured = version.isMeasured() ? " with the measurement " + version.measurement() : "";
    return Descriptions.of(version) + " of app " + app + measured;
  }

  private void add(String what, String data) {
    changes.add(Change.call(what, registry, data));
  }

  private void conflict(String present, String wanted) {
    conflicts.add("the registry has " + present + ", but the file has " + wanted);
  }
}
